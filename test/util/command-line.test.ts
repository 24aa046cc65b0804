import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { commandLine, isRunning, processesRunning } from '../../src/util/command-line.ts';

let folder = '';
let child: ChildProcess;
const program = `waits-${process.pid}`;

/** Starts a script of that place with these words. @returns its id. */
async function started(place: string, ...words: string[]): Promise<number> {
  const script = join(folder, place, program);
  mkdirSync(dirname(script), { recursive: true });
  writeFileSync(script, 'echo; read -r line');
  // Without a terminal, as a lab's own processes are.
  const made = spawn('sh', [script, ...words], { detached: true });
  child = made;
  await once(made.stdout, 'data');
  return made.pid ?? 0;
}

describe.each(['linux', 'darwin'] as const)('on %s', (system) => {
  beforeEach(() => {
    vi.spyOn(process, 'platform', 'get').mockReturnValue(system);
    folder = mkdtempSync(join(tmpdir(), 'halab-command-line-'));
  });
  afterEach(() => {
    vi.restoreAllMocks();
    child.kill();
    rmSync(folder, { recursive: true });
  });

  it('a process is found by its program, with all of its words, until it ends', async () => {
    const words = ['x'.repeat(3000), 'unix:/tmp/a.qmp,server=on'];
    const pid = await started('bin', ...words);
    expect(commandLine(pid)).toEqual(expect.arrayContaining(words));
    expect([isRunning(pid, program), isRunning(pid, 'qemu-system')]).toEqual([true, false]);
    expect(processesRunning(program)).toEqual([{ pid, words: commandLine(pid) }]);
    child.kill();
    await once(child, 'exit');
    expect(commandLine(pid)).toEqual([]);
    expect(isRunning(pid, program)).toBe(false);
    expect(processesRunning(program)).toEqual([]);
  });

  it('however many blanks its path has', async () => {
    const pid = await started('Macintosh HD 2/Ada King/Application Support/My own tools');
    expect(isRunning(pid, program)).toBe(true);
    expect(processesRunning(program)).toMatchObject([{ pid }]);
  });
});
