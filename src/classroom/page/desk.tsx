import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { adaptAdvice } from '../../web/advice.ts';
import { postJson } from '../../web/page/actions.ts';
import { App } from '../../web/page/app.tsx';
import type { TabSharing } from '../../web/page/terminals.tsx';
import type { Note, Phase, SeatView } from '../protocol.ts';
import { readForm, useHubRequest, useHubSocket } from './hub.ts';
import { ConnectionNotice, ErrorText } from './notices.tsx';
import { DESK_PATH_KEY } from './sign-in.tsx';
import { SignOutButton } from './sign-out.tsx';

const phaseTitles: Readonly<Record<Phase, string>> = {
  // A seat that is ready shows its desk, unless the report of its exam is withheld.
  ready: 'The exam is over',
  queued: 'Waiting in the queue',
  working: 'One moment, please',
  suspended: 'This seat is suspended',
  lost: 'This seat does not respond',
  failed: 'The lab could not be started',
};

const instructorNotices = {
  watch: 'The instructor is watching your desk.',
  type: 'The instructor can type in your terminals.',
};

interface SeatPageProps extends Pick<TabSharing, 'onSelectTab'> {
  readonly refusal: ComponentChildren;
  renderBar(view: SeatView): ComponentChildren;
  /** Offers a button that starts a suspended or failed seat. */
  readonly onResume?: () => void;
}

/** Shows a seat's desk while the seat is ready, and otherwise says what the seat is doing. */
function SeatPage({ refusal, renderBar, onResume, onSelectTab }: SeatPageProps) {
  const [view, setView] = useState<SeatView | null>(null);
  const connection = useHubSocket<SeatView>('api/seat', (seat) =>
    setView({ ...seat, detail: adaptAdvice(seat.detail) }),
  );
  if (connection === 'refused') return <main class="card">{refusal}</main>;
  if (view === null) return <p class="connecting">Connecting …</p>;
  const { phase, detail } = view;
  const tabSharing = onSelectTab === undefined ? { followedTab: view.tab } : { onSelectTab };
  return (
    <>
      <header class="classroom-bar">{renderBar(view)}</header>
      <ConnectionNotice connection={connection} />
      {phase === 'ready' && !view.isReportWithheld ? (
        <App key={view.deskId} isInClassroom {...tabSharing} />
      ) : (
        <main class="card">
          <h1>{view.isHandedIn ? 'The work has been submitted' : phaseTitles[phase]}</h1>
          {view.isHandedIn && <p>The clock stays stopped until the next part begins.</p>}
          {phase === 'ready' && <p>The report appears here when the instructor releases it.</p>}
          <p role="status">{detail}</p>
          {(phase === 'queued' || phase === 'working') && <progress aria-label={detail} />}
          {(phase === 'suspended' || phase === 'failed') && !view.isHandedIn && onResume && (
            <button type="button" class="primary" onClick={onResume}>
              {phase === 'suspended' ? 'Resume' : 'Try again'}
            </button>
          )}
        </main>
      )}
    </>
  );
}

export function LearnerDesk() {
  const { error, post } = useHubRequest();
  const resume = async (): Promise<void> => {
    if ((await post('api/resume', {})) === null) localStorage.removeItem(DESK_PATH_KEY);
    else localStorage.setItem(DESK_PATH_KEY, location.pathname);
  };
  // Only loading the page resumes the seat. A forgotten tab must not keep it running.
  useEffect(() => void resume(), []);
  return (
    <SeatPage
      onResume={resume}
      onSelectTab={(tab) => void postJson('api/tab', tab)}
      refusal={
        <>
          <h1>You are not signed in</h1>
          <p>
            The instructor has removed your seat, or your sign-in has ended.{' '}
            <a href="/">Go to the start page.</a>
          </p>
        </>
      }
      renderBar={(view) => (
        <>
          <strong>
            <bdi>{view.name}</bdi>, seat {view.number}
          </strong>
          {view.returnCode !== null && (
            <details>
              <summary>Personal code</summary>
              Enter <code>{view.returnCode}</code> on the start page to continue in another browser.
            </details>
          )}
          <SignOutButton>
            Your seat keeps your work.{' '}
            {view.returnCode !== null && (
              <>
                To return, you need your personal code: <code>{view.returnCode}</code>
              </>
            )}
          </SignOutButton>
          {view.lastLesson !== null && <span class="muted">Open up to: {view.lastLesson}</span>}
          <span role="status" class="seat-notices">
            {view.phase === 'ready' && view.detail !== '' && <mark>{view.detail}</mark>}
            {view.hasFailedJob && (
              <mark>halab could not prepare your lab. Ask the instructor.</mark>
            )}
            {view.instructor !== null && <mark>{instructorNotices[view.instructor]}</mark>}
          </span>
          <HandForm hand={view.hand} onChange={(note) => post('api/hand', { note })} />
          <ErrorText text={adaptAdvice(error)} />
          {view.message !== null && <Message key={view.message.at} message={view.message} />}
        </>
      )}
    />
  );
}

function HandForm({ hand, onChange }: { hand: Note | null; onChange(note: string | null): void }) {
  return hand === null ? (
    <form onSubmit={(event) => onChange(readForm(event)('note'))}>
      <input name="note" maxLength={200} aria-label="Your question" placeholder="Your question" />
      <button type="submit">Raise hand</button>
    </form>
  ) : (
    <span>
      <mark>Your hand is raised.</mark>{' '}
      <button type="button" onClick={() => onChange(null)}>
        Lower hand
      </button>
    </span>
  );
}

/** The key in localStorage of the time of the message that the learner has dismissed last. */
const DISMISSED_KEY = 'halab-dismissed-message';

function Message({ message }: { message: Note }) {
  const [isDismissed, setDismissed] = useState(localStorage.getItem(DISMISSED_KEY) === message.at);
  const dismiss = (): void => {
    localStorage.setItem(DISMISSED_KEY, message.at);
    setDismissed(true);
  };
  return isDismissed ? null : (
    <p class="message" role="alert">
      <span>
        <strong>From the instructor:</strong> {message.text}
      </span>
      <button type="button" onClick={dismiss}>
        Dismiss
      </button>
    </p>
  );
}

/** Shows a learner's desk to the instructor. */
export const VisitedDesk = ({ role }: { role: 'watch' | 'type' }) => (
  <SeatPage
    refusal={
      <p>
        This seat has no learner, or your sign-in has ended. <a href="../../">Go to the board.</a>
      </p>
    }
    renderBar={({ name, number, hand }) => (
      <>
        <a href="../../">Board</a>
        <strong>
          <bdi>{name}</bdi>, seat {number}
        </strong>
        <span class="seat-notices">
          {hand !== null && <mark>Hand raised: {hand.text}</mark>}
          <mark>{role === 'watch' ? 'You are watching.' : 'You can type in the terminals.'}</mark>
        </span>
        <a href={`../../${role === 'watch' ? 'type' : 'watch'}/${number}/`}>
          {role === 'watch' ? 'Type in the terminals' : 'Only watch'}
        </a>
      </>
    )}
  />
);
