import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { buildPrograms } from '../../support/build-programs.ts';
import type { Scenario } from './guide-runner.ts';
import { TerminalProgram } from './terminal-program.ts';

let built = '';
const getRunnerPath = (): string => join(built, 'guide.js');
beforeAll(async () => {
  built = await buildPrograms({ guide: 'test/cli/terminal/guide-runner' });
});
afterAll(() => rmSync(built, { recursive: true }));

/** Matches SGR sequences, which set colours and other attributes (ECMA-48, 8.3.117). */
// biome-ignore lint/suspicious/noControlCharactersInRegex: SGR sequences start with ESC.
const sgrSequence = /\u001b\[[\d;:]*m/;

let dir: string;
let program: TerminalProgram | null;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-guide-'));
  program = null;
});

afterEach(async () => {
  program?.end();
  // Wait for the exit, because the program may still write to the directory.
  await program?.exit;
  rmSync(dir, { recursive: true, force: true });
});

function startGuide(
  scenario: Omit<Scenario, 'dir'>,
  options: { env?: Record<string, string>; columns?: number } = {},
): TerminalProgram {
  program = new TerminalProgram(getRunnerPath(), {
    ...options,
    env: { ...options.env, GUIDE: JSON.stringify({ dir, ...scenario }) },
  });
  return program;
}

const markLabUp = (): void => writeFileSync(join(dir, 'lab'), 'up');
const readDoneIds = (lesson: string): string[] => {
  const { lessons } = JSON.parse(readFileSync(join(dir, 'progress.json'), 'utf8')) as {
    lessons: Record<string, { tasks: object; drills: object }>;
  };
  return Object.keys({ ...lessons[lesson]?.tasks, ...lessons[lesson]?.drills });
};

/** The states for a learner who fails once and then passes every check. */
const wrong = 'hosts-wrong-address';
const learnerStates = [wrong, 'hosts-right'] as const;

