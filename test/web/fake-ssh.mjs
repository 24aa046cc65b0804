// A fake ssh for the in-memory server. Runs its last argument on the host in a pseudo-terminal.
// It is plain JavaScript, because a TypeScript loader would slow down the start of every terminal.

import { spawn } from '@lydell/node-pty';

const terminal = spawn('bash', ['-c', process.argv.at(-1) ?? ''], {
  // Pass raw bytes through. Decoding is the terminal's job.
  encoding: null,
  // Keep test input out of the user's shell history.
  env: { ...process.env, HISTFILE: '' },
});
terminal.onData((bytes) => {
  if (!process.stdout.write(bytes)) terminal.pause();
});
process.stdout.on('drain', () => terminal.resume());
process.stdin.on('data', (bytes) => terminal.write(bytes));
terminal.onExit(({ exitCode }) => process.exit(exitCode));
process.on('SIGHUP', () => {
  terminal.kill();
  process.exit(255);
});
