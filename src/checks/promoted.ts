import * as z from 'zod';
import type { Cib, CibResource } from '../cluster/pacemaker-state.ts';
import { formatList } from '../util/format-list.ts';
import { definePacemakerCheck } from './check.ts';
import {
  type ClusterView,
  findClone,
  getActiveNodes,
  getInstances,
  isPromotable,
} from './cluster-view.ts';
import {
  getEffectiveOnFail,
  getRecurringOperations,
  hasDuplicate,
} from './effective-operations.ts';
import { checkLocationIsCertain, checkManagedAndHealthy, checkStarted } from './health.ts';
import { type CheckContext, getNodeNames } from './machines.ts';
import { defineMessages, type Strings, withRelated } from './messages.ts';
import { checkMetaAttributes, formatMetaAttributes } from './meta.ts';
import { formatSelector, requireResource, selectorSchema } from './selector.ts';
import { settingSchema } from './settings.ts';
import { type CheckResult, failed, isCheckResult, misconfigured, passed } from './verdict.ts';

const schema = selectorSchema.extend({
  monitor: z.boolean().default(true),
  meta: z.record(z.string(), settingSchema).optional(),
});

type OnNodes = { id: string; nodes: string[] };

const message = defineMessages({
  'promoted.expected': (spec: z.infer<typeof schema>) =>
    `${formatSelector(spec, 'A')} is promoted on one node and unpromoted on the others${spec.monitor ? ', with a monitor for each role' : ''}${formatMetaAttributes(spec.meta)}`,
  'promoted.ok': ({
    id: resourceId,
    promoted,
    unpromoted,
  }: {
    id: string;
    promoted: string[];
    unpromoted: string[];
  }) =>
    `${resourceId} is promoted on ${formatList(promoted)}, unpromoted on ${formatList(unpromoted)}.`,
  'promoted.not-cloned': ({ id: resourceId }: Strings<'id'>) =>
    `${resourceId} is not a clone, so it runs on only one node and cannot be promoted.`,
  'promoted.not-promotable': ({ clone }: Strings<'clone'>) =>
    `${clone} is a clone without promotable=true, so every instance stays unpromoted.`,
  'promoted.wrong-promoted-max': ({ clone, promotedMax }: Strings<'clone' | 'promotedMax'>) =>
    `The clone ${clone} has promoted-max=${promotedMax}. Set promoted-max to 1, so that the clone is promoted on exactly one node.`,
  'promoted.nowhere': ({ id: resourceId, nodes }: OnNodes) =>
    `${resourceId} is running on ${formatList(nodes)}, but is not promoted anywhere.`,
  'promoted.several': ({ id: resourceId, nodes }: OnNodes) =>
    `${resourceId} is promoted on ${formatList(nodes)} at the same time, but it must be promoted on only one node.`,
  'promoted.instance-missing': ({ id: resourceId, nodes }: OnNodes) =>
    `${resourceId} is not running on ${formatList(nodes)}, but it should run on every online node.`,
  'promoted.duplicate-monitors': ({
    id: resourceId,
    intervalSeconds,
  }: {
    id: string;
    intervalSeconds: number;
  }) =>
    `${resourceId} has two monitors with the interval ${intervalSeconds} s, and Pacemaker runs neither of them. Give each role a different interval.`,
  'promoted.no-promoted-monitor': ({ id: resourceId }: Strings<'id'>) =>
    `${resourceId} has no effective monitor for the role Promoted, so a failure on the active node would go undetected.`,
  'promoted.no-unpromoted-monitor': ({ id: resourceId }: Strings<'id'>) =>
    `${resourceId} has no effective monitor for the role Unpromoted, so a failure on another node would go undetected.`,
});

/**
 * Checks that a promotable clone is promoted on one node, unpromoted on every other online node,
 * managed, and monitored in both roles.
 */
