import * as z from 'zod';
import {
  parseVrrpInstances,
  type Tracker,
  type VrrpInstance,
} from '../cluster/parse/keepalived.ts';
import type { Machine } from '../lab/state/machine.ts';
import { formatList } from '../util/format-list.ts';
import { defineCheck } from './check.ts';
import { createNodeSchema, ipSchema } from './machine-selector.ts';
import { type CheckContext, checkEachName, getNodeNames } from './machines.ts';
import { defineMessages, type Strings } from './messages.ts';
import { loadScriptCommand } from './script-command.ts';
import { requireScriptOutput } from './script-output.ts';
import { type CheckResult, failed, isCheckResult, misconfigured, passed } from './verdict.ts';

const schema = z.strictObject({
  ip: ipSchema,
  master: createNodeSchema().optional(),
  preferred: createNodeSchema().optional(),
  preempt: z.boolean().optional(),
  unicast: z.literal(true).optional(),
  'tracks-service': z.literal(true).optional(),
  'tracks-interface': z.string().min(1).optional(),
  'service-failed-on': createNodeSchema().optional(),
  loaded: z.literal(true).optional(),
});

type Spec = z.infer<typeof schema>;
type Router = VrrpInstance & { readonly node: string };
type OnNode<Key extends string = never> = Strings<'node' | Key>;

const message = defineMessages({
  'vrrp.expected': (spec: Spec) => {
    const settings = [
      spec.preferred && `prefers ${spec.preferred}`,
      spec.preempt !== undefined && (spec.preempt ? 'preempts' : 'does not preempt'),
      spec.unicast && 'uses unicast',
      spec['tracks-service'] && 'tracks the local service',
      spec['tracks-interface'] && `tracks ${spec['tracks-interface']}`,
      spec['service-failed-on'] && `has noticed a failure on ${spec['service-failed-on']}`,
      spec.loaded && 'has loaded its current files',
    ].filter((setting) => typeof setting === 'string');
    const election = `${spec.master ?? 'One node'} is the VRRP master for ${spec.ip}`;
    return settings.length === 0 ? election : `${election}, and keepalived ${formatList(settings)}`;
  },
  'vrrp.ok': ({ states }: { states: OnNode<'state'>[] }) =>
    `${formatList(states.map(({ node, state }) => `${node} is in the state ${state}`))}.`,
  'vrrp.not-running': ({ node }: OnNode) => `keepalived is not running VRRP on ${node}.`,
  'vrrp.no-instance': ({ node, ip }: OnNode<'ip'>) =>
    `keepalived on ${node} runs no VRRP instance with the address ${ip}.`,
  'vrrp.file-missing': ({ node, file }: OnNode<'file'>) =>
    `${file} is missing on ${node}, so keepalived would not start again.`,
  'vrrp.file-executable': ({ node, file }: OnNode<'file'>) =>
    `${file} on ${node} is executable. keepalived refuses to read such a file at its next start.`,
  'vrrp.file-changed': ({ node, file }: OnNode<'file'>) =>
    `${file} on ${node} has changed since keepalived read it. Reload keepalived.`,
  'vrrp.drops-packets': ({ node, ip }: OnNode<'ip'>) =>
    `As the master, ${node} drops every packet to ${ip}, because accept mode is off. vrrp_strict and no_accept turn it off.`,
  'vrrp.not-preferred': (data: OnNode<'other'> & { priority: number; otherPriority: number }) =>
    `The priority of ${data.node} (${data.priority}) is not higher than that of ${data.other} (${data.otherPriority}).`,
  'vrrp.wrong-preemption': ({ node, preempts }: OnNode & { preempts: boolean }) =>
    `Preemption is ${preempts ? 'enabled' : 'disabled'} on ${node}.`,
  'vrrp.multicast': ({ node }: OnNode) => `${node} sends its advertisements by multicast.`,
  'vrrp.missing-peer': ({ node, other, peers }: OnNode<'other'> & { peers: readonly string[] }) =>
    `${node} sends its advertisements to ${formatList(peers)}, and not to ${other}.`,
  'vrrp.service-untracked': ({ node }: OnNode) =>
    `The VRRP instance on ${node} tracks no script or process.`,
  'vrrp.interface-untracked': ({ node, device }: OnNode<'device'>) =>
    `The VRRP instance on ${node} does not track the interface ${device}.`,
  'vrrp.script-cannot-fail': ({ node, name }: OnNode<'name'>) =>
    `The track script ${name} on ${node} succeeds even if the service is not running.`,
  'vrrp.weight-without-preemption': ({ node, name }: OnNode<'name'>) =>
    `On ${node}, ${name} has a weight, so its failure only changes the priority. That moves nothing without preemption.`,
  'vrrp.weight-too-small': ({ node, name }: OnNode<'name'>) =>
    `On ${node}, the weight of ${name} is too small to bring the priority below that of another node.`,
  'vrrp.failure-unnoticed': ({ node }: OnNode) =>
    `keepalived on ${node} does not count any track script or process as failed.`,
  'vrrp.tracker-failed': ({ node, name }: OnNode<'name'>) =>
    `keepalived on ${node} counts the tracked script or process ${name} as failed.`,
  'vrrp.fault': ({ node, state }: OnNode<'state'>) =>
    `${node} is in the state ${state}, so it cannot take the address. The journal of keepalived gives the reason.`,
  'vrrp.no-master': () => 'No node is the master.',
  'vrrp.several-masters': ({ nodes }: { nodes: string[] }) =>
    `${formatList(nodes)} are masters at the same time, so they do not receive or accept each other's advertisements.`,
  'vrrp.wrong-master': ({ node, wanted }: OnNode<'wanted'>) =>
    `${node} is the master, not ${wanted}.`,
  'vrrp.no-advertisement': ({ node }: OnNode) =>
    `${node} has started as a backup, but has not accepted any advertisement from the master.`,
});

