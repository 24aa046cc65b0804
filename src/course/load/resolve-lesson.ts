import { type CheckSpec, isExpensiveCheck } from '../../checks/index.ts';
import { getNodeNames, resolveMachineNames } from '../../checks/machines.ts';
import type { Machine } from '../../lab/state/machine.ts';
import { CHALLENGE_ID } from '../model/challenge.ts';
import { COLD_START_ID } from '../model/cold-start.ts';
import type { Flavour } from '../model/flavours.ts';
import type {
  Drill,
  Fault,
  Lesson,
  LessonFile,
  LessonText,
  OutageSpec,
  SolutionStep,
  Task,
} from '../model/lesson.ts';
import { ACTIVE_NODE } from '../model/template.ts';
import { FIRST_NODE } from '../text/extract-commands.ts';
import { convertToSteps, extractSolutionText } from '../text/solution-sections.ts';

/**
 * Adapts a validated lesson.yaml to the VMs of one lab. Each machine selector, such as `nodes`, is
 * replaced by a list of machine names. A check or script is omitted if it needs a VM that this lab
 * does not have. The result contains no `undefined` values, so it can be cached as JSON.
 */
export function resolveLesson(
  { challenge, coldStart, ...file }: LessonFile,
  machines: readonly Machine[],
  earlier: readonly Lesson[],
  text: LessonText,
): Omit<Lesson, 'text' | 'machines'> {
  const filterChecks = (checks: readonly CheckSpec[]): CheckSpec[] =>
    checks.filter((check) => (check.machines ?? 0) <= machines.length);
  const machineNames = machines.map(({ name }) => name);
  const resolveSteps = <Step extends { on: string | string[]; run: string }>(
    steps: readonly Step[],
  ): (Omit<Step, 'on'> & SolutionStep)[] =>
    steps
      .map((step) => ({
        ...step,
        on: resolveMachineNames(step.on, machines).filter((name) => machineNames.includes(name)),
      }))
      .filter(({ on }) => on.length > 0);
  const resolveCommands = (markdown: string, flavour: Flavour): SolutionStep[] =>
    convertToSteps(markdown, flavour).flatMap(({ on, run }) =>
      // These two targets depend on the state of the cluster.
      on === 'active' || on === 'idle'
        ? [{ on: [on], run }]
        : resolveSteps([{ on: on === FIRST_NODE ? getNodeNames(machines).slice(0, 1) : on, run }]),
    );
  const resolveTask = ({ timeout, ...task }: LessonFile['tasks'][number]): Task => {
    const commands = extractSolutionText(text.tasks[task.id] ?? '');
    return {
      ...task,
      timeoutSeconds: timeout,
      checks: filterChecks(task.checks).filter((check) => !isExpensiveCheck(check)),
      expensiveChecks: filterChecks(task.checks).filter(isExpensiveCheck),
      hints: [...task.hints.map((hint) => selectSections(hint, machines.length)), commands],
      solution: {
        pcs: resolveCommands(commands, 'pcs'),
        crmsh: resolveCommands(commands, 'crmsh'),
      },
      undo: resolveSteps(task.undo),
    };
  };
  const resolveColdStart = ({ tasks, checks, ...trial }: NonNullable<typeof coldStart>): Drill => {
    const repeated = file.tasks.flatMap((task) => (tasks.includes(task.id) ? task.checks : []));
    const all = filterChecks([...repeated, ...checks]).filter((check) => !isExpensiveCheck(check));
    return {
      ...trial,
      id: COLD_START_ID,
      title: 'Survive a cold start',
      start: resolveSteps(trial.start),
      after: [...new Map(all.map((check) => [JSON.stringify(check), check])).values()],
      nodes: getNodeNames(machines).filter((name) => trial.nodes?.includes(name) ?? true),
    };
  };
  return {
    ...file,
    entry: filterChecks(file.entry),
    start:
      file.start === undefined
        ? null
        : {
            description: file.start.description,
            steps: [
              ...getStartSteps(file.start.extends, earlier),
              ...resolveSteps(file.start.steps),
            ],
          },
    tasks: file.tasks.map(resolveTask),
    ...(challenge && {
      challenge: {
        ...resolveTask({ ...challenge, id: CHALLENGE_ID, exercise: true }),
        setup: resolveSteps(challenge.setup),
      },
    }),
    drills: file.drills
      .map(
        ({ active, outage, timeout, hold = null, repair, never, ...drill }): Drill => ({
          ...drill,
          timeoutSeconds: timeout,
          holdSeconds: hold,
          ...(active === undefined ? {} : { active }),
          ...(outage === undefined || machines.length < (outage.machines ?? 0)
            ? {}
            : { outage: resolveOutage(outage) }),
          ...(repair === undefined ? {} : { repair: resolveSteps(repair) }),
          fault: normalizeFault(drill.fault),
          // biome-ignore lint/suspicious/noThenProperty: `then` is a lesson.yaml key that holds a list
          then: filterChecks(drill.then),
          ...(never === undefined ? {} : { never: filterChecks(never) }),
          after: filterChecks(drill.after),
        }),
      )
      .concat(coldStart === undefined ? [] : resolveColdStart(coldStart)),
  };
}

/**
 * Looks up an earlier lesson by its id, and returns that lesson's setup scripts (`start.steps`).
 * Returns an empty list if the lesson does not exist or has no setup scripts.
 */
const getStartSteps = (
  id: string | undefined,
  earlier: readonly Lesson[],
): readonly SolutionStep[] => earlier.find((lesson) => lesson.id === id)?.start?.steps ?? [];

/**
 * Adapts the text of a hint to the number of VMs in the lab. Lines between `<!-- machines: N -->`
 * and `<!-- end -->` are kept only if N equals `machineCount`. The two marker lines are always
 * removed.
 */
export const selectSections = (text: string, machineCount: number): string =>
  text.replace(
    /^<!-- machines: (\d) -->\n([\s\S]*?)^<!-- end -->\n?/gm,
    (_, sectionSize: string, section: string) =>
      Number(sectionSize) === machineCount ? section : '',
  );

type OutageFile = NonNullable<LessonFile['drills'][number]['outage']>;

const resolveOutage = ({
  ping,
  command,
  from,
  maxSeconds,
  minSeconds,
}: OutageFile): OutageSpec => ({
  ...(ping === undefined ? {} : { ping }),
  ...(command === undefined ? {} : { command }),
  from,
  maxSeconds: maxSeconds ?? null,
  minSeconds: minSeconds ?? null,
});

/**
 * Converts a `fault` mapping from lesson.yaml into a uniform object that holds the fault's kind,
 * target machine and parameters. In the YAML, the mapping has one of four forms, identified by the
 * key `power-off`, `stop-resource`, `kind` or `run`.
 */
function normalizeFault(fault: LessonFile['drills'][number]['fault']): Fault {
  const { 'power-off': powerOffTarget, 'stop-resource': stopped, kind, on, ...parameters } = fault;
  if (stopped !== undefined) {
    const { agent, with: agentParameters } = stopped;
    return {
      kind: 'stop-resource',
      machine: ACTIVE_NODE,
      parameters: { agent, with: JSON.stringify(agentParameters) },
    };
  }
  const machine = on ?? powerOffTarget ?? ACTIVE_NODE;
  const definedParameters = Object.fromEntries(
    Object.entries(parameters).filter((entry): entry is [string, string] => entry[1] !== undefined),
  );
  return {
    kind: kind ?? (powerOffTarget === undefined ? 'script' : 'power-off'),
    machine,
    parameters: definedParameters,
  };
}
