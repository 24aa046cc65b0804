import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, inject } from 'vitest';
import { nameLab } from '../../src/cli/terminal/which-lab.ts';

// The files of tests share a process, and each begins in the same surroundings: in a home of its own, and without what the user,
// or a file before it, has told halab and the programs that it runs.

const given = { ...process.env };
// The same path for all files of a process: env-paths asks for it once, when it is loaded.
const home = join(tmpdir(), `halab-home-${process.pid}`);
// A run that was killed may have left one of that name.
rmSync(home, { recursive: true, force: true });
mkdirSync(home);
// See test/support/global-setup.ts.
symlinkSync(inject('shared'), join(home, 'shared'));

const ofTheUser =
  /^(HALAB|VAGRANT|XDG|LC|GIT)_|^(LANGUAGE|COLUMNS|LINES|(NO|FORCE)_COLOR|COLORTERM|(BASH_)?ENV|TAR_OPTIONS)$|_proxy$/i;
for (const name of Object.keys(process.env)) if (ofTheUser.test(name)) delete process.env[name];
const usual = {
  HOME: home,
  SHELL: '/bin/bash',
  LANG: 'C.UTF-8',
  TERM: 'xterm-256color',
  TZ: 'UTC',
};
Object.assign(process.env, usual);

// `npm run test:mac`: all that halab asks of the system in one way on Linux and in another elsewhere goes the other.
if (process.env.TEST_AS_ON !== undefined) {
  // These choose a binary by the system when they are loaded.
  await Promise.all([import('vite'), import('@lydell/node-pty')]);
  Object.defineProperty(process, 'platform', { value: process.env.TEST_AS_ON });
}

afterAll(() => {
  for (const name of Object.keys(process.env)) if (!(name in given)) delete process.env[name];
  Object.assign(process.env, given);
  rmSync(home, { recursive: true, force: true });
  // Which lab a run of halab is about is kept for the whole process.
  nameLab('default');
});
