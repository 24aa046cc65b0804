import type { ReachableMachine } from '../../cluster/state.ts';
import { getAgentUnits } from '../agents/index.ts';
import { isCloned } from '../cluster-view.ts';
import { defineMessages, type Strings } from '../messages.ts';
import { loadScriptCommand } from '../script-command.ts';
import { type CheckResult, misconfigured } from '../verdict.ts';
import {
  type Cluster,
  type Condition,
  createStateCondition,
  listNodeFailures,
  listSharedDrbdResources,
  type PacemakerCluster,
  splitLines,
  summarizeResult,
} from './condition.ts';
import { type ClusterMount, listActiveResources, listClusterMounts } from './resources.ts';

type NodeUnit = Strings<'node' | 'unit'>;

const message = defineMessages({
  'failover.in-fstab': ({ node, directory }: Strings<'node' | 'directory'>) =>
    `/etc/fstab on ${node} mounts ${directory} at boot, but only the cluster may mount that file system. Remove the entry, or add the option "noauto".`,
  'failover.starts-at-boot': ({ node, unit }: NodeUnit) =>
    `${unit} is enabled on ${node}, so it would start at boot outside the cluster's control. Disable the unit.`,
  'failover.not-at-boot': ({ node, unit }: NodeUnit) =>
    `${unit} would not start after a reboot of ${node}, although the cluster relies on it. Enable the unit, without --runtime.`,
  'failover.boot-differs': ({ node, other, unit }: NodeUnit & Strings<'other'>) =>
    `${unit} starts at boot on ${other} but not on ${node}, so ${node} would not rejoin after a reboot.`,
  'failover.drbd-module-blocked': ({ node, output }: Strings<'node' | 'output'>) =>
    `${node} could not load the DRBD kernel module after a reboot. modprobe reports: ${output}.`,
  'failover.drbd-config-invalid': ({ node, error }: Strings<'node' | 'error'>) =>
    `DRBD could not be started again on ${node}, because drbdadm rejects its configuration: ${error}.`,
  'failover.drbd-config-differs': ({ node, resource }: Strings<'node' | 'resource'>) =>
    `On ${node}, the running DRBD resource ${resource} differs from its configuration file, so a reboot would change it. Run "sudo drbdadm --dry-run adjust ${resource}" there to see the difference.`,
  'failover.corosync-conf-invalid': ({ node, error }: Strings<'node' | 'error'>) =>
    `Corosync could not be started again on ${node}: ${error}.`,
  'failover.corosync-conf-differs': ({ node, other, key }: Strings<'node' | 'other' | 'key'>) =>
    `Corosync's setting "${key}" differs between the files on ${node} and ${other}, so the nodes might not form the same cluster after a reboot.`,
  'failover.quorum-not-saved': ({ node, setting }: Strings<'node' | 'setting'>) =>
    `The running Corosync on ${node} and its corosync.conf disagree about "${setting}", so a reboot would change how quorum is decided.`,
});

/** The files on disk must give the same cluster after a reboot of any node. */
export function listRebootConditions(cluster: PacemakerCluster): Condition[] {
  const { view, nodes } = cluster;
  const managedUnits = listActiveResources(view)
    // A cloned service may start at boot, because it runs everywhere. DRBD must not.
    .filter((resource) => !isCloned(view.cib, resource.id) || resource.agent === 'ocf:linbit:drbd')
    .flatMap(({ agent, parameters }) => getAgentUnits(agent, parameters));
  return [
    ...listCorosyncConditions(cluster),
    ...nodes.map((node) => createStateCondition(checkQuorumIsSaved(node))),
    ...listBootConditions(cluster, listClusterMounts(view), managedUnits),
  ];
}

/**
 * Lists the conditions for a safe reboot that apply to both Pacemaker and Heartbeat.
 * @param managedUnits The systemd units that only the cluster may start.
 */
export const listBootConditions = (
  cluster: Cluster,
  mounts: readonly ClusterMount[],
  managedUnits: readonly string[],
): Condition[] =>
  cluster.nodes.flatMap((node) => [
    createStateCondition(checkClusterUnitsStartAtBoot(node, cluster)),
    ...(mounts.length === 0 ? [] : [createFstabCondition(node.name, mounts)]),
    ...(managedUnits.length === 0 ? [] : [createManagedUnitsCondition(node.name, managedUnits)]),
    ...listSharedDrbdResources(cluster)
      .filter((shared) => shared.node === node.name)
      .flatMap(({ resource }) => [
        createDrbdConfigCondition(node.name, resource.name),
        createDrbdModuleCondition(node.name),
      ]),
  ]);

/**
 * Checks the units that the cluster relies on. An administrator may choose to start the cluster by
 * hand, but must then do so on every node. Helpers that are running must be enabled.
 */
