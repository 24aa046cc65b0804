import type { CourseChoice } from '../../../app/actions/lab-actions.ts';
import type { AttemptView, TicketSummary } from '../../../app/incidents/views.ts';
import type { Flavour } from '../../../course/model/flavours.ts';
import type { Course, Drill, Lesson, Task } from '../../../course/model/lesson.ts';
import { type Level, levels } from '../../../course/model/levels.ts';
import { canBeEntered, getLessonStatus, type Progress } from '../../../course/progress/progress.ts';
import type { Machine } from '../../../lab/state/machine.ts';
import {
  createLayout,
  getMachines,
  listMachineCounts,
  sumMemoryMiB,
  type Topology,
} from '../../../lab/state/topology.ts';
import { type Choice, choose } from '../prompt.ts';

// The menus of the guided course. They only return the choice; the callers act on it.

/** The choices that every lesson menu offers. */
export type CommonChoice = 'detail' | 'shell' | 'reset' | 'list' | 'incidents' | 'quit';

const incidentsChoice = {
  key: 'p',
  name: 'practise on a broken cluster',
  value: 'incidents',
} as const;

/** @param hasDetail Whether the text above the menu has a "More detail". */
const listCommonChoices = (hasDetail: boolean): Choice<CommonChoice | 'read'>[] => [
  ...(hasDetail ? [{ key: 'm', name: 'more detail', value: 'detail' } as const] : []),
  { key: 's', name: 'open a shell on a machine', value: 'shell' },
  { key: 'r', name: 'read the text again', value: 'read' },
  { key: 'x', name: 'reset this lesson', value: 'reset' },
  { key: 'l', name: 'list the lessons', value: 'list' },
  incidentsChoice,
  { key: 'q', name: 'quit', value: 'quit' },
];

const promptNext = <T>(choices: readonly Choice<T>[], defaultChoice: T | undefined): Promise<T> =>
  choose({ message: 'What next?', choices, default: defaultChoice });

type TaskChoice =
  'check' | 'hint' | 'solution' | 'read' | 'end' | 'walk-through' | 'flavour' | CommonChoice;

/** The entries of the task menu that only some tasks have. */
export const extraTaskChoices = {
  endChallenge: { key: 'e', name: 'end the challenge and restore the VMs', value: 'end' },
  showCommands: { key: 'w', name: 'walk-through: always show the commands', value: 'walk-through' },
  hideCommands: { key: 'w', name: 'turn the walk-through off', value: 'walk-through' },
  pcs: { key: 't', name: 'tool: switch from pcs to crmsh', value: 'flavour' },
  crmsh: { key: 't', name: 'tool: switch from crmsh to pcs', value: 'flavour' },
} as const;

/** Asks what to do after a challenge. The learner may still want to look at the cluster. */
export const promptChallengeEndMenu = (
  hasDetail: boolean,
): Promise<'end' | 'read' | CommonChoice> =>
  promptNext([extraTaskChoices.endChallenge, ...listCommonChoices(hasDetail)], 'end');

/**
 * Shows the menu for an unsolved task and returns the learner's choice.
 * @param hintsLeft The number of the task's hints that the learner has not seen yet.
 */
export const promptTaskMenu = (
  hintsLeft: number,
  extraChoices: readonly Choice<TaskChoice>[],
  hasDetail: boolean,
): Promise<TaskChoice> =>
  promptNext(
    [
      { key: 'c', name: 'check my work', value: 'check' },
      {
        key: 'h',
        name: hintsLeft > 0 ? `hint (${hintsLeft} left)` : 'show the last hint again',
        value: 'hint',
      },
      { key: 'a', name: 'answer: show the solution', value: 'solution' },
      ...extraChoices,
      ...listCommonChoices(hasDetail),
    ],
    'check',
  );

/** Asks the learner what to do after solving a task. The default is to continue. */
export const promptTaskPassedMenu = (
  continueLabel: string,
  hasDetail: boolean,
): Promise<'continue' | 'read' | CommonChoice> =>
  promptNext(
    [{ key: 'g', name: continueLabel, value: 'continue' }, ...listCommonChoices(hasDetail)],
    'continue',
  );

