// The daemon of a lab: `node lab-daemon.js PIDFILE LAB`. It serves the virtual switches and the
// fence device. It outlives the halab process that started it, and runs until it is killed or the
// lab's run directory is removed.

import { existsSync, statSync, truncateSync, utimesSync } from 'node:fs';
import { connect } from 'node:net';
import { inspect } from 'node:util';
import { writeFileDurably } from '../../util/durable-file.ts';
import { runLocally } from '../../util/local-runner.ts';
import { appendToLog } from '../../util/log-file.ts';
import { formatProcessIdentity, getProcessIdentity } from '../../util/process.ts';
import { getDaemonLog } from '../engine/daemon-control.ts';
import { logFenceEvent } from '../engine/fence-log.ts';
import { getConsoleLog, getQemuLog, getSocket, listSockets } from '../engine/files.ts';
import { createAgentShell } from '../engine/guest-agent.ts';
import { createOperate, powerOff, powerOn } from '../engine/power.ts';
import { isPoweredOn } from '../engine/processes.ts';
import { type FenceModel, type LabState, readLab } from '../state/lab.ts';
import { createFenceDevice } from './fence-device.ts';
import { createSuspendDetector } from './suspend-detector.ts';
import { RECONNECT_INTERVAL_MS, startSwitch } from './switch.ts';

/** The size limit of a log. A guest can write to its console without end. */
const MAX_LOG_BYTES = 2_000_000;
const HOUR_MS = 3_600_000;

const [pidFile = '', labName = ''] = process.argv.slice(2);
const lab = readLab(labName);
const names = lab.machines.map(({ name }) => name);
const nodes = lab.machines.filter(({ role }) => role === 'node').map(({ name }) => name);
const operate = createOperate(lab, runLocally);

const logError = (error: unknown): void =>
  appendToLog(getDaemonLog(lab), `${new Date().toISOString()} ${inspect(error)}\n`, MAX_LOG_BYTES);

/** The BMCs of the fault "shoot-out" are slower than an election of Pacemaker's DC on any host. */
const SHOOT_OUT_MODEL: FenceModel = { type: 'bmc', delaySeconds: 10 };

/** An unreadable state file must not stop the daemon, which also carries the network. */
function readState(): LabState {
  try {
    return readLab(labName).state;
  } catch (error) {
    logError(error);
    return lab.state;
  }
}

function getModel(): FenceModel {
  const { activeFaults, fenceDevice } = readState();
  if (activeFaults.some(({ kind }) => kind === 'shoot-out')) return SHOOT_OUT_MODEL;
  return fenceDevice ?? { type: 'ideal', delaySeconds: 0 };
}

const attachFencePort = createFenceDevice({
  nodes,
  isOn: (node) => isPoweredOn(lab, node),
  powerOff: (node) => powerOff(operate, node),
  powerOn: (node) => powerOn(lab, operate, node),
  hasFault: (node, kind) =>
    readState().activeFaults.some((fault) => fault.kind === kind && fault.machine === node),
  getModel,
  logEvent: (event) => logFenceEvent(lab, event),
  logError,
});

/** Keeps a node connected to the fence device. Resolves after the first attempt to connect. */
const connectFencePort = (node: string): Promise<void> =>
  new Promise((resolve) => {
    const socket = connect(getSocket(lab, node, 'fence'), () => {
      attachFencePort(node, socket);
      resolve();
    });
    // The node is off or stopping. The `close` event follows and handles it.
    socket.on('error', () => {});
    socket.once('close', () => {
      resolve();
      setTimeout(() => connectFencePort(node), RECONNECT_INTERVAL_MS);
    });
  });

const listLinkSockets = (network: string): string[] =>
  lab.machines.flatMap(({ name, links }) =>
    links.flatMap((link) => (link.network === network ? [getSocket(lab, name, link.device)] : [])),
  );

/** Runs a task regularly. A failure is logged, because it must not interrupt the network. */
function repeat(intervalMs: number, task: () => unknown): void {
  setInterval(() => Promise.resolve().then(task).catch(logError), intervalMs);
}

function getRunDirId(): string | undefined {
  const stats = statSync(lab.runDir, { throwIfNoEntry: false });
  // Include the device, because a remounted file system may reuse inode numbers.
  return stats && `${stats.dev} ${stats.ino}`;
}

/** The times of fence events are compared with the nodes' own fencing history. */
async function setClock(name: string): Promise<void> {
  const script = `date --set=@${(Date.now() / 1000).toFixed(3)}`;
  const { exitCode, stderr } = await createAgentShell(lab).runAsRoot(name, script);
  if (exitCode !== 0) logError(`Cannot set the clock of ${name}. ${stderr}`);
}

function limitLogs(): void {
  for (const log of names.flatMap((name) => [getConsoleLog(lab, name), getQemuLog(lab, name)]))
    if ((statSync(log, { throwIfNoEntry: false })?.size ?? 0) > MAX_LOG_BYTES) truncateSync(log);
}

/** macOS deletes files in /tmp that have not been touched for three days. */
function touchRunFiles(): void {
  const files = [pidFile, ...names.flatMap((name) => listSockets(lab, name))];
  for (const file of files.filter(existsSync)) utimesSync(file, new Date(), new Date());
}

const runDirId = getRunDirId();
const wasSuspended = createSuspendDetector();
repeat(1000, () => {
  if (getRunDirId() !== runDirId) process.exit(0);
});
repeat(1000, async () => {
  if (wasSuspended()) await Promise.all(names.map(setClock));
});
repeat(5000, limitLogs);
repeat(HOUR_MS, touchRunFiles);

await Promise.all([
  ...lab.state.topology.networks.map((network) => startSwitch(listLinkSockets(network)).ready),
  ...nodes.map(connectFencePort),
]);
// Write the pid file last, because callers take it to mean that running machines are connected.
const identity = getProcessIdentity(process.pid);
if (identity === null) throw new Error('Cannot read the start time of this process.');
writeFileDurably(pidFile, `${formatProcessIdentity(identity)}\n`);
