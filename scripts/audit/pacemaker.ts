import type { ReachableMachine } from '../../src/cluster/state.ts';

/**
 * Searches an idle Pacemaker cluster for inconsistencies: resources that are active on several
 * nodes, CIB versions that differ, and incorrect quorum. Returns one sentence per problem.
 */
export const auditPacemaker = (machines: readonly ReachableMachine[]): string[] => [
  ...findMultiplyActive(machines),
  ...findCibMismatches(machines),
  ...findQuorumErrors(machines),
  ...machines.flatMap(findQuorumConfigMismatches),
];

/**
 * Returns one message for each resource that is active on more than one node. A resource counts as
 * active on a node only if that node itself reports so, because a node's information about other
 * nodes may be stale.
 */
function findMultiplyActive(machines: readonly ReachableMachine[]): string[] {
  const nodesByResource = new Map<string, string[]>();
  for (const { name, pacemaker } of machines) {
    for (const { id, active, role, nodes, parents } of pacemaker?.resources ?? []) {
      const isClone = parents.some(({ kind }) => kind === 'clone' || kind === 'bundle');
      // A clone may run on every node, but only one instance may be promoted.
      if (active && (!isClone || role === 'Promoted') && nodes.includes(name))
        nodesByResource.set(id, [...(nodesByResource.get(id) ?? []), name]);
    }
  }
  return [...nodesByResource]
    .filter(([, nodes]) => nodes.length > 1)
    .map(
      ([id, nodes]) =>
        `The resource ${id} is active on ${nodes.join(' and ')} at the same time, but must run on only one node.`,
    );
}

function findCibMismatches(machines: readonly ReachableMachine[]): string[] {
  const versions = machines.flatMap(({ name, cib, pacemaker }) =>
    cib === null || pacemaker === null ? [] : [{ name, dc: pacemaker.dc, version: cib.version }],
  );
  return versions.flatMap(({ name, dc, version }, index) =>
    versions
      .slice(index + 1)
      .filter((other) => other.dc === dc && other.version !== version)
      .map(
        (other) =>
          `The cluster configuration is out of sync: the CIB version is ${version} on ${name} but ${other.version} on ${other.name}.`,
      ),
  );
}

function findQuorumErrors(machines: readonly ReachableMachine[]): string[] {
  return machines.flatMap(({ name, corosync }) => {
    if (corosync === null) return [];
    const { totalVotes, expectedVotes, quorate } = corosync;
    if (totalVotes === expectedVotes && !quorate)
      return [
        `${name} has all ${expectedVotes} votes and should have quorum, but Corosync reports no quorum.`,
      ];
    const twoNode = corosync.flags.includes('2Node');
    const winsTie = corosync.flags.includes('AutoTieBreaker') && totalVotes * 2 === expectedVotes;
    if (quorate && !twoNode && !winsTie && totalVotes * 2 <= expectedVotes)
      return [
        `${name} reports quorum, although it has only ${totalVotes} of ${expectedVotes} votes, which is not a majority.`,
      ];
    return [];
  });
}

/**
 * Verifies that the running Corosync daemon on a node uses the quorum settings in that node's
 * corosync.conf. Returns a message for each difference. Corosync should expect one vote per
 * configured node, plus one vote if there is a quorum device. The two_node option should be off if
 * there is a quorum device (votequorum(5)).
 */
function findQuorumConfigMismatches({ name, corosync, corosyncConf }: ReachableMachine): string[] {
  if (corosync === null || corosyncConf === null) return [];
  const hasDevice = corosyncConf.device !== null;
  const votes = corosyncConf.nodes.length + (hasDevice ? 1 : 0);
  if (corosync.expectedVotes !== votes)
    return [
      `Corosync on ${name} expects ${corosync.expectedVotes} votes, but its corosync.conf defines ${votes}.`,
    ];
  return Object.entries({ '2Node': corosyncConf.twoNode && !hasDevice, Qdevice: hasDevice })
    .filter(([flag, isWanted]) => corosync.flags.includes(flag) !== isWanted)
    .map(
      ([flag, isWanted]) =>
        `Corosync on ${name} ${isWanted ? 'lacks' : 'has'} the quorum flag ${flag}. According to corosync.conf, that flag should ${isWanted ? 'be' : 'not be'} set.`,
    );
}
