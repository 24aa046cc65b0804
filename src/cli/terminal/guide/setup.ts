import type { CourseChoice, LabActions } from '../../../app/actions/lab-actions.ts';
import {
  getCurrentLesson,
  getFlavour,
  isLessonUnderWay,
} from '../../../course/progress/progress.ts';
import { type DoctorResult, isBlocking } from '../../../lab/host/doctor-result.ts';
import type { Topology } from '../../../lab/state/topology.ts';
import { HalabError } from '../../../util/errors.ts';
import type { Emit } from '../../../util/events.ts';
import { formatGiB } from '../../../util/format-size.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { runStep } from '../../../util/step.ts';
import { isInteractive } from '../../../util/tty.ts';
import { canUseFullScreen } from '../full-screen.ts';
import { runInterruptibly } from '../interruptible.ts';
import { type PagerContent, showPagerDuring } from '../pager.ts';
import { printBlock, printParagraphs } from '../print.ts';
import { confirm } from '../prompt.ts';
import { renderDoctorResults, renderDoctorResultsBeforeFix } from '../render/doctor.ts';
import { renderLesson } from '../render/lesson.ts';
import { renderHeading } from '../render/text.ts';
import { detectStyle, wrap } from '../style.ts';
import { promptCourse, promptMachineCount, spellCount } from './menus.ts';
import type { GuideOptions } from './options.ts';

interface StartOptions extends GuideOptions {
  /** Called if the learner reads the next lesson's introduction to its end while the VMs start. */
  readonly onIntroductionRead?: () => void;
}

/**
 * Makes sure that the lab exists and is running. If there is no lab yet, the function verifies that
 * the host can run VMs. It then asks the learner for the course and the number of machines, and
 * creates the lab.
 * @returns False if the learner answered no to a confirmation, such as "Start them now?".
 */
export async function ensureLabRunning(
  actions: LabActions,
  options: StartOptions,
): Promise<boolean> {
  const lab = await actions.getLabStatus();
  if (lab.state === 'up') return true;
  if (lab.state === 'down') {
    printParagraphs(INTRODUCTION, '', 'Your course continues when its machines are running.');
    return offerToStartMachines(
      actions,
      options,
      "The lab's machines are not running. Start them now?",
    );
  }
  printWelcome(actions, options);
  const { name: course, topology } = await pickCourse(actions, options);
  if (!(await prepareHost(actions, course, options))) return false;
  const machines = options.yes ? topology.machines.length : await pickMachineCount(topology);
  if (!options.yes) {
    printParagraphs(
      '',
      `Creating the machines takes ${await actions.estimateCreation({ machines, course })}. You can start reading the lesson while you wait.`,
    );
    const question = `Create and start ${spellCount(machines)} machines?`;
    if (!(await confirm(question))) {
      printParagraphs(
        '',
        `No machines were created. To start later, run: ${halabCommand(actions.labName)}`,
      );
      return false;
    }
  }
  await actions.createLab({ machines, course });
  await startMachines(actions, options, !options.yes);
  return true;
}

const INTRODUCTION =
  'halab is a hands-on course in Linux high availability. You build a cluster on virtual machines, halab checks your work, and then it injects faults to test the cluster.';

function printWelcome(actions: LabActions, { yes }: GuideOptions): void {
  printBlock(renderHeading('Welcome to halab'));
  printParagraphs(
    '',
    INTRODUCTION,
    '',
    yes
      ? 'halab now checks this host, installs the missing packages, creates the VMs and shows your first task.'
      : 'First you choose a course. Then halab checks this host, creates two to five VMs and shows your first task. halab asks before it installs system packages or creates VMs.',
    '',
    describeResources(actions),
    '',
    `To watch a failover first, without doing any work, run: ${halabCommand(null, 'demo')}`,
  );
  if (isInteractive())
    printParagraphs(
      '',
      'In a menu, type the letter or number of a choice, or use the arrow keys, then press Enter. You can leave at any time with Ctrl-C, and your progress is saved.',
    );
}

function describeResources(actions: LabActions): string {
  const { dataDir, memoryMiB, diskMiB } = actions.getLabPlan();
  return `The VMs need about ${memoryMiB} MiB of memory each, and ${formatGiB(diskMiB)} in ${dataDir}. To remove them, run "${halabCommand(actions.labName, 'destroy')}".`;
}

