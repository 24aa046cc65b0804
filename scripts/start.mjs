// `npm start -- ARGS` installs and builds whatever is missing or out of date, then runs halab.
// This file is plain JavaScript with no dependencies, because it runs before they are installed.
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { constants } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
// Keep in step with `engines` in package.json.
if (!(major >= 24 || (major === 22 && minor >= 13) || (major === 20 && minor >= 19))) {
  console.error(
    `halab needs Node.js 20.19+, 22.13+ or 24+, but this is ${process.versions.node}. ` +
      'Install a supported version from https://nodejs.org and run `npm start` again.',
  );
  process.exit(2);
}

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

/** Runs npm in the clone, and exits with code 3 if npm fails. */
function runNpm(title, args) {
  console.error(`• ${title}`);
  const { status } = spawnSync('npm', args, {
    cwd: root,
    stdio: ['ignore', 'ignore', 'inherit'],
    // npm is a .cmd file on Windows.
    shell: process.platform === 'win32',
  });
  if (status !== 0) {
    console.error(`\`npm ${args.join(' ')}\` failed. Run it in ${root} to see why.`);
    process.exit(3);
  }
}

if (isOutOfDate('node_modules/.package-lock.json', ['package-lock.json'])) {
  // Without --include=dev, NODE_ENV=production would make npm omit the build tools.
  const options = ['--include=dev', '--no-audit', '--no-fund', '--loglevel=error'];
  runNpm('Installing the npm packages', ['ci', ...options]);
}
// The lock file is an input because the dependencies are bundled.
if (isOutOfDate('dist/main.js', ['src', 'scripts/build', 'package-lock.json', 'tsconfig.json']))
  runNpm('Building halab', ['run', '--silent', 'build']);

const halab = spawn(process.execPath, [join(root, 'dist', 'main.js'), ...process.argv.slice(2)], {
  stdio: 'inherit',
});
// The terminal already sends Ctrl-C to halab, and a second SIGINT would make it skip its cleanup.
process.on('SIGINT', () => {});
for (const signal of ['SIGTERM', 'SIGHUP']) process.on(signal, () => halab.kill(signal));
halab.once('exit', (status, signal) => {
  process.exitCode = status ?? 128 + constants.signals[signal];
});
