import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { defaultLockers } from '../../src/util/flock.ts';
import { readLockHolder, withLock } from '../../src/util/lock.ts';
import { getProcessIdentity, isStopped } from '../../src/util/process.ts';
import { buildPrograms } from '../support/build-programs.ts';
import { getPlatformNodeOptions } from '../support/other-platform.ts';
import { until } from '../support/wait.ts';

let home = '';
let built = '';
const originalHome = process.env.HALAB_HOME;
const children: ChildProcess[] = [];

beforeAll(async () => {
  built = await buildPrograms({ lock: 'src/util/lock' });
});
afterAll(() => rmSync(built, { recursive: true }));

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'halab-lock-'));
  process.env.HALAB_HOME = home;
});

afterEach(async () => {
  for (const child of children.splice(0)) {
    // Wait for the exit, because the process may still write until then.
    if (child.kill('SIGKILL')) await once(child, 'exit');
  }
  if (originalHome === undefined) delete process.env.HALAB_HOME;
  else process.env.HALAB_HOME = originalHome;
  rmSync(home, { recursive: true });
});

/**
 * Starts a process that runs `script` with access to withLock and to `log`, which appends to a
 * shared log.
 */
function startContender(script: string): ChildProcess {
  const program = `
    import { appendFileSync } from 'node:fs';
    import { setTimeout as sleep } from 'node:timers/promises';
    const { withLock } = await import(${JSON.stringify(pathToFileURL(join(built, 'lock.js')).href)});
    const log = (action) => appendFileSync(${JSON.stringify(getLogFile())}, action + ' ' + process.pid + '\\n');
    ${script}`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], {
    env: {
      ...process.env,
      HALAB_HOME: home,
      NODE_OPTIONS: getPlatformNodeOptions(process.platform),
    },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  children.push(child);
  return child;
}

const getLogFile = (): string => join(home, 'log');
const readLog = (): string[] => {
  try {
    return readFileSync(getLogFile(), 'utf8').trim().split('\n');
  } catch {
    return [];
  }
};
const waitForLogLine = (line: string): Promise<void> =>
  until(() => expect(readLog()).toContain(line));

/** A script that takes and releases the lock in a loop. */
const loopScript = `for (;;) {
  try {
    await withLock('one', 'work', async () => { log('enter'); await sleep(Math.random() * 10); log('leave'); });
  } catch (error) {
    if (error.message !== 'Another halab process is using this lab.') { log('failed: ' + error.stack); throw error; }
  }
  await sleep(Math.random() * 5);
}`;
/** A script that holds the lock until it receives SIGTERM. */
const holdScript = `
await withLock('one', 'long work', async () => {
  log('enter');
  let isStopping = false;
  process.once('SIGTERM', () => { isStopping = true; });
  while (!isStopping) await sleep(20);
  log('leave');
});
log('ended');`;

