import { existsSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { buildPrograms } from '../../support/build-programs.ts';
import { until } from '../../support/wait.ts';
import { TerminalProgram } from './terminal-program.ts';
import type { Scenario } from './watch-runner.ts';

let built = '';
beforeAll(async () => {
  built = await buildPrograms({ watch: 'test/cli/terminal/watch-runner' });
});
afterAll(() => rmSync(built, { recursive: true }));

let dir: string;
let user: TerminalProgram;
const setScenario = (overrides: Partial<Scenario>): void => {
  // Replace the file atomically, because the program reads it continuously.
  const scenario: Scenario = {
    state: 'vip-started',
    off: [],
    crash: null,
    drillExitCode: null,
    ...overrides,
  };
  writeFileSync(join(dir, 'next'), JSON.stringify(scenario));
  renameSync(join(dir, 'next'), join(dir, 'scene'));
};
const open = (env: Record<string, string> = {}): void => {
  user = new TerminalProgram(join(built, 'watch.js'), {
    env: { WATCH: join(dir, 'scene'), TMPDIR: dir, ...env },
  });
};
const waitForScreen = (text: string | RegExp): Promise<void> =>
  user.until(`"${text}" on the screen`, () =>
    typeof text === 'string'
      ? user.alternateScreen().includes(text)
      : text.test(user.alternateScreen()),
  );

const hasDrillStarted = (): boolean => existsSync(join(dir, 'scene.drilled'));

async function startDrill(): Promise<void> {
  open();
  await waitForScreen(/vip +• Started/);
  // Starting a drill also ends the pause.
  user.type('p');
  await waitForScreen('Paused');
  user.type('d');
  await waitForScreen('Press y to confirm');
  user.type('y');
  await waitForScreen('Drill running');
  await until(() => expect(hasDrillStarted()).toBe(true));
}

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-watch-'));
  setScenario({});
});
afterEach(async () => {
  user.end();
  await user.exit;
  rmSync(dir, { recursive: true, force: true });
});

/** Asserts that the normal screen is active and the cursor is visible. */
const expectTerminalRestored = (): void => {
  expect(user.alternateScreen()).toBe('');
  expect(user.raw.lastIndexOf('\u001b[?25h')).toBeGreaterThan(user.raw.lastIndexOf('\u001b[?25l'));
};

