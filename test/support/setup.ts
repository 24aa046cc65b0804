import fs, { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import { afterAll, inject } from 'vitest';
import { trackSignalListeners } from './signal-listeners.ts';

// Test files share a process. Each one starts with a fresh HOME and without the environment
// variables that the user or an earlier file set for halab and the tools it runs.

const originalEnv = { ...process.env };
// All files in a process use the same path, because env-paths reads it only once, on import. The
// path must not depend on TMPDIR, which is not restored after a file whose tests are all skipped.
const home = join(dirname(inject('shared')), `halab-home-${process.pid}`);
// A killed run may have left this directory behind.
rmSync(home, { recursive: true, force: true });
mkdirSync(home);
// See test/support/global-setup.ts.
symlinkSync(inject('shared'), join(home, 'shared'));

const USER_VARIABLE_PATTERN =
  /^(HALAB|VAGRANT|XDG|LC|GIT)_|^(LANGUAGE|COLUMNS|LINES|(NO|FORCE)_COLOR|COLORTERM|(BASH_)?ENV|TAR_OPTIONS)$|_proxy$/i;
for (const name of Object.keys(process.env))
  if (USER_VARIABLE_PATTERN.test(name)) delete process.env[name];
// Every Node process that a test starts would parse these certificates first.
delete process.env.NODE_EXTRA_CA_CERTS;
const defaultEnv = {
  HOME: home,
  SHELL: '/bin/bash',
  LANG: 'C.UTF-8',
  TERM: 'xterm-256color',
  TZ: 'UTC',
  // Timeouts and estimates must not depend on the load that the tests cause.
  HALAB_TIMEOUT_SCALE: '1',
};
Object.assign(process.env, defaultEnv);
// Nor must the verdicts of trials.
await import(new URL('../../scripts/laptop-speed/idle-load.mjs', import.meta.url).href);
// The CPU quota of a container also counts as load.
const { openSync } = fs;
fs.openSync = (path, ...others) =>
  openSync(path === '/sys/fs/cgroup/cpu.stat' ? '/dev/null' : path, ...others);
syncBuiltinESMExports();
afterAll(() => {
  fs.openSync = openSync;
  syncBuiltinESMExports();
});

const macEnvironment = inject('macEnvironment');
if (macEnvironment !== null) {
  await import(new URL('macos/preload.mjs', import.meta.url).href);
  Object.assign(process.env, macEnvironment);
}

afterAll(trackSignalListeners());
afterAll(() => {
  for (const name of Object.keys(process.env)) if (!(name in originalEnv)) delete process.env[name];
  Object.assign(process.env, originalEnv);
  rmSync(home, { recursive: true, force: true });
});
