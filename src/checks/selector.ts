import * as z from 'zod';
import type { CibResource } from '../cluster/pacemaker-state.ts';
import { formatList } from '../util/format-list.ts';
import { findAgent, isSameAgent } from './agents/index.ts';
import type { ClusterView } from './cluster-view.ts';
import {
  type HostMap,
  normalizeExportClient,
  normalizeMountSource,
  parseNetmask,
  resolveHostName,
} from './host-names.ts';
import { defineMessages, type Message } from './messages.ts';
import { parseBoolean, settingSchema } from './settings.ts';
import { type CheckResult, failed } from './verdict.ts';

/** Selects resources by agent and parameters. It never uses the ID, which the learner chooses. */
export const selectorSchema = z.strictObject({
  agent: z
    .string()
    .regex(
      /^[a-z]+(:[\w-]+)?:[\w@.-]+$/,
      'expected a resource agent name of the form CLASS:PROVIDER:TYPE or CLASS:TYPE',
    ),
  with: z.record(z.string(), settingSchema).default({}),
});

export type Selector = z.infer<typeof selectorSchema>;

/** The CIB, with the host map that resolves host names in its parameters. */
type Configuration = Pick<ClusterView, 'cib' | 'hostMap'>;

/** A parameter that lacks its wanted value. `actual` is null if the parameter is not set. */
type Mismatch = { name: string; wanted: string; actual: string | null };

const formatMismatch = ({ name, wanted, actual }: Mismatch): string =>
  actual === null
    ? `${name} is not set (it should be ${wanted})`
    : `${name} is ${actual}, not ${wanted}`;

const message = defineMessages({
  'selector.no-match': (selector: Selector) =>
    `The cluster should have ${formatSelector(selector)}, but no such resource exists.`,
  'selector.ambiguous': ({ ids: resourceIds }: { ids: string[] }) =>
    `${formatList(resourceIds)} are duplicate resources. Keep only one.`,
  'selector.wrong-parameters': ({
    id: resourceId,
    mismatches,
  }: {
    id: string;
    mismatches: Mismatch[];
  }) => `${resourceId}: ${formatList(mismatches.map(formatMismatch))}.`,
});

/**
 * Returns the primitive resources whose agent and parameters match the selector. Parameters that
 * the agent can detect by itself, such as the netmask, are not compared. A resource with a wrong
 * netmask is therefore still found.
 */
export function findResources({ cib, hostMap }: Configuration, selector: Selector): CibResource[] {
  const { agent } = selector;
  const identifying = Object.entries(selector.with).filter(
    ([name]) => !isAutoDetected(agent, name),
  );
  return cib.resources.filter(
    (resource) =>
      resource.kind === 'primitive' &&
      isSameAgent(resource.agent, agent) &&
      identifying.every(([name, value]) =>
        isSameParameter(name, value, resource.parameters[name], hostMap),
      ),
  );
}

/**
 * Returns a failed check result that says the cluster has no resource with the selector's agent and
 * parameters.
 */
export const reportNoMatch = ({ agent, with: parameters }: Selector): CheckResult =>
  failed(message('selector.no-match', { agent, with: parameters }));

/**
 * Returns the primitive resource that has the selector's agent and parameters. Returns a failed
 * check result if no resource matches or if several resources match.
 */
export function requireResource(
  view: Configuration,
  selector: Selector,
): CibResource | CheckResult {
  const matches = findResources(view, selector);
  const [resource] = matches;
  if (resource === undefined) return reportNoMatch(selector);
  if (matches.length === 1) return resource;
  return failed(message('selector.ambiguous', { ids: matches.map(({ id }) => id) }));
}

const isAutoDetected = (agent: string, name: string): boolean =>
  findAgent(agent)?.autoDetectedParameters?.includes(name) === true;

/**
 * Compares a resource's parameters with the values that the selector expects. Returns a message
 * that lists the differences, or null if there are none. An unset parameter is not a difference if
 * the agent can detect the value by itself, as with a netmask.
 */
export function findParameterMismatches(
  resource: CibResource,
  selector: Selector,
  hostMap: HostMap,
): Message | null {
  const mismatches = Object.entries(selector.with).flatMap(([name, wanted]): Mismatch[] => {
    const actual = resource.parameters[name];
    if (isSameParameter(name, wanted, actual, hostMap)) return [];
    if (actual === undefined && isAutoDetected(selector.agent, name)) return [];
    return [{ name, wanted, actual: actual ?? null }];
  });
  if (mismatches.length === 0) return null;
  return message('selector.wrong-parameters', { id: resource.id, mismatches });
}

function isSameParameter(
  name: string,
  wanted: string,
  actual: string | undefined,
  hostMap: HostMap,
): boolean {
  if (actual === undefined) return false;
  const a = normalizeParameter(name, wanted, hostMap);
  const b = normalizeParameter(name, actual, hostMap);
  return a === b || (parseBoolean(a) !== null && parseBoolean(a) === parseBoolean(b));
}

/**
 * Converts the value of a resource parameter to one canonical spelling, so that values can be
 * compared. For example, the netmask "255.255.255.0" becomes "24", and a host name becomes its IP
 * address.
 */
function normalizeParameter(name: string, value: string, hostMap: HostMap): string {
  const text = value.trim();
  if (name === 'cidr_netmask') return String(parseNetmask(text) ?? text);
  if (name === 'clientspec') return normalizeExportClient(text, hostMap);
  if (text.startsWith('/'))
    return text === '/' ? text : text.replaceAll(/\/+/g, '/').replace(/\/$/, '');
  return /^[^/:\s]+:\//.test(text)
    ? normalizeMountSource(text, hostMap)
    : resolveHostName(text, hostMap);
}

/**
 * Describes a resource selector for use in a message, such as "a resource ocf:heartbeat:IPaddr2
 * with ip=192.168.56.100".
 */
export function formatSelector(
  { agent, with: parameters }: Selector,
  article: 'a' | 'A' = 'a',
): string {
  const conditions = Object.entries(parameters).map(([name, value]) => `${name}=${value}`);
  return `${article} resource ${agent}${conditions.length === 0 ? '' : ` with ${formatList(conditions)}`}`;
}
