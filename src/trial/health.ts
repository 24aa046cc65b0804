import { getNodeNames, getReachableMachines } from '../checks/machines.ts';
import {
  describeUnmetBaseline,
  getHealthBaseline,
  type HealthBaseline,
} from '../cluster/health-baseline.ts';
import { getBusyReason } from '../cluster/idle.ts';
import { getInheritedMeta } from '../cluster/stacks/pacemaker/parse/defaults.ts';
import { parseIntervalSeconds } from '../cluster/stacks/pacemaker/parse/duration.ts';
import type { ClusterState } from '../cluster/state.ts';
import { HalabError } from '../util/errors.ts';
import { forEachMachine } from '../util/for-each-machine.ts';
import { loadShellScript } from '../util/shell-script.ts';
import type { Cluster } from './cluster-handle.ts';

/** The working cluster, to which a trial must return without any repair. */
export interface Baseline {
  readonly health: HealthBaseline;
  /** The systemd services that must run, by machine. */
  readonly units: Readonly<Record<string, readonly string[]>>;
  /** The id of each running Pacemaker resource, once for each instance. */
  readonly resources: readonly string[];
  /** In some designs, a track script always fails on the standby nodes. */
  readonly vrrpFaultCount: number;
}

/** A systemd unit or a process, which runs on the active node or on all nodes. */
export interface Service {
  readonly unit?: string | undefined;
  readonly process?: string | undefined;
  readonly on: 'active' | 'nodes';
}

/** What a cluster needs to count as healthy. */
export interface HealthCondition {
  /** Null for a cluster that has only just been set up. */
  readonly baseline: Baseline | null;
  /** A command that must succeed on every node. */
  readonly healthy: string | undefined;
  readonly services: readonly Service[];
}

/** Returns a sentence for each failed VRRP instance and track script in the lab. */
async function listVrrpFaults(
  shell: Cluster['shell'],
  units: Baseline['units'],
): Promise<string[]> {
  const names = Object.keys(units).filter((name) => units[name]?.includes('keepalived.service'));
  const script =
    loadShellScript('cluster/scripts/dump-keepalived.sh') +
    loadShellScript('trial/scripts/list-vrrp-faults.sh');
  const faults = await forEachMachine(names, async (name) => {
    const { reached, stdout, stderr } = await shell.runAsRoot(name, script);
    return reached
      ? stdout.split('\n').filter(Boolean)
      : [`halab cannot check ${name}: ${stderr}.`];
  });
  return faults.flat();
}

const listRunningResources = (state: ClusterState): string[] =>
  (getReachableMachines(state).find(({ pacemaker }) => pacemaker)?.pacemaker?.resources ?? [])
    .filter(({ active, failed }) => active && !failed)
    .map(({ id }) => id.replace(/:\d+$/, ''));

/**
 * Records what runs in a working cluster. A service that runs on only some nodes is left out,
 * because it may move.
 * @throws HalabError if a machine does not answer.
 */
export async function readBaseline({ lab, shell, observe }: Cluster): Promise<Baseline> {
  const names = lab.machines.map(({ name }) => name);
  const nodes = getNodeNames(lab.machines);
  const script = loadShellScript('trial/scripts/list-services.sh');
  const lists = await forEachMachine(names, async (name) => {
    const { exitCode, stdout, stderr } = await shell.runAsRoot(name, script, { timeoutMs: 60_000 });
    if (exitCode !== 0)
      throw new HalabError(`Cannot list the services of ${name}.`, { reason: stderr });
    return stdout.match(/\S+/g) ?? ([] as string[]);
  });
  const runsOnAllNodes = (unit: string) =>
    nodes.every((node) => lists[names.indexOf(node)]?.includes(unit));
  const units = names.map((name, index) => [
    name,
    lists[index]?.filter((unit) => !nodes.includes(name) || runsOnAllNodes(unit)),
  ]);
  const state = await observe({ extendedTimeout: true });
  return {
    health: getHealthBaseline(state),
    units: Object.fromEntries(units),
    resources: listRunningResources(state),
    vrrpFaultCount: (await listVrrpFaults(shell, Object.fromEntries(units))).length,
  };
}