describe('halab watch', () => {
  it('shows the lab and a machine that dies', async () => {
    open();
    await waitForScreen(/vip +• Started/);
    await waitForScreen(/storage pings +\|\|/);
    expect(user.alternateScreen()).toMatch(/Machine +✓ on +✓ on +✓ on/);
    expect(user.alternateScreen().split('\n').at(-1)).toBe(
      'c: check · h: hint · d: drill · l: log · p: pause · q: quit',
    );
    setScenario({ state: 'one-node-down', off: ['node2'] });
    await waitForScreen(/Machine +✓ on +✗ off +✓ on/);
    await waitForScreen(/no reply from 192\.168\.56\.100 for \d+ s/);
    user.type('q');
    expect(await user.exit).toBe(0);
    expectTerminalRestored();
    expect(user.screen()).toBe('');
  });

  it('repaints only changed lines, and uses no colour with NO_COLOR', {
    tags: 'slow',
  }, async () => {
    open({ NO_COLOR: '1' });
    await waitForScreen(/vip +• Started/);
    await waitForScreen('192.168.56.100 is reachable');
    await user.waitForFrame(/q: quit$/);
    const before = user.raw.length;
    const getNewOutput = (): string => stripVTControlCharacters(user.raw.slice(before));
    // The header contains the clock, so it is repainted every second.
    await user.until('two seconds', () => getNewOutput().split('Lab test').length > 2);
    expect(getNewOutput()).not.toMatch(/Machine|Membership|vip|Task|quit/);
    // biome-ignore lint/suspicious/noControlCharactersInRegex: SGR sequences start with ESC.
    expect(user.raw).not.toMatch(/\u001b\[\d[\d;:]*m/);
  });

  it('adapts to a resized terminal', { tags: 'slow' }, async () => {
    open();
    await waitForScreen(/vip +• Started/);
    user.resize(120, 40);
    await waitForScreen(/^Lab test {60,}/);
    await user.until('the keys in the last row', () => {
      const lines = user.alternateScreen().split('\n');
      return lines.length === 40 && lines.at(-1)?.startsWith('c: check') === true;
    });
    user.resize(60, 16);
    await user.until('a smaller view', () => {
      const lines = user.alternateScreen().split('\n');
      return lines.length === 16 && lines.some((line) => line.startsWith('Machine'));
    });
  });

  it('runs a check on "c" and pauses on "p"', { tags: 'slow' }, async () => {
    open();
    await waitForScreen(/vip +• Started/);
    user.type('c');
    await user.waitForText(
      'ran: --lab test check --now\n\nPress any key to return to the lab view',
    );
    expect(user.alternateScreen()).toBe('');
    user.type('x');
    await waitForScreen(/vip +• Started/);
    user.type('p');
    await waitForScreen(/Paused\. The display is not being updated\.\n.* p: resume · /);
    await user.waitForFrame(/q: quit$/);
    setScenario({ state: 'bare' });
    const pausedScreen = user.alternateScreen();
    await new Promise((resolve) => setTimeout(resolve, 1500));
    expect(user.alternateScreen()).toBe(pausedScreen);
    user.type('p');
    await waitForScreen(/Pacemaker +· not configured/);
  });

  it("asks before it runs a drill, and asks which machine's log to show", {
    tags: 'slow',
  }, async () => {
    open();
    await waitForScreen(/vip +• Started/);
    user.type('d');
    await waitForScreen('Run the next drill now? It injects a fault. Press y to confirm.');
    user.type('n');
    await waitForScreen('d: drill');
    expect(hasDrillStarted()).toBe(false);
    user.type('c');
    await user.waitForText('Press any key');
    user.type('x');
    await waitForScreen('l: log');
    user.type('l');
    await waitForScreen('Show the log of which machine? 1: node1, 2: node2, 3: storage');
    user.type('3');
    // The output starts on its own line, not after the "Press any key" prompt.
    await user.waitForText('\nran: --lab test shell storage -- sudo journalctl');
  });

  it('keeps showing the lab during a drill that was started with a key', {
    tags: 'slow',
  }, async () => {
    await startDrill();
    setScenario({ state: 'one-node-down', off: ['node2'] });
    await waitForScreen(/Machine .*off/);
    setScenario({ drillExitCode: 0 });
    await waitForScreen('d: drill');
    expect(user.raw).not.toContain('ran: --lab');
  });

  it('shows the output of a failed drill', { tags: 'slow' }, async () => {
    await startDrill();
    setScenario({ drillExitCode: 1 });
    await user.waitForText('ran: --lab test drill\n\nPress any key');
    user.type('x');
    await waitForScreen('d: drill');
  });

  it.each([
    ['q', 'q'],
    ['Ctrl-C', '\u0003'],
  ])('stops its drill cleanly when the user quits with %s', { tags: 'slow' }, async (_, key) => {
    await startDrill();
    user.type(key);
    await user.exit;
    await user.waitForText('Stopping the drill and reverting its fault.');
    await user.waitForText('fault reverted');
  });

  it('paints nothing on the normal screen after Ctrl-Z, and resumes on SIGCONT', {
    tags: 'slow',
  }, async () => {
    open();
    await waitForScreen(/storage pings +\|\|/);
    // Without a parent shell, the kernel does not stop the process. That reproduces the moment
    // between `fg` and SIGCONT.
    user.type('\u001a');
    await waitForScreen(/^$/);
    await new Promise((resolve) => setTimeout(resolve, 1500));
    expect(user.screen()).toBe('');
    user.kill('SIGCONT');
    await waitForScreen(/vip +• Started/);
  });

  it.each([
    ['Ctrl-C', () => user.type('\u0003'), 130],
    ['SIGTERM', () => user.kill('SIGTERM'), 130],
    ['a hangup', () => user.kill('SIGHUP'), 0],
    ['a crash', () => setScenario({ crash: 'a bug in halab' }), 1],
  ])('restores the terminal after %s', { tags: 'slow' }, async (_, end, code) => {
    open();
    await waitForScreen(/vip +• Started/);
    end();
    expect(await user.exit).toBe(code);
    expectTerminalRestored();
    if (code === 1) expect(user.screen()).toContain('a bug in halab');
  });
});

it('prints the lab as JSON and exits with --json', { tags: 'slow' }, async () => {
  open({ JSON: '1' });
  expect(await user.exit).toBe(0);
  expect(JSON.parse(user.raw)).toMatchObject({
    ...{ lab: 'test', polledAt: expect.any(String) },
    resources: [{ id: 'vip', locations: [{ role: 'Started' }] }],
  });
});

it('prints the lab once with --once', async () => {
  open({ ONCE: '1' });
  expect(await user.exit).toBe(0);
  expect(user.raw).not.toContain('\u001b[?1049h');
  expect(user.screen()).toMatch(/^Lab test .*\n\n +node1 +node2 +storage\n/);
});
