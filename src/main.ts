#!/usr/bin/env node
// Import nothing heavy here: `halab --version` must be as fast as Node's own startup.
import { readFileSync } from 'node:fs';

const packageFile = new URL('../package.json', import.meta.url);
const { version, engines } = JSON.parse(readFileSync(packageFile, 'utf8')) as {
  version: string;
  engines: { node: `>=${number}` };
};
const minNodeMajor = Number(engines.node.slice(2));

/** True once a write to stdout or stderr has failed. */
let hasWriteFailed = false;
for (const stream of [process.stdout, process.stderr]) {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    // A reader that closes the pipe early (`halab lessons | head`) must not abort work on the VMs.
    if (error.code === 'EPIPE' || hasWriteFailed) return;
    hasWriteFailed = true;
    process.exitCode = 3;
    // If stderr itself failed, only the exit code can report the problem.
    if (stream === process.stdout)
      process.stderr.write(
        `✗ halab could not write all of its output.\n  ${error.message}\n  Next: Free up space on the disk that receives the output, then run the command again.\n`,
      );
  });
}

// npm only warns about `engines`, and an older Node.js would fail somewhere in the other modules.
if (Number.parseInt(process.versions.node, 10) < minNodeMajor) {
  process.stderr.write(
    `✗ halab needs Node.js ${minNodeMajor} or newer, but this is ${process.versions.node}.\n  Next: Install it from https://nodejs.org/en/download, then run the command again.\n`,
  );
  process.exitCode = 3;
} else if (process.argv.length === 3 && ['--version', '-V'].includes(process.argv[2] ?? '')) {
  process.stdout.write(`${version}\n`);
} else if (process.argv[2] === '--complete') {
  const { complete } = await import('./cli/complete.ts');
  process.stdout.write(await complete(process.argv.slice(3)));
} else {
  const { runCommandLine } = await import('./cli/program.ts');
  const exitCode = await runCommandLine(process.argv, version);
  // Set the exit code instead of calling exit(), so that output buffered in a pipe is flushed.
  process.exitCode = hasWriteFailed ? 3 : exitCode;
}
