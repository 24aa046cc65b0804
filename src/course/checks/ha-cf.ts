import * as z from 'zod';
import type { HaCf } from '../../cluster/stacks/heartbeat/state.ts';
import type { ReachableMachine } from '../../cluster/state.ts';
import { ipSchema, nodesOrAllSchema } from './places.ts';
import {
  clusterDevice,
  listed,
  misconfigured,
  nodesOrAll,
  passed,
  reach,
  type Scene,
  sameNames,
} from './select.ts';
import type { Verdict } from './verdict.ts';

export const haCfSchema = z.strictObject({
  nodes: nodesOrAllSchema,
  'auto-failback': z.boolean().optional(),
  /** An address that tells a node whether it still sees the network. */
  ping: ipSchema.optional(),
});

type Expected = z.infer<typeof haCfSchema>;

/** Heartbeat's ha.cf on each of the nodes: who they are, by which way they talk, how long each waits for the other; and that it is in force. */
export function judgeHaCf(expected: Expected, scene: Scene): Verdict {
  const { 'auto-failback': failback, ping } = expected;
  const nodes = nodesOrAll(expected.nodes, scene.machines);
  const home = failback === undefined ? '' : `, and auto_failback is ${word(failback)}`;
  const sight = ping === undefined ? '' : `, and ipfail goes by whether ${ping} answers`;
  const expectation = `ha.cf on ${listed(nodes)} names both, how they talk and how long they wait${home}${sight}`;
  const wrong = (evidence: string): Verdict => misconfigured(expectation, evidence);
  const files: { readonly name: string; readonly haCf: HaCf }[] = [];
  for (const name of nodes) {
    const machine = reach(scene.state, name);
    if (typeof machine === 'string') return { passed: false, expectation, evidence: machine };
    const haCf = machine.heartbeat?.haCf ?? null;
    if (haCf === null) return wrong(`${name} has no /etc/ha.d/ha.cf.`);
    const flaw =
      strangersIn(haCf, nodes) ??
      deafIn(haCf, machine, scene) ??
      hastyIn(haCf) ??
      (ping === undefined ? null : blindIn(haCf, ping));
    if (flaw !== null) return wrong(`ha.cf on ${name} ${flaw}`);
    files.push({ name, haCf });
  }
  const different = differenceOf(files);
  if (different !== null) return wrong(different);
  const other = files.find(({ haCf }) => failback !== undefined && haCf.autoFailback !== failback);
  if (other !== undefined)
    return wrong(`On ${listed(nodes)} auto_failback is ${word(other.haCf.autoFailback === true)}.`);
  const old = nodes.find((name) => {
    const machine = scene.state.machines[name];
    return machine?.reachable === true && machine.heartbeat?.isOutdated === true;
  });
  if (old !== undefined)
    return wrong(
      `On ${old} Heartbeat goes by what it has read before: ha.cf was changed since. Have it read again: sudo /usr/libexec/heartbeat/heartbeat -r`,
    );
  const { deadtime } = files[0]?.haCf ?? {};
  return passed(
    expectation,
    `So it is on ${listed(nodes)}; deadtime is ${deadtime} s${home}${sight}.`,
  );
}

const word = (isOn: boolean): string => (isOn ? 'on' : 'off');

/** Whom it names in place of the nodes, to go on after "ha.cf on node1"; null when it names them. */
function strangersIn({ nodes }: HaCf, wanted: readonly string[]): string | null {
  if (sameNames([...new Set(nodes)], wanted)) return null;
  const found = nodes.length === 0 ? 'names no node' : `names ${listed(nodes)} as nodes`;
  return `${found}; expected ${listed(wanted)}, each as uname -n prints it there.`;
}

/** Why nothing comes to the other node, in the same way. */
function deafIn(haCf: HaCf, machine: ReachableMachine, { machines }: Scene): string | null {
  const device = clusterDevice(machine, machines) ?? 'eth1';
  const others = machines.filter(({ name, role }) => role === 'node' && name !== machine.name);
  const reached = haCf.links.filter((link) => link.device === device).map(({ to }) => to);
  if (reached.length === 0)
    return `has no link over ${device}, the cluster network: a line with ucast, bcast or mcast.`;
  const missed = others.find(({ ip }) => !reached.includes(null) && !reached.includes(ip));
  if (missed !== undefined)
    return `sends nothing to ${missed.name}: no ucast line has its address ${missed.ip}.`;
  if (!haCf.hasLatePort) return null;
  return 'has udpport below a link. It is read from top to bottom, so that link keeps the usual port: put udpport above.';
}

/** What is wrong with its times, in the same way. */
function hastyIn({ warntime, deadtime, initdead, autoFailback }: HaCf): string | null {
  if (deadtime === null) return 'does not say deadtime: how long a node may be silent.';
  if (warntime === null)
    return `does not say warntime: how late a heartbeat may come without a complaint. Expected less than deadtime (${deadtime} s).`;
  if (warntime >= deadtime)
    return `gives no warning before a node is taken for dead: expected a warntime below deadtime (${deadtime} s).`;
  if (initdead === null || initdead < 2 * deadtime)
    return `has ${initdead === null ? 'no initdead' : `an initdead of ${initdead} s`}. After a boot the network takes its time: expected at least twice deadtime, ${2 * deadtime} s.`;
  if (autoFailback === null)
    return 'does not say auto_failback on or off: resources then move as in clusters of twenty years ago.';
  return null;
}

/** Why it does not give its resources up when it no longer sees the network, in the same way. */
function blindIn({ pings, respawns }: HaCf, ping: string): string | null {
  if (!pings.includes(ping))
    return `pings ${pings.length === 0 ? 'nobody' : listed(pings)}; expected a line with ping ${ping}.`;
  const program = respawns.find((path) => path.endsWith('/ipfail'));
  if (program === ipfail) return null;
  return program === undefined
    ? `pings ${ping}, but starts no ipfail: it would know that the network is gone, and do nothing. Expected: respawn hacluster ${ipfail}`
    : `starts ${program}, which is not there. On Debian 13 it is ${ipfail}.`;
}

const ipfail = '/usr/libexec/heartbeat/ipfail';

/** The first thing that the nodes' files say differently, in a sentence. */
function differenceOf(files: readonly { name: string; haCf: HaCf }[]): string | null {
  const [first, ...others] = files;
  if (first === undefined) return null;
  for (const [key, directive] of [
    ['keepalive', 'keepalive'],
    ['warntime', 'warntime'],
    ['deadtime', 'deadtime'],
    ['initdead', 'initdead'],
    ['autoFailback', 'auto_failback'],
  ] as const)
    for (const { name, haCf } of others)
      if (haCf[key] !== first.haCf[key])
        return `${directive} is not the same on ${first.name} and ${name}: each would go by another rule.`;
  return null;
}
