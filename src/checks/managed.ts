import * as z from 'zod';
import { formatList } from '../util/format-list.ts';
import { definePacemakerCheck } from './check.ts';
import { isInMaintenanceMode } from './cluster-options.ts';
import { type ClusterView, getActiveNodes, getInstances } from './cluster-view.ts';
import { defineMessages, type Message, type Strings, withRelated } from './messages.ts';
import { formatSelector, requireResource, selectorSchema } from './selector.ts';
import { failed, isCheckResult, misconfigured, passed } from './verdict.ts';

const schema = selectorSchema.extend({
  is: z.boolean(),
  role: z.enum(['Started', 'Stopped']).optional(),
});

const message = defineMessages({
  'managed.expected': (spec: z.infer<typeof schema>) =>
    `The cluster ${spec.is ? 'manages' : 'does not manage'} ${formatSelector(spec)}${spec.role === undefined ? '' : `, and reports it as ${spec.role.toLowerCase()}`}`,
  'managed.managed': ({ id: resourceId }: Strings<'id'>) => `${resourceId} is managed.`,
  'managed.still-managed': ({ id: resourceId }: Strings<'id'>) =>
    `${resourceId} should be unmanaged, but the cluster still manages it and would react if it failed.`,
  'managed.role': ({ id: resourceId, nodes }: { id: string; nodes: string[] }) =>
    `The cluster reports ${resourceId} as ${nodes.length > 0 ? `started on ${formatList(nodes)}` : 'stopped'}.`,
  'managed.wrong-role': ({ id: resourceId, nodes }: { id: string; nodes: string[] }) =>
    nodes.length > 0
      ? `The cluster reports ${resourceId} as started on ${formatList(nodes)}, but it should be stopped.`
      : `The cluster reports ${resourceId} as stopped, but it should be started.`,
  'managed.required': ({ id: resourceId }: Strings<'id'>) =>
    `The cluster should manage ${resourceId}, but does not.`,
  'managed.cluster-maintenance': () =>
    'The whole cluster is in maintenance mode, so it manages no resources.',
  'managed.node-maintenance': ({ id: resourceId, node }: Strings<'id' | 'node'>) =>
    `${resourceId} is in maintenance mode because its node, ${node}, is in maintenance mode.`,
  'managed.maintenance': ({ id: resourceId }: Strings<'id'>) =>
    `${resourceId} is in maintenance mode.`,
  'managed.unmanaged': ({ id: resourceId }: Strings<'id'>) =>
    `${resourceId} is unmanaged (is-managed=false).`,
});

/** Checks whether the cluster manages a resource and, optionally, which role it reports for it. */
export const managedCheck = definePacemakerCheck(schema, {
  describe: (spec) => message('managed.expected', spec),
  evaluate(spec, view) {
    const resource = requireResource(view, spec);
    if (isCheckResult(resource)) return resource;
    const { id } = resource;
    const unmanaged = findUnmanagedReason(id, view);
    if (spec.is && unmanaged !== null)
      return withRelated(failed(message('managed.required', { id })), unmanaged);
    if (!spec.is && unmanaged === null)
      return misconfigured(message('managed.still-managed', { id }));
    const nodes = getActiveNodes(view.status, id);
    const role = message('managed.role', { id, nodes });
    const actualRole = nodes.length > 0 ? 'Started' : 'Stopped';
    if (spec.role !== undefined && spec.role !== actualRole)
      return failed(message('managed.wrong-role', { id, nodes }));
    return withRelated(passed(unmanaged ?? message('managed.managed', { id })), role);
  },
});

/**
 * Returns the reason why Pacemaker does not manage a resource, such as maintenance mode or
 * is-managed=false. Returns null if the resource is managed.
 */
function findUnmanagedReason(id: string, { cib, status }: ClusterView): Message | null {
  if (isInMaintenanceMode(cib)) return message('managed.cluster-maintenance');
  for (const { managed, maintenance, nodes } of getInstances(status, id)) {
    const node = status.nodes.find(
      (candidate) => candidate.maintenance && nodes.includes(candidate.name),
    );
    if (node !== undefined) return message('managed.node-maintenance', { id, node: node.name });
    if (maintenance) return message('managed.maintenance', { id });
    if (!managed) return message('managed.unmanaged', { id });
  }
  return null;
}
