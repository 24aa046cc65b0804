import type { Session } from '../../app/session/session.ts';
import { type ActiveFault, readLab, updateLab } from '../../lab/state/lab.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { shellQuote } from '../../util/quote.ts';
import { waitFor } from '../../util/wait.ts';
import { createFaultContext } from './context.ts';
import type { FaultParameters } from './kind.ts';
import { getFaultKind } from './kinds/index.ts';
import { selectDevices } from './links.ts';

// A trial uses the same kinds of fault as a drill. Unlike a drill, it repairs nothing afterwards:
// it neither starts the cluster's services nor powers on a node that fencing has turned off.

/** Lists the faults of the current trial, oldest first. */
export const listFaults = ({ lab }: Session): ActiveFault[] =>
  readLab(lab.state.name).state.activeFaults;

const createContext = (session: Session, fault: ActiveFault) =>
  createFaultContext(session, fault, null, () => {});

/**
 * Injects a fault that does not expire.
 * @throws HalabError if the fault cannot be injected.
 */
export async function addFault(
  session: Session,
  name: string,
  machine: string,
  requested: FaultParameters,
): Promise<void> {
  const { lab, shell, observe } = session;
  const kind = getFaultKind(name);
  const target = { labName: lab.state.name, machine, shell, observe };
  const fault: ActiveFault = {
    kind: name,
    machine,
    parameters: (await kind.prepare?.(target, requested)) ?? requested,
    since: new Date().toISOString(),
    until: null,
    units: [],
    timer: null,
    timerStarted: null,
    drill: null,
    unpluggedDevices:
      name === 'unplug' ? selectDevices(lab.machines, { machine, parameters: requested }) : [],
  };
  updateLab(lab, { activeFaults: [...listFaults(session), fault] });
  await kind.inject(createContext(session, fault));
}

const isOff = async ({ engine }: Session, machine: string): Promise<boolean> =>
  (await engine.getStates())[machine] === 'off';

/**
 * Ends the faults of a machine, and waits until the machine runs commands or the time is up. The
 * caller finds out whether the machine has recovered.
 * @throws HalabError if the VM cannot be controlled, or the signal aborts.
 */
export async function endFaults(
  session: Session,
  machine: string,
  { timeoutMs, signal }: { timeoutMs: number; signal: AbortSignal | undefined },
): Promise<void> {
  const waitForRecovery = async (units: readonly string[], revertScript = ''): Promise<void> => {
    // "stop-service" names the unit that it has stopped. A disabled unit belongs to the cluster.
    const start = units
      .map(shellQuote)
      .map((unit) => `systemctl is-enabled ${unit} && systemctl start ${unit}`)
      .join('\n');
    const hasRun = async () =>
      (await isOff(session, machine)) ||
      (
        await session.shell.runAsRoot(machine, `${revertScript}\n${start}`, {
          timeoutMs: 60_000,
          signal,
        })
      ).reached ||
      null;
    await waitFor(hasRun, { timeoutMs, scale: false, intervalMs: 2000, signal });
    throwIfAborted(signal);
  };
  const faults = listFaults(session).filter((fault) => fault.machine === machine);
  // Remove the faults first, so that a machine that is fenced from now on boots with all its links.
  updateLab(session.lab, {
    activeFaults: listFaults(session).filter((fault) => fault.machine !== machine),
  });
  for (const fault of faults.toReversed())
    if (fault.kind === 'power-off' || !(await isOff(session, machine)))
      await getFaultKind(fault.kind).revert({ ...createContext(session, fault), waitForRecovery });
}
