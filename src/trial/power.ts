import type { Session } from '../app/session/session.ts';
import { flushRootFileSystems } from '../lab/engine/flush.ts';
import { waitUntilOff } from '../lab/lifecycle/tear-down.ts';
import type { Machine } from '../lab/state/machine.ts';
import { HalabError } from '../util/errors.ts';
import { halabCommand } from '../util/halab-command.ts';
import { throwIfAborted } from '../util/interruption.ts';
import { loadShellScript } from '../util/shell-script.ts';
import { waitFor } from '../util/wait.ts';

/** How long a node may take to shut down before halab cuts its power. */
const SHUTDOWN_TIMEOUT_MS = 120_000;
/** How long a node may take to boot. The learner may have made it unbootable. */
const BOOT_TIMEOUT_MS = 300_000;

/** Cuts a VM's power. The configuration of all VMs is flushed first, because fencing may follow. */
export async function powerOff({ engine, connections }: Session, machine: string): Promise<void> {
  await flushRootFileSystems(engine);
  await engine.powerOff(machine);
  await connections.closeAll(machine);
}

/**
 * Stops all of the given VMs before any starts again, so that nothing survives in the memory of a
 * peer. The nodes stop first and start last, because they may use the storage of the other VMs.
 * @param onPowerCut Is called for each VM that does not shut down in time.
 * @returns False if a VM does not boot in time.
 * @throws HalabError if a VM cannot be controlled, or the signal aborts.
 */
export async function restartFromDisks(
  session: Session,
  machines: readonly Machine[],
  signal?: AbortSignal,
  onPowerCut?: (machine: string) => void,
): Promise<boolean> {
  // A VM that hangs during its shutdown loses power.
  await flushRootFileSystems(session.engine);
  const nodes = machines.filter(({ role }) => role === 'node').map(({ name }) => name);
  const others = machines.filter(({ role }) => role !== 'node').map(({ name }) => name);
  // An NFS client shuts down slowly once its server is gone. A failure here only costs that time.
  const script = loadShellScript('trial/scripts/release-nfs-mounts.sh');
  await Promise.all(others.map((name) => session.shell.runAsRoot(name, script)));
  for (const group of [nodes, others])
    for (const name of await shutDown(session, group, signal)) onPowerCut?.(name);
  return (await tryPowerOn(session, others, signal)) && tryPowerOn(session, nodes, signal);
}

/** Returns the VMs whose power had to be cut. */
async function shutDown(session: Session, machines: readonly string[], signal?: AbortSignal) {
  const { shell, engine, connections } = session;
  // Ignore the result: the connection may close before it arrives.
  await Promise.all(machines.map((name) => shell.runAsRoot(name, 'systemctl poweroff --no-block')));
  await Promise.all(machines.map((name) => connections.closeAll(name)));
  return waitUntilOff(engine, machines, { timeoutMs: SHUTDOWN_TIMEOUT_MS, signal });
}

/**
 * Starts the VMs that are off, and waits until all of them run commands. The fence device may
 * already have started some of them.
 * @returns False if a VM does not boot in time.
 * @throws HalabError if a VM cannot be started, or the signal aborts.
 */
export async function tryPowerOn(
  { shell, engine }: Session,
  machines: readonly string[],
  signal?: AbortSignal,
): Promise<boolean> {
  const states = await engine.getStates();
  for (const name of machines) if (states[name] === 'off') await engine.start(name);
  const pollAllUp = async (): Promise<true | null> => {
    const replies = await Promise.all(machines.map((name) => shell.runAsRoot(name, 'true')));
    return replies.every(({ exitCode }) => exitCode === 0) ? true : null;
  };
  const areUp = await waitFor(pollAllUp, { timeoutMs: BOOT_TIMEOUT_MS, intervalMs: 2000, signal });
  throwIfAborted(signal);
  return areUp === true;
}

/**
 * Starts a VM if it is off, and waits until it runs commands.
 * @throws HalabError if the VM does not boot in time.
 */
export async function powerOn(session: Session, machine: string): Promise<void> {
  if (await tryPowerOn(session, [machine])) return;
  throw new HalabError(`${machine} did not come back up.`, {
    reason: 'The VM was started, but it runs no commands over SSH.',
    next: `Power-cycle it with "${halabCommand(session.lab.state.name, 'up')}", and then repeat the command that failed.`,
  });
}

/** Returns whether a VM is off, or has rebooted since it had the given boot id. */
export const hasGoneDown = async (
  session: Session,
  machine: string,
  bootId: string,
): Promise<boolean> =>
  (await session.engine.getStates())[machine] === 'off' ||
  bootId !== (await readBootId(session, machine));

/**
 * Returns a value that changes with each boot of a VM.
 * @throws HalabError if the VM stays unreachable.
 */
export async function readBootId({ shell }: Session, machine: string): Promise<string> {
  const read = async (): Promise<string | null> => {
    const script = 'cat /proc/sys/kernel/random/boot_id';
    const { exitCode, stdout } = await shell.runAsRoot(machine, script, { timeoutMs: 30_000 });
    return exitCode === 0 ? stdout : null;
  };
  const bootId = await waitFor(read, { timeoutMs: BOOT_TIMEOUT_MS, intervalMs: 2000 });
  if (bootId === null)
    throw new HalabError(
      `halab could not read the boot ID, because ${machine} does not respond. Wait a minute and try again.`,
    );
  return bootId;
}
