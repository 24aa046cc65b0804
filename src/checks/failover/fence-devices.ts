import type { Cib, CibResource } from '../../cluster/pacemaker-state.ts';
import { parseDurationSeconds } from '../../cluster/stacks/pacemaker/parse/duration.ts';
import { findChildren, parseXml } from '../../cluster/stacks/pacemaker/parse/xml.ts';
import { formatList } from '../../util/format-list.ts';
import { shellQuote } from '../../util/quote.ts';
import {
  findFenceAgentDefect,
  findHarmlessAction,
  isFenceAgent,
  isSelfFencing,
  parseHostMap,
  usesReservations,
} from '../agents/fencing.ts';
import { defineMessages, type Strings } from '../messages.ts';
import { testPattern } from '../pattern.ts';
import { type CheckResult, failed, misconfigured } from '../verdict.ts';
import {
  type Condition,
  listNodeFailures,
  type PacemakerCluster,
  type QueryResult,
  splitLines,
  summarizeResult,
} from './condition.ts';

type Attempt = Strings<'node' | 'by'>;
type DevicePlug = Strings<'id' | 'node' | 'plug'>;

const message = defineMessages({
  'failover.no-fence-device': ({ node, by: survivor }: Attempt) =>
    `${survivor} has no fence device that it could use to fence ${node}. Run "sudo stonith_admin --list ${node}" on ${survivor} to see its devices.`,
  'failover.level-unusable': ({
    node,
    by: survivor,
    level,
    id,
  }: Attempt & Strings<'level' | 'id'>) =>
    `Fencing level ${level} of ${node} needs the device ${id}, but ${survivor} has no such device that can fence ${node}.`,
  'failover.level-harmless': ({ node, ids: deviceIds }: { node: string; ids: string[] }) =>
    `Pacemaker could consider ${node} fenced after using only ${formatList(deviceIds)}, which cannot be relied on to power a node off. Check the agent and pcmk_reboot_action.`,
  'failover.device-not-responding': ({ id, by: survivor, error }: Strings<'id' | 'by' | 'error'>) =>
    `The fence device ${id} did not list its plugs when ${survivor} queried it: ${error}.`,
  'failover.no-plug': ({ id, node }: Strings<'id' | 'node'>) =>
    `The fence device ${id} would not be told to fence ${node}, because pcmk_host_argument names no parameter that selects a plug.`,
  'failover.unknown-plug': ({ id, node, plug, plugs }: DevicePlug & { plugs: string[] }) =>
    `To fence ${node}, Pacemaker would ask the fence device ${id} for the plug "${plug}", but the device only knows ${formatList(plugs)}. Map the node names to these plugs in pcmk_host_map.`,
  'failover.wrong-plug': ({ id, node, plug, owner }: DevicePlug & Strings<'owner'>) =>
    `To fence ${node}, Pacemaker would ask the fence device ${id} for the plug "${plug}", but that plug belongs to ${owner}. Check pcmk_host_map.`,
  'failover.delay-too-long': ({
    id,
    delaySeconds,
    timeoutSeconds,
  }: Strings<'id'> & Record<'delaySeconds' | 'timeoutSeconds', number>) =>
    `The fence device ${id} has delay=${delaySeconds}, but Pacemaker stops its agent after ${timeoutSeconds} s, so fencing would time out.`,
});

/** The default of the cluster property stonith-timeout (pacemaker-controld(7)). */
const DEFAULT_FENCING_TIMEOUT_SECONDS = 60;

/** The engine puts each VM's UUID on its kernel command line, because ARM guests lack DMI data. */
const READ_UUID = "grep -oP '(?<=halab.uuid=)[^ ]+' /proc/cmdline";
const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/** The exit code of `READ_LEVELS` if the cluster has no fencing levels (CRM_EX_NOSUCH). */
const NO_LEVELS_EXIT_CODE = 105;
const READ_LEVELS = 'cibadmin --query --scope fencing-topology';

/**
 * Each node must have working devices to fence each other node, and those devices must control the
 * right plugs. The commands only list devices and plugs, so no node is fenced.
 */
