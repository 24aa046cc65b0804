import type { LabNow } from '../../live/now.ts';
import type { CourseView, ErrorView, LessonView, Told, WorkView } from '../protocol.ts';

/** All that the page knows: what the server has told, and which lesson is read. */
export interface Desk {
  readonly link: 'opening' | 'open' | 'lost';
  readonly now: LabNow | null;
  /** Milliseconds by which this browser's clock is ahead of the one that `now` was told by. */
  readonly ahead: number;
  readonly course: CourseView | null;
  readonly lessons: Readonly<Record<string, LessonView>>;
  readonly work: WorkView | null;
  /** How the desk has ended: `error` is null when somebody wanted it to. null: it has not, as far as is known. */
  readonly end: { readonly error: ErrorView | null } | null;
  /** The id of the lesson that is read. */
  readonly shown: string | null;
}

export type Happening =
  | { readonly kind: 'told'; readonly told: Told; readonly at: number }
  | { readonly kind: 'link'; readonly link: Desk['link'] }
  | { readonly kind: 'show'; readonly lesson: string };

export const newDesk: Desk = {
  link: 'opening',
  now: null,
  ahead: 0,
  course: null,
  lessons: {},
  work: null,
  end: null,
  shown: null,
};

/** What the page knows after one thing more. Pure. */
export function afterHappening(desk: Desk, happening: Happening): Desk {
  switch (happening.kind) {
    case 'link':
      return happening.link === 'lost' ? cutOff(desk) : { ...desk, link: happening.link };
    case 'show':
      return { ...desk, shown: happening.lesson };
    case 'told':
      return afterTold(desk, happening.told, happening.at);
  }
}

/** What was seen stays, with its age. That a client is answered, or that the desk is at work, nobody knows any more. */
function cutOff(desk: Desk): Desk {
  if (desk.link === 'lost') return desk;
  const { now } = desk;
  const client = now?.client
    ? { ...now.client, marks: [...now.client.marks, 'unseen' as const] }
    : null;
  return { ...desk, link: 'lost', now: now && { ...now, client }, work: null };
}

function afterTold(desk: Desk, told: Told, at: number): Desk {
  switch (told.kind) {
    case 'now':
      return { ...desk, now: told.now, ahead: at - Date.parse(told.now.at) };
    case 'course': {
      const { course } = told;
      // Who has done a lesson reads its end in peace: the page goes on when it is told to.
      const shown = desk.shown ?? course.current ?? course.lessons.at(-1)?.id ?? null;
      return { ...desk, course, shown };
    }
    case 'lesson':
      return { ...desk, lessons: { ...desk.lessons, [told.lesson.id]: told.lesson } };
    case 'work':
      return { ...desk, work: told.work, end: null };
    case 'end':
      return { ...desk, end: { error: told.error } };
  }
}

/** What there is to be drawn, once all of it was told: before that the page would show what is not so. */
export interface Known {
  readonly now: LabNow;
  readonly course: CourseView;
  readonly lesson: LessonView;
}

export function knownIn({ now, course, lessons, shown }: Desk): Known | null {
  const lesson = lessons[shown ?? ''];
  return now === null || course === null || lesson === undefined ? null : { now, course, lesson };
}

/** What is worth an interruption to somebody who does not see the page; null: nothing is. */
export type News =
  | { readonly of: 'task' | 'lesson'; readonly title: string }
  | { readonly of: 'drill'; readonly title: string; readonly passed: boolean }
  | { readonly of: 'apart' | 'lost' | 'back' };

export function newsIn(before: Desk, after: Desk): News | null {
  if (before.link !== after.link) {
    if (after.link === 'lost') return { of: 'lost' };
    if (before.link === 'lost') return { of: 'back' };
  }
  if (before.lessons !== after.lessons) return doneIn(before, after);
  if (before.now === null || after.now === null || before.now === after.now) return null;
  const { lastDrill, dcs } = after.now;
  if (dcs.length > 1 && before.now.dcs.length < 2) return { of: 'apart' };
  const isOver = before.now.drill !== null && after.now.drill === null;
  return isOver && lastDrill !== null
    ? { of: 'drill', title: lastDrill.title, passed: lastDrill.failure === null }
    : null;
}

function doneIn(before: Desk, after: Desk): News | null {
  for (const [id, lesson] of Object.entries(after.lessons)) {
    const was = before.lessons[id];
    if (was === undefined || was === lesson) continue;
    if (lesson.status === 'done' && was.status !== 'done')
      return { of: 'lesson', title: lesson.title };
    const task = lesson.tasks.find(({ done }, index) => done && was.tasks[index]?.done === false);
    if (task !== undefined) return { of: 'task', title: task.title };
  }
  return null;
}
