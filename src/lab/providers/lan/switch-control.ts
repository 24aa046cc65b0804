import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { distDir } from '../../../util/paths.ts';
import { type Lab, labFiles } from '../../state/lab.ts';
import {
  type Daemon,
  type DaemonControl,
  isDaemonRunning,
  startDaemon,
  stopDaemon,
} from '../daemon-control.ts';

/** Starts and stops a lab's virtual switch daemon. */

/**
 * Returns the directory of the Unix sockets that connect the machines to the lab's virtual switch.
 * Each machine's QEMU listens on one socket for each of its links.
 */
export const getSwitchSocketDir = (lab: Lab): string => join(lab.runDir, 'sw');

/** Returns the socket of one link. The Vagrantfile builds the same path. */
export const getSwitchSocket = (lab: Lab, machine: string, device: string): string =>
  join(getSwitchSocketDir(lab), device === 'eth1' ? machine : `${machine}-${device}`);

const listNetworkSockets = (lab: Lab, network: string): string[] =>
  lab.machines.flatMap(({ name, links }) =>
    links
      .filter((link) => link.network === network)
      .map(({ device }) => getSwitchSocket(lab, name, device)),
  );

const defaultScript = join(distDir, 'bundle', 'switch-daemon.js');

const getDaemonConfig = (lab: Lab, script = defaultScript): Daemon => ({
  labName: lab.state.name,
  title: 'The virtual switch of the cluster network',
  script,
  pidFile: join(lab.runDir, 'switch.pid'),
  args: lab.state.topology.networks
    .map((network) => listNetworkSockets(lab, network).join(','))
    // A network is empty if it connects only optional machines, and the lab leaves them out.
    .filter((sockets) => sockets !== ''),
  lockDir: lab.runDir,
  logFile: join(labFiles.logs(lab), 'switch.log'),
});

/**
 * Starts the lab's virtual Ethernet switch if it is not already running. When the promise resolves,
 * all running machines are connected to the switch.
 * @param script The path of the script that implements the switch daemon. Tests pass another
 * script.
 * @throws HalabError if the daemon does not start.
 */
export const startSwitchDaemon = (lab: Lab, script = defaultScript): Promise<void> =>
  startDaemon(getDaemonConfig(lab, script));

/**
 * Returns whether the lab's virtual switch is running and ready. It is ready once it has tried to
 * connect to every machine.
 */
export const isSwitchRunning = (lab: Lab): boolean => isDaemonRunning(getDaemonConfig(lab));

/** Stops the lab's virtual switch and removes its socket directory. */
export async function stopSwitchDaemon(lab: Lab): Promise<void> {
  await stopDaemon(getDaemonConfig(lab));
  rmSync(getSwitchSocketDir(lab), { recursive: true, force: true });
}

/** Controls the virtual switch daemon. */
export const virtualSwitchControl: DaemonControl = {
  start: (lab) => startSwitchDaemon(lab),
  isRunning: isSwitchRunning,
  stop: stopSwitchDaemon,
};