export function listFenceDeviceConditions(cluster: PacemakerCluster): Condition[] {
  const { cib } = cluster.view;
  const devices = cib.resources.filter(({ agent }) => isFenceAgent(agent));
  const withPlugs = devices.filter(
    ({ agent }) =>
      !isSelfFencing(agent) && !usesReservations(agent) && findFenceAgentDefect(agent) === null,
  );
  return listNodeFailures(cluster).flatMap(({ failed: { name: node }, survivor: { name: by } }) => {
    const usageQueries = [
      { machine: by, run: `stonith_admin --list ${shellQuote(node)}` },
      { machine: by, run: READ_LEVELS },
    ];
    const levelCondition: Condition = {
      queries: usageQueries,
      evaluate: (usable, topology) => checkLevels({ node, by }, usable, topology, cib),
    };
    const plugConditions = withPlugs.map(
      (device): Condition => ({
        queries: [
          ...usageQueries,
          // The fencer runs the query, so it cannot collide with the monitor on a serial line.
          { machine: by, run: `stonith_admin --list-targets ${shellQuote(device.id)}` },
          ...cluster.nodes.map(({ name }) => ({ machine: name, run: READ_UUID })),
        ],
        evaluate(usable, topology, targets, ...uuids) {
          const levels = getLevels(node, usable, topology, cib);
          if (!levels.some(({ ids }) => ids.includes(device.id))) return null;
          const nodesByUuid = new Map(
            cluster.nodes.map(({ name }, index) => [uuids[index]?.output.trim() ?? '', name]),
          );
          return checkPlugs(device, { node, by }, targets, nodesByUuid) ?? checkDelay(device, cib);
        },
      }),
    );
    return [levelCondition, ...plugConditions];
  });
}

/** Devices that must all succeed for a node to count as fenced. */
interface Level {
  readonly index: string;
  readonly ids: readonly string[];
}

/**
 * Returns the devices that can fence a node, given the output of `stonith_admin --list`.
 * @throws If the command failed.
 */
function getUsableDevices(node: string, result: QueryResult, cib: Cib): string[] {
  if (result.exitCode !== 0) throw new Error(summarizeResult(result));
  // The other line is the count, such as "1 fence device found".
  const listed = splitLines(result.output).filter((line) => !line.includes(' '));
  return reliesOnWatchdog(node, cib) ? [...listed, 'watchdog'] : listed;
}

/**
 * Returns true if Pacemaker would wait for a node's watchdog to reset it. The other nodes do not
 * list the device "watchdog", because only the target itself runs it.
 */
function reliesOnWatchdog(node: string, { properties, resources }: Cib): boolean {
  if (Number.parseInt(properties['stonith-watchdog-timeout'] ?? '0', 10) === 0) return false;
  const targets = resources.find(({ id }) => id === 'watchdog')?.parameters.pcmk_host_list;
  return targets === undefined || targets.split(/[\s,;]+/).includes(node);
}

/**
 * Returns the ways in which Pacemaker may fence a node: its fencing levels or, if it has none, each
 * usable device by itself (Pacemaker Explained, "Fencing Topologies").
 * @throws If a command failed.
 */
function getLevels(node: string, usable: QueryResult, topology: QueryResult, cib: Cib): Level[] {
  if (![0, NO_LEVELS_EXIT_CODE].includes(topology.exitCode))
    throw new Error(summarizeResult(topology));
  const levels = (
    topology.exitCode === 0 ? findChildren(parseXml(topology.output), 'fencing-level') : []
  )
    .map(({ attributes }) => attributes)
    .filter((level) => isLevelForNode(level, node, cib))
    .map(({ index = '', devices = '' }) => ({ index, ids: devices.split(/[, ]+/) }));
  return levels.length > 0
    ? levels
    : getUsableDevices(node, usable, cib).map((id) => ({ index: '', ids: [id] }));
}

function isLevelForNode(level: Readonly<Record<string, string>>, node: string, cib: Cib): boolean {
  const { target, 'target-pattern': pattern, 'target-attribute': attribute = '' } = level;
  if (target !== undefined) return target.toLowerCase() === node.toLowerCase();
  if (pattern !== undefined) return testPattern(pattern, node) === true;
  return cib.nodeAttributes[node]?.[attribute] === level['target-value'];
}

