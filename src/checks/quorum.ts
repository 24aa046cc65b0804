import * as z from 'zod';
import { parseQdevice, type QdeviceStatus } from '../cluster/stacks/pacemaker/parse/qdevice.ts';
import type { ReachableMachine } from '../cluster/state.ts';
import { formatList } from '../util/format-list.ts';
import { defineCheck } from './check.ts';
import { getClusterView } from './cluster-view.ts';
import { checkConfIsValid, requireCorosyncConf, resolveOnMachine } from './corosync-conf.ts';
import { nonNodeSchema } from './machine-selector.ts';
import {
  type CheckContext,
  checkEachMachine,
  getNodeNames,
  getReachableMachines,
  requireMachine,
  requireMachines,
} from './machines.ts';
import { explainMissingMembership } from './membership.ts';
import { defineMessages, type Strings } from './messages.ts';
import {
  type CheckResult,
  failed,
  isCheckResult,
  misconfigured,
  passed,
  unknown,
} from './verdict.ts';

const schema = z.strictObject({
  /**
   * The machine that runs corosync-qnetd. It cannot be a node, because it must outlive the node.
   */
  witness: nonNodeSchema,
});

const QDEVICE_STATUS_COMMAND = 'corosync-qdevice-tool -s 2>&1';

type NodeAndWitness = Strings<'node' | 'witness'>;
type Votes = { totalVotes: number; expectedVotes: number };

const message = defineMessages({
  'quorum.expected': ({ witness, nodes }: { witness: string; nodes: string[] }) =>
    `${witness} has a vote in addition to ${formatList(nodes)}, and Pacemaker enforces quorum`,
  'quorum.ok': ({
    witness,
    nodes,
    totalVotes,
  }: {
    witness: string;
    nodes: string[];
    totalVotes: number | undefined;
  }) => `${formatList(nodes)} have quorum with ${totalVotes} votes, one of them from ${witness}.`,
  'quorum.ignored': () =>
    'no-quorum-policy is set to "ignore", so an isolated node keeps running resources without quorum.',
  'quorum.no-device': ({ node, twoNode }: { node: string; twoNode: boolean }) =>
    `corosync.conf on ${node} has no quorum device${twoNode ? ' and uses two_node instead' : ''}. Add a "device" section with a "model" setting inside the "quorum" section.`,
  'quorum.wrong-model': ({ node, model }: Strings<'node' | 'model'>) =>
    `corosync.conf on ${node} has a quorum device with the model ${model}; the only supported model is "net".`,
  'quorum.no-host': ({ node }: Strings<'node'>) =>
    `corosync.conf on ${node} does not set the address of the witness (the "host" setting of the quorum device).`,
  'quorum.witness-on-node': ({
    node,
    host: witnessAddress,
    holder: clusterNode,
  }: Strings<'node' | 'host' | 'holder'>) =>
    `corosync.conf on ${node} sets the quorum witness to ${witnessAddress}, which belongs to the cluster node ${clusterNode}. The witness would fail together with that node.`,
  'quorum.wrong-host': ({
    node,
    host: witnessAddress,
    witness,
    wanted: expectedAddress,
  }: NodeAndWitness & { host: string; wanted: string | undefined }) =>
    `corosync.conf on ${node} sets the quorum witness to ${witnessAddress}, but the witness machine ${witness} is at ${expectedAddress}.`,
  'quorum.two-node-active': ({ node }: Strings<'node'>) =>
    `Corosync on ${node} is still in two_node mode. Reload its configuration with "corosync-cfgtool -R".`,
  'quorum.qdevice-not-running': ({
    node,
    witness,
    unitState,
  }: NodeAndWitness & { unitState: string | null }) =>
    `corosync-qdevice is not running on ${node} (unit state: ${unitState ?? 'unknown'}), so that node gets no vote from ${witness}.`,
  'quorum.qdevice-outdated': ({
    node,
    actual: oldAddress,
    configured: newAddress,
  }: Strings<'node' | 'actual'> & { configured: string | undefined }) =>
    `corosync-qdevice on ${node} still uses the witness address ${oldAddress}, but corosync.conf has ${newAddress}. Reload the configuration with "corosync-cfgtool -R".`,
  'quorum.qdevice-not-connected': ({
    node,
    witness,
    state: connectionState,
    qnetdState,
  }: NodeAndWitness & { state: string; qnetdState: string | null }) =>
    `corosync-qdevice on ${node} is not connected to ${witness} (${connectionState}). On ${witness}, corosync-qnetd is ${qnetdState ?? 'in an unknown state'}.`,
  'quorum.no-witness-vote': ({
    node,
    witness,
    totalVotes,
    expectedVotes,
  }: NodeAndWitness & Votes) =>
    `${node} is not receiving the vote of the quorum witness ${witness}: ${node} has ${totalVotes} of ${expectedVotes} votes.`,
  'quorum.unequal-votes': ({ node, witness, votes }: NodeAndWitness & { votes: number }) =>
    `${node} has ${votes} votes (quorum_votes). Give each node exactly one vote, so that a single node has quorum only with the vote of the witness ${witness}.`,
  'quorum.not-quorate': ({ node, totalVotes, expectedVotes }: Strings<'node'> & Votes) =>
    `${node} has no quorum (${totalVotes} of ${expectedVotes} votes), but it should have quorum.`,
  'quorum.qdevice-timed-out': ({ node }: Strings<'node'>) =>
    `corosync-qdevice on ${node} did not report its status in time.`,
  'quorum.qdevice-unreadable': ({ node, error }: Strings<'node' | 'error'>) =>
    `The status of corosync-qdevice on ${node} could not be read: ${error}.`,
});

