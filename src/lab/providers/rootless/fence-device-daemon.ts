// The fence device daemon of a lab: `node fence-device-daemon.js PIDFILE LOG MEMBERS DOMAINS
// COMMAND ...`. It runs COMMAND (fence_virtd), restarts it when it exits and appends fence events
// to LOG. Killing the daemon stops both. The logged times are compared with the nodes' own fencing
// history, so the daemon also resets the guest clocks after the host was suspended.

import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { appendToLog } from '../../../util/log-file.ts';
import { createDirRemovalCheck, writePidFile } from '../daemon-runtime.ts';
import { buildSetClockCommand, createSuspendDetector } from './clock-sync.ts';
import { createFenceEventParser, type FenceMember, isConnectionLost } from './fence-virtd.ts';

const [pidFile = '', log = '', members = '[]', domains = '[]', ...command] = process.argv.slice(2);

/** The delay before fence_virtd is restarted. */
const RESTART_DELAY_MS = 2000;
/** The size at which the event log is rotated. */
const MAX_LOG_BYTES = 1_000_000;

function startFenceVirtd(): void {
  const parseLine = createFenceEventParser(JSON.parse(members) as FenceMember[]);
  let lastLine = '';
  // setpriv kills fence_virtd when this process dies for any reason. stdbuf makes its output
  // line-buffered in a pipe.
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', 'stdbuf', '--output=L', ...command], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  createInterface({ input: child.stdout }).on('line', (line) => {
    lastLine = line;
    if (isConnectionLost(line)) child.kill('SIGKILL');
    const event = parseLine(line);
    if (event === null) return;
    appendToLog(
      log,
      `${JSON.stringify({ at: new Date().toISOString(), ...event })}\n`,
      MAX_LOG_BYTES,
    );
  });
  child.on('error', ({ message }) => console.log(message));
  child.once('close', (code, signal) => {
    console.log(
      `${new Date().toISOString()} fence_virtd exited (${code ?? signal}). Its last output was: ${lastLine}`,
    );
    setTimeout(startFenceVirtd, RESTART_DELAY_MS);
  });
}

function setClock(domain: string): void {
  const [program = '', ...args] = buildSetClockCommand(domain, Date.now());
  const child = spawn(program, args, { stdio: ['ignore', 'ignore', 'inherit'] });
  child.on('error', ({ message }) => console.log(message));
}

setInterval(createDirRemovalCheck(pidFile), 1000);
const wasSuspended = createSuspendDetector();
setInterval(() => {
  if (wasSuspended()) for (const domain of JSON.parse(domains) as string[]) setClock(domain);
}, 1000);
startFenceVirtd();
writePidFile(pidFile);