/** The part of `findHealthProblem` that concerns the power, the services and `healthy`. */
async function findMachineProblem(
  { lab, engine, shell }: Cluster,
  { baseline, healthy = '', services }: HealthCondition,
  activeNodes: readonly string[],
): Promise<string | null> {
  const power = await engine.getStates();
  const problems = await Promise.all(
    lab.machines.map(async ({ name, role }) => {
      if (power[name] === 'off') return `${name} is powered off.`;
      const own = services.filter(({ on }) =>
        on === 'nodes' ? role === 'node' : activeNodes.includes(name),
      );
      const units = [...(baseline?.units[name] ?? []), ...own.flatMap(({ unit }) => unit ?? [])];
      const inputs = {
        units: units.join(' '),
        processes: own.flatMap(({ process }) => process ?? []).join('\n'),
        healthy: role === 'node' ? healthy : '',
      };
      const result = await shell.runAsRoot(
        name,
        loadShellScript('trial/scripts/check-health.sh', inputs),
      );
      return result.reached
        ? result.stdout.trim()
        : `halab cannot check ${name}: ${result.stderr}.`;
    }),
  );
  return problems.find(Boolean) ?? null;
}

/** Returns a sentence about what the cluster still lacks, or null if it is healthy and idle. */
export async function findHealthProblem(
  cluster: Cluster,
  state: ClusterState,
  condition: HealthCondition,
  activeNodes: readonly string[],
): Promise<string | null> {
  const { baseline } = condition;
  const problem = await findMachineProblem(cluster, condition, activeNodes);
  if (problem !== null) return problem;
  const vrrpFaults = await listVrrpFaults(cluster.shell, baseline?.units ?? {});
  if (vrrpFaults.length > (baseline?.vrrpFaultCount ?? 0)) return vrrpFaults.join(' ');
  return describeClusterProblem(state, baseline);
}

/** The part of `findHealthProblem` that concerns Pacemaker, Heartbeat and DRBD. */
export function describeClusterProblem(
  state: ClusterState,
  baseline: Baseline | null,
): string | null {
  const problem =
    (baseline && describeUnmetBaseline(baseline.health, state)) ?? getBusyReason(state);
  if (problem !== null) return problem;
  for (const { name, drbd } of getReachableMachines(state))
    for (const { disk } of drbd.flatMap(({ volumes }) => volumes))
      if (disk !== 'UpToDate') return `A DRBD disk of ${name} is ${disk}.`;
  const running = listRunningResources(state);
  const count = (ids: readonly string[], id: string) => ids.filter((other) => other === id).length;
  const missing = baseline?.resources.find(
    (id, _, before) => count(running, id) < count(before, id),
  );
  return missing === undefined ? null : `The resource ${missing} runs on fewer nodes than before.`;
}

/**
 * Returns the longest `failure-timeout` of the failures that ban a resource from a node, or 0 if
 * there is no such failure or it never expires (Pacemaker Explained, "Handling Resource Failure").
 */
export function getBanSeconds(state: ClusterState): number {
  const timeouts = getReachableMachines(state).flatMap(({ pacemaker, cib }) =>
    (pacemaker?.failCounts ?? []).map(({ resource: id, count }) => {
      const resource = cib?.resources.find((candidate) => candidate.id === id);
      if (cib === null || resource === undefined) return 0;
      const meta = {
        ...cib.resourceDefaults,
        ...getInheritedMeta(resource, cib.resources),
        ...resource.meta,
      };
      if (count < (Number(meta['migration-threshold']) || Number.POSITIVE_INFINITY)) return 0;
      return parseIntervalSeconds(meta['failure-timeout'] ?? '') ?? 0;
    }),
  );
  return Math.max(0, ...timeouts);
}
