// `npm start -- ARGS` installs and builds whatever is missing or out of date, then runs halab.
// This file is plain JavaScript with no dependencies, because it runs before they are installed.
import { spawn } from 'node:child_process';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { root, runNpm } from './install.mjs';

/** Returns the newest modification time at or below `path`, or 0 if the path does not exist. */
function findNewestMtimeMs(path) {
  if (!existsSync(path)) return 0;
  const stats = statSync(path);
  if (!stats.isDirectory()) return stats.mtimeMs;
  const children = readdirSync(path).map((name) => findNewestMtimeMs(join(path, name)));
  return Math.max(stats.mtimeMs, ...children);
}

/** Returns true if `output` is missing or older than any input. Paths are relative to the clone. */
const isOutOfDate = (output, inputs) =>
  findNewestMtimeMs(join(root, output)) <
  Math.max(...inputs.map((input) => findNewestMtimeMs(join(root, input))));

// The lock file is an input because the dependencies are bundled.
if (isOutOfDate('dist/main.js', ['src', 'scripts/build', 'package-lock.json', 'tsconfig.json']))
  runNpm('Building halab', ['run', '--silent', 'build']);

// npm runs a script in the clone's root, and sets INIT_CWD to the directory where it was started.
// Every descendant of npm inherits that variable, so it counts only for the scripts that run halab.
const { INIT_CWD, npm_lifecycle_event: script, npm_package_name: packageName } = process.env;
const isNpmScript = packageName === 'halab' && ['start', 'smoke', 'laptop-speed'].includes(script);

const halab = spawn(process.execPath, [join(root, 'dist', 'main.js'), ...process.argv.slice(2)], {
  cwd: isNpmScript ? INIT_CWD : undefined,
  stdio: 'inherit',
});
// The terminal already sends Ctrl-C to halab, and a second SIGINT would make it skip its cleanup.
process.on('SIGINT', () => {});
for (const signal of ['SIGTERM', 'SIGHUP']) process.on(signal, () => halab.kill(signal));
halab.once('exit', (status, signal) => {
  process.exitCode = status ?? 128 + constants.signals[signal];
});
