import { type ActiveFault, readLab, updateLab } from '../../lab/state/lab.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { shellQuote } from '../../util/quote.ts';
import { waitFor } from '../../util/wait.ts';
import type { Cluster } from '../cluster-handle.ts';
import { createFaultContext } from './context.ts';
import type { FaultParameters } from './kind.ts';
import { getFaultKind } from './kinds/index.ts';
import { selectDevices } from './links.ts';

// The faults of trials whose VMs are restored or discarded afterwards. Ending such a fault repairs
// nothing: it neither starts the cluster's services nor powers on a node that fencing has turned off.

/** Lists the active faults, oldest first. */
export const listFaults = ({ lab }: Cluster): ActiveFault[] =>
  readLab(lab.state.name).state.activeFaults;

export const hasFault = (cluster: Cluster, name: string): boolean =>
  listFaults(cluster).some(({ machine }) => machine === name);

/** Returns a fault that no longer acts: it has expired, or its machine has power again. */
export async function findEndedFault(
  cluster: Cluster,
  faults: readonly ActiveFault[],
): Promise<ActiveFault | undefined> {
  const power = faults.length === 0 ? {} : await cluster.engine.getStates();
  return faults.find(({ kind, machine, until }) =>
    kind === 'power-off' ? power[machine] !== 'off' : Date.parse(until ?? '') < Date.now(),
  );
}

/** Removes faults from the lab's state without reverting them. */
export function forgetFaults(cluster: Cluster, faults: readonly ActiveFault[]): void {
  const isForgotten = ({ kind, machine, since }: ActiveFault): boolean =>
    faults.some(
      (fault) => fault.kind === kind && fault.machine === machine && fault.since === since,
    );
  if (faults.length === 0) return;
  const activeFaults = listFaults(cluster).filter((fault) => !isForgotten(fault));
  updateLab(cluster.lab, { activeFaults });
}

const createContext = (cluster: Cluster, fault: ActiveFault) =>
  createFaultContext(cluster, fault, null, () => {});

/**
 * Injects a fault that does not expire.
 * @param onRecorded Is called with the fault when it is in the lab's state, before it acts.
 * @throws HalabError if the fault cannot be injected.
 */
export async function addFault(
  cluster: Cluster,
  name: string,
  machine: string,
  requested: FaultParameters,
  onRecorded: (fault: ActiveFault) => void,
): Promise<void> {
  const { lab, shell, observe } = cluster;
  const kind = getFaultKind(name);
  const target = { labName: lab.state.name, machine, shell, observe };
  const parameters = (await kind.prepare?.(target, requested)) ?? requested;
  const fault: ActiveFault = {
    kind: name,
    machine,
    parameters,
    since: new Date().toISOString(),
    until: null,
    units: [],
    timer: null,
    timerStarted: null,
    drill: null,
    unpluggedDevices: name === 'unplug' ? selectDevices(lab.machines, { machine, parameters }) : [],
    ...(name === 'fail-disk' && { failedDisk: Number(parameters.disk) }),
  };
  updateLab(lab, { activeFaults: [...listFaults(cluster), fault] });
  onRecorded(fault);
  await kind.inject(createContext(cluster, fault));
}

/** A machine is also off for a moment while the fence device reboots it. */
async function staysOff({ engine }: Cluster, machine: string): Promise<boolean> {
  const isOn = async () => (await engine.getStates())[machine] !== 'off' || null;
  return (await waitFor(isOn, { timeoutMs: 5000, intervalMs: 500 })) === null;
}

/**
 * Returns a sentence about the first of some faults that has had no effect, or null.
 * @throws HalabError if a VM cannot be controlled.
 */
export async function findMissingEffect(cluster: Cluster, faults: readonly ActiveFault[]) {
  const power = await cluster.engine.getStates();
  for (const fault of faults.filter(({ machine }) => power[machine] === 'running')) {
    const { kind, machine } = fault;
    const reason = await getFaultKind(kind).findMissingEffect?.(createContext(cluster, fault));
    if (reason) return `The fault "${kind}" on ${machine} has had no effect. ${reason}`;
  }
  return null;
}

/**
 * Ends the faults of a machine, and waits until the machine runs commands or is off.
 * @returns False if the time is up first.
 * @throws HalabError if the VM cannot be controlled, or the signal aborts.
 */
export async function endFaults(
  cluster: Cluster,
  machine: string,
  { timeoutMs, signal }: { timeoutMs: number; signal: AbortSignal | undefined },
): Promise<boolean> {
  let hasAnswered = true;
  const waitForRecovery = async (units: readonly string[], revertScript = ''): Promise<void> => {
    // "stop-service" names the unit that it has stopped. A disabled unit belongs to the cluster.
    const start = units
      .map(shellQuote)
      .map((unit) => `systemctl is-enabled ${unit} && systemctl start ${unit}`)
      .join('\n');
    const hasRun = async () =>
      (await staysOff(cluster, machine)) ||
      (
        await cluster.shell.runAsRoot(machine, `${revertScript}\n${start}`, {
          timeoutMs: 60_000,
          signal,
        })
      ).reached ||
      null;
    const result = await waitFor(hasRun, { timeoutMs, scale: false, intervalMs: 2000, signal });
    hasAnswered &&= result !== null;
    throwIfAborted(signal);
  };
  const faults = listFaults(cluster).filter((fault) => fault.machine === machine);
  // Remove the faults first, so that a machine that is fenced from now on boots with all its links.
  forgetFaults(cluster, faults);
  // "fail-disk" also starts a machine that is off, because a failed root disk makes it power down.
  for (const fault of faults.toReversed())
    if (['power-off', 'fail-disk'].includes(fault.kind) || !(await staysOff(cluster, machine)))
      await getFaultKind(fault.kind).revert({ ...createContext(cluster, fault), waitForRecovery });
  return hasAnswered;
}