const getDumpCommand = (spec: Spec): string =>
  [
    loadScriptCommand('../../cluster/scripts/dump-keepalived.sh'),
    loadScriptCommand('read-vrrp.sh', { tests_scripts: spec['tracks-service'] ? 'yes' : '' }),
  ].join('\n');

const getFilesCommand = (): string => loadScriptCommand('list-unloaded-keepalived-files.sh');

/** Asks keepalived on every node about the VRRP instance of an address. */
export const vrrpCheck = defineCheck(schema, {
  describe: (spec) => message('vrrp.expected', spec),
  getCommands: (spec, machines) =>
    [getDumpCommand(spec), ...(spec.loaded ? [getFilesCommand()] : [])].map((run) => ({
      run,
      on: getNodeNames(machines),
    })),
  evaluate(spec, context) {
    const nodes = getNodeNames(context.machines);
    const routers: Router[] = [];
    const unusable = checkEachName(context, nodes, (node) => {
      const router = readRouter(spec, node, context);
      if (isCheckResult(router)) return router;
      routers.push(router);
      return null;
    });
    if (unusable !== null) return unusable;
    const wrongSetting = checkEachName(context, nodes, (node) => {
      const router = routers[nodes.indexOf(node)] as Router;
      const others = routers.filter((other) => other !== router);
      return (
        checkSettings(spec, router, others, context.machines) ?? checkTracking(spec, router, others)
      );
    });
    const states = routers.map(({ node, state }) => ({ node, state }));
    return wrongSetting ?? checkElection(spec, routers) ?? passed(message('vrrp.ok', { states }));
  },
});

function readRouter(spec: Spec, node: string, { state }: CheckContext): Router | CheckResult {
  const dump = requireScriptOutput(state, node, getDumpCommand(spec));
  if (isCheckResult(dump)) return dump;
  if (dump.output === '') return failed(message('vrrp.not-running', { node }));
  if (spec.loaded) {
    const files = requireScriptOutput(state, node, getFilesCommand());
    if (isCheckResult(files)) return files;
    for (const problem of ['missing', 'executable', 'changed'] as const) {
      const file = new RegExp(`^${problem} (.+)`, 'm').exec(files.output)?.[1];
      if (file !== undefined) return failed(message(`vrrp.file-${problem}`, { node, file }));
    }
  }
  const { ip } = spec;
  const instance = parseVrrpInstances(dump.output).find(({ addresses }) => addresses.includes(ip));
  return instance === undefined
    ? failed(message('vrrp.no-instance', { node, ip }))
    : { ...instance, node };
}

