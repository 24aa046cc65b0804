import type { CheckSpec } from '../../checks/index.ts';
import { shellQuote } from '../../util/quote.ts';
import { listTasksAndChallenge } from '../model/challenge.ts';
import { type Exam, listCriteria } from '../model/exam.ts';
import { flavours, hasCommonSolution } from '../model/flavours.ts';
import type { Incident, IncidentCluster, IncidentStep } from '../model/incident.ts';
import type { ColdStartTrial, Lesson, SolutionStep } from '../model/lesson.ts';
import { listLessonChecks } from '../model/units.ts';
import { extractCommands } from '../text/extract-commands.ts';

/** A bash script from a course. It runs on the VMs as root, or as a user with sudo rights. */
export interface Script {
  /** Identifies where in the lesson or incident the script is used. */
  readonly label: string;
  readonly on: string;
  readonly run: string;
}

/**
 * Lists every shell script that a lesson can run on the VMs, so that a user can review the scripts.
 */
export function listScripts(lesson: Lesson): Script[] {
  const { start, challenge, drills } = lesson;
  return [
    ...labelSteps('start', start?.steps ?? []),
    ...labelSteps('challenge, setup', challenge?.setup ?? []),
    ...listTasksAndChallenge(lesson).flatMap(({ id, solution, hints, undo }) => [
      ...(hasCommonSolution({ solution })
        ? labelSteps(`${id}, solution`, solution.pcs)
        : flavours.flatMap((flavour) => labelSteps(`${id}, ${flavour}`, solution[flavour]))),
      // `halab smoke --by hints` runs the commands of the last hint.
      ...extractCommands(hints.at(-1) ?? '').map(({ on, command, input }) => ({
        label: `${id}, last hint`,
        on,
        run: input === null ? command : `printf %s ${shellQuote(input)} | ${command}`,
      })),
      ...undo.flatMap(({ description, on, run, redo }) => [
        ...labelScript(`${id}, undo ${description}`, on, run),
        ...labelScript(`${id}, redo ${description}`, on, redo),
      ]),
    ]),
    ...labelChecks(listLessonChecks(lesson)),
    ...drills.filter((drill) => drill.fault === undefined).flatMap(listColdStartScripts),
    ...drills
      .filter((drill) => drill.fault !== undefined)
      .flatMap(({ id, fault, outage, repair }) => [
        ...labelSteps(`${id}, repair`, repair ?? []),
        ...labelScript(`${id}, run`, [fault.machine], fault.parameters.run),
        ...labelScript(`${id}, undo`, [fault.machine], fault.parameters.undo),
        ...(outage ? labelScript(`${id}, outage command`, [outage.from], outage.command) : []),
      ]),
  ];
}

const listColdStartScripts = ({ id, start, leave, nodes, client }: ColdStartTrial): Script[] => [
  ...labelSteps(`${id}, start`, start),
  ...labelScript(`${id}, leave`, nodes, leave),
  ...labelScript(`${id}, client`, [client.from], client.command),
];

/** Returns an empty list for an optional script that the course does not define. */
const labelScript = (label: string, on: readonly string[], run: string | undefined): Script[] =>
  run === undefined ? [] : [{ label, on: on.join(' and '), run }];

const labelSteps = (label: string, steps: readonly SolutionStep[]): Script[] =>
  steps.flatMap(({ on, run }) => labelScript(label, on, run));

const labelChecks = (checks: readonly CheckSpec[]): Script[] =>
  checks.flatMap(({ command }) =>
    command ? labelScript(command.description, [command.on].flat(), command.run) : [],
  );

/** The scripts of one lesson, incident, cluster or exam. */
export interface ScriptGroup {
  readonly title: string;
  readonly scripts: readonly Script[];
}

/**
 * Lists every shell script that incidents and their clusters can run on the VMs.
 * @param variants May contain an incident several times, with different values of its variables.
 */
export function listIncidentScripts(variants: readonly Incident[]): ScriptGroup[] {
  const clusters = new Map(variants.map(({ cluster }) => [cluster.id, cluster]));
  return [
    ...[...clusters.values()].map((cluster) => ({
      title: `The cluster "${cluster.id}" of the incidents`,
      scripts: listClusterScripts(cluster),
    })),
    ...[...new Set(variants.map(({ id }) => id))].map((id) => ({
      title: `The incident "${id}"`,
      scripts: variants.filter((variant) => variant.id === id).flatMap(listVariantScripts),
    })),
  ];
}

/**
 * Lists every shell script that exams can run on the VMs, apart from those of their incidents.
 * @param variants May contain an exam several times, with different values of its variables.
 */
export const listExamScripts = (variants: readonly Exam[]): ScriptGroup[] =>
  [...new Set(variants.map(({ id }) => id))].map((id) => ({
    title: `The exam "${id}"`,
    scripts: variants
      .filter((variant) => variant.id === id)
      .flatMap((exam) => [
        ...labelIncidentSteps('setup', exam.setup),
        ...labelChecks(listCriteria(exam).flatMap(({ checks }) => checks)),
        ...flavours.flatMap((flavour) => labelIncidentSteps('solution', exam.solution[flavour])),
        ...exam.mistakes.flatMap(({ steps }) => labelIncidentSteps('mistake', steps)),
      ]),
  }));

const listClusterScripts = ({
  setup,
  client,
  clientMachine,
  switchover,
  requirements,
}: IncidentCluster): Script[] => [
  ...labelIncidentSteps('setup', setup),
  ...Object.entries(client).flatMap(([key, run]) =>
    labelScript(`client, ${key}`, [clientMachine], run),
  ),
  ...Object.entries(switchover).flatMap(([key, run]) =>
    labelScript(`switchover, ${key}`, ['nodes'], run),
  ),
  ...labelChecks(requirements.flatMap(({ checks }) => checks)),
];

const listVariantScripts = ({
  plant,
  ticket,
  resolved,
  repair,
  otherRepairs,
  wrongFixes,
  debrief,
}: Incident): Script[] => [
  ...labelIncidentSteps('plant', plant),
  ...labelChecks([...ticket.symptom, ...resolved]),
  ...labelIncidentSteps('evidence', debrief.evidence),
  ...flavours.flatMap((flavour) => labelIncidentSteps('repair', repair[flavour])),
  ...otherRepairs.flatMap(({ steps }) => labelIncidentSteps('repair', steps)),
  ...wrongFixes.flatMap(({ steps }) => labelIncidentSteps('wrong fix', steps)),
];

const labelIncidentSteps = (label: string, steps: readonly IncidentStep[]): Script[] =>
  steps.flatMap(({ on, run, 'wait-for': checks = [] }) =>
    on === undefined ? labelChecks(checks) : labelScript(label, [on].flat(), run),
  );
