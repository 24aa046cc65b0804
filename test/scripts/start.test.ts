import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { packageRoot } from '../../src/util/paths.ts';

let clone = '';
beforeEach(() => {
  clone = mkdtempSync(join(tmpdir(), 'halab-start-'));
  for (const file of ['scripts/start.mjs', 'scripts/install.mjs'])
    cpSync(join(packageRoot, file), join(clone, file));
  mkdirSync(join(clone, 'node_modules'));
  for (const file of ['package-lock.json', 'node_modules/.package-lock.json'])
    writeFileSync(join(clone, file), '{ "packages": {} }');
  mkdirSync(join(clone, 'dist'));
});
afterEach(() => rmSync(clone, { recursive: true }));

/** Runs start.mjs in a clone whose built halab is the given JavaScript. */
function startWith(mainSource: string) {
  writeFileSync(join(clone, 'dist', 'main.js'), mainSource);
  const child = spawn(process.execPath, [join(clone, 'scripts', 'start.mjs')]);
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
