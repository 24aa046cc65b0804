import { type Flavour, flavours } from '../../course/flavours.ts';
import type { Course, Drill, Lesson, Task } from '../../course/lesson.ts';
import { canBeEntered, lessonStatus, type Progress } from '../../course/progress.ts';
import type { Machine } from '../../lab/machine.ts';
import { type Choice, choose } from './prompt.ts';

// The guide's questions, each with what can be answered. What is done upon an answer stands elsewhere.

/** What every menu in a lesson offers. */
export type Common = 'shell' | 'reset' | 'list' | 'quit';

const always: readonly Choice<Common | 'read'>[] = [
  { key: 's', name: 'open a shell on a machine', value: 'shell' },
  { key: 'r', name: 'read the text again', value: 'read' },
  { key: 'x', name: 'start this lesson over', value: 'reset' },
  { key: 'l', name: 'list the lessons', value: 'list' },
  { key: 'q', name: 'quit', value: 'quit' },
];

/** While a task is open; `left`: hints that were not shown yet. */
export const askInTask = (left: number): Promise<'check' | 'hint' | 'solution' | 'read' | Common> =>
  choose<'check' | 'hint' | 'solution' | 'read' | Common>({
    message: 'What next?',
    choices: [
      { key: 'c', name: 'check my work', value: 'check' },
      { key: 'h', name: left > 0 ? `hint (${left} left)` : 'the last hint again', value: 'hint' },
      { key: 'a', name: 'answer: show the solution', value: 'solution' },
      ...always,
    ],
    default: 'check',
  });

/** Between a task that has just passed and the one that follows. */
export const askAfterPass = (following: Task): Promise<'on' | 'read' | Common> =>
  choose<'on' | 'read' | Common>({
    message: 'What next?',
    choices: [{ key: 'g', name: `go on: ${following.title}`, value: 'on' }, ...always],
    default: 'on',
  });

/**
 * When all tasks of a lesson are done: its drills, and `onward` (null while the lesson is not done).
 * `open`: the drills that have not passed yet.
 */
export function askAfterTasks(
  lesson: Lesson,
  open: readonly Drill[],
  onward: string | null,
): Promise<Drill | 'on' | 'read' | Common> {
  const drills = lesson.drills.map((drill, index) => ({
    key: lesson.drills.length === 1 ? 'd' : `d${index + 1}`,
    name: `${open.includes(drill) ? 'run the drill' : 'run the drill again'}: ${drill.title}`,
    value: drill,
  }));
  const usual = onward === null ? (open[0] ?? lesson.drills[0]) : 'on';
  return choose<Drill | 'on' | 'read' | Common>({
    message: 'What next?',
    choices: [
      ...(onward === null ? [] : [{ key: 'g', name: onward, value: 'on' as const }]),
      ...drills,
      ...always,
    ],
    ...(usual === undefined ? {} : { default: usual }),
  });
}

/** When what a lesson builds on is gone. */
export const askWhenGone = (canGoOn: boolean): Promise<'again' | 'on' | Common> =>
  choose<'again' | 'on' | Common>({
    message: 'What next?',
    choices: [
      { key: 'c', name: 'look again', value: 'again' },
      { key: 'x', name: "back to the lesson's start", value: 'reset' },
      { key: 's', name: 'open a shell on a machine', value: 'shell' },
      ...(canGoOn ? [{ key: 'g', name: 'go on all the same', value: 'on' } as const] : []),
      { key: 'l', name: 'list the lessons', value: 'list' },
      { key: 'q', name: 'quit', value: 'quit' },
    ],
    default: 'again',
  });

/** At the course's end. */
export const askAtEnd = (): Promise<'list' | 'quit'> =>
  choose<'list' | 'quit'>({
    message: 'What next?',
    choices: [
      { key: 'l', name: 'list the lessons', value: 'list' },
      { key: 'q', name: 'quit', value: 'quit' },
    ],
    default: 'quit',
  });

/** Asks for one of the lessons that are open; null: stay where you are. */
export function askLesson(course: Course, progress: Progress): Promise<Lesson | null> {
  const choices = course.lessons.flatMap((lesson, index): Choice<Lesson | null>[] =>
    canBeEntered(lessonStatus(course, progress, lesson.id))
      ? [{ key: String(index + 1), name: lesson.title, value: lesson }]
      : [],
  );
  return choose<Lesson | null>({
    message: 'Go to a lesson?',
    choices: [...choices, { key: 'b', name: 'back to where I was', value: null }],
  });
}

export const askFlavour = (usual: Flavour): Promise<Flavour> =>
  choose<Flavour>({
    message: 'With which tool?',
    choices: flavours.map((name, index) => ({ key: String(index + 1), name, value: name })),
    default: usual,
  });

/** @returns the chosen machine's name. */
export const askMachine = (machines: readonly Machine[]): Promise<string> =>
  choose<string>({
    message: 'On which machine?',
    choices: machines.map(({ name, role, ip }, index) => ({
      key: String(index + 1),
      name: `${name} (${role === 'node' ? 'cluster node' : 'storage and client'}, ${ip})`,
      value: name,
    })),
    ...(machines[0] === undefined ? {} : { default: machines[0].name }),
  });

/** What is to be learned in a new lab. @returns the course's name. */
export const askCourse = (
  courses: readonly { readonly name: string; readonly title: string }[],
): Promise<string> =>
  choose<string>({
    message: 'Which course?',
    choices: courses.map(({ name, title }, index) => ({
      key: String(index + 1),
      name: title,
      value: name,
    })),
    ...(courses[0] === undefined ? {} : { default: courses[0].name }),
  });

/** How many machines the lab is to have; `memoryMiB`: of one of them. */
export const askMachineCount = (memoryMiB: number): Promise<2 | 3> =>
  choose<2 | 3>({
    message: 'How many machines?',
    choices: [
      { key: '3', name: 'three (recommended)', value: 3 },
      { key: '2', name: `two, to save ${memoryMiB} MiB of memory`, value: 2 },
    ],
    default: 3,
  });