/** Prints what halab would do with `--yes`, for a user whom it cannot ask. Changes nothing. */
export async function printSetupPreview(actions: LabActions): Promise<void> {
  const { state } = await actions.getLabStatus();
  printParagraphs(
    INTRODUCTION,
    '',
    'There is no terminal to ask in, so halab installed no system packages and started no VMs. With --yes, halab would:',
    '',
  );
  const printItem = (text: string): void =>
    printParagraphs(wrap(text, detectStyle(process.stdout).width, '- ', '  '));
  if (state === 'none') {
    const { name: course, title, topology } = await pickCourse(actions, { yes: true });
    const machines = topology.machines.length;
    printItem('Check this host, and install missing packages, such as Vagrant and QEMU, as root.');
    printItem(
      `Create ${spellCount(machines)} VMs for the course "${title}". This takes ${await actions.estimateCreation({ machines, course })}. ${describeResources(actions)}`,
    );
  }
  if (state === 'down') printItem("Start the lab's VMs.");
  printItem('Print your current task, and the commands to work on it.');
  // This is no consent, because people also set the variable for npx, or "yes" in their .npmrc.
  if (process.env.npm_config_yes === 'true')
    printParagraphs('', 'npm passes --yes on to halab only if it follows "--".');
  printParagraphs(`\nTo go ahead: ${halabCommand(actions.labName, '--yes')}`);
  printParagraphs(
    `For the guided course, run this in a terminal: ${halabCommand(actions.labName)}`,
  );
}

/**
 * Returns the course for a new lab. If there are several courses, the learner is asked
 * to choose. With the `--yes` option, the first course is used without asking.
 */
async function pickCourse(actions: LabActions, { yes }: GuideOptions): Promise<CourseChoice> {
  const courses = await actions.listCourses();
  const [first] = courses;
  if (first === undefined) throw new Error('No courses are installed.');
  if (yes || courses.length === 1) return first;
  printParagraphs(
    '',
    'The first course is recommended. You can take another one later in a second lab.',
  );
  return promptCourse(courses);
}

/**
 * Verifies that the host can run the lab, and offers to install missing software.
 * @returns False if the learner declined software that the lab needs.
 * @throws HalabError if the host still cannot run the lab.
 */
async function prepareHost(
  actions: LabActions,
  course: string,
  options: GuideOptions,
): Promise<boolean> {
  printParagraphs('');
  const diagnosis = await runInterruptibly((emit) =>
    runStep(emit, { step: 'doctor', title: 'Checking this host' }, () =>
      actions.diagnoseHost(course),
    ),
  );
  const problems = diagnosis.results.filter(({ status }) => status !== 'ok');
  const isReady = !problems.some(isBlocking);
  printParagraphs(isReady ? 'This host can run a lab.' : 'This host cannot run a lab yet.');
  const render = diagnosis.fixSummary === null ? renderDoctorResults : renderDoctorResultsBeforeFix;
  if (problems.length > 0) printBlock(render(problems));
  if (isReady && diagnosis.fixSummary === null) return true;
  if (diagnosis.fixSummary === null)
    throw createHostError(actions.labName, problems.filter(isBlocking));
  printParagraphs('', diagnosis.fixSummary);
  if (!options.yes && !(await confirm('Apply these changes now?'))) {
    if (isReady) return true;
    printParagraphs(
      '',
      `No system packages were installed. To see how to install them yourself, run: ${halabCommand(actions.labName, 'doctor')}`,
      `To start the course later, run: ${halabCommand(actions.labName)}`,
    );
    return false;
  }
  printParagraphs('');
  const results = await runInterruptibly((emit, signal) => actions.applyFix(emit, signal));
  const remaining = results.filter(isBlocking);
  // Some warnings can appear only now, because their checks need QEMU.
  const isShown = ({ id, found }: DoctorResult): boolean =>
    problems.some((shown) => shown.id === id && shown.found === found);
  const toShow = results.filter(
    (result) => isBlocking(result) || (result.status !== 'ok' && !isShown(result)),
  );
  if (toShow.length > 0) printBlock(renderDoctorResults(toShow));
  if (remaining.length === 0) return true;
  throw createHostError(actions.labName, remaining);
}

