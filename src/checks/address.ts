import * as z from 'zod';
import type { CibResource } from '../cluster/pacemaker-state.ts';
import { formatList } from '../util/format-list.ts';
import { findAgent } from './agents/index.ts';
import { defineCheck } from './check.ts';
import { getActiveNodes, getClusterView, getNodeViews } from './cluster-view.ts';
import { checkHeartbeatAddress, isAddressHeldByHeartbeat } from './haresources.ts';
import { checkLocationIsCertain, checkManagedAndHealthy, checkStarted } from './health.ts';
import { formatSinglePlacement, ipSchema, singlePlacementSchema } from './machine-selector.ts';
import {
  type CheckContext,
  checkStateWasRead,
  findAddressHolders,
  findClusterInterface,
  getNodeNames,
  getReachableMachines,
  requireMachine,
  resolveMachineNames,
} from './machines.ts';
import { defineMessages, type Strings, withRelated } from './messages.ts';
import { type CheckResult, failed, isCheckResult, passed, unknown } from './verdict.ts';

const schema = z.strictObject({
  ip: ipSchema,
  on: singlePlacementSchema,
  managed: z.boolean().optional(),
});

type Spec = z.infer<typeof schema>;

/** One occurrence of the address on a machine's network interface. */
type Holder = Strings<'ip' | 'machine' | 'device'>;

const formatMachineHasAddress = ({ ip, machine, device }: Holder): string =>
  `${machine} has ${ip} on ${device}`;
const formatMachineAndInterface = ({ machine, device }: Holder): string => `${machine} (${device})`;

const message = defineMessages({
  'address.expected': ({ ip, on, managed }: Spec) => {
    const origin = managed ? ', managed by the cluster' : ', added manually';
    return `${formatSinglePlacement(on)} has ${ip}${managed === undefined ? '' : origin}`;
  },
  'address.absent': ({ ip }: Strings<'ip'>) => `No machine has ${ip}.`,
  'address.present': (holder: Holder) => `${formatMachineHasAddress(holder)}.`,
  'address.managed': (holder: Holder & Strings<'owner'>) =>
    `${formatMachineHasAddress(holder)}, managed by ${holder.owner}.`,
  'address.manual': (holder: Holder) => `${formatMachineHasAddress(holder)}, added manually.`,
  'address.still-present': ({ ip, holders }: { ip: string; holders: Holder[] }) =>
    `${ip} is still on ${formatList(holders.map(formatMachineAndInterface))}, but no machine should have this address.`,
  'address.missing': ({ ip }: Strings<'ip'>) => `No reachable machine has ${ip}.`,
  'address.conflict': ({ ip, holders }: { ip: string; holders: Holder[] }) =>
    `${ip} is on ${formatList(holders.map(formatMachineAndInterface))} at the same time. This is an address conflict: clients may reach either machine.`,
  'address.duplicate': ({
    ip,
    machine,
    devices,
  }: Strings<'ip' | 'machine'> & { devices: string[] }) =>
    `${machine} has ${ip} on ${formatList(devices)}, but it should have this address only once.`,
  'address.wrong-machine': (holder: Holder & Strings<'wanted'>) =>
    `${holder.ip} is on ${formatMachineAndInterface(holder)}, but it should be on ${holder.wanted}.`,
  'address.not-on-node': (holder: Holder) =>
    `${holder.ip} is on ${formatMachineAndInterface(holder)}, but it should be on a cluster node.`,
  'address.wrong-interface': (holder: Holder & Strings<'wanted'>) =>
    `${formatMachineHasAddress(holder)}, but that interface is not on the network of this address, so the address is not announced to clients. The address belongs on ${holder.wanted}.`,
  'address.not-managed': (holder: Holder) =>
    `${formatMachineHasAddress(holder)}, but no cluster resource manages it. An address that was added manually does not fail over.`,
  'address.wrong-agent': ({ id: resourceId, agent }: Strings<'id' | 'agent'>) =>
    `The resource ${resourceId} has this address in its "ip" parameter, but its agent ${agent} does not assign addresses.`,
  'address.owner-unknown': (holder: Holder) =>
    `${formatMachineHasAddress(holder)}, but halab cannot tell whether the cluster added it.`,
  'address.pacemaker-not-responding': () => 'Pacemaker is running but not responding.',
  'address.several-owners': (holder: Holder & { ids: string[] }) =>
    `${formatMachineHasAddress(holder)}, but more than one resource manages this address: ${formatList(holder.ids)}. Keep only one of these resources.`,
  'address.owner-not-started': (holder: Holder) =>
    `${formatMachineHasAddress(holder)}, but the address was added manually, not by the cluster.`,
  'address.owner-elsewhere': (holder: Holder & { owner: string; nodes: string[] }) =>
    `${formatMachineHasAddress(holder)}, but the resource for this address, ${holder.owner}, is running on ${formatList(holder.nodes)}. The address on ${holder.machine} was added manually.`,
  'address.owner-unhealthy': (holder: Holder & Strings<'owner'>) =>
    `${formatMachineHasAddress(holder)}, but its resource ${holder.owner} has a problem.`,
  'address.held-by-heartbeat': (holder: Holder) =>
    `${formatMachineHasAddress(holder)}, but Heartbeat added the address, because haresources lists it. In this task, the address should be added manually.`,
  'address.has-resource': (holder: Holder & Strings<'owner'>) =>
    `${formatMachineHasAddress(holder)}, but the cluster resource ${holder.owner} is configured to manage this address. In this task, add the address to ${holder.machine} manually with "ip address add".`,
});

