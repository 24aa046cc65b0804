import { flushRootFileSystems } from '../lab/engine/flush.ts';
import { waitUntilOff } from '../lab/lifecycle/tear-down.ts';
import type { Machine } from '../lab/state/machine.ts';
import { HalabError } from '../util/errors.ts';
import { halabCommand } from '../util/halab-command.ts';
import { throwIfAborted } from '../util/interruption.ts';
import { loadShellScript } from '../util/shell-script.ts';
import { waitFor } from '../util/wait.ts';
import type { Cluster } from './cluster-handle.ts';

/** How long a node may take to shut down before halab cuts its power. */
const SHUTDOWN_TIMEOUT_MS = 120_000;
/** How long a node may take to boot. The learner may have made it unbootable. */
export const BOOT_TIMEOUT_MS = 300_000;

/** Cuts a VM's power. The configuration of all VMs is flushed first, because fencing may follow. */
export async function powerOff({ engine, connections }: Cluster, machine: string): Promise<void> {
  await flushRootFileSystems(engine);
  await engine.powerOff(machine);
  await connections.closeAll(machine);
}

/**
 * Stops all of the given VMs before any starts again, so that nothing survives in the memory of a
 * peer. The nodes stop first and start last, because they may use the storage of the other VMs.
 * @returns The VMs that did not shut down in time, and those that did not boot in time.
 * @throws HalabError if a VM cannot be controlled, or the signal aborts.
 */
export async function restartFromDisks(
  cluster: Cluster,
  machines: readonly Machine[],
  signal?: AbortSignal,
): Promise<{ powerCuts: string[]; notBooted: string[] }> {
  // A VM that hangs during its shutdown loses power.
  await flushRootFileSystems(cluster.engine);
  const nodes = machines.filter(({ role }) => role === 'node').map(({ name }) => name);
  const others = machines.filter(({ role }) => role !== 'node').map(({ name }) => name);
  // An NFS client shuts down slowly once its server is gone. A failure here only costs that time.
  const script = loadShellScript('trial/scripts/release-nfs-mounts.sh');
  await Promise.all(others.map((name) => cluster.shell.runAsRoot(name, script)));
  const powerCuts: string[] = [];
  for (const group of [nodes, others]) powerCuts.push(...(await shutDown(cluster, group, signal)));
  const notBooted = await tryPowerOn(cluster, others, signal);
  if (notBooted.length > 0) return { powerCuts, notBooted };
  return { powerCuts, notBooted: await tryPowerOn(cluster, nodes, signal) };
}

/** Returns the VMs whose power had to be cut. */
async function shutDown(cluster: Cluster, machines: readonly string[], signal?: AbortSignal) {
  const { shell, engine, connections } = cluster;
  // Ignore the result: the connection may close before it arrives.
  await Promise.all(machines.map((name) => shell.runAsRoot(name, 'systemctl poweroff --no-block')));
  await Promise.all(machines.map((name) => connections.closeAll(name)));
  return waitUntilOff(engine, machines, { timeoutMs: SHUTDOWN_TIMEOUT_MS, signal });
}

/**
 * Starts the VMs that are off, and waits until all of them run commands. The fence device may
 * already have started some of them.
 * @returns The VMs that did not boot in time.
 * @throws HalabError if a VM cannot be started, or the signal aborts.
 */
export async function tryPowerOn(
  { shell, engine }: Cluster,
  machines: readonly string[],
  signal?: AbortSignal,
): Promise<string[]> {
  const states = await engine.getStates();
  for (const name of machines) if (states[name] === 'off') await engine.start(name);
  let down = [...machines];
  const pollAllUp = async (): Promise<true | null> => {
    const replies = await Promise.all(machines.map((name) => shell.runAsRoot(name, 'true')));
    down = machines.filter((_, index) => replies[index]?.exitCode !== 0);
    return down.length === 0 ? true : null;
  };
  await waitFor(pollAllUp, { timeoutMs: BOOT_TIMEOUT_MS, intervalMs: 2000, signal });
  throwIfAborted(signal);
  return down;
}

/**
 * Starts a VM if it is off, and waits until it runs commands.
 * @throws HalabError if the VM does not boot in time, or the signal aborts.
 */
export async function powerOn(
  cluster: Cluster,
  machine: string,
  signal: AbortSignal | undefined,
): Promise<void> {
  if ((await tryPowerOn(cluster, [machine], signal)).length === 0) return;
  throw new HalabError(`${machine} did not come back up.`, {
    reason: 'The VM was started, but it runs no commands over SSH.',
    next: `Power-cycle it with "${halabCommand(cluster.lab.state.name, 'up')}", and then repeat the command that failed.`,
  });
}

/** Returns whether a VM is off, or has rebooted since it had the given boot id. */
export const hasGoneDown = async (
  cluster: Cluster,
  machine: string,
  bootId: string,
  signal: AbortSignal | undefined,
): Promise<boolean> =>
  (await cluster.engine.getStates())[machine] === 'off' ||
  bootId !== (await readBootId(cluster, machine, signal));

/**
 * Returns a value that changes with each boot of a VM.
 * @throws HalabError if the VM stays unreachable, or the signal aborts.
 */
export async function readBootId(
  { shell }: Cluster,
  machine: string,
  signal: AbortSignal | undefined,
): Promise<string> {
  const read = async (): Promise<string | null> => {
    const script = 'cat /proc/sys/kernel/random/boot_id';
    const { exitCode, stdout } = await shell.runAsRoot(machine, script, { timeoutMs: 30_000 });
    return exitCode === 0 ? stdout : null;
  };
  const bootId = await waitFor(read, { timeoutMs: BOOT_TIMEOUT_MS, intervalMs: 2000, signal });
  throwIfAborted(signal);
  if (bootId === null)
    throw new HalabError(
      `halab could not read the boot ID, because ${machine} does not respond. Wait a minute and try again.`,
    );
  return bootId;
}