/**
 * Checks that every node is configured for the quorum device, is connected to it and has its vote
 * (votequorum(5), corosync-qdevice(8)), and that Pacemaker does not ignore quorum.
 */
export const quorumCheck = defineCheck(schema, {
  describe: ({ witness }, machines) =>
    message('quorum.expected', { witness, nodes: getNodeNames(machines) }),
  getMachines: ({ witness }) => [witness],
  getCommands: (_, machines) => [{ run: QDEVICE_STATUS_COMMAND, on: getNodeNames(machines) }],
  needsMembership: true,
  evaluate({ witness }, context) {
    const nodes = getNodeNames(context.machines);
    const witnessState = requireMachine(context.state, witness);
    if (isCheckResult(witnessState)) return witnessState;
    const nodeStates = requireMachines(context.state, nodes);
    if (isCheckResult(nodeStates)) return nodeStates;
    const problem = checkEachMachine(context, nodes, (machine) =>
      checkQuorumDeviceConfig(machine, witness, context),
    );
    if (problem !== null) return problem;
    for (const machine of nodeStates) {
      const checkResult = checkWitnessVote(machine, witnessState);
      if (checkResult !== null) return checkResult;
    }
    const view = getClusterView(context);
    if (isCheckResult(view)) return view;
    if (view.cib.properties['no-quorum-policy']?.toLowerCase() === 'ignore')
      return misconfigured(message('quorum.ignored'));
    return passed(
      message('quorum.ok', { witness, nodes, totalVotes: nodeStates[0]?.corosync?.totalVotes }),
    );
  },
});

/**
 * Checks that a node's corosync.conf defines a quorum device that points to the witness, the
 * machine that runs corosync-qnetd.
 * @returns Null if the configuration is correct. Otherwise returns a failure that is marked as
 * permanent, because waiting cannot fix a configuration error.
 */