/** Checks which machine has an IP address and, optionally, whether the cluster added it. */
export const addressCheck = defineCheck(schema, {
  describe: (spec) => message('address.expected', spec),
  // No other machine may have the address, so all of them are checked.
  getMachines: (_, machines) => resolveMachineNames('all', machines),
  evaluate(spec, context) {
    const { ip, on, managed } = spec;
    const { state, machines } = context;
    if (on !== 'one-node' && on !== 'nowhere') {
      const machine = requireMachine(state, on);
      if (isCheckResult(machine)) return machine;
    }
    const unread = checkStateWasRead(state, resolveMachineNames('all', machines), 'addresses');
    if (unread !== null) return unread;
    const holders = findAddressHolders(ip, context);
    if (on === 'nowhere') return evaluateAbsentAddress(ip, holders);
    const [holder] = holders;
    if (holder === undefined) return failed(message('address.missing', { ip }));
    const misplaced =
      checkAddressIsUnique(holder, holders) ?? checkAddressPlacement(holder, spec, context);
    if (misplaced !== null) return misplaced;
    if (managed === undefined) return passed(message('address.present', holder));
    return managed
      ? evaluateManagedAddress(holder, context)
      : evaluateManualAddress(holder, context);
  },
});

function evaluateAbsentAddress(ip: string, holders: Holder[]): CheckResult {
  if (holders.length > 0) return failed(message('address.still-present', { ip, holders }));
  return passed(message('address.absent', { ip }));
}

/**
 * Returns a failure if the IP address is assigned more than once, on several machines or on several
 * interfaces of one machine. Returns null if it is assigned once.
 */
function checkAddressIsUnique({ ip, machine }: Holder, holders: Holder[]): CheckResult | null {
  if (holders.length === 1) return null;
  if (holders.some((other) => other.machine !== machine)) {
    return failed(message('address.conflict', { ip, holders }));
  }
  const devices = holders.map(({ device }) => device);
  return failed(message('address.duplicate', { ip, machine, devices }));
}

/**
 * Verifies that an IP address is on the machine that the lesson expects, and on that machine's
 * interface to the address's network. Returns null if it is, and a failed result otherwise.
 */
function checkAddressPlacement(
  holder: Holder,
  { on }: Spec,
  { state, machines }: CheckContext,
): CheckResult | null {
  if (on !== 'one-node' && holder.machine !== on) {
    return failed(message('address.wrong-machine', { ...holder, wanted: on }));
  }
  if (on === 'one-node' && !getNodeNames(machines).includes(holder.machine)) {
    return failed(message('address.not-on-node', holder));
  }
  const machine = requireMachine(state, holder.machine);
  const wanted = isCheckResult(machine)
    ? undefined
    : findClusterInterface(machine, machines, holder.ip);
  if (wanted === undefined || wanted === holder.device) return null;
  // With use_vmac, keepalived puts the address on a macvlan interface (keepalived.conf(5)).
  if (/^vrrp\d*\.\d+$/.test(holder.device)) return null;
  return failed(message('address.wrong-interface', { ...holder, wanted }));
}

