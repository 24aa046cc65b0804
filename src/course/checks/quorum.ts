import * as z from 'zod';
import type { Question } from '../../cluster/collect.ts';
import { parseQdevice, type QdeviceStatus } from '../../cluster/stacks/pacemaker/parse/qdevice.ts';
import type { ReachableMachine } from '../../cluster/state.ts';
import type { Machine } from '../../lab/machine.ts';
import { resolved, whyNoConf } from './corosync-conf.ts';
import { whySilent } from './membership.ts';
import {
  clusterView,
  failed,
  listed,
  misconfigured,
  nodeNames,
  passed,
  reach,
  reachAll,
  reachable,
  type Scene,
} from './select.ts';
import type { Verdict } from './verdict.ts';

export const quorumSchema = z.strictObject({
  /** The machine on which corosync-qnetd is to be: no node, for it would die with what it is to judge. */
  witness: z.literal('storage'),
});

type Expected = z.infer<typeof quorumSchema>;

/** Asks a node's corosync-qdevice how it stands with its witness. */
const askDevice = 'corosync-qdevice-tool -s 2>&1';

export const questionOfQuorum = (_: Expected, machines: readonly Machine[]): Question[] => [
  { run: askDevice, on: nodeNames(machines) },
];

/**
 * A witness beside the nodes has a vote: both are configured to ask it, do so, and have its vote now (votequorum(5),
 * corosync-qdevice(8)); and Pacemaker heeds quorum.
 */
export function judgeQuorum({ witness }: Expected, scene: Scene): Verdict {
  const nodes = nodeNames(scene.machines);
  const expectation = `${witness} has a vote beside ${listed(nodes)}, and quorum decides`;
  const there = reach(scene.state, witness);
  if (typeof there === 'string') return failed(expectation, there);
  const answering = reachAll(scene.state, nodes);
  if (typeof answering === 'string') return failed(expectation, answering);
  for (const machine of answering) {
    const wrong = wronglyConfigured(machine, witness, scene);
    if (wrong !== null) return misconfigured(expectation, wrong);
  }
  for (const machine of answering) {
    const lacking = withoutVote(machine, there);
    if (lacking !== null) return failed(expectation, lacking);
  }
  const view = clusterView(scene);
  if (typeof view === 'string') return failed(expectation, view);
  if (view.cib.properties['no-quorum-policy']?.toLowerCase() === 'ignore')
    return misconfigured(
      expectation,
      'no-quorum-policy is ignore: a node that has lost all others goes on as if it had quorum.',
    );
  const votes = answering[0]?.corosync?.totalVotes;
  return passed(
    expectation,
    `${listed(nodes)} have quorum with ${votes} votes, one of them from ${witness}.`,
  );
}

/** What is wrong in a node's corosync.conf, in a sentence; null when nothing is. */
function wronglyConfigured(
  machine: ReachableMachine,
  witness: string,
  scene: Scene,
): string | null {
  const { name, corosyncConf: conf } = machine;
  if (conf === null) return whyNoConf(machine);
  const wrong = (what: string): string => `corosync.conf on ${name} ${what}.`;
  if (conf.flaw !== null) return wrong(conf.flaw);
  const { device } = conf;
  if (device === null)
    return wrong(
      `has no quorum device${conf.twoNode ? ', and two_node in its place' : ''}: its quorum section needs a section device, with a model`,
    );
  if (device.model !== 'net')
    return wrong(`has a quorum device of the model ${device.model}; there is only one, net`);
  if (device.host === '') return wrong('does not say where the witness is (host)');
  const elsewhere = notAt(witness, device.host, machine, scene);
  return elsewhere === null ? null : wrong(elsewhere);
}

/** Who is at the address of a witness in place of the right one, to go on after the file's name; null when it is the right one. */
function notAt(
  witness: string,
  host: string,
  machine: ReachableMachine,
  { state, machines }: Scene,
): string | null {
  const ip = resolved(host, machine);
  const own = machines.find(({ name }) => name === witness)?.ip;
  if (ip === own) return null;
  const nodes = nodeNames(machines);
  const holder = ip.startsWith('127.')
    ? machine.name
    : (machines.find((one) => one.ip === ip)?.name ??
      reachable(state).find(({ addresses }) => addresses.some((one) => one.ip === ip))?.name);
  return holder !== undefined && nodes.includes(holder)
    ? `has its witness at ${host}, which is on ${holder}: it would die with the node that it is to judge`
    : `has its witness at ${host}; ${witness} is at ${own}`;
}

/** Why the witness has no vote on a node now, in a sentence; null when it has. */
function withoutVote(machine: ReachableMachine, there: ReachableMachine): string | null {
  const { name, corosync, corosyncConf, units } = machine;
  const witness = there.name;
  if (corosync === null) return whySilent(machine);
  if (corosync.flags.includes('2Node'))
    return `Corosync on ${name} still counts by two_node. It reads its file again with: corosync-cfgtool -R.`;
  const unit = units['corosync-qdevice.service'];
  if (unit?.active !== 'active')
    return `corosync-qdevice does not run on ${name} (systemd says: ${unit?.active ?? 'nothing'}), so nobody there asks ${witness}.`;
  const status = statusOn(machine);
  if (typeof status === 'string') return status;
  const host = status.host.replace(/:\d+$/, '');
  const configured = corosyncConf?.device?.host;
  if (host !== configured)
    return `corosync-qdevice on ${name} still asks ${host}, and its file says ${configured}: corosync-cfgtool -R.`;
  if (status.state !== 'Connected') {
    const qnetd = there.units['corosync-qnetd.service']?.active ?? 'not known';
    return `corosync-qdevice on ${name} has no connection with ${witness} (${status.state}), where corosync-qnetd is ${qnetd}.`;
  }
  const { members, totalVotes, expectedVotes, quorate } = corosync;
  const ofNodes = members.reduce((sum, { votes }) => sum + votes, 0);
  if (totalVotes <= ofNodes)
    return `${witness} gives ${name} no vote now: it has ${totalVotes} of ${expectedVotes}.`;
  const unequal = members.find(({ votes }) => votes !== 1);
  if (unequal !== undefined)
    return `${unequal.name} has ${unequal.votes} votes (quorum_votes). With one each, no node has quorum alone, and either has it with ${witness}.`;
  return quorate ? null : `${name} has no quorum, with ${totalVotes} of ${expectedVotes} votes.`;
}

/** What a node's corosync-qdevice says, or a sentence why that is not known. */
function statusOn({ name, answers }: ReachableMachine): QdeviceStatus | string {
  const answer = answers[askDevice];
  if (answer === undefined || answer.exitCode === null)
    return `corosync-qdevice on ${name} did not tell in time how it stands with its witness.`;
  try {
    return parseQdevice(answer.output);
  } catch (error) {
    return `corosync-qdevice on ${name} does not tell how it stands with its witness: ${(error as Error).message}.`;
  }
}
