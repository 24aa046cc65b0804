import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { packageRoot } from '../../src/util/paths.ts';
import { writeFakeExecutable } from '../support/fake-executable.ts';

const HIDDEN_LOCK = 'node_modules/.package-lock.json';
let clone = '';
const write = (file: string, text: string) => writeFileSync(join(clone, file), text);
const writeLock = (file: string, packages: object) => write(file, JSON.stringify({ packages }));
const remove = (path: string) => rmSync(join(clone, path), { recursive: true });

beforeEach(() => {
  clone = mkdtempSync(join(tmpdir(), 'halab-install-'));
  for (const file of ['scripts/install.mjs', 'package.json'])
    cpSync(join(packageRoot, file), join(clone, file));
  mkdirSync(join(clone, 'node_modules/vitest'), { recursive: true });
  write('node_modules/vitest/package.json', '{}');
  const required = { 'node_modules/vitest': { version: '2' } };
  writeLock(HIDDEN_LOCK, required);
  writeLock('package-lock.json', { '': {}, 'node_modules/arm': { optional: true }, ...required });
  for (const name of ['npm', 'vitest']) writeFakeExecutable(clone, name, `echo ${name} "$@" >&2`);
});
afterEach(() => remove('.'));

/** Runs the project's test script as `npm test -- FILE` does. */
function runTestScript() {
  const { scripts } = JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8'));
  const env = { ...process.env, PATH: `${clone}:${process.env.PATH}` };
  return spawnSync('sh', ['-c', `${scripts.test} FILE`], { cwd: clone, env, encoding: 'utf8' });
}

it('keeps a complete installation, and passes the arguments to Vitest', () => {
  expect(runTestScript()).toMatchObject({
    status: 0,
    stderr: 'vitest run --tags-filter=!slow FILE\n',
  });
});

it.each([
  ['in a fresh clone', () => remove('node_modules')],
  ['after an interrupted installation', () => remove(HIDDEN_LOCK)],
  ['after npm wrote only part of its lock file', () => write(HIDDEN_LOCK, '{ "pack')],
  ['after an interrupted removal', () => remove('node_modules/vitest')],
  ['after an installation with NODE_ENV=production', () => writeLock(HIDDEN_LOCK, {})],
  ['after an upgrade', () => writeLock(HIDDEN_LOCK, { 'node_modules/vitest': { version: '1' } })],
])('installs the packages first %s', (_, prepare) => {
  prepare();
  expect(runTestScript().stderr).toMatch(
    /npm ci --include=dev .*\nvitest run --tags-filter=!slow FILE\n$/,
  );
});

it('runs no test if the installation fails', () => {
  remove('node_modules');
  writeFakeExecutable(clone, 'npm', 'exit 1');
  const { status, stderr } = runTestScript();
  expect(status).toBe(3);
  expect(stderr).not.toContain('vitest');
});

it.each(['scripts/install.mjs', 'src/main.ts'])('%s refuses a Node.js that is too old', (file) => {
  cpSync(join(packageRoot, file), join(clone, file));
  write('package.json', JSON.stringify({ type: 'module', engines: { node: '>=100' } }));
  expect(spawnSync(process.execPath, [file], { cwd: clone, encoding: 'utf8' })).toMatchObject({
    status: 3,
    stderr: expect.stringContaining(`Node.js 100 or newer, but this is ${process.versions.node}.`),
  });
});