export const promotedCheck = definePacemakerCheck(schema, {
  describe: (spec) => message('promoted.expected', spec),
  evaluate(spec, view, context) {
    const resource = requireResource(view, spec);
    if (isCheckResult(resource)) return resource;
    const configError =
      checkPromotable(resource, view.cib) ??
      (spec.monitor ? checkRoleMonitors(resource, view.cib) : null) ??
      checkMetaAttributes(resource, spec.meta, view.cib);
    const runtimeError =
      checkManagedAndHealthy(resource, view) ??
      checkStarted(resource, view) ??
      checkLocationIsCertain(resource, view, context) ??
      checkRoles(resource, view, context);
    if (configError !== null) return withRelated(configError, runtimeError);
    if (runtimeError !== null) return runtimeError;
    const { id } = resource;
    const promoted = getNodesWithRole(id, 'Promoted', view);
    const unpromoted = getNodesWithRole(id, 'Unpromoted', view);
    return passed(message('promoted.ok', { id, promoted, unpromoted }));
  },
});

/**
 * Checks that the resource is in a promotable clone that allows one promoted instance
 * (promoted-max=1). Returns null if so, or a permanent failure.
 */
function checkPromotable({ id }: CibResource, cib: Cib): CheckResult | null {
  const clone = findClone(cib, id);
  if (clone === undefined) return misconfigured(message('promoted.not-cloned', { id }));
  if (!isPromotable(cib, id))
    return misconfigured(message('promoted.not-promotable', { clone: clone.id }));
  const promotedMax = clone.meta['promoted-max'] ?? clone.meta['master-max'] ?? '1';
  if (promotedMax === '1') return null;
  return misconfigured(message('promoted.wrong-promoted-max', { clone: clone.id, promotedMax }));
}

const getNodesWithRole = (id: string, role: string, { status }: ClusterView): string[] =>
  getInstances(status, id)
    .filter((instance) => instance.active && instance.role === role)
    .flatMap(({ nodes }) => nodes);

/**
 * Checks that the resource is promoted on exactly one node and runs unpromoted on every other node
 * that is online and not in standby. Returns null if so, or a failure.
 */
function checkRoles(
  { id }: CibResource,
  view: ClusterView,
  { machines }: CheckContext,
): CheckResult | null {
  const promoted = getNodesWithRole(id, 'Promoted', view);
  if (promoted.length === 0)
    return failed(message('promoted.nowhere', { id, nodes: getActiveNodes(view.status, id) }));
  if (promoted.length > 1) return failed(message('promoted.several', { id, nodes: promoted }));
  const running = [...promoted, ...getNodesWithRole(id, 'Unpromoted', view)];
  const available = view.status.nodes
    .filter(({ online, standby }) => online && !standby)
    .map(({ name }) => name);
  const nodes = getNodeNames(machines).filter(
    (name) => available.includes(name) && !running.includes(name),
  );
  return nodes.length === 0 ? null : failed(message('promoted.instance-missing', { id, nodes }));
}

/**
 * Checks that a promotable resource has one monitor for the Promoted role and one for the
 * Unpromoted role, with different intervals. Returns null if so, or a permanent failure. A monitor
 * without a role only covers unpromoted instances (see Pacemaker Explained).
 */
function checkRoleMonitors({ id, operations }: CibResource, cib: Cib): CheckResult | null {
  const monitors = operations.filter(({ name }) => name === 'monitor');
  const duplicate = monitors.find(
    (monitor) => monitor.intervalSeconds > 0 && monitor.enabled && hasDuplicate(monitor, monitors),
  );
  if (duplicate !== undefined) {
    return misconfigured(
      message('promoted.duplicate-monitors', { id, intervalSeconds: duplicate.intervalSeconds }),
    );
  }
  const effective = getRecurringOperations(monitors).filter(
    (monitor) => getEffectiveOnFail(monitor, cib).action !== 'ignore',
  );
  if (!effective.some(({ role }) => role === 'Promoted'))
    return misconfigured(message('promoted.no-promoted-monitor', { id }));
  if (!effective.some(({ role }) => role === null || role === 'Unpromoted' || role === 'Started')) {
    return misconfigured(message('promoted.no-unpromoted-monitor', { id }));
  }
  return null;
}
