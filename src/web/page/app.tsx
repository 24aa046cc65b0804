import { useEffect, useLayoutEffect, useReducer, useRef, useState } from 'preact/hooks';
import { messages } from '../../app/live/messages.ts';
import { adaptAdvice } from '../advice.ts';
import { formatAnnouncement } from './a11y-text.ts';
import { InspectionBanner } from './cold-start.tsx';
import { keepConnected } from './connection.ts';
import { DefinitionTooltip, Glossary } from './glossary.tsx';
import { IncidentPane } from './incident.tsx';
import { LabPane } from './lab.tsx';
import { LessonPane } from './lesson.tsx';
import { useRememberedNumber } from './pane-sizes.ts';
import { Splitter } from './splitter.tsx';
import {
  findAnnouncements,
  initialState,
  type PageState,
  reducePageState,
  selectPageData,
} from './state.ts';
import { type TabSharing, TerminalPane } from './terminals.tsx';

/**
 * Renders the whole page. Until the server has sent the full state, the page only says that it is
 * connecting.
 * @param isInClassroom There, the enclosing page reports a lost connection, and only the instructor
 * starts incidents and exams.
 */
export function App({
  isInClassroom = false,
  ...tabSharing
}: TabSharing & { isInClassroom?: boolean }) {
  const [state, dispatch] = useReducer(reducePageState, initialState);
  useEffect(
    () =>
      keepConnected(() => 'api/events', {
        onOpen: () => dispatch({ kind: 'connection', connection: 'open' }),
        onMessage: (data) =>
          dispatch({
            kind: 'message',
            message: adaptAdvice(JSON.parse(data as string)),
            receivedAt: Date.now(),
          }),
        onLost: () => dispatch({ kind: 'connection', connection: 'lost' }),
      }),
    [],
  );
  const time = useTime();
  const announcements = useAnnouncement(state);
  usePaneCycling();
  const pageData = selectPageData(state);
  if (pageData === null) return <p class="connecting">{messages.connecting}</p>;
  const { lab } = pageData;
  const paneProps = { action: state.action, nowMs: time - state.clockOffsetMs };
  return (
    <Glossary.Provider value={state.glossary}>
      <nav class="skip-links">
        <a href="#lesson">
          {'incidents' in pageData ? messages.skipToIncident : messages.skipToLesson}
        </a>
        <a href="#lab">{messages.skipToLab}</a>
        <a href="#terminals">{messages.skipToTerminals}</a>
      </nav>
      <p class="visually-hidden" role="status">
        {/* A new key forces a new element, so that a repeated message is announced again. */}
        <span key={announcements.count}>{announcements.text}</span>
      </p>
      {state.connection === 'lost' && !isInClassroom && (
        <p class="connection-lost">
          {state.shutdown === null
            ? messages.connectionLost
            : `${state.shutdown.error?.message ?? ''} ${messages.serverStopped}`}
        </p>
      )}
      {'incidents' in pageData ? (
        <IncidentPane {...pageData} {...paneProps} offersList={!isInClassroom} />
      ) : (
        <LessonPane
          isInClassroom={isInClassroom}
          {...pageData}
          {...paneProps}
          onShow={(id) => dispatch({ kind: 'select-lesson', lesson: id })}
        />
      )}
      <LessonSplitter />
      <div class="workspace">
        <LabPane
          lab={lab}
          nowMs={Math.max(time - state.clockOffsetMs, Date.parse(lab.at))}
          isConnected={state.connection === 'open'}
        />
        {lab.isInspecting && <InspectionBanner />}
        <TerminalPane machines={lab.machines.map(({ name }) => name)} {...tabSharing} />
      </div>
      <DefinitionTooltip />
    </Glossary.Provider>
  );
}

/** In a window of 1366 pixels, this leaves 76 columns for code and over 80 for the terminal. */
const DEFAULT_LESSON_PERCENT = 46;

function LessonSplitter() {
  const [chosenPercent, setPercent] = useRememberedNumber('lesson-width');
  const percent = chosenPercent ?? DEFAULT_LESSON_PERCENT;
  useLayoutEffect(
    () => document.body.style.setProperty('--lesson-width', `${percent}vw`),
    [percent],
  );
  return (
    <Splitter
      label={messages.resizeLesson}
      pane="lesson"
      orientation="vertical"
      percent={percent}
      limits={[30, 70]}
      onMove={setPercent}
    />
  );
}

/** Returns the browser's time in milliseconds and re-renders once per second. */
function useTime(): number {
  const [time, setTime] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setTime(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  return time;
}

/**
 * Returns the latest text for screen readers to announce, and the number of announcements so far.
 */
function useAnnouncement(state: PageState) {
  const previous = useRef(state);
  const latest = useRef({ text: '', count: 0 });
  const announcements = findAnnouncements(previous.current, state);
  previous.current = state;
  if (announcements.length > 0)
    latest.current = {
      text: announcements.map(formatAnnouncement).join('. '),
      count: latest.current.count + 1,
    };
  return latest.current;
}

/**
 * Makes F6 and Shift+F6 move the keyboard focus between the page's three panes (lesson, lab and
 * terminals). These keys are the only way to leave a terminal without a mouse, because a terminal
 * captures every other key.
 */
function usePaneCycling(): void {
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      if (event.key !== 'F6') return;
      event.preventDefault();
      const panes = ['lesson', 'lab', 'terminals'].flatMap(
        (id) => document.getElementById(id) ?? [],
      );
      const index = panes.findIndex((pane) => pane.contains(document.activeElement));
      const step = event.shiftKey ? panes.length - 1 : 1;
      panes[(Math.max(index, 0) + step) % panes.length]?.focus();
    };
    addEventListener('keydown', onKey, { capture: true });
    return () => removeEventListener('keydown', onKey, { capture: true });
  }, []);
}
