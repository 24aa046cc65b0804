import { currentLesson, lessonStatus } from '../../course/progress.ts';
import { isBlocking } from '../../lab/host/findings.ts';
import { HalabError } from '../../util/errors.ts';
import { inStep } from '../../util/step.ts';
import { canFill } from './full-screen.ts';
import type { GuideActions, GuideOptions } from './guide-actions.ts';
import { askCourse, askMachineCount } from './guide-menus.ts';
import { interruptible } from './interruptible.ts';
import { agree } from './prompt.ts';
import { type ReadingText, readWhile } from './reading.ts';
import { renderFindings, renderHeading, renderLesson, renderText } from './render.ts';
import { say, show } from './saying.ts';

/** Sees to it that a lab is up. @returns false when the learner does not want it to be. */
export async function setUp(actions: GuideActions, options: GuideOptions): Promise<boolean> {
  const lab = await actions.lab();
  if (lab.state !== 'none')
    return (
      lab.state === 'up' ||
      offerToBringUp(actions, options, 'Your machines are off. Bring them up now?')
    );
  welcome(actions);
  const course = await pickCourse(actions, options);
  if (!(await mendComputer(actions, options))) return false;
  const machines = options.yes ? 3 : await askMachines(actions);
  if (!options.yes) {
    say(
      '',
      'Making them takes some minutes, the first time above all. You can begin to read meanwhile.',
    );
    const question = `Make ${machines === 3 ? 'three' : 'two'} machines and start them?`;
    if (!(await agree(question))) {
      say('', `Nothing was made. Begin at any time with: ${options.command}`);
      return false;
    }
  }
  await actions.createLab({ machines, course });
  await bringUp(actions, options);
  return true;
}

function welcome(actions: GuideActions): void {
  const { folder, memoryMiB, diskMiB } = actions.labPlan();
  show(renderHeading('Welcome to halab'));
  say(
    '',
    'Here you learn Linux high availability on real machines that you may break: you build a cluster, halab looks at it and tells you what it sees, and then pulls the plug.',
    '',
    `It will make two or three virtual machines on this computer, with about ${memoryMiB} MiB of memory each and ${gigabytes(diskMiB)} of disk in all. They live in ${folder}. Nothing is installed without asking you. halab destroy removes the machines with all that belongs to them, and halab box remove what they were made from.`,
    '',
    'Leave at any time with Ctrl-C, or with "quit" in a menu. Nothing is lost, and you come back to where you were. In a menu type the letter, or use the arrow keys, and then Enter.',
  );
}

const gigabytes = (mebibytes: number): string =>
  `${(mebibytes / 1024).toFixed(mebibytes < 10_240 ? 1 : 0)} GiB`;

/** @returns the name of the course that the lab is for: asked for where there are several, but with `yes` the first. */
async function pickCourse(actions: GuideActions, { yes }: GuideOptions): Promise<string> {
  const courses = await actions.courses();
  const [first] = courses;
  if (first === undefined) throw new Error('halab has no course');
  if (yes || courses.length === 1) return first.name;
  say(
    '',
    'A lab is for one course; another course gets a lab beside it. The first is the way in: it teaches what is set up today.',
  );
  return askCourse(courses);
}

/** Looks at the computer and mends it on consent. @returns false when the learner wants nothing done. */
async function mendComputer(actions: GuideActions, options: GuideOptions): Promise<boolean> {
  say('');
  const computer = await interruptible((emit) =>
    inStep(emit, { step: 'doctor', title: 'Looking at this computer' }, () => actions.doctor()),
  );
  const problems = computer.findings.filter(({ status }) => status !== 'ok');
  const fine = computer.findings.length - problems.length;
  say(`${fine} of ${computer.findings.length} things that a lab needs are as they should be.`);
  if (problems.length > 0) show(renderFindings(problems));
  if (!problems.some(isBlocking)) return true;
  for (const paragraph of computer.manual)
    show(
      paragraph
        .split('\n')
        .map((line) => (line.startsWith(' ') ? line : renderText(line)))
        .join('\n'),
    );
  if (computer.sentence === null)
    throw notReady(problems.filter(isBlocking).map(({ title }) => title));
  say('', computer.sentence);
  if (!options.yes && !(await agree('Do that now?'))) {
    say('', `Nothing was changed. Begin at any time with: ${options.command}`);
    return false;
  }
  say('');
  const after = await interruptible((emit, signal) => actions.applyFix(emit, signal));
  const left = after.filter(isBlocking);
  if (left.length === 0) return true;
  show(renderFindings(left));
  throw notReady(left.map(({ title }) => title));
}

const notReady = (lacking: readonly string[]): HalabError =>
  new HalabError('This computer cannot run the lab yet.', {
    reason: `Still lacking: ${lacking.join(', ')}.`,
    next: 'Mend that, then look again: halab doctor',
  });

async function askMachines(actions: GuideActions): Promise<2 | 3> {
  const { memoryMiB } = actions.labPlan();
  say(
    '',
    'Three machines are the better lab: two cluster nodes, and a third that sees the cluster from outside, as its clients do, and later serves storage. With two, the other node plays the client, and the lessons that need the third are left out.',
  );
  return askMachineCount(memoryMiB);
}

/** Brings the machines up, after asking unless with `yes`. @returns whether it was wanted. */
export async function offerToBringUp(
  actions: GuideActions,
  options: GuideOptions,
  question: string,
): Promise<boolean> {
  if (!options.yes && !(await agree(question))) {
    say('', `They stay as they are. Come back with: ${options.command}`);
    return false;
  }
  await bringUp(actions, options);
  return true;
}

/** Brings the machines up. The learner can begin to read meanwhile, unless there is nothing new to read, or with `yes`. */
async function bringUp(actions: GuideActions, { yes }: GuideOptions): Promise<void> {
  say('');
  const text = yes || !canFill() ? null : nextText(actions);
  await interruptible((emit, signal, screen) => {
    const work = () => actions.bringUp(emit, signal);
    return text === null || screen === null ? work() : readWhile(screen, text, signal, work);
  });
}

/** The text of the lesson that comes next; null when the learner has begun it, or all is done. */
function nextText(actions: GuideActions): ReadingText | null {
  const course = actions.course();
  const progress = actions.progress();
  const lesson = currentLesson(course, progress);
  if (lesson === null || lessonStatus(course, progress, lesson.id) === 'started') return null;
  return {
    render: (style) => renderLesson(course, lesson, style),
    ready: 'The machines are up.',
    onward: 'to the first task',
  };
}

/** The lessons have things typed in a second terminal: sees to it, on consent, that they can be. */
export async function offerCommand(actions: GuideActions): Promise<void> {
  const offer = actions.commandOffer();
  if (offer === null) return;
  say(
    '',
    `The lessons have you type "halab shell node1" and the like in a second terminal, and no shell of yours finds a command "halab" yet. A small script would do: ${offer.files.join(', and a line in ')}. "halab command --remove" takes it away again.`,
  );
  if (await agree('Put the command there?')) return say('', offer.accept());
  offer.decline();
  say('', 'Then type this first in each new terminal:', '', `    ${offer.without}\n`);
}
