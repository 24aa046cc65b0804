import type { Cib } from '../cluster/pacemaker-state.ts';
import type { ReachableMachine } from '../cluster/state.ts';
import { formatList } from '../util/format-list.ts';
import { isFenceAgent } from './agents/fencing.ts';
import { getAgentUnits } from './agents/index.ts';
import { isFencingEnabled, isInMaintenanceMode } from './cluster-options.ts';
import { type ClusterView, getClusterView } from './cluster-view.ts';
import { type CheckContext, getReachableMachines, getReachableNodes } from './machines.ts';
import { isCheckResult } from './verdict.ts';

/**
 * Finds common cluster configuration mistakes, such as disabled fencing. The search is the same for
 * every lesson. halab shows the mistakes next to a failed check, because they may explain the
 * failure.
 * @returns One message for each mistake. The message says what is wrong, why it matters and what to
 * do.
 */
export function findCommonMistakes(context: CheckContext): string[] {
  const nodes = getReachableNodes(context);
  const view = getClusterView(context);
  const inConfiguration = isCheckResult(view)
    ? []
    : [
        ...findDisabledFencing(view, nodes),
        ...findIgnoredQuorum(view.cib),
        ...findMaintenanceMode(view.cib),
        ...findMoveConstraints(view.cib),
        ...findUnitsEnabledAtBoot(view.cib, nodes),
      ];
  return [
    ...inConfiguration,
    ...findCompetingStacks(nodes),
    ...findLoopbackNfsMounts(getReachableMachines(context.state)),
    ...findUnsyncedDrbd(nodes),
  ];
}

/**
 * Returns a warning for each node that runs both Heartbeat and Corosync. The two cluster stacks do
 * not coordinate, so they may compete for the same resources.
 */
const findCompetingStacks = (nodes: readonly ReachableMachine[]): string[] =>
  nodes
    .filter(({ units }) =>
      ['heartbeat.service', 'corosync.service'].every((unit) => units[unit]?.active === 'active'),
    )
    .map(
      ({ name }) =>
        `Corosync and Heartbeat are both running on ${name}, and they may compete for the same resources. Stop the one that this course does not use, with "systemctl disable --now pacemaker corosync" or "systemctl disable --now heartbeat".`,
    );

/**
 * Returns a warning if fencing is disabled (stonith-enabled=false) although a fence device or SBD
 * is set up. A cluster that has neither gets no warning, because the first lessons run without
 * fencing.
 */
function findDisabledFencing(
  { cib, status }: ClusterView,
  nodes: readonly ReachableMachine[],
): string[] {
  if (isFencingEnabled(cib, status)) return [];
  const device = cib.resources.find(({ agent }) => isFenceAgent(agent));
  const isSbdRunning = nodes.some(({ units }) => units['sbd.service']?.active === 'active');
  if (device === undefined && !isSbdRunning) return [];
  const available =
    device === undefined ? 'SBD is running' : `the fence device ${device.id} exists`;
  return [
    `Fencing is disabled (stonith-enabled is false) although ${available}. The cluster assumes that an unresponsive node is off, so two nodes may write data. Enable fencing with "crm_attribute --name stonith-enabled --update true".`,
  ];
}

/**
 * Returns a warning if no-quorum-policy is set to "ignore". Otherwise, returns an empty list. A
 * two-node cluster should use Corosync's two_node option instead (see Pacemaker Explained).
 */
function findIgnoredQuorum({ properties }: Cib): string[] {
  if (properties['no-quorum-policy'] !== 'ignore') return [];
  return [
    'no-quorum-policy is set to "ignore", so a partition without quorum keeps running resources. A two-node cluster should use the two_node option in corosync.conf instead. Remove the policy with "crm_attribute --name no-quorum-policy --delete".',
  ];
}

/**
 * Returns a warning if the whole cluster is in maintenance mode. Otherwise, returns an empty list.
 * Pacemaker does not start, stop or monitor resources in that mode.
 */
function findMaintenanceMode(cib: Cib): string[] {
  if (!isInMaintenanceMode(cib)) return [];
  return [
    'The whole cluster is in maintenance mode: nothing is started, stopped or monitored, and crm_mon may show stale information. Leave maintenance mode with "crm_attribute --name maintenance-mode --delete".',
  ];
}

function findMoveConstraints({ constraints }: Cib): string[] {
  return constraints
    .filter(({ id }) => /^cli-(ban|prefer)-/.test(id))
    .map(
      ({ id, attributes: { rsc = '' } }) =>
        `The constraint ${id} is left over from a manual move, and restricts where ${rsc} can run. Remove it with "crm_resource --clear --resource ${rsc}".`,
    );
}

/**
 * Returns a warning for each systemd unit that starts at boot although the cluster manages the same
 * service. The service would run twice after a reboot.
 */
function findUnitsEnabledAtBoot({ resources }: Cib, nodes: readonly ReachableMachine[]): string[] {
  return resources.flatMap(({ id, agent, parameters }) =>
    getAgentUnits(agent, parameters).flatMap((unit) => {
      const enabledOn = nodes
        .filter(({ units }) => units[unit]?.enabled === 'enabled')
        .map(({ name }) => name);
      if (enabledOn.length === 0) return [];
      return [
        `${unit} starts at boot on ${formatList(enabledOn)}, but the cluster resource ${id} runs the same service. The service would run twice after a reboot. Run "systemctl disable --now ${unit}" on ${formatList(enabledOn)}.`,
      ];
    }),
  );
}

/**
 * Returns a warning for each machine that mounts its own NFS export. Such a mount deadlocks under
 * memory pressure and blocks a failover, because the server and the client wait for each other.
 */
function findLoopbackNfsMounts(machines: readonly ReachableMachine[]): string[] {
  return machines.flatMap(({ name, mounts, addresses, hosts }) =>
    mounts
      .filter(({ type }) => /^nfs4?$/.test(type))
      .flatMap(({ source, target }) => {
        const server = source.slice(0, source.indexOf(':'));
        const ips = [
          server,
          ...hosts.filter(({ names }) => names.includes(server)).map(({ ip }) => ip),
        ];
        const isLocal =
          addresses.some(({ ip }) => ips.includes(ip)) || ips.some((ip) => ip.startsWith('127.'));
        if (!isLocal) return [];
        return [
          `${name} mounts its own NFS export ${source} at ${target}. An NFS server must not be its own client, because the client and the server deadlock when the server stops. Run "umount ${target}" on ${name}.`,
        ];
      }),
  );
}

/**
 * Returns a warning for each DRBD resource that is disconnected from its peer (StandAlone), or
 * whose disk is Inconsistent with no resync in progress.
 */
function findUnsyncedDrbd(nodes: readonly ReachableMachine[]): string[] {
  return nodes.flatMap(({ name, drbd }) =>
    drbd.flatMap(({ name: resource, volumes, peers }) => {
      if (peers.some(({ connection }) => connection === 'StandAlone')) {
        return [
          `DRBD on ${name} has disconnected from its peer (${resource} is StandAlone), so the data may have diverged. Check with "journalctl -k | grep -i split-brain".`,
        ];
      }
      const isSyncing = peers.some((peer) =>
        [peer.connection, ...peer.volumes.map(({ replication }) => replication)].some((state) =>
          /^(Paused)?Sync/.test(state),
        ),
      );
      if (isSyncing || !volumes.some(({ disk }) => disk === 'Inconsistent')) return [];
      return [
        `The disk of the DRBD resource ${resource} is Inconsistent on ${name}: it has not completed a sync, so ${name} cannot take over. Check with "cat /proc/drbd".`,
      ];
    }),
  );
}
