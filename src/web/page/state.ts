import type { LabView } from '../../app/live/lab-view.ts';
import type { VerdictStatus } from '../../checks/verdict.ts';
import type {
  ActionView,
  CourseView,
  ErrorView,
  IncidentsView,
  LessonView,
  ServerMessage,
  TermView,
} from '../protocol.ts';

/** The page's state: the data received from the server, and the lesson being displayed. */
export interface PageState {
  readonly connection: 'opening' | 'open' | 'lost';
  readonly lab: LabView | null;
  /** How far the browser's clock is ahead of the server's. */
  readonly clockOffsetMs: number;
  /** The server's time when the page received its first lab view. */
  readonly connectedAt: string | null;
  /** The most recent drill that ended without a pass after `connectedAt`. */
  readonly failedDrill: LabView['lastDrill'];
  readonly course: CourseView | null;
  readonly glossary: readonly TermView[];
  readonly lessons: Readonly<Record<string, LessonView>>;
  /** Null unless the lab is used for incidents. */
  readonly incidents: IncidentsView | null;
  readonly action: ActionView | null;
  /**
   * The server's shutdown message, or null if none was received. `error` is null for a requested
   * shutdown.
   */
  readonly shutdown: { readonly error: ErrorView | null } | null;
  /** The id of the lesson being displayed. */
  readonly selectedLesson: string | null;
}

export type PageEvent =
  | { readonly kind: 'message'; readonly message: ServerMessage; readonly receivedAt: number }
  | { readonly kind: 'connection'; readonly connection: PageState['connection'] }
  | { readonly kind: 'select-lesson'; readonly lesson: string };

export const initialState: PageState = {
  connection: 'opening',
  lab: null,
  clockOffsetMs: 0,
  connectedAt: null,
  failedDrill: null,
  course: null,
  glossary: [],
  lessons: {},
  incidents: null,
  action: null,
  shutdown: null,
  selectedLesson: null,
};

/**
 * Applies one event to the page's state and returns the new state. This is the page's only reducer.
 */
export function reducePageState(state: PageState, event: PageEvent): PageState {
  switch (event.kind) {
    case 'connection':
      return event.connection === 'lost'
        ? markDisconnected(state)
        : { ...state, connection: event.connection };
    case 'select-lesson':
      return { ...state, selectedLesson: event.lesson };
    case 'message':
      return applyServerMessage(state, event.message, event.receivedAt);
  }
}

/**
 * Returns the page state after the connection to the server is lost. The page keeps showing the
 * last known cluster status. The ping status changes to unknown, and the page stops showing any
 * running action.
 */
function markDisconnected(state: PageState): PageState {
  if (state.connection === 'lost') return state;
  const { lab } = state;
  const client = lab?.client
    ? { ...lab.client, results: [...lab.client.results, 'skipped' as const] }
    : null;
  return { ...state, connection: 'lost', lab: lab && { ...lab, client }, action: null };
}

function applyServerMessage(
  state: PageState,
  message: ServerMessage,
  receivedAt: number,
): PageState {
  switch (message.kind) {
    case 'glossary':
      return { ...state, glossary: message.terms };
    case 'lab': {
      const { lab } = message;
      const connectedAt = state.connectedAt ?? lab.at;
      // Compare timestamps, because a new poller replays the event log and reports old drills
      // again.
      const isNew =
        lab.lastDrill?.failure != null && lab.lastDrill.at > (state.failedDrill?.at ?? connectedAt);
      const failedDrill = isNew ? lab.lastDrill : state.failedDrill;
      return {
        ...state,
        lab,
        clockOffsetMs: receivedAt - Date.parse(lab.at),
        connectedAt,
        failedDrill,
      };
    }
    case 'course': {
      const { course } = message;
      // Do not switch lessons automatically, so that the learner can finish reading a completed
      // one.
      const selectedLesson =
        state.selectedLesson ?? course.current ?? course.lessons.at(-1)?.id ?? null;
      return { ...state, course, selectedLesson };
    }
    case 'lesson':
      return { ...state, lessons: { ...state.lessons, [message.lesson.id]: message.lesson } };
    case 'incidents':
      return { ...state, incidents: message.incidents };
    case 'action':
      return { ...state, action: message.action, shutdown: null };
    case 'shutdown':
      return { ...state, shutdown: { error: message.error } };
  }
}

