import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { findProcesses, readCommandLine } from '../../src/util/command-line.ts';
import { writeFakeExecutable } from '../support/fake-executable.ts';

let dir = '';
let child: ChildProcess;
const program = `waits-${process.pid}`;

/** Starts a waiting script in a subdirectory with the given arguments and returns its PID. */
async function startScript(subdir: string, ...args: string[]): Promise<number> {
  const script = join(dir, subdir, program);
  mkdirSync(dirname(script), { recursive: true });
  writeFileSync(script, 'echo; read -r line');
  // Detach it from the terminal, like a lab's daemons.
  const spawned = spawn('sh', [script, ...args], { detached: true });
  child = spawned;
  await once(spawned.stdout, 'data');
  return spawned.pid ?? 0;
}

describe.each(['linux', 'darwin'] as const)('on %s', (system) => {
  beforeEach(() => {
    vi.spyOn(process, 'platform', 'get').mockReturnValue(system);
    dir = mkdtempSync(join(tmpdir(), 'halab-command-line-'));
  });
  afterEach(() => {
    vi.restoreAllMocks();
    vi.unstubAllEnvs();
    child.kill();
    rmSync(dir, { recursive: true });
  });

  it('finds a process by name, with all its arguments, until it exits', async () => {
    const args = ['x'.repeat(3000), 'unix:/tmp/a.qmp,server=on'];
    const pid = await startScript('bin', ...args);
    expect(readCommandLine(pid)).toEqual(expect.arrayContaining(args));
    expect(findProcesses('qemu-system').map((found) => found.pid)).not.toContain(pid);
    expect(findProcesses(program)).toEqual([{ pid, args: readCommandLine(pid) }]);
    child.kill();
    await once(child, 'exit');
    expect(readCommandLine(pid)).toEqual([]);
    expect(findProcesses(program)).toEqual([]);
  });

  it.runIf(system === 'darwin').each(['kill -INT $$', 'echo "out of memory" >&2; exit 1'])(
    'does not take a process for dead if ps ends with: %s',
    async (body) => {
      await startScript('bin');
      writeFakeExecutable(dir, 'ps', body);
      vi.stubEnv('PATH', `${dir}:${process.env.PATH}`);
      expect(() => findProcesses(program)).toThrow('Cannot list the processes');
    },
  );

  it('finds a process whose path contains many spaces', async () => {
    const pid = await startScript('Macintosh HD 2/Ada King/Application Support/My own tools');
    expect(findProcesses(program)).toMatchObject([{ pid }]);
  });
});