describe('withLock', () => {
  it('holds the lock during the work and releases it afterwards', async () => {
    const done = await withLock('one', 'a test', async () => {
      await expect(withLock('one', 'another', async () => 'both')).rejects.toThrow(
        'Another halab process is using this lab.',
      );
      return 'first';
    });
    expect(done).toBe('first');
    expect(await withLock('one', 'another', async () => 'second')).toBe('second');
  });

  it('releases the lock if the work fails', async () => {
    const failing = withLock('one', 'a test', () => Promise.reject(new Error('no')));
    await expect(failing).rejects.toThrow('no');
    expect(await withLock('one', 'another', async () => 'second')).toBe('second');
  });

  it('keeps the locks of different labs independent within one process', async () => {
    const both = await Promise.all(
      ['one', 'two'].map((lab) =>
        withLock(lab, 'a test', () => withLock(`${lab}-inner`, 'a test', async () => lab)),
      ),
    );
    expect(both).toEqual(['one', 'two']);
  });

  it("reports the holder's pid, start time and purpose", async () => {
    await withLock('one', 'a long job', async () => {
      await expect(withLock('one', 'another', async () => {})).rejects.toMatchObject({
        exitCode: 3,
        reason: expect.stringMatching(
          new RegExp(
            `^Process ${process.pid} has held the lock since \\d\\d:\\d\\d:\\d\\d for this task: a long job\\.$`,
          ),
        ),
      });
    });
  });

  it('waits for a fault timer that holds the lock', async () => {
    const order: string[] = [];
    const timer = withLock(
      'one',
      'undoing a fault',
      async () => {
        await sleep(100);
        order.push('timer');
      },
      { isTimer: true },
    );
    await withLock('one', 'another', async () => order.push('another'));
    await timer;
    expect(order).toEqual(['timer', 'another']);
  });

  it('waits until the timeout and no longer', async () => {
    const order: string[] = [];
    const holder = withLock('one', 'a test', async () => {
      await expect(withLock('one', 'x', async () => 'both', { timeoutMs: 100 })).rejects.toThrow(
        'Another halab process is using this lab.',
      );
      order.push('holder');
    });
    await withLock('one', 'another', async () => order.push('another'), { timeoutMs: 60_000 });
    await holder;
    expect(order).toEqual(['holder', 'another']);
  });

  it('reports a wait only if there is one, and ends it before the work starts', async () => {
    const order: string[] = [];
    const reportWait = async (wait: () => Promise<void>): Promise<void> => {
      order.push('waiting');
      await wait();
      order.push('waited');
    };
    await Promise.all([
      withLock('one', 'a test', () => sleep(10).then(() => order.push('first')), { reportWait }),
      withLock('one', 'another', async () => order.push('second'), { reportWait }),
    ]);
    expect(order).toEqual(['waiting', 'first', 'waited', 'second']);
  });

  it('stops waiting when the signal aborts', async () => {
    const signal = AbortSignal.timeout(100);
    const waiting = { timeoutMs: Number.POSITIVE_INFINITY, signal };
    await withLock('one', 'a test', async () => {
      await expect(withLock('one', 'x', async () => 'both', waiting)).rejects.toMatchObject({
        exitCode: 130,
      });
    });
  });

  it('never admits two holders, even when holders are killed', { tags: 'slow' }, async () => {
    const running = [startContender(loopScript), startContender(loopScript)];
    const killed: number[] = [];
    for (let kills = 0; kills < 20; kills++) {
      const index = kills % running.length;
      const victim = running[index];
      if (victim?.pid === undefined) throw new Error('the contender has no pid');
      // Kill it while it holds the lock, while it waits or, for some, before it has started.
      if (kills % 8 !== 0) await waitForLogLine(`enter ${victim.pid}`);
      await sleep(Math.random() * 60);
      killed.push(victim.pid);
      // Ignore this process's later log lines, because it may die at any moment from here on.
      writeFileSync(getLogFile(), `kill ${victim.pid}\n`, { flag: 'a' });
      victim.kill('SIGKILL');
      running[index] = startContender(loopScript);
    }
    // The last two must also get the lock, which proves that no dead process holds it.
    for (const { pid } of running) await waitForLogLine(`enter ${pid}`);

    const dead = new Set<string>();
    let inside: string | null = null;
    let entered = 0;
    for (const line of readLog()) {
      const [, action = '', pid = ''] = /^(.*) (\d+)$/.exec(line) ?? [];
      if (dead.has(pid)) continue;
      expect(['enter', 'leave', 'kill']).toContain(action);
      if (action === 'kill') dead.add(pid);
      if (action === 'enter') {
        expect({ inside, entered: pid }).toEqual({ inside: null, entered: pid });
        inside = pid;
        entered++;
      } else if (inside === pid) inside = null;
    }
    expect(killed).toHaveLength(20);
    expect(entered).toBeGreaterThan(20);
  });

  it('keeps the lock for a stopped holder, which finishes normally when resumed', async () => {
    const holder = startContender(holdScript);
    const { pid } = holder;
    await waitForLogLine(`enter ${pid}`);
    holder.kill('SIGSTOP');
    await until(() => expect(isStopped(pid ?? 0)).toBe(true));
    // The lock never expires.
    await sleep(1500);
    await expect(withLock('one', 'another', async () => 'both')).rejects.toMatchObject({
      reason: expect.stringMatching(
        new RegExp(
          `^Process ${pid} has held the lock since .* for this task: long work\\. The process is suspended, for example by Ctrl-Z\\.$`,
        ),
      ),
      next: 'Resume the other halab process by typing "fg" in its terminal.',
    });
    holder.kill('SIGTERM');
    holder.kill('SIGCONT');
    expect(await once(holder, 'exit')).toEqual([0, null]);
    expect(readLog()).toEqual([`enter ${pid}`, `leave ${pid}`, `ended ${pid}`]);
    expect(await withLock('one', 'another', async () => 'second')).toBe('second');
  });

  it('does not pass the lock on to a child that outlives the holder', async () => {
    const holder = startContender(
      `import { spawn } from 'node:child_process';
      await withLock('one', 'work', async () => {
        const child = spawn('sleep', ['600'], { detached: true, stdio: 'ignore' });
        log('child');
        child.unref();
        process.stdout.write('');
        log('started-' + child.pid);
        await sleep(600_000);
      });`,
    );
    await waitForLogLine(`child ${holder.pid}`);
    await until(() => expect(readLog().join()).toContain('started-'));
    const childPid = Number(/^started-(\d+)/m.exec(readLog().join('\n'))?.[1]);
    holder.kill('SIGKILL');
    await once(holder, 'exit');
    expect(getProcessIdentity(childPid)).not.toBeNull();
    expect(await withLock('one', 'another', async () => 'free')).toBe('free');
    process.kill(childPid, 'SIGKILL');
  });
});

