import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readCommandLine } from '../../../util/command-line.ts';
import { forEachMachine } from '../../../util/for-each-machine.ts';
import { waitFor } from '../../../util/wait.ts';
import type { Lab } from '../../state/lab.ts';
import type { DaemonControl } from '../daemon-control.ts';
import { readPid } from '../pid-file.ts';
import { getNoFenceDeviceReason, getSerialChannels } from './fence-device.ts';
import type { Hypervisor } from './hypervisor.ts';
import { toDomainName } from './libvirt.ts';

/** The chardev id that libvirt gives a machine's second serial port in QEMU. */
const FENCE_CHARDEV = 'charserial1';

/**
 * Finds the running nodes whose fencing socket has been deleted from the host's file system. This
 * socket connects a node's serial port to the fencing daemon. Such a node can still fence its peer
 * over the open connection. However, the node cannot reconnect after the daemon restarts, which
 * happens on every `halab reset`.
 */
export const findMissingSerialSockets = (lab: Lab): { machine: string; socket: string }[] =>
  Object.entries(getSerialChannels(lab))
    .map(([machine, { socket }]) => ({ machine, socket }))
    .filter(({ machine, socket }) => !existsSync(socket) && isRunningWithFencePort(lab, machine));

function isRunningWithFencePort({ runDir }: Lab, machine: string): boolean {
  const pid = readPid(join(runDir, 'libvirt', 'qemu', 'run', `${toDomainName(machine)}.pid`));
  return pid !== null && readCommandLine(pid).some((arg) => arg.includes(FENCE_CHARDEV));
}

/**
 * Makes QEMU recreate any deleted sockets that connect the nodes to the fencing daemon. If a socket
 * was missing, this function also stops the daemon, because the daemon looks for sockets only at
 * startup. The caller must start the daemon again.
 *
 * QEMU errors are ignored, so that they cannot block `halab reset` or `halab destroy`. If a socket
 * is still missing afterwards, `halab doctor` reports the problem.
 */
export async function recreateSerialSockets(
  { lab, virsh }: Hypervisor,
  fenceDevice: DaemonControl,
): Promise<void> {
  for (const { machine, socket } of findMissingSerialSockets(lab)) {
    await fenceDevice.stop(lab);
    // Switch to the null backend first, because QEMU unlinks the old socket path after it has
    // created the new one.
    for (const backend of ['null', `socket,path=${socket},server=on,wait=off`])
      await virsh(
        'qemu-monitor-command',
        '--hmp',
        toDomainName(machine),
        `chardev-change ${FENCE_CHARDEV} ${backend}`,
      );
  }
}

/** How long fence_virtd may take to connect to the nodes, even on a busy host. */
const CONNECT_TIMEOUT_MS = 15_000;

/**
 * Starts the fence device, and waits until it has connected to the serial port of each node that is
 * powered on. Call it before restored nodes resume. QEMU discards what a node writes to a port that
 * is not connected, so a monitor operation of the fence agent would time out.
 *
 * After the timeout, this returns anyway, so that a broken fence device cannot block a reset.
 */
export async function connectFenceDevice(
  { lab, virsh }: Hypervisor,
  fenceDevice: DaemonControl,
): Promise<void> {
  await fenceDevice.start(lab);
  if (getNoFenceDeviceReason(lab) !== null) return;
  await forEachMachine(Object.keys(getSerialChannels(lab)), (node) =>
    waitFor(
      async () => {
        // The command fails for a node that is off, and then prints nothing.
        const { stdout } = await virsh(
          'qemu-monitor-command',
          '--hmp',
          toDomainName(node),
          'info chardev',
        );
        return stdout.includes(`${FENCE_CHARDEV}: filename=disconnected:`) ? null : true;
      },
      { timeoutMs: CONNECT_TIMEOUT_MS, intervalMs: 100 },
    ),
  );
}
