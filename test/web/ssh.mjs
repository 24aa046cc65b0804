// What a desk in memory has for ssh: runs the last word here, in a terminal as sshd would make one.

import { spawn } from '@lydell/node-pty';

const terminal = spawn('bash', ['-c', process.argv.at(-1)], {
  // As Node takes bytes: what a character is is the terminal's affair.
  encoding: null,
  // What is typed here is no part of anybody's history.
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
