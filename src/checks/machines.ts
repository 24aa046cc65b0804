import type { ClusterState, ReachableMachine } from '../cluster/state.ts';
import { findLinkTo } from '../cluster/virtual-addresses.ts';
import type { Machine } from '../lab/state/machine.ts';
import { formatList } from '../util/format-list.ts';
import { defineMessages, type Strings, withRelated } from './messages.ts';
import { reportUnreadable } from './unknown.ts';
import {
  type CheckResult,
  failed,
  findWorst,
  isCheckResult,
  isFailed,
  undecidable,
  unknown,
} from './verdict.ts';

/** The input of a check: one observation, and the machines that the lab is configured with. */
export interface CheckContext {
  readonly state: ClusterState;
  readonly machines: readonly Machine[];
  /** The names of the machines whose state the poll did not get completely. */
  readonly incompleteMachines?: readonly string[];
}

const message = defineMessages({
  'machine.not-in-lab': ({ machine }: Strings<'machine'>) =>
    `This lab has no machine named ${machine}.`,
  'machine.off': ({ machine }: Strings<'machine'>, { halab }) =>
    `${machine} is powered off. To start it, run "${halab('up')}".`,
  'machine.paused': ({ machine }: Strings<'machine'>) => `${machine} is paused by the hang fault.`,
  'machine.rebooting': ({ machine }: Strings<'machine'>) =>
    `halab could not read the state of ${machine}, which is rebooting after it was fenced.`,
  'machine.no-nodes': () => 'This lab has no cluster nodes.',
  'machine.also-failed': ({ machines }: { machines: string[] }) =>
    `This check also fails on ${formatList(machines)}.`,
});

/**
 * Returns the first result of a check that applies to each machine, or null if there is none. A
 * failure also names the other machines on which the check fails.
 */
export function checkEachName(
  { incompleteMachines = [] }: CheckContext,
  names: readonly string[],
  check: (name: string) => CheckResult | null,
): CheckResult | null {
  for (const [index, name] of names.entries()) {
    const result = check(name);
    if (result === null) continue;
    if (!isFailed(result)) return result;
    const others = names
      .slice(index + 1)
      // Reading an incomplete state would turn the proven failure into an unknown result.
      .filter((other) => !incompleteMachines.includes(other))
      .filter((other) => check(other)?.status === 'failed');
    if (others.length === 0) return result;
    return withRelated(result, message('machine.also-failed', { machines: others }));
  }
  return null;
}

/** Like `checkEachName`, but passes each machine's state, as `requireMachine` returns it. */
export const checkEachMachine = (
  context: CheckContext,
  names: readonly string[],
  check: (machine: ReachableMachine) => CheckResult | null,
): CheckResult | null =>
  checkEachName(context, names, (name) => {
    const machine = requireMachine(context.state, name);
    return isCheckResult(machine) ? machine : check(machine);
  });

/** Returns true if both lists contain the same names, in any order. */
export const hasSameNames = (a: readonly string[], b: readonly string[]): boolean =>
  a.toSorted().join() === b.toSorted().join();

/**
 * Converts the `on` setting of a check to a list of machine names. The setting is "all" (every
 * machine), "nodes" (every cluster node), one machine name or a list of names.
 */
export function resolveMachineNames(
  on: string | readonly string[],
  machines: readonly Machine[],
): string[] {
  if (typeof on !== 'string') return [...on];
  if (on === 'all') return machines.map(({ name }) => name);
  if (on === 'nodes') return getNodeNames(machines);
  return [on];
}

/**
 * Returns the names of the machines that a check must read. The check selects machines with its
 * `on` key:
 * - For "one-node" (exactly one node must match), the result is every cluster node.
 * - For "nowhere" (no machine may match), the result is every machine.
 * - For any other value, the result is the machines that the value selects.
 */
export function getCheckedMachines(
  { on }: { readonly on: string | readonly string[] },
  machines: readonly Machine[],
): string[] {
  if (on === 'one-node') return getNodeNames(machines);
  return resolveMachineNames(on === 'nowhere' ? 'all' : on, machines);
}

/**
 * Converts the `nodes` setting of a check to a list of node names. "all" means every cluster node.
 * A list of names is used as it is.
 */
