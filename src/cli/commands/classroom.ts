import { fstatSync } from 'node:fs';
import { renderUnicodeCompact } from 'uqr';
import {
  countFittingSeats,
  getSeatLimits,
  planResources,
  readHostResources,
} from '../../classroom/capacity.ts';
import {
  type ClassroomState,
  classroomExists,
  getLinks,
  readClassroomState,
} from '../../classroom/hub/state.ts';
import {
  type ClassroomRequest,
  destroyClassroom,
  getHubLogFile,
  type RunningClassroom,
  startClassroom,
  withClassroomLock,
} from '../../classroom/start.ts';
import { readCourseTopology } from '../../course/load/course-topology.ts';
import { getCourseDir } from '../../course/model/courses.ts';
import { usageError } from '../../util/errors.ts';
import { formatGiB } from '../../util/format-size.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { waitForAbort } from '../../util/interruption.ts';
import { getHalabHome, makeDir } from '../../util/paths.ts';
import { getFingerprint } from '../../web/certificate.ts';
import { formatCertificateNotice } from '../certificate-notice.ts';
import { type GlobalOptions, print, printJson, printNotice, printText } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { requireConsent } from '../require-consent.ts';
import { printParagraphs } from '../terminal/print.ts';
import { getStdoutStyle, renderText } from '../terminal/render/text.ts';
import { renderTable } from '../terminal/style.ts';
import { withProgress } from '../with-progress.ts';

/** Runs the hub until Ctrl-C or SIGTERM. */
export async function runClassroomStartCommand(
  global: GlobalOptions,
  options: Omit<ClassroomRequest, 'installMissing'>,
): Promise<void> {
  const signal = createInterruptSignal();
  // A dropped SSH connection must not end the class.
  process.on('SIGHUP', () => {});
  const course =
    options.course && (await (await import('./course.ts')).resolveCourseOption(options.course));
  const request = { ...options, course, installMissing: global.yes };
  await withClassroomLock('running the classroom', async () => {
    const classroom = await withProgress({ labName: null }, (emit) =>
      startClassroom(request, emit, signal),
    );
    // The output of a pod goes to a log that others may read, so it must not contain the links.
    if (options.kubernetes === undefined) printWelcome(classroom, options.listen !== undefined);
    await waitForAbort(signal);
    await withProgress({ labName: null }, classroom.stop);
  });
  if (options.kubernetes === undefined)
    printParagraphs(
      'The classroom has stopped. To continue the class, run the same command again.',
    );
}

/** Returns whether standard output goes to systemd's journal (systemd.exec(5), $JOURNAL_STREAM). */
function printsToJournal(): boolean {
  const { dev, ino } = fstatSync(1, { bigint: true });
  return process.env.JOURNAL_STREAM === `${dev}:${ino}`;
}

function printWelcome({ state, selfSignedPem }: RunningClassroom, isReachable: boolean): void {
  // Other users may read the journal, and the links contain secrets.
  const isService = printsToJournal();
  if (isService) printText(`To see the links, run: ${halabCommand(null, 'classroom links')}`);
  else print(formatLinks(state));
  if (selfSignedPem !== null) print(formatCertificateNotice(getFingerprint(selfSignedPem)));
  if (!isReachable)
    printParagraphs('Only this host can connect. To let learners in, add --listen ADDRESS.');
  if (state.placement.kind === 'shared-account')
    printNotice(
      'Warning: all seats share one Unix account and have no limits. A learner who breaks out of a VM can reach the other seats and this hub. To give each seat an account of its own, run halab as root.',
    );
  printParagraphs(`The hub logs to ${getHubLogFile()}`);
  if (!isService) printParagraphs('Press Ctrl-C to save all seats to disk and stop the classroom.');
}

function formatLinks(state: ClassroomState): string {
  const { join, instructor, projector } = getLinks(state);
  const invitation = state.acceptsCodes
    ? `open ${state.url} and enter the code ${state.joinCode}, or use this link`
    : 'sign in with their accounts at this address';
  return `\
Your board is at this address. It controls the whole class, so keep it private:

    ${instructor}

This read-only view is for the projector:

    ${projector}

${renderText(`Learners ${invitation}:`)}

    ${join}

${renderUnicodeCompact(join, { border: 2 }).replaceAll(/^/gm, '    ')}
`;
}

export async function runClassroomLinksCommand(
  _global: GlobalOptions,
  { json }: { json: boolean },
): Promise<void> {
  const state = readClassroomState();
  if (state === null || state.url === '')
    throw usageError(
      'No classroom has been started.',
      halabCommand(null, 'classroom start --seats 10'),
    );
  if (json) printJson({ ...getLinks(state), joinCode: state.joinCode });
  else print(formatLinks(state));
}

export async function runClassroomPlanCommand(
  _global: GlobalOptions,
  { seats, course, json }: { seats: number; course: string; json: boolean },
): Promise<void> {
  makeDir(getHalabHome());
  const name = await (await import('./course.ts')).resolveCourseOption(course);
  const seatLimits = getSeatLimits(readCourseTopology(getCourseDir(name)));
  const [needed, host] = [planResources(seats, seatLimits), readHostResources(getHalabHome())];
  const fittingSeats = countFittingSeats(host, seatLimits);
  if (json) {
    printJson({ seats, needed, host, fittingSeats, seatLimits });
    return;
  }
  const formatRow = (title: string, key: keyof typeof host, format: (n: number) => string) => [
    title,
    ...[needed, host].map((resources) => format(resources[key])),
  ];
  const rows = [
    formatRow('Memory', 'memoryMiB', formatGiB),
    formatRow('CPUs', 'cpus', String),
    formatRow('Free disk space', 'diskMiB', formatGiB),
  ];
  print(
    renderTable(['Resource', `For ${formatSeats(seats)}`, 'This host'], rows, getStdoutStyle()),
  );
  printParagraphs(
    '',
    `Each seat may use ${formatGiB(seatLimits.memoryMiB)} of memory and ${formatGiB(seatLimits.diskMiB)} of disk space. The lab images take further disk space.`,
    `This host has the memory and disk space for ${formatSeats(fittingSeats)}.${host.cpus < needed.cpus ? ' With fewer CPUs than planned, the seats are slower, and drills may fail.' : ''}`,
  );
}

export async function runClassroomDestroyCommand(global: GlobalOptions): Promise<void> {
  if (!classroomExists()) {
    printText('There is no classroom, so there is nothing to delete.');
    return;
  }
  await requireConsent(
    global,
    "Delete the classroom, with all learners' labs and results?",
    halabCommand(null, 'classroom destroy --yes'),
  );
  await withProgress({ labName: null }, destroyClassroom);
  printText('Deleted the classroom. halab kept the lab images for future classes.');
}

const formatSeats = (count: number): string => (count === 1 ? '1 seat' : `${count} seats`);
