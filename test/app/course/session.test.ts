import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { defaultHandleDeps } from '../../../src/app/lab/handle.ts';
import { openSession } from '../../../src/app/saved-work/open.ts';
import { runSolutionCommand } from '../../../src/cli/commands/solution.ts';
import { createEngine } from '../../../src/lab/engine/create-engine.ts';
import { createLabState, type Lab, writeLab } from '../../../src/lab/state/lab.ts';
import { runLocally } from '../../../src/util/local-runner.ts';
import { withLock } from '../../../src/util/lock.ts';
import { makeRunDir, removeRunDir } from '../../../src/util/private-dir.ts';
import { writeFakeExecutable } from '../../support/fake-executable.ts';
import { assumeDaemonRuns } from '../../support/fake-vm-host.ts';
import { shareCourseCache } from '../../support/global-setup.ts';

/** These tests use a real lab directory and replace ssh with a script. */

let dir = '';
const originalEnv = { ...process.env };
const labs: Lab[] = [];

beforeEach(() => {
  assumeDaemonRuns(defaultHandleDeps);
  dir = mkdtempSync(join(tmpdir(), 'halab-session-'));
  process.env.HALAB_HOME = join(dir, 'home');
  shareCourseCache(process.env.HALAB_HOME);
  process.env.PATH = `${dir}:${originalEnv.PATH}`;
});

afterEach(() => {
  vi.restoreAllMocks();
  for (const name of ['HALAB_HOME', 'PATH']) {
    if (originalEnv[name] === undefined) delete process.env[name];
    else process.env[name] = originalEnv[name];
  }
  for (const { runDir } of labs.splice(0)) removeRunDir(runDir);
  rmSync(dir, { recursive: true });
});

function makeLab(): Lab {
  const lab = writeLab(createLabState('one', { machineCount: 2, complete: true }));
  labs.push(lab);
  return lab;
}
const listExecutedScripts = (): string[] =>
  readdirSync(dir)
    .filter((name) => name.startsWith('script-'))
    .sort();

describe('openSession', () => {
  it('restarts the lab daemon only under the lab lock', async () => {
    const prepare = vi.fn(async () => {});
    const engine = { ...createEngine(makeLab(), runLocally), prepare };
    vi.mocked(defaultHandleDeps.createEngine).mockReturnValue(engine);
    await withLock('one', 'another process', async () => {
      await expect(openSession('one', () => {})).rejects.toThrow(
        'Another halab process is using this lab.',
      );
    });
    expect(prepare).not.toHaveBeenCalled();
    await openSession('one', () => {});
    expect(prepare).toHaveBeenCalledOnce();
  });

  it('does not take the lock when there is nothing to recover', async () => {
    makeLab();
    await withLock('one', 'another process', async () => {
      expect((await openSession('one', () => {})).lab.state.name).toBe('one');
    });
  });

  it('runs recovery under a lock that the caller already holds', async () => {
    const state = makeLab().state;
    const pendingCheckpoint = { operation: 'saving', name: 'half' } as const;
    writeLab({ ...state, pendingCheckpoint });
    const opened = await withLock('one', 'a long job', () =>
      openSession('one', () => {}, { isLocked: true }),
    );
    expect(opened.lab.state.pendingCheckpoint).toBeNull();
  });
});

describe('halab solution --run', () => {
  const options = { lab: 'one', isLabExplicit: true, yes: true, verbose: false };

  it('refuses to run while the lab is locked, and holds the lock while it runs', async () => {
    makeLab();
    // The fake ssh tests the lock while a solution script is running. macOS has no flock(1).
    const printLockState = `perl -MFcntl=:flock -le 'print flock(STDIN, LOCK_EX | LOCK_NB) ? "free" : "held"'`;
    writeFakeExecutable(
      dir,
      'ssh',
      `cat > ${dir}/script-$$\n${printLockState} < ${dir}/home/locks/one.held >> ${dir}/states\nexit 0`,
    );
    await withLock('one', 'another process', async () => {
      await expect(runSolutionCommand(options, undefined, { run: true })).rejects.toThrow(
        'Another halab process is using this lab.',
      );
    });
    expect(listExecutedScripts()).toEqual([]);
    await runSolutionCommand(options, undefined, { run: true });
    expect(listExecutedScripts().length).toBeGreaterThan(0);
    expect(readFileSync(join(dir, 'states'), 'utf8')).toMatch(/^(held\n)+$/);
  });
});

describe('setting the guest clocks', () => {
  it('uses a time taken after the SSH connection is established', async () => {
    const lab = makeLab();
    // The first call opens the connection and records when it did.
    writeFakeExecutable(
      dir,
      'ssh',
      `for word; do case $word in node*) machine=$word ;; esac; done
[ -e ${dir}/connected-$machine ] || date +%s.%3N > ${dir}/connected-$machine
date +%s.%N > ${dir}/arrived-$machine
cat > ${dir}/script-$machine`,
    );
    const session = await openSession('one', () => {});
    await session.observe({ setClocks: true });
    for (const { name } of lab.machines) {
      const script = readFileSync(join(dir, `script-${name}`), 'utf8');
      const [, time = ''] = /^collect_state .*'(\d{10}\.\d{3})'/m.exec(script) ?? [];
      const readTime = (event: string): number =>
        Number(readFileSync(join(dir, `${event}-${name}`), 'utf8'));
      expect(Number(time)).toBeGreaterThanOrEqual(readTime('connected'));
      expect(Number(time)).toBeLessThanOrEqual(readTime('arrived'));
    }
  });

  it('needs no extra SSH call when a connection is already open', async () => {
    const lab = makeLab();
    writeFakeExecutable(dir, 'ssh', `echo call >> ${dir}/calls\ncat > /dev/null`);
    makeRunDir(lab.runDir);
    for (const { name } of lab.machines) writeFileSync(join(lab.runDir, `ssh-${name}-root`), '');
    await (await openSession('one', () => {})).observe({ setClocks: true });
    expect(readFileSync(join(dir, 'calls'), 'utf8').trim().split('\n')).toHaveLength(2);
  });
});
