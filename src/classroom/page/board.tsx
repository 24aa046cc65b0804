import { useReducer, useState } from 'preact/hooks';
import type {
  BoardMessage,
  BoardRow,
  Catalog,
  ClassView,
  Command,
  CommandResponse,
} from '../protocol.ts';
import { Answer } from './answer.tsx';
import { describeAssignment } from './board-actions.ts';
import { CommandDialog, GroupedOptions } from './command-dialog.tsx';
import { useHubRequest, useHubSocket } from './hub.ts';
import { ConnectionNotice, ErrorText } from './notices.tsx';
import { JoinCode } from './projector.tsx';
import { NEARLY_FULL_PERCENT, SeatTable } from './seat-table.tsx';
import { SignOutButton } from './sign-out.tsx';

interface BoardState {
  readonly catalog: Catalog | null;
  readonly view: ClassView | null;
  readonly rows: Readonly<Record<number, BoardRow | null>>;
}

function applyMessage(state: BoardState, message: BoardMessage): BoardState {
  switch (message.kind) {
    case 'catalog':
      // This is the first message of a connection. Seats may have gone since the previous one.
      return { ...state, catalog: message.catalog, rows: {} };
    case 'class':
      return { ...state, view: message.view };
    case 'seat':
      return { ...state, rows: { ...state.rows, [message.number]: message.row } };
  }
}

/** The instructor's view of the whole class. */
export function Board() {
  const [state, dispatch] = useReducer(applyMessage, { catalog: null, view: null, rows: {} });
  const connection = useHubSocket<BoardMessage>('api/board', dispatch);
  const { error, post } = useHubRequest();
  const [target, setTarget] = useState<BoardRow | 'class' | null>(null);
  const [response, setResponse] = useState<CommandResponse | null>(null);
  const { catalog, view } = state;
  if (response?.newLink)
    return (
      <main class="card">
        <h1>Your link has been replaced</h1>
        <p>Save the new link, and keep it private:</p>
        <a href={response.newLink}>{response.newLink}</a>
      </main>
    );
  if (connection === 'refused')
    return <main class="card">This browser is not signed in. Open the instructor's link.</main>;
  if (catalog === null || view === null) return <p class="connecting">Connecting …</p>;
  const send = async (command: Command) => setResponse(await post('api/commands', command));
  const rows = Object.values(state.rows).filter((row) => row !== null);
  const notice = response && describeResponse(response);
  return (
    <main class="board">
      <header>
        <div>
          <h1>{catalog.courseTitle}</h1>
          <p>{describeClass(rows, view)}</p>
          <HostLoad view={view} />
        </div>
        {view.invitation !== null && <JoinCode invitation={view.invitation} />}
      </header>
      <Toolbar catalog={catalog} view={view} send={send} onAct={() => setTarget('class')} />
      {view.assignment !== null && (
        <p class="assignment">The class works on: {describeAssignment(view.assignment, catalog)}</p>
      )}
      {view.assignment?.kind === 'incident' && <Answer key={view.seed} seat={null} />}
      <Warnings view={view} />
      <ErrorText text={error} />
      {notice !== null && (
        <p role="status">
          <mark>{notice}</mark>
        </p>
      )}
      <SeatTable rows={rows} send={send} onAct={setTarget} />
      {target !== null && (
        <CommandDialog
          row={target === 'class' ? null : target}
          catalog={catalog}
          send={send}
          onClose={() => setTarget(null)}
        />
      )}
      <ConnectionNotice connection={connection} />
    </main>
  );
}

function describeResponse({ hasChanged, interruptedSeats }: CommandResponse): string | null {
  if (!hasChanged) return 'Nothing has changed: that was done already, or it applies to no seat.';
  if (interruptedSeats === null) return null;
  return interruptedSeats.length === 0
    ? 'The jobs are cancelled.'
    : `The jobs are cancelled. These seats had begun, so their VMs may have been replaced: ${interruptedSeats.join(', ')}.`;
}

function describeClass(rows: readonly BoardRow[], { maxSeats }: ClassView): string {
  const count = (matches: (row: BoardRow) => boolean): number => rows.filter(matches).length;
  return [
    `Learners: ${count(({ name }) => name !== null)} of ${maxSeats}`,
    `Raised hands: ${count(({ hand }) => hand !== null)}`,
    `Stuck: ${count(({ isStuck }) => isStuck)}`,
    `Failed seats: ${count(({ error }) => error !== null)}`,
    `Warm seats: ${count(({ name, phase }) => name === null && phase === 'ready')} of ${count(({ name }) => name === null)} ready`,
  ].join(' · ');
}

function HostLoad({ view: { host } }: { view: ClassView }) {
  if (host === null) return null;
  const { loadAverage, cpus, memoryPercent, diskPercent } = host;
  const highlight = (text: string, isHigh: boolean) => (isHigh ? <mark>{text}</mark> : text);
  return (
    <p>
      Server: {highlight(`load ${loadAverage} on ${cpus} CPUs`, loadAverage > cpus)} ·{' '}
      {highlight(`memory ${memoryPercent}%`, memoryPercent >= NEARLY_FULL_PERCENT)} ·{' '}
      {highlight(`disk ${diskPercent}%`, diskPercent >= NEARLY_FULL_PERCENT)}
    </p>
  );
}

const Warnings = ({ view: { hasSaveFailed, orphanedSeats } }: { view: ClassView }) => (
  <>
    {hasSaveFailed && (
      <ErrorText text="The hub cannot save its state, so it starts no jobs. Export the results, and read the hub's log." />
    )}
    {orphanedSeats.length > 0 && (
      <ErrorText
        text={`These seats have stored labs, but the hub has no record of them and leaves them alone: ${orphanedSeats.join(', ')}. Its state may come from an older backup.`}
      />
    )}
  </>
);

interface ToolbarProps {
  readonly catalog: Catalog;
  readonly view: ClassView;
  send(command: Command): void;
  onAct(): void;
}

const Toolbar = ({ catalog, view, send, onAct }: ToolbarProps) => (
  <div class="buttons">
    <button type="button" class="primary" onClick={onAct}>
      Act on the whole class
    </button>
    <label>
      The class may work up to{' '}
      <select
        value={view.lastLesson ?? ''}
        onChange={({ currentTarget }) =>
          send({ kind: 'limit', lastLesson: currentTarget.value || null })
        }
      >
        <option value="">the end of the course</option>
        <GroupedOptions
          items={catalog.lessons.map(({ id, title, part }, index) => ({
            value: id,
            title: `${index + 1}. ${title}`,
            group: part,
          }))}
        />
      </select>
    </label>
    <button
      type="button"
      onClick={() => send({ kind: 'joining', isOpen: view.invitation === null })}
    >
      {view.invitation !== null ? 'Close joining' : 'Open joining'}
    </button>
    <a href={view.projectorUrl} target="_blank" rel="noopener">
      Projector view
    </a>
    <a href="results.csv">Export CSV</a>
    <a href="results.json">Export JSON</a>
    <SignOutButton>Your link opens the board again.</SignOutButton>
  </div>
);
