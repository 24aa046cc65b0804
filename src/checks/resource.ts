import * as z from 'zod';
import type { CibResource } from '../cluster/pacemaker-state.ts';
import { formatList } from '../util/format-list.ts';
import { findAgent, getAgentUnits, isAgentForUnit, isSameAgent } from './agents/index.ts';
import { defineCheck } from './check.ts';
import { type ClusterView, findClone, getActiveNodes, getClusterView } from './cluster-view.ts';
import {
  checkLocationIsCertain,
  checkManagedAndHealthy,
  checkStarted,
  type FailedAction,
  findFailedAction,
  formatFailedAction,
} from './health.ts';
import { createNodeSchema } from './machine-selector.ts';
import {
  type CheckContext,
  findClusterInterface,
  getNodeNames,
  getReachableNodes,
} from './machines.ts';
import { defineMessages, type Message, type Strings, withRelated } from './messages.ts';
import { checkMetaAttributes, formatMetaAttributes } from './meta.ts';
import { checkMonitor } from './monitor.ts';
import {
  findParameterMismatches,
  findResources,
  formatSelector,
  selectorSchema,
} from './selector.ts';
import { settingSchema } from './settings.ts';
import { type CheckResult, failed, isCheckResult, misconfigured, passed } from './verdict.ts';

const schema = selectorSchema.extend({
  started: z.enum(['once', 'on every node']),
  on: createNodeSchema('one-node').optional(),
  monitor: z.boolean().default(true),
  'monitor-at-most': z.number().positive().optional(),
  meta: z.record(z.string(), settingSchema).optional(),
});

type Spec = z.infer<typeof schema>;
type OnNodes = { id: string; nodes: string[] };

const needsMonitor = (spec: Spec): boolean => spec.monitor || spec['monitor-at-most'] !== undefined;

function formatExpectation(spec: Spec): string {
  const node = spec.on === undefined || spec.on === 'one-node' ? 'one node' : `${spec.on} only`;
  const placement = spec.started === 'once' ? `on ${node}` : spec.started;
  const maxInterval = spec['monitor-at-most'];
  const frequency = maxInterval === undefined ? '' : ` at least every ${maxInterval} s`;
  const monitored = needsMonitor(spec) ? ` and monitored${frequency}` : '';
  return `${formatSelector(spec, 'A')} is started ${placement}, managed by the cluster${monitored}${formatMetaAttributes(spec.meta)}`;
}

const message = defineMessages({
  'resource.expected': formatExpectation,
  'resource.ok': ({ id, nodes, monitored }: OnNodes & { monitored: boolean }) =>
    `${id} is started on ${formatList(nodes)}, managed${monitored ? ' and monitored' : ''}.`,
  'resource.missing': ({ agent }: Strings<'agent'>) =>
    `The cluster has no resource with the agent ${agent}.`,
  'resource.other-agent': ({ id, agent }: Strings<'id' | 'agent'>) =>
    `There is a similar resource, ${id}, but it uses the agent ${agent}.`,
  'resource.parameters-differ': ({ agent }: Strings<'agent'>) =>
    `No ${agent} resource has the required parameters.`,
  'resource.orphaned': ({ id }: Strings<'id'>) =>
    `${id} is still running, but is orphaned: it is no longer in the configuration.`,
  'resource.duplicate': ({ ids: resourceIds }: { ids: string[] }) =>
    `${formatList(resourceIds)} are duplicate resources and would conflict. Keep only one.`,
  'resource.started-by-systemd': ({ unit, machines }: { unit: string; machines: string[] }) =>
    `systemd started ${unit} on ${formatList(machines)}, outside the cluster, so that instance would not fail over.`,
  'resource.also-outside-cluster': ({ id }: Strings<'id'>) =>
    `The cluster runs ${id}, but the same service is also running outside the cluster.`,
  'resource.wrong-interface': ({
    id,
    nic,
    wanted: clusterInterface,
  }: Strings<'id' | 'nic' | 'wanted'>) =>
    `${id} puts the address on ${nic} (its "nic" parameter), but that interface is not on the network of this address, so the address is not announced to clients. The address belongs on ${clusterInterface}.`,
  'resource.multiple-active': ({ id, nodes }: OnNodes) =>
    `${id} is started on ${formatList(nodes)} at once, but only one node may run it.`,
  'resource.cloned': ({ id, clone: cloneId }: Strings<'id' | 'clone'>) =>
    `${id} should run on only one node, but it is in the clone ${cloneId}, so it can run on every node at once.`,
  'resource.not-on-node': ({
    id,
    nodes,
    missing,
    failure,
  }: OnNodes & { missing: string[]; failure: FailedAction | null }) =>
    `${id} is started on ${formatList(nodes)}, but not on ${formatList(missing)}, where it should run${failure === null ? '' : `: ${formatFailedAction(failure)}`}.`,
});

/**
 * Checks that exactly one matching resource is configured, and that it is started on the right
 * nodes, healthy, monitored, and run only by the cluster. All reachable nodes must agree on that.
 */