export const resolveNodeNames = (
  nodes: 'all' | readonly string[],
  machines: readonly Machine[],
): string[] => (nodes === 'all' ? getNodeNames(machines) : [...nodes]);

/** Returns the names of the cluster nodes. */
export const getNodeNames = (machines: readonly Pick<Machine, 'name' | 'role'>[]): string[] =>
  machines.filter(({ role }) => role === 'node').map(({ name }) => name);

/**
 * Returns the state that halab collected from a machine. If the machine is unreachable or not in
 * the lab, returns a check result instead: "failed" if it is off or hung, and otherwise "unknown".
 */
export function requireMachine(state: ClusterState, name: string): ReachableMachine | CheckResult {
  const machine = state.machines[name];
  if (machine === undefined) return undecidable(message('machine.not-in-lab', { machine: name }));
  if (machine.reachable) return machine;
  const { down, reason } = machine;
  if (down === undefined) return reportUnreadable({ machine: name, part: 'state', reason });
  return (down === 'rebooting' ? unknown : failed)(message(`machine.${down}`, { machine: name }));
}

/**
 * Returns the state that halab collected from each of the given machines. If any machine is
 * unreachable or not in the lab, returns the result of `requireMachine` for that machine instead.
 */
export function requireMachines(
  state: ClusterState,
  names: readonly string[],
): ReachableMachine[] | CheckResult {
  const machines: ReachableMachine[] = [];
  for (const name of names) {
    const machine = requireMachine(state, name);
    if (isCheckResult(machine)) return machine;
    machines.push(machine);
  }
  return machines;
}

/** Returns the state of every machine that could be reached, whatever its role. */
export const getReachableMachines = (state: ClusterState): ReachableMachine[] =>
  Object.values(state.machines).filter((machine) => machine.reachable);

/** Returns the state of every cluster node that could be reached. */
export const getReachableNodes = ({ state, machines }: CheckContext): ReachableMachine[] =>
  getReachableMachines(state).filter(({ name }) => getNodeNames(machines).includes(name));

/** Returns the result of a check that needs a node when no node is reachable. */
export const reportNoNodeReachable = ({ state, machines }: CheckContext): CheckResult =>
  findWorst(
    getNodeNames(machines)
      .map((name) => requireMachine(state, name))
      .filter(isCheckResult),
  ) ?? undecidable(message('machine.no-nodes'));

/**
 * Checks that halab could read one part of each given machine's state, such as the list of mounts.
 * Without this check, a failed read would look like an empty list. Unreachable machines are
 * skipped.
 * @returns A check result with the status "unknown" if a read failed, or null if all succeeded.
 */
export function checkStateWasRead(
  state: ClusterState,
  names: readonly string[],
  part: 'addresses' | 'hosts' | 'mounts' | 'exports',
): CheckResult | null {
  for (const name of names) {
    const machine = state.machines[name];
    if (!machine?.reachable) continue;
    const problem = machine.problems.find((candidate) => candidate.part === part);
    if (problem !== undefined)
      return reportUnreadable({ machine: name, part, reason: problem.message });
  }
  return null;
}

/**
 * Returns the interface, such as "eth1" or "bond0", that has a machine's own address on a network.
 * Returns undefined if no interface has that address.
 * @param address Selects the network. The default, also for an address outside the machine's
 * networks, is the machine's first network.
 */
export function findClusterInterface(
  { name, addresses }: ReachableMachine,
  machines: readonly Machine[],
  address = '',
): string | undefined {
  const machine = machines.find((candidate) => candidate.name === name);
  const ownIp = machine && (findLinkTo(machine, address) ?? machine).ip;
  return addresses.find(({ ip }) => ip === ownIp)?.device;
}

/**
 * Returns each interface of a reachable machine that has an IP address. A server's loopback and
 * dummy interfaces are left out, because direct routing puts the virtual IP address on them.
 */
export const findAddressHolders = (
  ip: string,
  { state, machines }: CheckContext,
): Strings<'ip' | 'machine' | 'device'>[] =>
  getReachableMachines(state).flatMap(({ name, addresses }) => {
    const isServer = machines.some((machine) => machine.name === name && machine.role === 'server');
    return addresses
      .filter(
        (address) => address.ip === ip && !(isServer && /^(lo|dummy\d+)$/.test(address.device)),
      )
      .map(({ device }) => ({ ip, machine: name, device }));
  });
