import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { packageRoot } from '../../src/util/paths.ts';

let clone = '';
beforeEach(() => {
  clone = realpathSync(mkdtempSync(join(tmpdir(), 'halab-start-')));
  for (const file of ['package.json', 'scripts/start.mjs', 'scripts/install.mjs'])
    cpSync(join(packageRoot, file), join(clone, file));
  mkdirSync(join(clone, 'node_modules'));
  for (const file of ['package-lock.json', 'node_modules/.package-lock.json'])
    writeFileSync(join(clone, file), '{ "packages": {} }');
  mkdirSync(join(clone, 'dist'));
});
afterEach(() => rmSync(clone, { recursive: true }));

/** Runs start.mjs in a clone whose built halab is the given JavaScript. */
function startWith(mainSource: string, env: NodeJS.ProcessEnv = {}) {
  writeFileSync(join(clone, 'dist', 'main.js'), mainSource);
  const child = spawn(process.execPath, [join(clone, 'scripts', 'start.mjs')], {
    cwd: clone,
    env: { ...process.env, ...env },
  });
  return { child, exitCode: once(child, 'exit').then(([code]) => code) };
}

it.each(['SIGTERM', 'SIGHUP'] as const)('forwards %s and waits for halab', async (signal) => {
  const { child, exitCode } = startWith(
    `process.on('${signal}', () => process.exit(42)); console.log('ready'); setTimeout(() => {}, 60000);`,
  );
  await once(child.stdout, 'data');
  child.kill(signal);
  expect(await exitCode).toBe(42);
});

it.each([
  ['SIGKILL', 137],
  ['SIGTERM', 143],
  ['SIGINT', 130],
])('reports a halab process that %s ended as exit code %i', async (signal, expected) => {
  const { exitCode } = startWith(
    `process.kill(process.pid, '${signal}'); setTimeout(() => {}, 60000);`,
  );
  expect(await exitCode).toBe(expected);
});

it.each([
  ['halab', 'start', 'scripts'],
  ['halab', 'smoke', 'scripts'],
  ['halab', 'laptop-speed', 'scripts'],
  ['halab', 'test', '.'],
  ['another-package', 'start', '.'],
])(
  'under the npm script %s:%s, typed in scripts, runs halab in "%s"',
  async (name, script, dir) => {
    const { child, exitCode } = startWith('console.log(process.cwd())', {
      INIT_CWD: join(clone, 'scripts'),
      npm_package_name: name,
      npm_lifecycle_event: script,
    });
    const [output] = await once(child.stdout, 'data');
    expect([String(output).trim(), await exitCode]).toEqual([join(clone, dir), 0]);
  },
);