function checkSettings(
  spec: Spec,
  { node, accepts, priority, preempts, peers }: Router,
  others: readonly Router[],
  machines: readonly Machine[],
): CheckResult | null {
  // The owner of the address, with the priority 255, accepts packets in any mode.
  if (!accepts && priority < 255)
    return misconfigured(message('vrrp.drops-packets', { node, ip: spec.ip }));
  if (spec.preempt === !preempts)
    return misconfigured(message('vrrp.wrong-preemption', { node, preempts }));
  if (spec.unicast && peers.length === 0) return misconfigured(message('vrrp.multicast', { node }));
  for (const { node: other, priority: otherPriority } of others) {
    if (spec.preferred === node && priority <= otherPriority)
      return misconfigured(message('vrrp.not-preferred', { node, priority, other, otherPriority }));
    const links = machines.find(({ name }) => name === other)?.links ?? [];
    if (spec.unicast && !links.some(({ ip }) => ip !== null && peers.includes(ip)))
      return misconfigured(message('vrrp.missing-peer', { node, other, peers }));
  }
  return null;
}

/** Returns a router's priority while all of its trackers succeed (keepalived.conf(5), "weight"). */
const getHealthyPriority = ({ priority, trackers }: Router): number =>
  trackers.reduce((sum, { weight }) => sum + Math.max(0, weight), priority);

function checkTracking(spec: Spec, router: Router, others: readonly Router[]): CheckResult | null {
  const { node, trackers } = router;
  const checkTracker = ({ name, weight, alwaysSucceeds }: Tracker): CheckResult | null => {
    if (alwaysSucceeds) return misconfigured(message('vrrp.script-cannot-fail', { node, name }));
    if (weight === 0) return null;
    const rivals = others.filter(({ preempts }) => preempts).map(getHealthyPriority);
    if (rivals.length === 0)
      return misconfigured(message('vrrp.weight-without-preemption', { node, name }));
    if (getHealthyPriority(router) - Math.abs(weight) < Math.max(...rivals)) return null;
    return misconfigured(message('vrrp.weight-too-small', { node, name }));
  };
  if (spec['tracks-service']) {
    const problems = trackers.filter(({ kind }) => kind !== 'interface').map(checkTracker);
    if (!problems.includes(null))
      return problems[0] ?? misconfigured(message('vrrp.service-untracked', { node }));
  }
  const device = spec['tracks-interface'];
  if (device === undefined) return null;
  const tracker = trackers.find(({ kind, name }) => kind === 'interface' && name === device);
  return tracker === undefined
    ? misconfigured(message('vrrp.interface-untracked', { node, device }))
    : checkTracker(tracker);
}

function checkElection(spec: Spec, routers: readonly Router[]): CheckResult | null {
  for (const { node, state, trackers } of routers) {
    const name = trackers.find(({ hasFailed }) => hasFailed)?.name;
    if (node === spec['service-failed-on']) {
      if (name === undefined) return failed(message('vrrp.failure-unnoticed', { node }));
      continue;
    }
    if (name !== undefined) return failed(message('vrrp.tracker-failed', { node, name }));
    if (state !== 'MASTER' && state !== 'BACKUP')
      return failed(message('vrrp.fault', { node, state }));
  }
  const nodes = routers.filter(({ state }) => state === 'MASTER').map(({ node }) => node);
  const [node] = nodes;
  if (node === undefined) return failed(message('vrrp.no-master'));
  if (nodes.length > 1) return failed(message('vrrp.several-masters', { nodes }));
  if (spec.master !== undefined && spec.master !== node)
    return failed(message('vrrp.wrong-master', { node, wanted: spec.master }));
  // Every instance starts as a backup, even if it will never accept the master's advertisements.
  const waiting = routers.find(({ state, knowsMaster }) => state === 'BACKUP' && !knowsMaster);
  return waiting === undefined
    ? null
    : failed(message('vrrp.no-advertisement', { node: waiting.node }));
}