export const resourceCheck = defineCheck(schema, {
  describe: (spec) => message('resource.expected', spec),
  evaluate(spec, context) {
    const view = getClusterView(context);
    if (isCheckResult(view)) return withRelated(view, findSystemdInstances(spec, context, null));
    const matches = findResources(view, spec);
    const [resource] = matches;
    if (resource === undefined) {
      return withRelated(
        misconfigured(explainMissingResource(spec, view)),
        findSystemdInstances(spec, context, view),
      );
    }
    if (matches.length > 1)
      return misconfigured(message('resource.duplicate', { ids: matches.map(({ id }) => id) }));
    const mismatches = findParameterMismatches(resource, spec, view.hostMap);
    const configError =
      (mismatches === null ? null : misconfigured(mismatches)) ??
      checkInterface(resource, context) ??
      (needsMonitor(spec) ? checkMonitor(resource, view.cib, spec['monitor-at-most']) : null) ??
      checkMetaAttributes(resource, spec.meta, view.cib);
    const runtimeError =
      checkManagedAndHealthy(resource, view) ??
      checkStarted(resource, view) ??
      checkLocationIsCertain(resource, view, context) ??
      checkResourcePlacement(resource, spec, view, context);
    const { id } = resource;
    const systemd = findSystemdInstances(spec, context, view);
    const conflict =
      systemd === null
        ? null
        : withRelated(failed(message('resource.also-outside-cluster', { id })), systemd);
    if (configError !== null) return withRelated(configError, runtimeError ?? conflict);
    const nodes = getActiveNodes(view.status, id);
    return (
      runtimeError ??
      conflict ??
      passed(message('resource.ok', { id, nodes, monitored: spec.monitor }))
    );
  },
});

/**
 * Explains why no configured resource matches the check. The possible reasons are:
 * - A resource has the right agent but the wrong parameters.
 * - The resource still runs but was removed from the configuration (it is orphaned).
 * - A resource runs the same service with a different agent.
 * - No such resource exists.
 */
function explainMissingResource(spec: Spec, view: ClusterView): Message {
  const { cib, status, hostMap } = view;
  const { agent } = spec;
  const sameAgent = cib.resources.filter((resource) => isSameAgent(resource.agent, agent));
  if (sameAgent.length > 0) {
    const mismatches = sameAgent.map((resource) =>
      findParameterMismatches(resource, spec, hostMap),
    );
    return withRelated(message('resource.parameters-differ', { agent }), ...mismatches);
  }
  const orphan = status.resources.find(
    (resource) => resource.orphaned && isSameAgent(resource.agent, agent),
  );
  if (orphan !== undefined) return message('resource.orphaned', { id: orphan.id });
  // Look for the same service under another agent, by its unit or its parameters. Pacemaker accepts
  // parameters that the agent does not support.
  const units = getAgentUnits(agent, spec.with);
  const lookalike = cib.resources.find(
    (resource) =>
      resource.kind === 'primitive' &&
      ((Object.keys(spec.with).length > 0 &&
        findResources(view, { ...spec, agent: resource.agent }).includes(resource)) ||
        isAgentForUnit(resource.agent, ...units)),
  );
  return withRelated(
    message('resource.missing', { agent }),
    lookalike === undefined
      ? null
      : message('resource.other-agent', { id: lookalike.id, agent: lookalike.agent }),
  );
}

/**
 * Detects a service that systemd is running on its own although the cluster should control it.
 * Returns a message that lists the affected nodes, or null if there are none.
 */
function findSystemdInstances(
  { agent }: Spec,
  context: CheckContext,
  view: ClusterView | null,
): Message | null {
  const serviceUnits = findAgent(agent)?.conflictsWithUnit === true ? getAgentUnits(agent) : [];
  const [unit] = serviceUnits;
  if (unit === undefined) return null;
  const startedByCluster =
    view?.cib.resources
      .filter((resource) => isAgentForUnit(resource.agent, ...serviceUnits))
      .flatMap(({ id }) => getActiveNodes(view.status, id)) ?? [];
  const machines = getReachableNodes(context)
    .filter(
      ({ name, units }) => !startedByCluster.includes(name) && units[unit]?.active === 'active',
    )
    .map(({ name }) => name);
  return machines.length === 0 ? null : message('resource.started-by-systemd', { unit, machines });
}

/**
 * Checks the "nic" parameter of an IP address resource. IPaddr2 announces the address only on the
 * interface that this parameter names, so that interface must be on the address's network. Returns a
 * permanent failure if the interface is on another network, and null otherwise.
 */
function checkInterface(
  { id, agent, parameters }: CibResource,
  context: CheckContext,
): CheckResult | null {
  const nic = parameters.nic?.trim().replace(/:.*$/, '');
  if (findAgent(agent)?.assignsAddress !== true || nic === undefined || nic === '') return null;
  const interfaces = getReachableNodes(context).flatMap(
    (machine) => findClusterInterface(machine, context.machines, parameters.ip?.trim()) ?? [],
  );
  const [wanted] = interfaces;
  if (wanted === undefined || interfaces.includes(nic)) return null;
  return misconfigured(message('resource.wrong-interface', { id, nic, wanted }));
}

/**
 * Checks that a resource runs on the nodes that the lesson requires. The check's `started` key says
 * whether the resource must run on exactly one node or on every node. The optional `on` key names a
 * particular node. Returns a failure, or null if the placement is correct.
 */
function checkResourcePlacement(
  { id }: CibResource,
  { started, on }: Spec,
  { cib, status }: ClusterView,
  { machines }: CheckContext,
): CheckResult | null {
  const nodes = getActiveNodes(status, id);
  if (started === 'once') {
    if (nodes.length > 1) return failed(message('resource.multiple-active', { id, nodes }));
    const clone = findClone(cib, id);
    if (clone !== undefined && clone.meta['clone-max'] !== '1')
      return failed(message('resource.cloned', { id, clone: clone.id }));
  } else {
    const missing = getNodeNames(machines).filter((name) => !nodes.includes(name));
    if (missing.length > 0) {
      const failure = findFailedAction(status, id, ({ node }) => missing.includes(node));
      return failed(message('resource.not-on-node', { id, nodes, missing, failure }));
    }
  }
  if (on === undefined || on === 'one-node' || nodes.includes(on)) return null;
  return failed(message('resource.not-on-node', { id, nodes, missing: [on], failure: null }));
}
