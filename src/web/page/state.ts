import type { LabNow } from '../../app/live/now.ts';
import type { CourseView, ErrorView, LessonView, Told, WorkView } from '../protocol.ts';

/** All that the page knows: what the server has told, and which lesson is read. */
export interface Desk {
  readonly link: 'opening' | 'open' | 'lost';
  readonly now: LabNow | null;
  /** Milliseconds by which this browser's clock is ahead of the one that `now` was told by. */
  readonly ahead: number;
  /** The lab's time when the page was first told of it. */
  readonly since: string | null;
  /** The last drill that has failed since then. */
  readonly failed: LabNow['lastDrill'];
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
  since: null,
  failed: null,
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
    case 'now': {
      const { now } = told;
      const since = desk.since ?? now.at;
      // By its time: a new observer reads the lab's events from their start, and tells of old drills again.
      const isNew = now.lastDrill?.failure != null && now.lastDrill.at > (desk.failed?.at ?? since);
      const failed = isNew ? now.lastDrill : desk.failed;
      return { ...desk, now, ahead: at - Date.parse(now.at), since, failed };
    }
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

/** What is worth an interruption to somebody who does not see the page. */
export type News =
  | { readonly of: 'task' | 'lesson'; readonly title: string }
  | { readonly of: 'drill'; readonly title: string; readonly passed: boolean }
  | { readonly of: 'apart' | 'lost' | 'back' };

/** All of it: a lesson is done in the moment in which its last drill passes. */
export function newsIn(before: Desk, after: Desk): News[] {
  const news: News[] = [];
  if (before.link !== 'lost' && after.link === 'lost') news.push({ of: 'lost' });
  if (before.link === 'lost' && after.link !== 'lost') news.push({ of: 'back' });
  if (before.now !== null && before.now.dcs.length < 2 && (after.now?.dcs.length ?? 0) > 1)
    news.push({ of: 'apart' });
  if (after.failed !== null && after.failed !== before.failed)
    news.push({ of: 'drill', title: after.failed.title, passed: false });
  for (const [id, lesson] of Object.entries(after.lessons)) {
    const was = before.lessons[id];
    if (was !== undefined && was !== lesson) news.push(...doneIn(was, lesson));
  }
  return news;
}

/** That a drill has passed is taken from the lesson's record: `lastDrill` has no failure yet while its verdicts are still coming. */
function doneIn(was: LessonView, lesson: LessonView): News[] {
  const drills = lesson.drills
    .filter(({ passedAt }, index) => passedAt !== null && passedAt !== was.drills[index]?.passedAt)
    .map(({ title }): News => ({ of: 'drill', title, passed: true }));
  if (lesson.status === 'done' && was.status !== 'done')
    return [...drills, { of: 'lesson', title: lesson.title }];
  const task = lesson.tasks.find(({ done }, index) => done && was.tasks[index]?.done === false);
  return task === undefined ? drills : [...drills, { of: 'task', title: task.title }];
}
