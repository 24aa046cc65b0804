import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createScenario } from '../../../src/course/scenario/scaffold.ts';
import { HalabError } from '../../../src/util/errors.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../../cli/isolated-halab.ts';
import { ALIAS_BOMB, createCanary, expectRefusal } from '../../support/hostile-input.ts';

vi.mock('../../../src/app/lab/preflight.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  ensureHostReady: () => Promise.reject(new HalabError('The scenario has started.')),
}));

const originalDir = process.cwd();
let halab: IsolatedHalab;
let canary: string;
beforeEach(() => {
  halab = createIsolatedHalab();
  canary = createCanary(halab);
  const repository = join(dirname(halab.home), 'repository');
  mkdirSync(repository);
  process.chdir(repository);
  createScenario('pair.yaml');
});
afterEach(() => {
  process.chdir(originalDir);
  halab.remove();
});

const edit = (before: string | RegExp, after: string): void =>
  writeFileSync('pair.yaml', readFileSync('pair.yaml', 'utf8').replace(before, after));
const copyFrom = (path: string): void => edit('from: keepalived.conf', `from: ${path}`);
const addHostStep = (host: string, input = 'pair.yaml'): void =>
  edit('setup:', `setup:\n  - ${JSON.stringify({ host, inputs: [input] })}`);

/** Creates a symbolic link, and returns its path. */
function link(path: string, target: string): string {
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(target, path);
  return path;
}

function copySparseFile(bytes: number, count: number): void {
  writeFileSync('big', '');
  truncateSync('big', bytes);
  edit('files:', `files:${'\n  - { from: big, to: /big, template: false }'.repeat(count)}`);
}

function copyPipe(): void {
  execFileSync('mkfifo', ['pipe']);
  copyFrom('pipe');
}

const OUTSIDE = "it is outside the scenario's directory";
const corpus: [string, () => unknown, string][] = [
  ['a file with an absolute path', () => copyFrom(canary), OUTSIDE],
  ['a file with ..', () => copyFrom('../canary/secret'), OUTSIDE],
  ['a file that is a link', () => copyFrom(link('a', canary)), OUTSIDE],
  ['a file below a link', () => copyFrom(`${link('a', dirname(canary))}/secret`), OUTSIDE],
  [
    'a link with .. after another link',
    () => {
      writeFileSync('secret', '');
      copyFrom(link('b', `${link('a', '../canary/control')}/../secret`));
    },
    OUTSIDE,
  ],
  ['a file that is a device', () => copyFrom(link('a', '/dev/zero')), OUTSIDE],
  ['a file that is a pipe', copyPipe, 'the path is a pipe'],
  ['a huge file', () => copySparseFile(2 ** 36, 1), 'expected at most'],
  ['too many large files', () => copySparseFile(2 ** 23, 18), 'too large in total'],
  ['an input with ..', () => addHostStep('make', '../canary'), OUTSIDE],
  ['an input that is a link', () => addHostStep('make', link('a', canary)), OUTSIDE],
  ['a host command', () => addHostStep(`rm ${canary}`), 'runs this command on this host: rm '],
  ['a disguised host command', () => addHostStep('ls #\r\u202e'), 'ls #\\u000d\\u202e'],
  [
    'outside access',
    () => edit(/$/, 'outsideAccess: [a.test]'),
    'keepalived.conf The set-up can connect to a.test',
  ],
  [
    'access to an address',
    () => edit(/$/, 'outsideAccess: [169.254.169.254]'),
    'expected a host name',
  ],
  [
    'a machine name with a QEMU option',
    () => edit('name: lb-prod-01', 'name: "a,b=c"'),
    'expected a host name',
  ],
  [
    'a package that is an option',
    () => edit(/$/, 'packages: [{ on: all, install: [-o] }]'),
    'Debian package',
  ],
  [
    'a trial id that is a path',
    () => edit(/$/, 'trials: [{ id: ../a, title: A, steps: [{ revert: all }] }]'),
    'pair.yaml:18:16',
  ],
  ['an escape sequence', () => edit(/title: .*/, 'title: "\\e[2J"'), 'control characters'],
  ['a YAML alias bomb', () => edit(/$/, ALIAS_BOMB), 'YAML aliases'],
];

it.each(corpus)('refuses a scenario with %s', async (_, prepare, message) => {
  prepare();
  for (const command of ['run', 'up'])
    await expectRefusal(halab, ['scenario', command, 'pair.yaml'], message);
});

it.each([
  'halab-results',
  'halab-results/pair',
  'halab-results/pair/journals',
  'halab-results/pair/report.html',
])('refuses to write reports if %s is a link', async (path) => {
  link(path, path.endsWith('.html') ? canary : dirname(canary));
  await expectRefusal(halab, ['--yes', 'scenario', 'run', 'pair.yaml'], `symbolic link ${path}.`);
});

it('starts a scenario with a host command after --yes, and still shows the command', async () => {
  addHostStep('make');
  const { output } = await halab.run('--yes', 'scenario', 'up', 'pair.yaml');
  expect(output).toMatch(/on this host: make .*The scenario has started/);
});

it('asks nothing about a scenario that stays in its VMs', async () => {
  expect((await halab.run('scenario', 'up', 'pair.yaml')).output).toContain('has started');
});

it('prefers a built-in scenario to a file of the same name', async () => {
  addHostStep('make');
  link('haproxy', 'pair.yaml');
  expect((await halab.run('scenario', 'lint', 'haproxy')).output).not.toContain('host: make');
  expect((await halab.run('scenario', 'lint', './haproxy')).output).toContain('host: make');
});