function checkClusterUnitsStartAtBoot(
  { name: node, units }: ReachableMachine,
  { nodes }: Cluster,
): CheckResult | null {
  for (const unit of ['pacemaker.service', 'heartbeat.service']) {
    const other = nodes.find((candidate) => candidate.units[unit]?.enabled === 'enabled')?.name;
    if (other !== undefined && units[unit]?.enabled !== 'enabled')
      return misconfigured(message('failover.boot-differs', { node, other, unit }));
  }
  const unit = ['corosync-qdevice.service', 'sbd.service'].find(
    (name) => units[name]?.active === 'active' && units[name].enabled !== 'enabled',
  );
  return unit === undefined ? null : misconfigured(message('failover.not-at-boot', { node, unit }));
}

const createFstabCondition = (node: string, mounts: readonly ClusterMount[]): Condition => ({
  // --evaluate resolves UUID= and LABEL= to device names.
  queries: [{ machine: node, run: 'findmnt --fstab --evaluate -rno SOURCE,TARGET,OPTIONS' }],
  evaluate({ output }) {
    for (const line of splitLines(output)) {
      const [source, directory = '', options = ''] = line.split(' ');
      const isManaged = mounts.some(
        (mount) =>
          mount.directory === directory.replace(/(.)\/+$/, '$1') ||
          // An NFS export can safely be mounted a second time. A block device cannot.
          (mount.device === source && source.startsWith('/dev/')),
      );
      const optionList = options.split(',');
      const isAutomatic =
        !optionList.includes('noauto') || optionList.includes('x-systemd.automount');
      if (isManaged && isAutomatic)
        return misconfigured(message('failover.in-fstab', { node, directory }));
    }
    return null;
  },
});

const createManagedUnitsCondition = (node: string, units: readonly string[]): Condition => ({
  queries: [
    {
      machine: node,
      run: `find /etc/systemd/system/*.{wants,requires}/ -type l ! -lname /dev/null -printf '%f\\n' 2> /dev/null`,
    },
  ],
  evaluate({ output }) {
    const unit = splitLines(output).find((name) => units.includes(name));
    return unit === undefined
      ? null
      : misconfigured(message('failover.starts-at-boot', { node, unit }));
  },
});

const createDrbdModuleCondition = (node: string): Condition => ({
  queries: [{ machine: node, run: 'modprobe --show-depends drbd | tail -n 1' }],
  // An "install" rule in modprobe.d replaces the loading of the module with its own command.
  evaluate: (result) =>
    /^(insmod|builtin) |modprobe .*(--ignore-install|-i) /.test(result.output)
      ? null
      : misconfigured(
          message('failover.drbd-module-blocked', { node, output: summarizeResult(result) }),
        ),
});

const createDrbdConfigCondition = (node: string, resource: string): Condition => ({
  queries: [{ machine: node, run: loadScriptCommand('compare-drbd-config.sh', { resource }) }],
  evaluate(result) {
    if (result.exitCode !== 0)
      return misconfigured(
        message('failover.drbd-config-invalid', { node, error: summarizeResult(result) }),
      );
    return /^drbd(setup|meta)/m.test(result.output)
      ? misconfigured(message('failover.drbd-config-differs', { node, resource }))
      : null;
  },
});

function listCorosyncConditions(cluster: Cluster): Condition[] {
  const run = loadScriptCommand('read-corosync-settings.sh');
  return listNodeFailures(cluster).map(({ failed: { name: node }, survivor: { name: other } }) => ({
    queries: [node, other].map((machine) => ({ machine, run })),
    evaluate(own, others) {
      if (own.exitCode !== 0)
        return misconfigured(
          message('failover.corosync-conf-invalid', { node, error: summarizeResult(own) }),
        );
      // The other node has its own condition, which reports that error.
      if (others.exitCode !== 0) return null;
      const present = splitLines(others.output);
      const [key] =
        splitLines(own.output)
          .find((line) => !present.includes(line))
          ?.split('=') ?? [];
      return key === undefined
        ? null
        : misconfigured(message('failover.corosync-conf-differs', { node, other, key }));
    },
  }));
}

/** Compares the quorum settings of the running Corosync with those in corosync.conf. */
function checkQuorumIsSaved({
  name: node,
  corosync,
  corosyncConf,
}: ReachableMachine): CheckResult | null {
  if (corosync === null || corosyncConf === null) return null;
  const settings = [
    { setting: 'two_node', flag: '2Node', isInFile: corosyncConf.twoNode },
    { setting: 'quorum.device', flag: 'Qdevice', isInFile: corosyncConf.device !== null },
  ];
  const changed = settings.find(({ flag, isInFile }) => corosync.flags.includes(flag) !== isInFile);
  return changed === undefined
    ? null
    : misconfigured(message('failover.quorum-not-saved', { node, setting: changed.setting }));
}
