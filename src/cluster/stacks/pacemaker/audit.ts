import type { StackNode } from '../stack.ts';

/** What is wrong with resources, configuration and votes of a cluster at rest, a sentence each. */
export const audit = (machines: readonly StackNode[]): string[] => [
  ...activeTwice(machines),
  ...unequalCib(machines),
  ...wrongQuorum(machines),
  ...machines.flatMap(quorumNotAsConfigured),
];

/** What each node says of itself counts: what it says of others may be old. */
function activeTwice(machines: readonly StackNode[]): string[] {
  const where = new Map<string, string[]>();
  for (const { name, pacemaker } of machines) {
    for (const { id, active, role, nodes, parents } of pacemaker?.resources ?? []) {
      const isClone = parents.some(({ kind }) => kind === 'clone' || kind === 'bundle');
      // A clone runs everywhere, and is promoted once.
      if (active && (!isClone || role === 'Promoted') && nodes.includes(name))
        where.set(id, [...(where.get(id) ?? []), name]);
    }
  }
  return [...where]
    .filter(([, nodes]) => nodes.length > 1)
    .map(([id, nodes]) => `The resource ${id} is active on ${nodes.join(' and ')}.`);
}

function unequalCib(machines: readonly StackNode[]): string[] {
  const versions = machines.flatMap(({ name, cib, pacemaker }) =>
    cib === null || pacemaker === null ? [] : [{ name, dc: pacemaker.dc, version: cib.version }],
  );
  return versions.flatMap(({ name, dc, version }, index) =>
    versions
      .slice(index + 1)
      .filter((other) => other.dc === dc && other.version !== version)
      .map((other) => `The CIB is ${version} on ${name} and ${other.version} on ${other.name}.`),
  );
}

function wrongQuorum(machines: readonly StackNode[]): string[] {
  return machines.flatMap(({ name, corosync }) => {
    if (corosync === null) return [];
    const { totalVotes, expectedVotes, quorate } = corosync;
    if (totalVotes === expectedVotes && !quorate)
      return [`${name} has all ${expectedVotes} votes and no quorum.`];
    const twoNode = corosync.flags.includes('2Node');
    if (quorate && !twoNode && totalVotes * 2 <= expectedVotes)
      return [`${name} has quorum with ${totalVotes} of ${expectedVotes} votes.`];
    return [];
  });
}

/** Each node has one vote, and so has the quorum device of a pair; two_node gives way to a device (votequorum(5)). */
function quorumNotAsConfigured({ name, corosync, corosyncConf }: StackNode): string[] {
  if (corosync === null || corosyncConf === null) return [];
  const hasDevice = corosyncConf.device !== null;
  const votes = corosyncConf.nodes.length + (hasDevice ? 1 : 0);
  if (corosync.expectedVotes !== votes)
    return [`${name} expects ${corosync.expectedVotes} votes, and its corosync.conf has ${votes}.`];
  return Object.entries({ '2Node': corosyncConf.twoNode && !hasDevice, Qdevice: hasDevice })
    .filter(([flag, isWanted]) => corosync.flags.includes(flag) !== isWanted)
    .map(
      ([flag, isWanted]) =>
        `${name} ${isWanted ? 'lacks' : 'has'} the flag ${flag}, against its corosync.conf.`,
    );
}