/**
 * Shows a menu that offers drills, and returns the learner's choice.
 * @param pendingDrills The drills that have not passed yet.
 * @param continueLabel The label of the "continue" entry, or null if the learner cannot continue.
 * @param challenge The lesson's challenge, if it can start now.
 */
export function promptDrillMenu(
  offeredDrills: readonly Drill[],
  pendingDrills: readonly Drill[],
  continueLabel: string | null,
  challenge: Task | undefined,
  hasDetail: boolean,
): Promise<Drill | 'challenge' | 'continue' | 'read' | CommonChoice> {
  const drills = offeredDrills.map((drill, index) => ({
    key: offeredDrills.length === 1 ? 'd' : `d${index + 1}`,
    name: `${pendingDrills.includes(drill) ? 'run the drill' : 'run the drill again'}: ${drill.title}`,
    value: drill,
  }));
  const defaultChoice = offeredDrills.find((drill) => pendingDrills.includes(drill)) ?? 'continue';
  const choices: Choice<Drill | 'challenge' | 'continue' | 'read' | CommonChoice>[] = [];
  if (continueLabel !== null) choices.push({ key: 'g', name: continueLabel, value: 'continue' });
  if (challenge !== undefined)
    choices.push({ key: 'c', name: `optional challenge: ${challenge.title}`, value: 'challenge' });
  return promptNext([...choices, ...drills, ...listCommonChoices(hasDetail)], defaultChoice);
}

/**
 * Asks the learner what to do when the VMs do not meet a lesson's prerequisites. If `canContinue`
 * is true, the menu also offers "continue anyway".
 */
export const promptPrerequisitesMenu = (
  canContinue: boolean,
  defaultChoice: 'retry' | 'reset',
): Promise<'retry' | 'continue' | CommonChoice> =>
  promptNext(
    [
      { key: 'c', name: 'check again', value: 'retry' },
      { key: 'x', name: 'reset this lesson', value: 'reset' },
      { key: 's', name: 'open a shell on a machine', value: 'shell' },
      ...(canContinue ? [{ key: 'g', name: 'continue anyway', value: 'continue' } as const] : []),
      { key: 'l', name: 'list the lessons', value: 'list' },
      { key: 'q', name: 'quit', value: 'quit' },
    ],
    defaultChoice,
  );

/** Shows the menu at the end of the course. */
export const promptCourseEndMenu = (): Promise<'list' | 'incidents' | 'quit'> =>
  promptNext(
    [
      incidentsChoice,
      { key: 'l', name: 'list the lessons', value: 'list' },
      { key: 'q', name: 'quit', value: 'quit' },
    ],
    'quit',
  );

/**
 * Asks the learner to choose one of the unlocked lessons. Returns null if the learner returns to
 * the previous menu instead.
 */
export function promptLesson(course: Course, progress: Progress): Promise<Lesson | null> {
  const choices = course.lessons.flatMap((lesson, index): Choice<Lesson | null>[] =>
    canBeEntered(getLessonStatus(course, progress, lesson.id))
      ? [{ key: String(index + 1), name: lesson.title, value: lesson }]
      : [],
  );
  return choose<Lesson | null>({
    message: 'Go to a lesson?',
    choices: [...choices, { key: 'b', name: 'go back', value: null }],
  });
}

export type IncidentChoice = 'check' | 'hint' | 'shell' | 'read' | 'up' | 'give-up' | 'start';

