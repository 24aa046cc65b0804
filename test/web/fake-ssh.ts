// A fake ssh for the in-memory server. Runs its last argument on the host in a pseudo-terminal.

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
// node-pty accepts a Buffer, although its type declarations allow only strings.
process.stdin.on('data', (bytes) => terminal.write(bytes as unknown as string));
terminal.onExit(({ exitCode }) => process.exit(exitCode));
process.on('SIGHUP', () => {
  terminal.kill();
  process.exit(255);
});
