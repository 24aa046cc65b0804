import { existsSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { buildPrograms } from '../../support/build-programs.ts';
import { until } from '../../support/wait.ts';
import { TerminalProgram } from './terminal.ts';
import type { Scene } from './watch-runner.ts';

let built = '';
beforeAll(async () => {
  built = await buildPrograms({ watch: 'test/cli/terminal/watch-runner' });
});
afterAll(() => rmSync(built, { recursive: true }));

let folder: string;
let person: TerminalProgram;
const tell = (scene: Partial<Scene>): void => {
  // In one go: it is read all the time.
  const whole: Scene = { state: 'vip-started', off: [], crash: null, drillEnds: null, ...scene };
  writeFileSync(join(folder, 'next'), JSON.stringify(whole));
  renameSync(join(folder, 'next'), join(folder, 'scene'));
};
const open = (env: Record<string, string> = {}): void => {
  person = new TerminalProgram(join(built, 'watch.js'), {
    env: { WATCH: join(folder, 'scene'), TMPDIR: folder, ...env },
  });
};
const shows = (text: string | RegExp): Promise<void> =>
  person.until(`"${text}" on the screen`, () =>
    typeof text === 'string' ? person.page().includes(text) : text.test(person.page()),
  );

const isDrilled = (): boolean => existsSync(join(folder, 'scene.drilled'));

async function beginDrill(): Promise<void> {
  open();
  await shows(/vip +• Started/);
  // A pause ends with it.
  person.type('p');
  await shows('Paused');
  person.type('d');
  await shows('y: yes');
  person.type('y');
  await shows('A drill runs');
  await until(() => expect(isDrilled()).toBe(true));
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'halab-watch-'));
  tell({});
});
afterEach(async () => {
  person.end();
  await person.exit;
  rmSync(folder, { recursive: true, force: true });
});

/** What the terminal is like after halab has ended: as it was, with the cursor in sight. */
const expectGivenBack = (): void => {
  expect(person.page()).toBe('');
  expect(person.raw.lastIndexOf('\u001b[?25h')).toBeGreaterThan(
    person.raw.lastIndexOf('\u001b[?25l'),
  );
};

