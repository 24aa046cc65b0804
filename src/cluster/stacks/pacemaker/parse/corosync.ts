import { quoteFirstLine } from '../../../../util/excerpt.ts';
import type { CorosyncMember, CorosyncState } from '../../../pacemaker-state.ts';

/**
 * Parses the output of `corosync-quorumtool -s`. With a quorum device, the member table has an
 * extra column of flags ("A,V,NMW") and a row for the device, which is not returned as a member.
 * @throws If a required field or the member table is missing.
 */
export function parseQuorum(text: string): CorosyncState {
  const value = (label: string): string | undefined =>
    new RegExp(`^${label}:[ \\t]*(.*?)[ \\t]*$`, 'm').exec(text)?.[1];
  const number = (label: string): number => {
    const parsed = Number.parseInt(value(label) ?? '', 10);
    if (Number.isNaN(parsed)) {
      throw new Error(
        `the output of "corosync-quorumtool -s" has no "${label}" field: ${quoteFirstLine(text)}`,
      );
    }
    return parsed;
  };
  return {
    nodeId: number('Node ID'),
    quorate: value('Quorate') === 'Yes',
    expectedVotes: number('Expected votes'),
    totalVotes: number('Total votes'),
    flags: (value('Flags') ?? '').split(/\s+/).filter((flag) => flag !== ''),
    members: parseMembers(text),
  };
}

function parseMembers(text: string): CorosyncMember[] {
  const table = text.slice(text.indexOf('Membership information')).split('\n');
  const header = table.find((line) => /^\s*Nodeid\s+Votes\b/.test(line));
  if (header === undefined)
    throw new Error('the output of "corosync-quorumtool -s" has no list of cluster members');
  const nameColumn = header.trim().split(/\s+/).indexOf('Name');
  return table.flatMap((line) => {
    const columns = line.trim().split(/\s+/);
    const [nodeId, votes] = columns.map(Number);
    // Node ID 0 is the quorum device.
    if (!nodeId || votes === undefined || Number.isNaN(votes)) return [];
    return [{ nodeId, votes, name: columns[nameColumn] ?? '' }];
  });
}