describe('the guide in a terminal', () => {
  it('does not report the course as finished if the machines have too little memory', {
    tags: 'slow',
  }, async () => {
    markLabUp();
    const course = join(dir, 'roomy');
    cpSync(fileURLToPath(new URL('course', import.meta.url)), course, { recursive: true });
    for (const lesson of ['names', 'address'])
      appendFileSync(join(course, lesson, 'lesson.yaml'), 'memory: 1024\n');
    const user = startGuide({ states: learnerStates, course, memory: 768 });
    await user.waitForText('This lab has too little memory for the lesson');
    await user.waitForText('This lesson needs 1024 MiB of memory per node');
    await user.answer('What next?', 'l');
    await user.waitForText('needs a larger lab');
    expect(user.screen()).toContain('--memory 1024');
    expect(user.screen()).not.toContain('finished');
  });

  it('offers to install the halab command only once', { tags: 'slow' }, async () => {
    markLabUp();
    const first = startGuide({ states: learnerStates, missingCli: true });
    await first.waitForText('install-cli --remove');
    await first.answer('Install the halab command?', '');
    await first.waitForText("alias halab='node dist/main.js'");
    await first.waitForText('Lesson 1 of 2');
    await first.answer('What next?', 'q');
    await first.answer('Shut down the machines?', 'n');
    await first.waitForText('To continue, run');
    expect(readFileSync(join(dir, 'command'), 'utf8')).toBe('declined');
    const second = startGuide({ states: learnerStates, missingCli: true });
    await second.waitForText('Task 1 of 1');
    expect(second.screen()).not.toContain('Install the halab command?');
    await second.answer('What next?', 'q');
  });

  it('installs the halab command after confirmation', { tags: 'slow' }, async () => {
    markLabUp();
    const user = startGuide({ states: learnerStates, missingCli: true });
    await user.answer('Install the halab command?', 'y');
    await user.waitForText('Installed ~/.local/bin/halab.');
    await user.waitForText('Lesson 1 of 2');
    expect(readFileSync(join(dir, 'command'), 'utf8')).toBe('accepted');
    await user.answer('What next?', 'q');
  });

  it("does not push a drill's result off the screen with the introduction", {
    tags: 'slow',
  }, async () => {
    markLabUp();
    const user = startGuide({
      states: ['hosts-right', 'hosts-right', 'hosts-right', 'vip-on-node2'],
    });
    for (const key of ['c', 'g']) await user.answer('What next?', key);
    await user.answer('Which tool', '1');
    for (const key of ['c', 'd']) await user.answer('What next?', key);
    await user.answer('Your prediction?', 's');
    await user.waitForText('Drill failed');
    await user.waitForPrompt('What next?');
    expect(user.screen().match(/Drill: Pull the plug/g)).toHaveLength(1);
  });

  it('offers to end an inspection that is still open', { tags: 'slow' }, async () => {
    markLabUp();
    const user = startGuide({ states: ['hosts-right'], isInspecting: true });
    await user.answer('Return to your work?', 'y');
    await user.waitForPrompt('What next?');
    expect(user.screen()).toContain('Inspecting: false');
  });

  it('offers a shell in a failed cold start, and then returns to the work', {
    tags: 'slow',
  }, async () => {
    markLabUp();
    const user = startGuide({
      states: ['hosts-right', 'hosts-right', 'hosts-right', 'vip-on-node2'],
      canInspect: true,
    });
    for (const key of ['c', 'g']) await user.answer('What next?', key);
    await user.answer('Which tool', '1');
    for (const key of ['c', 'd']) await user.answer('What next?', key);
    await user.answer('Your prediction?', 's');
    await user.answer('Inspect them', 'y');
    await user.answer('On which machine?', '2');
    await user.answer('Return to your work?', 'y');
    await user.waitForPrompt('What next?');
    expect(user.screen()).toMatch(/findif.*Inspecting: true.*this is node2.*Inspecting: false/s);
  });

  it('guides a new user from setup to the end of the course', async () => {
    const user = startGuide({ states: learnerStates, missingVagrant: true });
    await user.waitForText('Welcome to halab');
    await user.waitForText('Vagrant: missing\n');
    await user.answer('Apply these changes now?', 'y');
    await user.waitForText('Installing vagrant (0:01)');
    await user.waitForText('! KVM: it crashes guests');
    await user.answer('How many machines?', '3');
    await user.answer('Create and start three machines?', '');
    await user.until('the machines', () => user.alternateScreen().includes('The machines are up.'));
    user.type('g');
    await user.waitForText('Creating storage (0:01)');
    await user.waitForText('Task 1 of 1: Write the names into /etc/hosts');
    // The pager has shown the whole introduction.
    expect(user.screen()).not.toContain('Lesson 1 of 2');
    expect(user.screen()).not.toContain('sudo apt-get');
    expect(user.screen().match(/about 5 minutes on this host/g)).toHaveLength(1);

    // The check fails on the recorded state and says why. The task is not marked as done.
    await user.answer('What next?', 'c');
    await user.waitForText('The task is not done yet.');
    expect(user.screen()).toMatch(/✗ .*node[12]/);
    expect(readDoneIds('names')).toEqual([]);

    await user.waitForPrompt('What next?');
    expect(user.screen()).toContain('hint (2 left)');
    await user.answer('What next?', 'h');
    await user.waitForText('Hint 1 of 2');
    await user.answer('What next?', 'h');
    await user.waitForText('Hint 2 of 2');
    await user.waitForPrompt('What next?');
    expect(user.screen()).toContain('show the last hint again');
    await user.answer('What next?', 's');
    await user.answer('On which machine?', '2');
    await user.waitForText('this is node2');
    await user.answer('What next?', 'a');
    await user.answer('Show the solution anyway?', 'y');
    await user.waitForText('As root on node1, then on node2:');

    // The default choice is to check.
    await user.answer('What next?', '');
    await user.waitForText('Done: Write the names into /etc/hosts');
    expect(readDoneIds('names')).toEqual(['hosts']);
    await user.waitForText('What you have learned');
    await user.waitForText('Man pages on the VMs: hosts(5)');

    await user.answer('What next?', 'g');
    await user.waitForText('Lesson 2 of 2: Nobody has the address');
    await user.answer('Which tool', '1');
    await user.answer('What next?', 'c');
    await user.waitForText('Done: See that the virtual address is free');
    await user.answer('What next?', 'd');
    await user.answer('Your prediction?', '2');
    await user.waitForText('Drill passed: Pull the plug');
    await user.waitForText('Outage: 4.6 s; the longest allowed outage is 60 s.');
    await user.waitForText('You predicted: The other node');
    await user.waitForText('Observed:      Nobody');
    expect(readDoneIds('address')).toEqual(['free', 'cut']);
    await user.answer('What next?', 'g');
    await user.waitForText('Lesson done: Nobody has the address');
    await user.answer('What next?', 'g');
    await user.waitForText('You have finished the course');
    await user.answer('What next?', 'q');
    await user.answer('Shut down the machines?', 'y');
    await user.waitForText('All machines are off.');
    expect(await user.exit).toBe(0);
    expect(user.wrappedLines()).toEqual([]);
    expect(user.raw).toMatch(sgrSequence);
    // Only prompts are erased, so the beginning is still in the scrollback.
    expect(user.screen()).toContain('Welcome to halab');
  });

  it('does not call a task failed if its checks could not be evaluated', {
    tags: 'slow',
  }, async () => {
    markLabUp();
    const user = startGuide({ states: ['one-node-down'] });
    await user.answer('What next?', 'c');
    await user.waitForText('Some checks (marked "?") could not be evaluated.');
    expect(user.screen()).not.toContain('The task is not done yet.');
    expect(readDoneIds('names')).toEqual([]);
  });

  it('keeps the goal on the screen, and shows each layer of a lesson at its time', async () => {
    markLabUp();
    const course = fileURLToPath(new URL('layered-course', import.meta.url));
    const user = startGuide({ states: ['hosts-right'], course });
    await user.answer('Which tool', '2');
    await user.waitForPrompt('What next?');
    expect(user.lines().slice(-24)).toContain('Your task: reach the goal.');
    expect(user.screen()).toContain('sudo crm status');
    // The menu would have pushed the command off the screen.
    expect(user.pauseLines).not.toEqual([]);
    expect(user.screen()).not.toContain('Press Enter');
    expect(user.screen()).not.toMatch(/pcs status|caveat|surprising/);
    await user.answer('What next?', 'm');
    await user.waitForText('A caveat for experts.');
    await user.answer('What next?', 't');
    await user.waitForText('sudo pcs status');
    await user.answer('What next?', 'c');
    await user.waitForText('The surprising result.');
    for (const key of ['g', 'd']) await user.answer('What next?', key);
    await user.waitForText('Drill passed: Pull the plug');
    expect(readDoneIds('layers')).toEqual(['first', 'cut']);
    for (const key of ['g', 'c']) await user.answer('What next?', key);
    await user.waitForText('You have finished "Core"');
    await user.waitForText('The cluster is unsafe without fencing.');
    expect(user.screen()).toMatch(/Layers +Pull the plug +4\.6 s/);
  });

  it('resumes with the introduction until a task is done', { tags: 'slow' }, async () => {
    markLabUp();
    const first = startGuide({ states: ['hosts-right'] });
    await first.answer('What next?', 'c');
    await first.answer('What next?', 'g');
    await first.answer('Which tool', '1');
    await first.waitForText('Task 1 of 1: See that');
    await first.answer('What next?', 'q');
    await first.answer('Shut down the machines?', '');
    await first.waitForText('To continue, run: halab');
    expect(await first.exit).toBe(0);

    const second = startGuide({ states: ['hosts-right'] });
    await second.waitForText('Lesson 2 of 2: Nobody has the address');
    await second.waitForText('Task 1 of 1: See that');
    await second.waitForPrompt('What next?');
    expect(second.screen()).not.toMatch(/Names for the machines|Welcome back/);
  });

  it('resumes without the introduction after a task is done', { tags: 'slow' }, async () => {
    markLabUp();
    const course = fileURLToPath(new URL('layered-course', import.meta.url));
    const first = startGuide({ states: ['hosts-right'], course });
    await first.answer('Which tool', '2');
    await first.answer('What next?', 'c');
    await first.waitForText('The surprising result.');
    first.end();
    await first.exit;

    const second = startGuide({ states: ['hosts-right'], course });
    await second.waitForText('Welcome back. You are in lesson 1 of');
    await second.waitForPrompt('What next?');
    expect(second.screen()).not.toContain('Lesson 1 of');
  });

  it("lists a lesson's prerequisites that are no longer met", { tags: 'slow' }, async () => {
    markLabUp();
    const first = startGuide({ states: ['hosts-right'] });
    await first.answer('What next?', 'c');
    await first.answer('What next?', 'g');
    await first.answer('Which tool', '1');
    await first.waitForPrompt('What next?');
    first.end();
    await first.exit;

    const second = startGuide({ states: ['bare', 'hosts-right'] });
    await second.waitForText('The cluster is not in the state that this lesson starts from:');
    await second.waitForText('✗ /etc/hosts on node1 and node2 maps node2 to 192.168.56.12');
    await second.waitForPrompt('What next?');
    // The lesson has start commands, which cannot be skipped.
    expect(second.screen()).not.toContain('continue anyway');
    await second.answer('What next?', 'c');
    await second.waitForText('Task 1 of 1: See that');
  });

  it('resets a lesson only after confirmation', async () => {
    markLabUp();
    const user = startGuide({ states: ['hosts-right'] });
    await user.answer('What next?', 'c');
    await user.waitForText('Done: Write the names into /etc/hosts');
    await user.answer('What next?', 'x');
    await user.waitForText('All machines will be reset to the start of "Names for the machines".');
    await user.answer('Reset the VMs? Their current state will be lost.', '');
    expect(readDoneIds('names')).toEqual(['hosts']);
    await user.answer('What next?', 'x');
    await user.answer('Reset the VMs? Their current state will be lost.', 'y');
    await user.waitForText('Task 1 of 1: Write the names into /etc/hosts');
    expect(readDoneIds('names')).toEqual([]);
  });

  it('asks whether a reset should also clear the dependent lessons', { tags: 'slow' }, async () => {
    markLabUp();
    const user = startGuide({ states: ['hosts-right'] });
    await user.answer('What next?', 'c');
    await user.answer('What next?', 'g');
    await user.answer('Which tool', '1');
    await user.answer('What next?', 'c');
    await user.waitForText('Done: See that the virtual address is free');
    await user.answer('What next?', 'l');
    await user.answer('Go to a lesson?', '1');
    await user.answer('What next?', 'x');
    await user.answer('Reset the VMs? Their current state will be lost.', 'y');
    await user.answer('Also mark "Nobody has the address" as not done?', '');
    await user.waitForText('Task 1 of 1: Write the names into /etc/hosts');
    expect(readDoneIds('address')).toEqual(['free']);
  });

  it('exits without an error message on Ctrl-C at a prompt', { tags: 'slow' }, async () => {
    markLabUp();
    const user = startGuide({ states: learnerStates });
    await user.waitForPrompt('What next?');
    user.type('\u0003');
    expect(await user.exit).toBe(130);
    await user.waitForText('Your progress is saved. To continue, run: halab');
    expect(user.written()).not.toMatch(/at .*\.ts|Error/);
  });

  it('exits on Ctrl-D at a prompt', { tags: 'slow' }, async () => {
    markLabUp();
    const user = startGuide({ states: learnerStates });
    await user.waitForPrompt('What next?');
    user.type('\u0004');
    expect(await user.exit).toBe(130);
    await user.waitForText('Your progress is saved. To continue, run: halab');
  });

  it('stops an operation cleanly on Ctrl-C', async () => {
    const user = startGuide({ states: learnerStates, yes: true, endless: 'interruptible' });
    await user.waitForText('Creating node2: waiting for ssh');
    user.type('\u0003');
    expect(await user.exit).toBe(130);
    await user.waitForText(
      'Interrupted. The machines were left as they are.\nTo continue, run: halab',
    );
    expect(user.screen()).toMatch(/Creating node1: stopped after \d:\d\d/);
    expect(user.wrappedLines()).toEqual([]);
    // If the cursor was hidden, it must be visible again.
    expect(user.raw.lastIndexOf('\u001b[?25l')).toBeLessThanOrEqual(
      user.raw.lastIndexOf('\u001b[?25h'),
    );
  });

  it('exits on the second Ctrl-C if the operation does not stop', { tags: 'slow' }, async () => {
    const user = startGuide({ states: learnerStates, yes: true, endless: 'uninterruptible' });
    await user.waitForText('Creating node2: waiting for ssh');
    user.type('\u0003');
    await user.waitForText('Stopping cleanly.');
    user.type('\u0003');
    expect(await user.exit).toBe(130);
  });

  it('asks no setup questions with --yes', { tags: 'slow' }, async () => {
    const user = startGuide({ states: learnerStates, yes: true, missingVagrant: true });
    await user.waitForPrompt('What next?');
    expect(readFileSync(join(dir, 'lab'), 'utf8')).toBe('up');
    expect(user.screen()).not.toMatch(/Apply these changes|How many|Create and start/);
  });

  it('asks for the course of a new lab if there are several', { tags: 'slow' }, async () => {
    const courses = ["Today's stack", 'The classic'];
    const readChosenCourse = (): string => readFileSync(join(dir, 'course'), 'utf8');
    const user = startGuide({ states: learnerStates, courses });
    await user.waitForText('Welcome to halab');
    await user.waitForText('2) The classic');
    await user.answer('Which course?', '2');
    await user.answer('How many machines?', '3');
    await user.answer('Create and start three machines?', '');
    await user.until('the machines', () => user.alternateScreen().includes('The machines are up.'));
    expect(readChosenCourse()).toBe('course2');
    user.type('g');
    await user.answer('What next?', 'q');
    await user.answer('Shut down the machines?', '');
    expect(await user.exit).toBe(0);

    rmSync(join(dir, 'lab'));
    const unattended = startGuide({ states: learnerStates, courses, yes: true });
    await unattended.waitForPrompt('What next?');
    expect(unattended.screen()).not.toContain('Which course?');
    expect(readChosenCourse()).toBe('course1');
  });

  it('creates nothing if the learner declines', { tags: 'slow' }, async () => {
    const user = startGuide({ states: learnerStates });
    await user.answer('How many machines?', '2');
    await user.answer('Create and start two machines?', 'n');
    await user.waitForText('No machines were created.');
    expect(await user.exit).toBe(0);
    expect(existsSync(join(dir, 'lab'))).toBe(false);
  });

  it('writes no colour with NO_COLOR', { tags: 'slow' }, async () => {
    markLabUp();
    const user = startGuide({ states: learnerStates }, { env: { NO_COLOR: '1' } });
    await user.waitForPrompt('What next?');
    user.type('zz\r');
    await user.waitForText('That is not one of the choices.');
    user.type('\u0015c\r');
    await user.waitForText('The task is not done yet.');
    await user.answer('What next?', 'h');
    await user.answer('What next?', 'l');
    await user.answer('Go to a lesson?', 'b');
    await user.waitForPrompt('What next?');
    expect(user.raw).not.toMatch(sgrSequence);
  });

  it('fits its output into a narrow terminal', { tags: 'slow' }, async () => {
    markLabUp();
    const user = startGuide({ states: learnerStates }, { columns: 50 });
    await user.answer('What next?', 'c');
    await user.waitForText('The task is not done yet.');
    await user.answer('What next?', 'l');
    await user.answer('Go to a lesson?', 'b');
    await user.waitForPrompt('What next?');
    expect(user.wrappedLines()).toEqual([]);
  });

  it('writes only ASCII in a non-UTF-8 locale', { tags: 'slow' }, async () => {
    markLabUp();
    const user = startGuide({ states: learnerStates }, { env: { LANG: 'C' } });
    await user.answer('What next?', 'c');
    await user.waitForText('The task is not done yet.');
    await user.waitForPrompt('What next?');
    // biome-ignore lint/suspicious/noControlCharactersInRegex: ASCII includes them.
    expect(user.written()).toMatch(/^[\u0000-\u007f]*$/);
  });
});

