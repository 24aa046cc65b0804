import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createLabState, labFiles, readLab, writeLab } from '../../src/lab/state/lab.ts';
import { writeFakeExecutable } from '../support/fake-executable.ts';
import { addEmptyBox } from '../support/fake-vm-host.ts';
import { createIsolatedHalab, type IsolatedHalab } from './isolated-halab.ts';

let halab: IsolatedHalab;
beforeEach(() => {
  halab = createIsolatedHalab();
  writeLab(createLabState('default', { machineCount: 2, complete: true }));
});
afterEach(() => halab.remove());

/** Returns the path of the file that a fake executable creates when halab runs it. */
const getReachedMarker = (): string => join(halab.binDir, 'reached');
/** Returns the path of the file that the fake executable waits for. */
const getInterruptedMarker = (): string => join(halab.binDir, 'interrupted');

/**
 * Returns halab's SIGINT handlers. They are selected by name, to skip those of vitest and execa.
 */
const listHandlers = (): (() => void)[] =>
  process
    .listeners('SIGINT')
    .filter(({ name }) => name === 'onSignal') as unknown as (() => void)[];

/**
 * Interrupts halab once it runs the blocking fake executable. With the target "terminal", its child
 * processes are interrupted too, as by a real Ctrl-C. halab runs in this process, because a new
 * process takes seconds to load it.
 */
async function interrupt(args: readonly string[], target: 'halab' | 'terminal') {
  if (target === 'terminal') vi.stubEnv('INTERRUPTED', '1');
  // Reload the modules, because the interrupted flag is never cleared.
  vi.resetModules();
  const ended = halab.run(...args);
  let done = false;
  void ended.then(() => {
    done = true;
  });
  while (!existsSync(getReachedMarker()) && !done) await sleep(20);
  expect(existsSync(getReachedMarker())).toBe(true);
  expect(listHandlers()).toHaveLength(1);
  for (const handler of listHandlers()) handler();
  writeFileSync(getInterruptedMarker(), '');
  return ended;
}

/**
 * Returns shell code that signals that it is running and blocks until halab has been interrupted.
 * It then continues, or interrupts itself if the target is "terminal". On a busy host, the test may
 * remove both markers between two polls, which also ends the wait.
 */
const blockUntilInterrupted = (): string =>
  `touch ${getReachedMarker()}; while [ -e ${getReachedMarker()} ] && [ ! -e ${getInterruptedMarker()} ]; do sleep 0.05; done; [ -z "$INTERRUPTED" ] || kill -INT $$; [ -z "$INTERRUPTED" ] || exit 130`;

const targets = [['halab'], ['terminal']] as const;

describe('Ctrl-C', () => {
  it.each(targets)(
    'exits 130 and creates nothing when sent to the %s while up generates the SSH key',
    async (target) => {
      addEmptyBox();
      writeFakeExecutable(halab.binDir, 'ssh-keygen', blockUntilInterrupted());
      const { code, output } = await interrupt(['up'], target);
      expect(code).toBe(130);
      expect(output).toContain('Interrupted. None of your work is lost');
      expect(existsSync(labFiles.machines(readLab('default')))).toBe(false);
    },
  );

  it('exits 130 and reports nothing as missing during the host check in up', async () => {
    writeLab(createLabState('default', { machineCount: 2 }));
    writeFakeExecutable(halab.binDir, 'vagrant', `${blockUntilInterrupted()}; exit 1`);
    const aptLog = join(halab.binDir, 'apt-calls');
    writeFileSync(aptLog, '');
    writeFakeExecutable(halab.binDir, 'apt-get', `echo "$1" >> ${aptLog}`);
    const { code, output } = await interrupt(['up'], 'terminal');
    expect(code).toBe(130);
    expect(output).not.toContain('cannot run the lab');
    // The slow apt query for the packages to install comes last, and must be skipped.
    expect(readFileSync(aptLog, 'utf8')).not.toContain('--simulate');
  });

  it.each(targets)(
    'exits 130 without a verdict when sent to the %s during check',
    async (target) => {
      writeFakeExecutable(halab.binDir, 'ssh', `${blockUntilInterrupted()}; exit 255`);
      const { code, output } = await interrupt(['check'], target);
      expect(code).toBe(130);
      expect(output).not.toMatch(/is not done yet|is done|Done/);
      expect(existsSync(labFiles.progress(readLab('default')))).toBe(false);
    },
  );

  it('exits 130 without output in watch --once before any VM has responded', async () => {
    writeFakeExecutable(halab.binDir, 'ssh', `${blockUntilInterrupted()}; exit 255`);
    expect(await interrupt(['watch', '--once'], 'terminal')).toEqual({ code: 130, output: '' });
  });
});