const createHostError = (labName: string, unmet: readonly DoctorResult[]): HalabError =>
  new HalabError('This host cannot run the lab yet.', {
    reason: `Unmet requirements: ${unmet.map(({ title }) => title).join(', ')}.`,
    next: `Fix the unmet requirements, then check the host again: ${halabCommand(labName, 'doctor')}`,
  });

/** Returns the number of machines for a new lab. Asks the learner if some machines are optional. */
async function pickMachineCount(topology: Topology): Promise<number> {
  const optional = topology.machines.filter((machine) => machine.optional).map(({ name }) => name);
  if (optional.length === 0) return topology.machines.length;
  const names = topology.machines.map(({ name }) => name);
  printParagraphs(
    '',
    `We recommend all ${spellCount(names.length)} machines: ${names.join(', ')}. You can leave out ${optional.join(' and ')} to save memory, but some lessons may then be unavailable.`,
  );
  return promptMachineCount(topology);
}

/**
 * Asks the learner the given yes/no question, and starts the machines if the answer is yes. With
 * the `--yes` option, the machines start without asking.
 * @returns False if the learner declined.
 */
export async function offerToStartMachines(
  actions: LabActions,
  options: StartOptions,
  question: string,
): Promise<boolean> {
  if (!options.yes && !(await confirm(question))) {
    printParagraphs(
      '',
      `The machines were not started. To continue later, run: ${halabCommand(actions.labName)}`,
    );
    return false;
  }
  await startMachines(actions, options);
  return true;
}

/**
 * Starts the VMs. Meanwhile, a pager shows the introduction of the next lesson. No pager is shown
 * if `--yes` was given, if the terminal is too small, or if there is no new lesson.
 * @param isTotalShown True if the learner has just seen the total duration, so the plan omits it.
 */
async function startMachines(
  actions: LabActions,
  { yes, onIntroductionRead = () => {} }: StartOptions,
  isTotalShown = false,
): Promise<void> {
  printParagraphs('');
  const content =
    yes || !canUseFullScreen() ? null : getNextLessonContent(actions, onIntroductionRead);
  await runInterruptibly((emit, signal, screen) => {
    const emitWithoutTotal: Emit = (event) =>
      emit(event.type === 'plan' ? { ...event, text: 'The steps are:' } : event);
    const start = () => actions.bringUp(isTotalShown ? emitWithoutTotal : emit, signal);
    return content === null || screen === null
      ? start()
      : showPagerDuring(screen, content, signal, start);
  });
}

/**
 * Returns the introduction of the next lesson, for display in a pager while the VMs start. Returns
 * null if the learner has finished a task of that lesson or no lesson is left.
 */
function getNextLessonContent(actions: LabActions, onLastPage: () => void): PagerContent | null {
  const course = actions.course();
  const progress = actions.readProgress();
  const lesson = getCurrentLesson(course, progress);
  if (lesson === null || isLessonUnderWay(course, progress, lesson.id)) return null;
  return {
    render: (style) => renderLesson(course, lesson, actions.labName, getFlavour(progress), style),
    doneMessage: 'The machines are up.',
    continueHint: 'to the first task',
    onLastPage,
  };
}

/**
 * Offers to install the `halab` command on the PATH. The lessons ask the learner to run that
 * command in a second terminal. If the learner declines, the function prints a shell alias to use
 * instead.
 */
export async function offerCliInstall(actions: LabActions): Promise<void> {
  const offer = actions.getCliInstallOffer();
  if (offer === null) return;
  printParagraphs(
    '',
    `The "halab" command is not on your PATH yet. With it, you can type "halab shell MACHINE" in any terminal. Installing the command creates or modifies these files: ${offer.files.join(', ')}. If you install it, you can remove it again with "halab install-cli --remove".`,
  );
  // Default to no, because an extra Enter in the preceding pager would answer this question.
  if (await confirm('Install the halab command?', false))
    return printParagraphs('', offer.accept());
  offer.decline();
  printParagraphs(
    '',
    'To use halab without installing it, run this first in each new terminal:',
    '',
    `    ${offer.aliasCommand}\n`,
  );
}