describe('readLockHolder without /proc', () => {
  const noProc = null;

  it('returns a live holder and ignores one that has exited', async () => {
    const file = join(home, 'locks', 'one.held');
    await withLock('one', 'a long job', async () => {
      expect(readLockHolder(file)?.purpose).toBe('a long job');
      const started = getProcessIdentity(process.pid, noProc)?.started;
      expect(started).toMatch(/^[0-9a-f]{16}$/);
      const holder = { pid: process.pid, started, since: 'then', purpose: 'by ps' };
      writeFileSync(file, JSON.stringify(holder));
      expect(readLockHolder(file, noProc)?.purpose).toBe('by ps');
      writeFileSync(file, JSON.stringify({ ...holder, pid: 1 }));
      expect(readLockHolder(file, noProc)).toBeNull();
    });
  });
});

describe.each(
  defaultLockers
    .filter(([program]) => spawnSync(program, ['--version']).error === undefined)
    .map((locker) => [locker[0], locker] as const),
)('locking with %s', (_, locker) => {
  const lock = (work: () => Promise<string>) =>
    withLock('one', 'a test', work, { lockers: [locker] });

  it('admits one holder at a time', async () => {
    await lock(async () => {
      await expect(lock(async () => 'both')).rejects.toThrow(
        'Another halab process is using this lab.',
      );
      return 'first';
    });
    expect(await lock(async () => 'second')).toBe('second');
  });
});

describe('lock command failures', () => {
  it('says what to install if no lock command exists', async () => {
    await expect(
      withLock('one', 'a test', async () => 'in', { lockers: [['no-such-locker']] }),
    ).rejects.toMatchObject({
      message: 'Cannot lock the lab.',
      next: 'Install one of the listed programs. For example, the util-linux package provides the "flock" program.',
    });
  });

  it('includes the error output of the lock command', async () => {
    const failing = ['sh', '-c', 'echo "No locks available" >&2; exit 71'] as const;
    await expect(
      withLock('one', 'a test', async () => 'in', { lockers: [failing] }),
    ).rejects.toMatchObject({
      reason: expect.stringContaining('No locks available'),
    });
  });

  it('retries if Ctrl-C kills the lock command', async () => {
    const once = [
      'sh',
      '-c',
      `[ -e ${home}/tried ] || { touch ${home}/tried; kill -INT $$; }`,
    ] as const;
    expect(await withLock('one', 'a test', async () => 'in', { lockers: [once] })).toBe('in');
  });
});

it('names the task and does not suggest --lab when a host-wide lock is held', async () => {
  await withLock('box.import', 'importing a box', async () => {
    await expect(withLock('box.import', 'another', async () => {})).rejects.toMatchObject({
      message: 'Another halab process is importing a box.',
      next: expect.not.stringContaining('--lab'),
    });
  });
});
