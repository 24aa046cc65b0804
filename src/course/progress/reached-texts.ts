import type { Lesson, Task } from '../model/lesson.ts';
import { dependsOnFlavour } from '../text/layers.ts';
import { getCurrentTask, getPendingDrills, isTaskDone, type Progress } from './progress.ts';

/** The Markdown of an introduction, a task, a drill, a debrief or a summary. */
export interface TitledText {
  readonly title: string;
  readonly markdown: string;
}

/** Returns the text for an id, or ''. An id such as "constructor" finds no inherited property. */
export const getText = (texts: Readonly<Record<string, string>>, id: string): string =>
  (Object.hasOwn(texts, id) ? texts[id] : undefined) ?? '';

/** Returns whether a task differs between the users of pcs and crmsh. */
export const usesTool = ({ text }: Lesson, { id, hints }: Task): boolean =>
  [getText(text.tasks, id), getText(text.taskDebriefs, id), ...hints].some(dependsOnFlavour);

/** Lists the texts of a lesson that the learner has reached, in the order of the lesson. */
export function listReachedTexts(lesson: Lesson, progress: Progress): TitledText[] {
  const { text, tasks, drills } = lesson;
  const current = getCurrentTask(lesson, progress);
  const pending = getPendingDrills(lesson, progress);
  const isDone = (id: string): boolean => isTaskDone(progress, lesson.id, id);
  const hasDoneTasks = tasks.every(({ id }) => isDone(id));
  const entries = [
    [lesson.title, text.intro, true] as const,
    ...[...tasks, ...(lesson.challenge ? [lesson.challenge] : [])].flatMap(({ id, title }) => [
      [title, getText(text.tasks, id), isDone(id) || id === current?.id] as const,
      [title, getText(text.taskDebriefs, id), isDone(id)] as const,
    ]),
    ...drills.flatMap((drill) => [
      [
        drill.title,
        getText(text.drills, drill.id),
        hasDoneTasks || isDone(drill.follows ?? ''),
      ] as const,
      [drill.title, getText(text.drillDebriefs, drill.id), !pending.includes(drill)] as const,
    ]),
    [lesson.title, text.summary, hasDoneTasks && pending.length === 0] as const,
  ];
  return entries.flatMap(([title, markdown, isReached]) => (isReached ? { title, markdown } : []));
}
