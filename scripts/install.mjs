// Running or importing this file installs the npm packages if any is missing or out of date.
// It is plain JavaScript with no dependencies, because it runs before they are installed.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const readJson = (file) => JSON.parse(readFileSync(join(root, file), 'utf8'));

// An older Node.js must get as far as this message, so this file avoids recent features.
const minNodeMajor = Number(readJson('package.json').engines.node.slice('>='.length));
if (Number.parseInt(process.versions.node, 10) < minNodeMajor) {
  console.error(
    `✗ halab needs Node.js ${minNodeMajor} or newer, but this is ${process.versions.node}.\n` +
      '  Next: Install it from https://nodejs.org/en/download, then run the command again.',
  );
  process.exit(3);
}

/** Runs npm in the clone, and exits with code 3 if npm fails. */
export function runNpm(title, args) {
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

/** Returns true if a finished installation has every required package in its locked version. */
function isInstalled() {
  let installed;
  try {
    installed = readJson('node_modules/.package-lock.json').packages;
  } catch {
    // npm writes this file last, so an interrupted installation leaves it missing or incomplete.
    return false;
  }
  return Object.entries(readJson('package-lock.json').packages).every(
    ([path, { version, optional }]) =>
      path === '' ||
      optional ||
      (installed[path]?.version === version && existsSync(join(root, path, 'package.json'))),
  );
}

if (!isInstalled()) {
  // Without --include=dev, NODE_ENV=production would make npm omit the build tools.
  const options = ['--include=dev', '--no-audit', '--no-fund', '--loglevel=error'];
  runNpm('Installing the npm packages in this clone', ['ci', ...options]);
}
