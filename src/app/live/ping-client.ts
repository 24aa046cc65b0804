import { type CheckContext, getReachableMachines } from '../../checks/machines.ts';
import { isFullyCollected } from '../../cluster/idle.ts';
import type { ClusterState } from '../../cluster/state.ts';
import type { Lab } from '../../lab/state/lab.ts';
import type { Shell } from '../../lab/state/machine.ts';
import { findClientMachine } from '../../lab/state/topology.ts';
import { buildAddressHolders } from './cluster-view.ts';
import type { LabView, LabViewInput } from './lab-view.ts';
import { buildPingCommand, parsePingSample } from './ping.ts';
import { addGap, addSample } from './samples.ts';
import { buildServiceViews } from './services.ts';

/** Pings the virtual IP address once a second from a lab machine and collects the results. */
export class PingClient {
  /** The samples so far, or null if no ping has run yet or the address is not in use. */
  history: LabViewInput['client'];
  private readonly lab: Lab;
  /** The result of the last poll, or null while the address is not in use. */
  private context: CheckContext | null = null;

  /**
   * Creates a ping client for the lab's virtual IP address.
   * @param previous The ping results from the halab process that polled the lab before this one, or
   * null. New results are appended to them.
   */
  constructor(lab: Lab, previous: LabView['client']) {
    this.lab = lab;
    this.history = previous && {
      from: previous.from,
      // The sequence number -1 keeps new replies from matching these samples.
      samples: previous.results.map((result) => ({ sequence: -1, result })),
    };
  }

  /**
   * Stores the latest cluster state, which shows which machine has the virtual IP address. If the
   * address is not in use, this also clears the ping history.
   */
  update(state: ClusterState): void {
    const context = { state, machines: this.lab.machines };
    // A poll during a failover may lack one node's state. Keep pinging in that case, because this
    // is the outage that the client should show.
    const mayBeInUse = this.context !== null && !isFullyCollected(state);
    this.context = mayBeInUse || isAddressInUse(this.lab.variables.vip, context) ? context : null;
    if (this.context === null) this.history = null;
  }

  /**
   * Chooses the machine that pings the virtual IP address. Skips machines that have the address or
   * are not on its network. Prefers the lab's client, and then the last machine in `connected`.
   * Returns null if no machine remains or the address is not in use.
   */
  selectSource(connected: readonly string[]): string | null {
    const { context } = this;
    if (context === null) return null;
    const { machines, variables, state } = this.lab;
    const candidates = machines.filter(({ name, links }) => {
      if (
        !connected.includes(name) ||
        !links.some(({ network }) => network === state.topology.networks[0])
      )
        return false;
      const machine = context.state.machines[name];
      // A machine that the last poll missed may hold the address by now, so it is eligible only if
      // it is already pinging.
      return machine?.reachable
        ? machine.addresses.every(({ ip }) => ip !== variables.vip)
        : name === this.history?.from;
    });
    const client = findClientMachine(machines, (machine) => candidates.includes(machine));
    return (client ?? candidates.at(-1))?.name ?? null;
  }

  /**
   * Pings the virtual IP address and appends each result to `history`. Returns when the SSH
   * connection drops or `selectSource` picks another machine.
   * @param from The name of the machine that sends the pings.
   */
  async run(
    shell: Shell,
    from: string,
    {
      connected,
      onChange,
      signal,
    }: { connected(): string[]; onChange(): void; signal: AbortSignal },
  ): Promise<void> {
    const replaced = new AbortController();
    await shell.runAsRoot(from, `exec ${buildPingCommand(this.lab.variables.vip)}`, {
      onLine: (line) => {
        const sample = parsePingSample(line);
        if (this.selectSource(connected()) !== from) replaced.abort();
        else if (sample !== null)
          this.history = { from, samples: addSample(this.history?.samples ?? [], sample) };
        onChange();
      },
      signal: AbortSignal.any([signal, replaced.signal]),
    });
  }

  /**
   * Records that no machine was available to send a ping during the last second. The ping history
   * gets a "skipped" entry.
   */
  recordGap(): void {
    this.history &&= { ...this.history, samples: addGap(this.history.samples) };
  }
}

/**
 * Returns true if the IP address is assigned to a machine or appears in the configuration of a
 * Pacemaker resource, or if keepalived is started or enabled on a machine.
 */
const isAddressInUse = (ip: string, context: CheckContext): boolean =>
  buildAddressHolders(ip, context).length > 0 ||
  getReachableMachines(context.state).some(
    (machine) =>
      buildServiceViews(machine, ['keepalived.service']).length > 0 ||
      machine.cib?.resources.some(({ parameters }) => parameters.ip?.trim() === ip),
  );
