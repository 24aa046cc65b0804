// The program of a lab's power switch: `node fence-device-daemon.js PIDFILE LOG MEMBERS DOMAINS COMMAND ...`. It keeps
// fence_virtd, the command, at work as long as the lab lives, and notes in the log what was switched; `kill` ends both.
// What is noted is compared with what the nodes remember, so it sets the clocks of all machines when this computer has slept.

import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { appendToLog } from '../../../util/log-file.ts';
import { endWithFolder, noteAtWork } from '../own-program.ts';
import { clockCommand, sleepWatch } from './after-sleep.ts';
import { isDeaf, type Member, switchingsIn } from './fence-virtd.ts';

const [pidFile = '', log = '', members = '[]', domains = '[]', ...command] = process.argv.slice(2);

/** Milliseconds until it is started again. */
const againAfter = 2000;
/** Bytes from which on the log is begun anew. */
const mostBytes = 1_000_000;

function start(): void {
  const read = switchingsIn(JSON.parse(members) as Member[]);
  let last = '';
  // It dies with this process, however that ends; and it says each line at once, also into a pipe.
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', 'stdbuf', '--output=L', ...command], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  createInterface({ input: child.stdout }).on('line', (line) => {
    last = line;
    if (isDeaf(line)) child.kill('SIGKILL');
    const done = read(line);
    if (done === null) return;
    appendToLog(log, `${JSON.stringify({ at: new Date().toISOString(), ...done })}\n`, mostBytes);
  });
  child.on('error', ({ message }) => console.log(message));
  child.once('close', (code, signal) => {
    console.log(`${new Date().toISOString()} fence_virtd has ended (${code ?? signal}): ${last}`);
    setTimeout(start, againAfter);
  });
}

function setClock(domain: string): void {
  const [program = '', ...args] = clockCommand(domain, Date.now());
  const child = spawn(program, args, { stdio: ['ignore', 'ignore', 'inherit'] });
  child.on('error', ({ message }) => console.log(message));
}

setInterval(endWithFolder(pidFile), 1000);
const hasSlept = sleepWatch();
setInterval(() => {
  if (hasSlept()) for (const domain of JSON.parse(domains) as string[]) setClock(domain);
}, 1000);
start();
noteAtWork(pidFile);
