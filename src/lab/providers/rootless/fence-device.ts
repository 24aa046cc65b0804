import { createHash } from 'node:crypto';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { halabCommand } from '../../../util/halab-command.ts';
import { distDir } from '../../../util/paths.ts';
import { tryParseJson, tryReadText } from '../../../util/read-file.ts';
import { type Lab, labFiles } from '../../state/lab.ts';
import {
  type Daemon,
  type DaemonControl,
  isDaemonRunning,
  startDaemon,
  stopDaemon,
} from '../daemon-control.ts';
import type { FenceEvent } from '../provider.ts';
import { getFenceDeviceDir } from './dirs.ts';
import {
  FENCE_VIRTD_DEBUG_LEVEL,
  type FenceMember,
  formatFenceVirtdConfig,
} from './fence-virtd.ts';
import { getLibvirtEnvironment, toDomainName, wrapAsSessionUser } from './libvirt.ts';

/**
 * The fence device of a rootless lab. Each node has a serial channel to Debian's fence_virtd, which
 * powers machines off and on through the lab's libvirt.
 */

const script = join(distDir, 'bundle', 'fence-device-daemon.js');

/**
 * Returns the UUID of a machine's libvirt domain. The UUID (RFC 9562, version 8) is a hash of the
 * machine name, so halab can configure fencing before the machines exist.
 *
 * The UUID must be the same in every lab: a clone resumes with the image's UUID in its DMI data, and
 * the failover check compares that with the fence device's list. Each lab has its own libvirt
 * daemon, so the UUIDs do not conflict.
 */
export function getDomainUuid(machine: string): string {
  const hex = createHash('sha256').update(machine).digest('hex');
  return [
    hex.slice(0, 8),
    hex.slice(8, 12),
    `8${hex.slice(13, 16)}`,
    `8${hex.slice(17, 20)}`,
    hex.slice(20, 32),
  ].join('-');
}

/** Returns the nodes that may fence each other, with their libvirt domain names and UUIDs. */
const getFenceMembers = (lab: Lab): FenceMember[] =>
  lab.machines
    .filter(({ role }) => role === 'node')
    .map(({ name }) => ({
      machine: name,
      uuid: getDomainUuid(name),
      domain: toDomainName(name),
    }));

/**
 * Returns each node's libvirt UUID and the path of its fencing socket on the host. The socket is
 * connected to the serial port on which the node sends fencing requests. The Vagrantfile uses both
 * values to define the machines.
 */
export const getSerialChannels = (lab: Lab): Record<string, { uuid: string; socket: string }> =>
  Object.fromEntries(
    getFenceMembers(lab).map(({ machine, uuid }) => [
      machine,
      { uuid, socket: join(getFenceDeviceDir(lab), machine) },
    ]),
  );

/**
 * Returns the path of fence_virtd, or null if it is not installed. The sbin directories are
 * searched too, because Debian omits them from a normal user's PATH.
 */
const findFenceVirtd = (): string | null =>
  [...(process.env.PATH ?? '').split(delimiter), '/usr/local/sbin', '/usr/sbin']
    .map((dir) => join(dir, 'fence_virtd'))
    .find((file) => existsSync(file)) ?? null;

/**
 * Returns a message that explains why this host cannot provide a fence device and how to fix the
 * problem. Returns null if the host can provide one. A fence device is the service that lets one
 * node power off another.
 */
export function getNoFenceDeviceReason({ state }: Pick<Lab, 'state'>): string | null {
  if (findFenceVirtd() === null)
    return `The nodes have no fence device because fence_virtd is not installed on this host. To install it, run: ${halabCommand(state.name, 'doctor --fix')}`;
  return null;
}

const getEventLogFile = (lab: Lab): string => join(labFiles.logs(lab), 'fence-events.jsonl');

function getDaemonConfig(lab: Lab): Daemon {
  const dir = getFenceDeviceDir(lab);
  const command = [
    ...[findFenceVirtd() ?? 'fence_virtd', '-F', '-d', FENCE_VIRTD_DEBUG_LEVEL],
    ...['-f', join(dir, 'fence_virt.conf'), '-p', join(dir, 'fence_virtd.pid')],
  ];
  return {
    labName: lab.state.name,
    title: 'The fence device',
    script,
    pidFile: join(lab.runDir, 'fence-device.pid'),
    args: [
      getEventLogFile(lab),
      JSON.stringify(getFenceMembers(lab)),
      JSON.stringify(lab.machines.map(({ name }) => toDomainName(name))),
      ...command,
    ],
    lockDir: dir,
    logFile: join(labFiles.logs(lab), 'fence-device.log'),
    environment: getLibvirtEnvironment(lab),
    wrap: wrapAsSessionUser,
  };
}

/**
 * Controls the fence device daemon. If fence_virtd is not installed, nothing is started and the
 * daemon counts as running.
 */
export const fenceDeviceControl: DaemonControl = {
  async start(lab) {
    if (fenceDeviceControl.isRunning(lab)) return;
    const dir = getFenceDeviceDir(lab);
    const keyFile = join(dir, 'key');
    const uri = 'qemu:///session';
    writeFileSync(keyFile, '', { mode: 0o600 });
    writeFileSync(
      join(dir, 'fence_virt.conf'),
      formatFenceVirtdConfig(uri, keyFile, getFenceMembers(lab)),
      {
        mode: 0o600,
      },
    );
    // fence_virtd refuses to start if the pid in a stale pid file now belongs to another process.
    rmSync(join(dir, 'fence_virtd.pid'), { force: true });
    await startDaemon(getDaemonConfig(lab));
  },
  isRunning: (lab) => getNoFenceDeviceReason(lab) !== null || isDaemonRunning(getDaemonConfig(lab)),
  stop: (lab) => stopDaemon(getDaemonConfig(lab)),
};

/**
 * Reads the lab's fence events from the log of the fencing daemon, oldest first. Each event records
 * that one node changed the power state of a node.
 */
export const readFenceEvents = (lab: Lab): FenceEvent[] =>
  (tryReadText(getEventLogFile(lab)) ?? '')
    .split('\n')
    // Skip invalid lines: the last line is empty, and a full disk may have truncated one.
    .flatMap((line) => (tryParseJson(line) as FenceEvent | undefined) ?? []);
