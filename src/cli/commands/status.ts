import { collectStatus, type StatusReport } from '../../app/actions/status.ts';
import { describeActiveFaults } from '../../app/lab/active-faults.ts';
import { incidentCommand, isMeantForIncidents } from '../../app/lab/incident-lab.ts';
import { formatPendingStartup } from '../../app/lab/startup.ts';
import { getLinkCell } from '../../app/live/cells.ts';
import { hasSeveralLinks, type LinkView } from '../../app/live/links.ts';
import { formatSolvedCounts } from '../../course/progress/help.ts';
import { formatFenceEvent } from '../../lab/engine/engine.ts';
import { accelerators } from '../../lab/state/accelerator.ts';
import { labExists, runsIncidents, runsScenario } from '../../lab/state/lab.ts';
import { formatBytes } from '../../util/format-size.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { formatTimeOfDay } from '../../util/time-format.ts';
import {
  type GlobalOptions,
  getLabName,
  print,
  printJson,
  printNotice,
  printText,
} from '../context.ts';
import { renderTableWithDetails } from '../terminal/render/lab.ts';

const NOTICE_DELAY_MS = 3000;

/**
 * Prints the state of the lab's VMs, the current lesson and the disk usage. It does not modify the
 * lab.
 */
export async function runStatusCommand(
  global: GlobalOptions,
  options: { json: boolean },
): Promise<void> {
  const labName = getLabName(global);
  if (!labExists(labName)) {
    const command = isMeantForIncidents(labName)
      ? incidentCommand(labName, 'start')
      : halabCommand(labName, 'up');
    if (options.json) printJson({ lab: labName, exists: false });
    else printText(`There is no lab named "${labName}" yet. To create it: ${command}`);
    return;
  }
  const notice = 'Waiting for the VMs to respond. This takes longer while a VM boots.';
  const timer = options.json ? undefined : setTimeout(printNotice, NOTICE_DELAY_MS, notice);
  const report = await collectStatus(labName).finally(() => clearTimeout(timer));
  if (options.json) printJson(toJson(report));
  else print(formatStatus(report));
}

function toJson(report: StatusReport): object {
  const { state, dir } = report.lab;
  return {
    lab: state.name,
    exists: true,
    startup: report.pendingStartup?.phase ?? null,
    accelerator: state.accelerator,
    machines: report.machines,
    lesson: report.lesson?.id ?? null,
    task: report.task?.id ?? null,
    solved: report.solved,
    challenge: report.challenge,
    ...(runsIncidents(state) ? { incident: report.incident, exam: report.exam } : {}),
    activeFaults: state.activeFaults,
    pendingCheckpoint: state.pendingCheckpoint,
    savedWork: state.savedWork,
    checkpoints: report.checkpointNames,
    checkpointSizeBytes: report.checkpointSizeBytes,
    fenceEvents: report.fenceEvents,
    diskBytes: report.diskBytes,
    dir,
    problems: report.problems,
  };
}

function formatStatus(report: StatusReport): string {
  const { lab, pendingStartup, checkpointSizeBytes } = report;
  const checkpointSize =
    checkpointSizeBytes === null
      ? ''
      : ` (VM memory snapshots account for ${formatBytes(checkpointSizeBytes)} of the lab's disk usage)`;
  const solved = formatSolvedCounts(report.solved);
  const rows = report.machines.map(({ name, role, ip, links, power, unreachableReason }) => [
    name,
    role,
    hasSeveralLinks(lab) ? links.map(formatLink).join('\n') : ip,
    unreachableReason === null ? power : `${power}, no SSH: ${unreachableReason}`,
  ]);
  return renderTableWithDetails(['Machine', 'Role', 'Address', 'State'], rows, [
    ['Lab', lab.state.name],
    ['Hypervisor', `QEMU (${accelerators[lab.state.accelerator].title})`],
    ...(pendingStartup === null ? [] : [['State', formatPendingStartup(pendingStartup)] as const]),
    runsIncidents(lab.state)
      ? [report.exam ? 'Exam' : 'Incident', formatExercise(report.exam ?? report.incident)]
      : ['Lesson', formatLesson(report)],
    ...(solved === '' ? [] : [['Tasks solved', solved] as const]),
    ['Disk', `${formatBytes(report.diskBytes)} in ${lab.dir}`],
    ['Checkpoints', `${report.checkpointNames.length}${checkpointSize}`],
    ['Fence device', formatFenceDeviceStatus(report)],
    ...describeActiveFaults(lab.state, new Date()).map((text) => ['Broken', text] as const),
    ...report.problems.map((text) => ['Problem', text] as const),
  ]);
}

/** Formats a link for the table of machines, such as "192.168.57.11 on backup: eth2 down". */
export const formatLink = (link: LinkView): string =>
  `${link.ip ?? 'no address'} on ${link.network}: ${getLinkCell(link).text}`;

function formatExercise(exercise: StatusReport['incident']): string {
  if (exercise === null) return 'none';
  return exercise.isOpen ? exercise.title : `${exercise.title} (over)`;
}

function formatLesson({ lab, lesson, task, challenge }: StatusReport): string {
  if (runsScenario(lab.state)) return 'none (this lab holds the cluster of a scenario)';
  if (lesson === null) return 'none (no lessons remain to be done in this lab)';
  if (challenge !== null && lesson.challenge !== undefined)
    return `${lesson.title}, challenge${challenge.phase === 'solved' ? ' (solved)' : ''}: ${lesson.challenge.title}`;
  return task === null ? lesson.title : `${lesson.title}, next task: ${task.title}`;
}

/**
 * Formats the "Fence device" line of `halab status`. The line shows the most recent fencing action
 * and its time. If there has been no fencing, the line says "not used yet".
 */
export function formatFenceDeviceStatus({
  fenceEvents,
}: Pick<StatusReport, 'fenceEvents'>): string {
  const lastEvent = fenceEvents.at(-1);
  return lastEvent === undefined
    ? 'not used yet'
    : `${formatFenceEvent(lastEvent)} at ${formatTimeOfDay(lastEvent.at)}`;
}