function checkQuorumDeviceConfig(
  machine: ReachableMachine,
  witness: string,
  context: CheckContext,
): CheckResult | null {
  const node = machine.name;
  const conf = requireCorosyncConf(machine);
  if (isCheckResult(conf)) return conf;
  const invalid = checkConfIsValid(machine, conf);
  if (invalid !== null) return invalid;
  if (conf.device === null)
    return misconfigured(message('quorum.no-device', { node, twoNode: conf.twoNode }));
  const { model, host } = conf.device;
  if (model !== 'net') return misconfigured(message('quorum.wrong-model', { node, model }));
  if (host === '') return misconfigured(message('quorum.no-host', { node }));
  const ip = resolveOnMachine(host, machine);
  const { ip: wanted, links = [] } = context.machines.find(({ name }) => name === witness) ?? {};
  if (links.some((link) => link.ip === ip)) return null;
  const holder = ip.startsWith('127.') ? node : findMachineWithIp(ip, context);
  if (holder !== undefined && getNodeNames(context.machines).includes(holder)) {
    return misconfigured(message('quorum.witness-on-node', { node, host, holder }));
  }
  return misconfigured(message('quorum.wrong-host', { node, host, witness, wanted }));
}

/**
 * Returns the name of the machine that has the given IP address, or undefined if no machine has it.
 * The function first searches the fixed addresses that the lab assigns to the machines. It then
 * searches the addresses that are currently on the machines' interfaces.
 */
const findMachineWithIp = (ip: string, { state, machines }: CheckContext): string | undefined =>
  machines.find((machine) => machine.ip === ip)?.name ??
  getReachableMachines(state).find(({ addresses }) =>
    addresses.some((address) => address.ip === ip),
  )?.name;

/**
 * Checks that a node has quorum and receives a vote from the witness, the machine that runs
 * corosync-qnetd. Returns null if so, or a result that says what is wrong.
 */
function checkWitnessVote(
  machine: ReachableMachine,
  witnessState: ReachableMachine,
): CheckResult | null {
  const { name: node, corosync, corosyncConf, units } = machine;
  const witness = witnessState.name;
  if (corosync === null) return explainMissingMembership(machine);
  if (corosync.flags.includes('2Node')) return failed(message('quorum.two-node-active', { node }));
  const unitState = units['corosync-qdevice.service']?.active ?? null;
  if (unitState !== 'active')
    return failed(message('quorum.qdevice-not-running', { node, witness, unitState }));
  const qdevice = readQdeviceStatus(machine);
  if (isCheckResult(qdevice)) return qdevice;
  const actual = qdevice.host.replace(/:\d+$/, '');
  const configured = corosyncConf?.device?.host;
  if (actual !== configured)
    return failed(message('quorum.qdevice-outdated', { node, actual, configured }));
  if (qdevice.state !== 'Connected') {
    const qnetdState = witnessState.units['corosync-qnetd.service']?.active ?? null;
    return failed(
      message('quorum.qdevice-not-connected', { node, witness, state: qdevice.state, qnetdState }),
    );
  }
  const { members, totalVotes, expectedVotes, quorate } = corosync;
  const nodeVotes = members.reduce((sum, { votes }) => sum + votes, 0);
  if (totalVotes <= nodeVotes)
    return failed(message('quorum.no-witness-vote', { node, witness, totalVotes, expectedVotes }));
  const unequal = members.find(({ votes }) => votes !== 1);
  if (unequal !== undefined)
    return failed(
      message('quorum.unequal-votes', { node: unequal.name, witness, votes: unequal.votes }),
    );
  return quorate
    ? null
    : failed(message('quorum.not-quorate', { node, totalVotes, expectedVotes }));
}

/**
 * Parses the collected output of `corosync-qdevice-tool -s` on a node. Returns a result with the
 * status "unknown" if the command did not finish in time or its output cannot be parsed.
 */
function readQdeviceStatus(machine: ReachableMachine): QdeviceStatus | CheckResult {
  const node = machine.name;
  const result = machine.commandOutputs[QDEVICE_STATUS_COMMAND];
  if (result === undefined || result.exitCode === null)
    return unknown(message('quorum.qdevice-timed-out', { node }));
  try {
    return parseQdevice(result.output);
  } catch (error) {
    return unknown(message('quorum.qdevice-unreadable', { node, error: (error as Error).message }));
  }
}