/** Checks that there is a level, and that each level can be used and would power the node off. */
function checkLevels(
  attempt: Attempt,
  usable: QueryResult,
  topology: QueryResult,
  cib: Cib,
): CheckResult | null {
  const { node } = attempt;
  const levels = getLevels(node, usable, topology, cib);
  if (levels.length === 0) return failed(message('failover.no-fence-device', attempt));
  const usableIds = getUsableDevices(node, usable, cib);
  const isUnreliable = (id: string): boolean => {
    const { agent = '', parameters = {} } = cib.resources.find((device) => device.id === id) ?? {};
    return findFenceAgentDefect(agent) !== null || findHarmlessAction(parameters) !== undefined;
  };
  for (const { index: level, ids } of levels) {
    const id = ids.find((candidate) => !usableIds.includes(candidate));
    if (id !== undefined)
      return failed(message('failover.level-unusable', { ...attempt, level, id }));
    if (ids.every(isUnreliable))
      return misconfigured(message('failover.level-harmless', { node, ids: [...ids] }));
  }
  return null;
}

/**
 * Returns the plugs that Pacemaker would pass to a device's agent. A fixed `plug` or `port`
 * parameter takes precedence over pcmk_host_map (3.0.0: lib/fencing/st_actions.c, make_args).
 */
function getPlugs({ parameters }: CibResource, node: string): string[] {
  const { plug, port, pcmk_host_argument: argument = 'plug' } = parameters;
  const fixed = [plug, port].find((value) => value !== undefined && value !== 'dynamic');
  if (fixed !== undefined) return fixed.split(',');
  // "domain" is fence_virt's older name for the plug.
  if (!['plug', 'port', 'domain'].includes(argument)) return [];
  return (parseHostMap(parameters).get(node.toLowerCase()) ?? node).split(',');
}

/**
 * Checks that a device has the plugs that Pacemaker would use for a node. If the device lists a
 * UUID after a plug's name, as fence_virt does, that UUID must be the node's.
 */
function checkPlugs(
  device: CibResource,
  { node, by }: Attempt,
  targets: QueryResult,
  nodesByUuid: ReadonlyMap<string, string>,
): CheckResult | null {
  const { id } = device;
  const listed = splitLines(targets.output).filter((line) => !line.includes(' '));
  if (targets.exitCode !== 0 || listed.length === 0)
    return failed(
      message('failover.device-not-responding', { id, by, error: summarizeResult(targets) }),
    );
  const plugs = getPlugs(device, node);
  if (plugs.length === 0) return misconfigured(message('failover.no-plug', { id, node }));
  for (const plug of plugs) {
    const index = listed.indexOf(plug);
    if (index === -1) {
      const names = listed.filter((name) => !UUID.test(name));
      return misconfigured(message('failover.unknown-plug', { id, node, plug, plugs: names }));
    }
    const uuid = UUID.test(plug) ? plug : (listed[index + 1] ?? '');
    // Not every device lists UUIDs.
    const hasAllUuids = [uuid, ...nodesByUuid.keys()].every((text) => UUID.test(text));
    const owner = nodesByUuid.get(uuid) ?? (hasAllUuids ? 'another VM' : node);
    if (owner !== node)
      return misconfigured(message('failover.wrong-plug', { id, node, plug, owner }));
  }
  return null;
}

/**
 * Checks that the agent's own `delay` ends before the agent times out. Pacemaker's delays
 * (pcmk_delay_base, pcmk_delay_max and priority-fencing-delay) need no check, because the fencer
 * adds them to the timeout (3.0.0: daemons/fenced/fenced_remote.c, get_device_timeout).
 */
function checkDelay({ id, parameters }: CibResource, { properties }: Cib): CheckResult | null {
  const action = properties['stonith-action'] === 'off' ? 'off' : 'reboot';
  const timeout = parameters[`pcmk_${action}_timeout`] ?? properties['stonith-timeout'] ?? '';
  const timeoutSeconds = parseDurationSeconds(timeout) || DEFAULT_FENCING_TIMEOUT_SECONDS;
  const delaySeconds = Number.parseInt(parameters.delay ?? '0', 10);
  return delaySeconds >= timeoutSeconds
    ? misconfigured(message('failover.delay-too-long', { id, delaySeconds, timeoutSeconds }))
    : null;
}
