import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { buildPrograms } from '../support/build-programs.ts';

const programs = await buildPrograms({ main: 'test/durability/full-disk-main' });
afterAll(() => rmSync(programs, { recursive: true }));

/** Returns a command prefix that runs a shell command first. */
const prefixWith = (setup: string): string[] => ['sh', '-c', `${setup} && exec "$@"`, 'sh'];

function runInNewHome([program = '', ...args]: readonly string[]) {
  const cwd = mkdtempSync(join(tmpdir(), 'halab-full-disk-'));
  const env = { ...process.env, HALAB_HOME: join(cwd, 'home') };
  try {
    mkdirSync(env.HALAB_HOME);
    return spawnSync(program, args, { cwd, env, encoding: 'utf8', timeout: 280_000 });
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

function runScenario(prefix: readonly string[], ...args: string[]) {
  const result = runInNewHome([...prefix, process.execPath, join(programs, 'main.js'), ...args]);
  expect(result.status, result.stderr).toBe(0);
  return JSON.parse(result.stdout.split('\n').at(-1) ?? '');
}

const destroyed = { exitCodes: [0, 0], left: [] };

it('reports a short write, and keeps the old content', () => {
  expect(runScenario(prefixWith('ulimit -f 16'), 'write')).toEqual(Array(6).fill(['refused']));
});

it('destroys a lab and a classroom whose state files and backups are corrupt', () => {
  expect(runScenario([], 'destroy', 'corrupt')).toEqual(destroyed);
});

describe.each([
  ['tmpfs', 'mount -t tmpfs -o size=1m tmpfs home'],
  ['ext4', 'truncate -s 4M disk && mkfs.ext4 -q -m 0 disk && mount -o loop disk home'],
])('on a small %s', { tags: 'slow' }, (_, mount) => {
  // The mount ends with its namespace, even if the test is killed. A user who is mapped to root
  // returns to their own ID, because halab would otherwise use root's directory in /tmp.
  const uid = process.getuid?.();
  const prefix =
    uid === 0
      ? ['unshare', '-m', ...prefixWith(mount)]
      : ['unshare', '-rm', ...prefixWith(mount), 'unshare', `--map-user=${uid}`];
  const canMount = runInNewHome([...prefix, 'true']).status === 0;

  it.runIf(canMount)('saves all of a file or reports a failure, whatever space is free', () => {
    const outcomes: string[][] = runScenario(prefix, 'write-in-steps');
    expect(outcomes.map((steps) => [...new Set(steps)])).toEqual([
      ...Array(5).fill(['refused', 'saved']),
      // The classroom's state has reserved space.
      ['saved'],
    ]);
  });

  it.runIf(canMount).each(['valid', 'corrupt'])(
    'destroys a lab and a classroom with %s state and no free space',
    (state) => {
      expect(runScenario(prefix, 'destroy', 'full', state)).toEqual(destroyed);
    },
  );
});