/** Shows the incident menu for the latest attempt, which is null if there is none. */
export function promptIncidentMenu(
  attempt: AttemptView | null,
  exit: 'back' | 'quit',
): Promise<IncidentChoice | 'leave'> {
  const isOpen = attempt?.result === null;
  const hintsLeft = attempt === null ? 0 : attempt.hintCount - attempt.hints.length;
  const hintName = hintsLeft > 0 ? `hint (${hintsLeft} left)` : 'show the hints again';
  const choices: Choice<IncidentChoice | 'leave'>[] = [];
  if (isOpen)
    choices.push(
      { key: 'c', name: 'check my repair', value: 'check' },
      { key: 'h', name: hintName, value: 'hint' },
      { key: 'a', name: 'answer: give up and show the cause', value: 'give-up' },
    );
  if (attempt !== null)
    choices.push(
      { key: 's', name: 'open a shell on a machine', value: 'shell' },
      { key: 'r', name: `read the ${isOpen ? 'ticket' : 'debrief'} again`, value: 'read' },
      { key: 'u', name: 'start the machines that are off', value: 'up' },
    );
  choices.push(
    { key: 'n', name: 'start a new incident', value: 'start' },
    exit === 'back'
      ? { key: 'b', name: 'back to the course', value: 'leave' }
      : { key: 'q', name: 'quit', value: 'leave' },
  );
  return promptNext(choices, isOpen ? 'shell' : 'start');
}

/** Asks the learner to choose a ticket. Returns null if the learner goes back instead. */
export const promptTicket = (
  tickets: readonly TicketSummary[],
): Promise<TicketSummary | 'any' | null> =>
  choose<TicketSummary | 'any' | null>({
    message: 'Which ticket?',
    choices: [
      { key: 'a', name: 'any ticket', value: 'any' },
      ...tickets.map((ticket, index) => ({
        key: String(index + 1),
        name: `${ticket.title} (${ticket.solved} of ${ticket.incidents} solved)`,
        value: ticket,
      })),
      { key: 'b', name: 'go back', value: null },
    ],
    default: 'any',
  });

/** Asks for one of the tickets' levels, if they have several. Returns undefined for any level. */
export async function promptLevel(tickets: readonly TicketSummary[]): Promise<Level | undefined> {
  const offered = levels.filter((level) => tickets.some((ticket) => ticket.levels.includes(level)));
  if (offered.length < 2) return undefined;
  const level = await choose<Level | 'any'>({
    message: 'Which level?',
    choices: [
      { key: 'a', name: 'any level', value: 'any' },
      ...offered.map((name, index) => ({ key: String(index + 1), name, value: name })),
    ],
    default: 'any',
  });
  return level === 'any' ? undefined : level;
}

export const promptFlavour = (): Promise<Flavour> =>
  choose<Flavour>({
    message: 'Which tool do you want to use?',
    choices: [
      { key: '1', name: 'pcs, the standard on Red Hat', value: 'pcs' },
      { key: '2', name: 'crmsh, the standard on SUSE', value: 'crmsh' },
    ],
    default: 'pcs',
  });

/** Asks the learner to choose a VM, and returns the VM's name. The default is the first machine. */
export const promptMachine = (machines: readonly Machine[]): Promise<string> =>
  choose<string>({
    message: 'On which machine?',
    choices: machines.map(({ name, role, ip }, index) => ({
      key: String(index + 1),
      name: `${name} (${role === 'node' ? 'cluster node' : 'outside the cluster'}, ${ip})`,
      value: name,
    })),
    default: machines[0]?.name,
  });

/** Asks the learner to choose the course for a new lab. The default is the first course. */
export const promptCourse = (courses: readonly CourseChoice[]): Promise<CourseChoice> =>
  choose<CourseChoice>({
    message: 'Which course?',
    choices: courses.map((course, index) => ({
      key: String(index + 1),
      name: course.title,
      value: course,
    })),
    default: courses[0],
  });

/** Returns a number of machines as a word. */
export const spellCount = (count: number): string =>
  ['no', 'one', 'two', 'three', 'four', 'five'][count] ?? String(count);

/** Asks how many of a topology's machines to create. */
export function promptMachineCount(topology: Topology): Promise<number> {
  const machines = getMachines(createLayout(topology));
  return choose<number>({
    message: 'How many machines?',
    choices: listMachineCounts(topology).map((count) => ({
      key: String(count),
      name:
        count === machines.length
          ? `${spellCount(count)} (recommended)`
          : `${spellCount(count)}, to save ${sumMemoryMiB(machines.slice(count))} MiB of memory`,
      value: count,
    })),
    default: machines.length,
  });
}