/**
 * Returns the Pacemaker resources that are configured to assign the IP address, such as IPaddr2
 * resources. It searches the CIB of every reachable node.
 */
function findAddressResources(ip: string, { state }: CheckContext): CibResource[] {
  const owners = getReachableMachines(state)
    .flatMap(({ cib }) => cib?.resources ?? [])
    .filter(
      ({ agent, parameters }) =>
        findAgent(agent)?.assignsAddress === true && parameters.ip?.trim() === ip,
    );
  return owners.filter(({ id }, index) => owners.findIndex((other) => other.id === id) === index);
}

/**
 * Verifies that an IP address was assigned by the cluster and not by hand. On the machine that has
 * the address, either Heartbeat or exactly one healthy Pacemaker resource must manage it.
 */
function evaluateManagedAddress(holder: Holder, context: CheckContext): CheckResult {
  const { ip, machine } = holder;
  const owners = findAddressResources(ip, context);
  const [owner] = owners;
  const success = passed(
    message('address.managed', { ...holder, owner: owner?.id ?? 'Heartbeat' }),
  );
  const heartbeatFailure = checkHeartbeatAddress(ip, machine, context);
  if (heartbeatFailure !== undefined) return heartbeatFailure ?? success;
  const notManaged = failed(message('address.not-managed', holder));
  const view = getClusterView(context);
  if (isCheckResult(view)) {
    if (!isPacemakerRunning(context)) return notManaged;
    return withRelated({ ...view, ...message('address.owner-unknown', holder) }, view);
  }
  if (owner === undefined) {
    const lookalike = view.cib.resources.find(({ parameters }) => parameters.ip?.trim() === ip);
    if (lookalike === undefined) return notManaged;
    return withRelated(
      notManaged,
      message('address.wrong-agent', { id: lookalike.id, agent: lookalike.agent }),
    );
  }
  if (owners.length > 1) {
    return failed(
      message('address.several-owners', { ...holder, ids: owners.map(({ id }) => id) }),
    );
  }
  const notStarted = checkStarted(owner, view);
  if (notStarted !== null) {
    return withRelated(failed(message('address.owner-not-started', holder)), notStarted);
  }
  const nodes = getActiveNodes(view.status, owner.id);
  if (!nodes.includes(machine)) {
    return failed(message('address.owner-elsewhere', { ...holder, owner: owner.id, nodes }));
  }
  const problem =
    checkManagedAndHealthy(owner, view) ?? checkLocationIsCertain(owner, view, context);
  if (problem === null) return success;
  const unhealthy = message('address.owner-unhealthy', { ...holder, owner: owner.id });
  return withRelated({ ...problem, ...unhealthy }, problem);
}

/**
 * Verifies that an IP address was added manually. The check fails if Heartbeat manages the address,
 * or if a Pacemaker resource is configured for the address.
 */
function evaluateManualAddress(holder: Holder, context: CheckContext): CheckResult {
  if (isAddressHeldByHeartbeat(holder.ip, holder.machine, context)) {
    return failed(message('address.held-by-heartbeat', holder));
  }
  const [owner] = findAddressResources(holder.ip, context);
  if (owner !== undefined)
    return failed(message('address.has-resource', { ...holder, owner: owner.id }));
  if (getNodeViews(context).length > 0 || !isPacemakerRunning(context)) {
    return passed(message('address.manual', holder));
  }
  return withRelated(
    unknown(message('address.owner-unknown', holder)),
    message('address.pacemaker-not-responding'),
  );
}

const isPacemakerRunning = ({ state }: CheckContext): boolean =>
  getReachableMachines(state).some(({ units }) => units['pacemaker.service']?.active === 'active');