/** The data that the page needs before it can render anything correctly. */
export type PageData =
  | { readonly lab: LabView; readonly course: CourseView; readonly lesson: LessonView }
  | { readonly lab: LabView; readonly incidents: IncidentsView };

/**
 * Returns the data that the page displays: the lab's status, and either the incidents or the course
 * with the selected lesson. Returns null until the server has sent all of it.
 */
export function selectPageData({
  lab,
  course,
  lessons,
  selectedLesson,
  incidents,
}: PageState): PageData | null {
  if (lab !== null && incidents !== null) return { lab, incidents };
  const lesson = lessons[selectedLesson ?? ''];
  return lab === null || course === null || lesson === undefined ? null : { lab, course, lesson };
}

/** An event that a screen reader should announce immediately. */
export type Announcement =
  | { readonly kind: 'task' | 'lesson' | 'ticket' | 'resolved'; readonly title: string }
  | { readonly kind: 'drill'; readonly title: string; readonly status: VerdictStatus }
  | { readonly kind: 'partitioned' | 'disconnected' | 'reconnected' };

/**
 * Compares two page states and returns the events that a screen reader should announce, such as a
 * completed task or a lost connection. One change can cause several events: passing the last drill
 * also completes the lesson.
 */
export function findAnnouncements(before: PageState, after: PageState): Announcement[] {
  const announcements: Announcement[] = [];
  if (before.connection !== 'lost' && after.connection === 'lost')
    announcements.push({ kind: 'disconnected' });
  if (before.connection === 'lost' && after.connection !== 'lost')
    announcements.push({ kind: 'reconnected' });
  if (before.lab !== null && before.lab.dcs.length < 2 && (after.lab?.dcs.length ?? 0) > 1)
    announcements.push({ kind: 'partitioned' });
  if (after.failedDrill !== null && after.failedDrill !== before.failedDrill)
    announcements.push({
      kind: 'drill',
      title: after.failedDrill.title,
      status: after.failedDrill.status,
    });
  for (const [id, lesson] of Object.entries(after.lessons)) {
    const previous = before.lessons[id];
    if (previous !== undefined && previous !== lesson)
      announcements.push(...findCompletions(previous, lesson));
  }
  const attempt = after.incidents?.attempt;
  if (before.incidents !== null && attempt != null) {
    const previous = before.incidents.attempt;
    if (attempt.startedAt !== previous?.startedAt)
      announcements.push({ kind: 'ticket', title: attempt.title });
    else if (previous.result === null && attempt.result?.outcome === 'solved')
      announcements.push({ kind: 'resolved', title: attempt.title });
  }
  return announcements;
}

/**
 * Compares the learner's previous and current progress in a lesson. Returns a screen reader
 * announcement for each drill (failure test), task or lesson that the learner has just completed.
 *
 * The function uses the saved progress to detect that a drill has passed. It cannot use the lab's
 * live status, because that status does not distinguish a passed drill from a drill that is still
 * being evaluated.
 */
function findCompletions(previous: LessonView, lesson: LessonView): Announcement[] {
  const drills = lesson.drills
    .filter(
      ({ passedAt }, index) => passedAt !== null && passedAt !== previous.drills[index]?.passedAt,
    )
    .map(({ title }): Announcement => ({ kind: 'drill', title, status: 'passed' }));
  if (lesson.status === 'done' && previous.status !== 'done')
    return [...drills, { kind: 'lesson', title: lesson.title }];
  const task = lesson.tasks.find(
    ({ done }, index) => done && previous.tasks[index]?.done === false,
  );
  return task === undefined ? drills : [...drills, { kind: 'task', title: task.title }];
}