it('shows a menu that offers a shell if a lesson cannot start', { tags: 'slow' }, async () => {
  markLabUp();
  const terminal = startGuide({ states: [wrong], busy: true });
  await terminal.waitForText('Another halab process is using this lab.');
  await terminal.waitForText('open a shell on a machine');
});

describe('the incident menu', () => {
  it('leads from a lesson through an incident and back', async () => {
    markLabUp();
    const user = startGuide({ states: learnerStates });
    await user.answer('What next?', 'p');
    await user.answer('What next?', 'n');
    await user.answer('Which ticket?', '1');
    await user.answer('Which level?', '2');
    await user.waitForText('The shop is down (hard)');
    await user.answer('What next?', 'c');
    await user.waitForText('The incident is not resolved yet. It is still down.');
    await user.answer('What next?', 'h');
    await user.waitForText('Read the scores.');
    await user.answer('What next?', 'c');
    await user.waitForText('A node may lose power.');
    await user.answer('Run the failover tests?', 'y');
    await user.waitForText('The incident is resolved.');
    expect(user.screen()).toContain('A constraint was left behind.');
    await user.answer('What next?', 'b');
    await user.answer("Shut down the incident's machines?", 'n');
    await user.waitForText('check my work');
  });

  it('opens directly in a lab for incidents, and asks before it shows the cause', {
    tags: 'slow',
  }, async () => {
    markLabUp();
    const user = startGuide({ states: [], isForIncidents: true });
    await user.answer('What next?', 'n');
    await user.answer('Which ticket?', 'a');
    await user.answer('Which level?', 'a');
    await user.answer('What next?', 'a');
    await user.answer('End the incident and show its cause?', 'n');
    await user.answer('What next?', 'q');
    await user.answer("Shut down the incident's machines?", 'y');
    await user.waitForText('All machines are off.');
    expect(user.screen()).not.toMatch(/constraint|Lesson/);
  });
});