describe('halab watch', () => {
  it('shows the lab, and a machine that dies', async () => {
    open();
    await shows(/vip +• Started/);
    await shows(/storage asks +\|\|/);
    expect(person.page()).toMatch(/Machine +✓ on +✓ on +✓ on/);
    expect(person.page().split('\n').at(-1)).toBe(
      'c: check · h: hint · d: drill · l: log · p: pause · q: quit',
    );
    tell({ state: 'one-node-down', off: ['node2'] });
    await shows(/Machine +✓ on +✗ off +✓ on/);
    await shows(/no answer from 192\.168\.56\.100 for \d+ s/);
    person.type('q');
    expect(await person.exit).toBe(0);
    expectGivenBack();
    expect(person.screen()).toBe('');
  });

  it('writes only what has changed, and no colour with NO_COLOR', async () => {
    open({ NO_COLOR: '1' });
    await shows(/vip +• Started/);
    await shows('192.168.56.100 answers');
    await person.whole(/q: quit$/);
    const before = person.raw.length;
    const since = (): string => stripVTControlCharacters(person.raw.slice(before));
    // The time stands there.
    await person.until('two seconds', () => since().split('Lab test').length > 2);
    expect(since()).not.toMatch(/Machine|Ring|vip|Task|quit/);
    // biome-ignore lint/suspicious/noControlCharactersInRegex: that is what they begin with.
    expect(person.raw).not.toMatch(/\u001b\[\d[\d;:]*m/);
  });

  it('fits itself to a terminal that is resized', async () => {
    open();
    await shows(/vip +• Started/);
    person.resize(120, 40);
    await shows(/^Lab test {60,}/);
    await person.until('the keys in the last row', () => {
      const lines = person.page().split('\n');
      return lines.length === 40 && lines.at(-1)?.startsWith('c: check') === true;
    });
    person.resize(60, 16);
    await person.until('a smaller picture', () => {
      const lines = person.page().split('\n');
      return lines.length === 16 && lines.some((line) => line.startsWith('Machine'));
    });
  });

  it('lends the terminal to a command, and stands still, each at a key', async () => {
    open();
    await shows(/vip +• Started/);
    person.type('c');
    await person.see('it was run: --lab test check --now\n\nAny key: back to the lab');
    expect(person.page()).toBe('');
    person.type('x');
    await shows(/vip +• Started/);
    person.type('p');
    await shows(/Paused: this is how it was\.\n.* p: go on · /);
    await person.whole(/q: quit$/);
    tell({ state: 'bare' });
    const held = person.page();
    await new Promise((resolve) => setTimeout(resolve, 1500));
    expect(person.page()).toBe(held);
    person.type('p');
    await shows(/Pacemaker +· not set up/);
  });

  it('asks before it breaks anything, and whose log is to be shown', async () => {
    open();
    await shows(/vip +• Started/);
    person.type('d');
    await shows('Break something now, as the next drill has it? y: yes');
    person.type('n');
    await shows('d: drill');
    expect(isDrilled()).toBe(false);
    person.type('c');
    await person.see('Any key');
    person.type('x');
    await shows('l: log');
    person.type('l');
    await shows('Whose log? 1: node1, 2: node2, 3: storage');
    person.type('3');
    // On a line of its own, and not behind the question for any key.
    await person.see('\nit was run: --lab test shell storage -- sudo journalctl');
  });

  it('keeps the lab in sight through a drill that is begun by a key', async () => {
    await beginDrill();
    tell({ state: 'one-node-down', off: ['node2'] });
    await shows(/Machine .*off/);
    tell({ drillEnds: 0 });
    await shows('d: drill');
    expect(person.raw).not.toContain('it was run');
  });

  it('shows what a drill has said that did not pass', async () => {
    await beginDrill();
    tell({ drillEnds: 1 });
    await person.see('it was run: --lab test drill\n\nAny key');
    person.type('x');
    await shows('d: drill');
  });

  it.each([
    ['q', 'q'],
    ['Ctrl-C', '\u0003'],
  ])('stops its drill in order when it is left by %s', async (_, key) => {
    await beginDrill();
    person.type(key);
    await person.exit;
    await person.see('Stopping the drill in order');
    await person.see('all is put back');
  });

  it("paints nothing on the shell's screen after Ctrl-Z, and goes on when it is told to", async () => {
    open();
    await shows(/storage asks +\|\|/);
    // Without a shell above it the system does not stop it: so it is as between fg and its signal.
    person.type('\u001a');
    await shows(/^$/);
    await new Promise((resolve) => setTimeout(resolve, 1500));
    expect(person.screen()).toBe('');
    person.kill('SIGCONT');
    await shows(/vip +• Started/);
  });

  it.each([
    ['Ctrl-C', () => person.type('\u0003'), 130],
    ['SIGTERM', () => person.kill('SIGTERM'), 130],
    ['a terminal that is closed', () => person.kill('SIGHUP'), 0],
    ['a crash', () => tell({ crash: 'a mistake in halab' }), 1],
  ])('gives the terminal back after %s', async (_, end, code) => {
    open();
    await shows(/vip +• Started/);
    end();
    expect(await person.exit).toBe(code);
    expectGivenBack();
    if (code === 1) expect(person.screen()).toContain('a mistake in halab');
  });
});

it('prints the lab as JSON for a script, and ends', async () => {
  open({ JSON: '1' });
  expect(await person.exit).toBe(0);
  expect(JSON.parse(person.raw)).toMatchObject({
    ...{ lab: 'test', seenAt: expect.any(String) },
    resources: [{ id: 'vip', on: [{ role: 'Started' }] }],
  });
});

it('prints the lab once where it is asked to', async () => {
  open({ ONCE: '1' });
  expect(await person.exit).toBe(0);
  expect(person.raw).not.toContain('\u001b[?1049h');
  expect(person.screen()).toMatch(/^Lab test .*\n\n +node1 +node2 +storage\n/);
});
