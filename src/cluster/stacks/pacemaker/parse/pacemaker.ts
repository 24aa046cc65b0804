import type {
  Ban,
  FailCount,
  Failure,
  PacemakerNode,
  PacemakerStatus,
  RunningResource,
} from '../../../pacemaker-state.ts';
import { normalizeRole } from './role.ts';
import { parseScore } from './score.ts';
import { findChild, findChildren, parseXml, readBoolean, type XmlElement } from './xml.ts';

/**
 * Parses the output of `crm_mon --output-as=xml --inactive`. The result lacks the state of the
 * designated controller (DC) and the fencing history, because halab reads those with other tools:
 * see `parseControllerState` and `parseFencings`.
 * @throws With the tool's error message if the tool reports a failure.
 */
export function parseCrmMon(text: string): Omit<PacemakerStatus, 'dcState' | 'fencings'> {
  const result = parseResult('crm_mon', text);
  const dc = findChild(findChild(result, 'summary'), 'current_dc');
  const present = dc !== undefined && readBoolean(dc, 'present');
  return {
    version: dc?.attributes.version ?? '',
    dc: present ? (dc.attributes.name ?? null) : null,
    quorate: dc !== undefined && readBoolean(dc, 'with_quorum'),
    options: findChild(findChild(result, 'summary'), 'cluster_options')?.attributes ?? {},
    nodes: findChildren(findChild(result, 'nodes'), 'node').map(parseNode),
    resources: parseInstances(findChild(result, 'resources'), []),
    bans: findChildren(findChild(result, 'bans'), 'ban').map(parseBan),
    failures: findChildren(findChild(result, 'failures'), 'failure').map(parseFailure),
    failCounts: findChildren(findChild(result, 'node_history'), 'node').flatMap(parseFailCounts),
  };
}

/**
 * Returns the controller state, such as "S_IDLE", from the output of `crmadmin --output-as=xml
 * --status NODE`. Returns null if the output has no state.
 * @throws With the tool's error message if the tool reports a failure.
 */
export function parseControllerState(text: string): string | null {
  return findChild(parseResult('crmadmin', text), 'crmd')?.attributes.state ?? null;
}

/**
 * Parses the XML output of a Pacemaker tool and returns the root element.
 * @throws With the tool's error message if the `status` element reports a failure.
 */
export function parseResult(tool: string, text: string): XmlElement {
  const result = parseXml(text);
  const status = findChild(result, 'status');
  if (status === undefined) throw new Error(`the XML output of ${tool} has no <status> element`);
  if (status.attributes.code !== '0') {
    const message = status.attributes.message ?? `status ${status.attributes.code}`;
    throw new Error(`${tool}: ${message}`);
  }
  return result;
}

function parseNode(node: XmlElement): PacemakerNode {
  return {
    name: node.attributes.name ?? '',
    online: readBoolean(node, 'online'),
    standby: readBoolean(node, 'standby') || readBoolean(node, 'standby_onfail'),
    maintenance: readBoolean(node, 'maintenance'),
    pending: readBoolean(node, 'pending'),
    unclean: readBoolean(node, 'unclean'),
  };
}

type Parents = RunningResource['parents'];

/**
 * Returns all resource instances inside an element of crm_mon's XML output, including the instances
 * in groups, clones and bundles.
 */
export function parseInstances(
  element: XmlElement | undefined,
  parents: Parents,
): RunningResource[] {
  return (element?.children ?? []).flatMap((child) => {
    const id = child.attributes.id ?? '';
    switch (child.name) {
      case 'resource':
        return [parseInstance(child, parents)];
      case 'group':
      case 'clone':
      case 'bundle':
        return parseInstances(child, [{ id, kind: child.name }, ...parents]);
      case 'replica':
        return parseInstances(child, parents);
      default:
        return [];
    }
  });
}

function parseInstance(resource: XmlElement, parents: Parents): RunningResource {
  const { id = '', resource_agent: agent = '', target_role: target, pending } = resource.attributes;
  return {
    id,
    agent,
    role: normalizeRole(resource.attributes.role ?? ''),
    targetRole: target === undefined ? null : normalizeRole(target),
    active: readBoolean(resource, 'active'),
    pending: pending ?? null,
    managed: readBoolean(resource, 'managed', true),
    maintenance: readBoolean(resource, 'maintenance'),
    failed: readBoolean(resource, 'failed'),
    blocked: readBoolean(resource, 'blocked'),
    // Newer Pacemaker versions call this attribute "removed".
    orphaned: readBoolean(resource, 'orphaned') || readBoolean(resource, 'removed'),
    nodes: findChildren(resource, 'node').map((node) => node.attributes.name ?? ''),
    parents,
  };
}

function parseBan(ban: XmlElement): Ban {
  return {
    id: ban.attributes.id ?? '',
    resource: ban.attributes.resource ?? '',
    node: ban.attributes.node ?? '',
    weight: parseScore(ban.attributes.weight),
    promotedOnly: readBoolean(ban, 'promoted-only') || readBoolean(ban, 'master_only'),
  };
}

function parseFailure(failure: XmlElement): Failure {
  const { op_key: key = '', id = '', task = '', node = '' } = failure.attributes;
  return {
    // An operation key has the form RESOURCE_TASK_INTERVAL.
    resource: (key || id).replace(new RegExp(`_${task || '[a-z-]+'}_\\d+$`), ''),
    operation: task,
    node,
    exitStatus: failure.attributes.exitstatus ?? '',
    exitReason: failure.attributes.exitreason ?? '',
    timedOut: failure.attributes.status?.toLowerCase() === 'timed out',
  };
}

function parseFailCounts(node: XmlElement): FailCount[] {
  return findChildren(node, 'resource_history').flatMap((history) => {
    const count = parseScore(history.attributes['fail-count']);
    if (count === 0) return [];
    return [{ resource: history.attributes.id ?? '', node: node.attributes.name ?? '', count }];
  });
}
