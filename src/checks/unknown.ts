import { listMissingEvidence, type MissingEvidence } from '../cluster/missing-evidence.ts';
import type { ClusterState } from '../cluster/state.ts';
import { defineMessages, formatMessage, type Strings, withRelated } from './messages.ts';
import { type CheckResult, unknown } from './verdict.ts';

const partNames: Readonly<Record<string, string>> = {
  addresses: 'IP addresses',
  hosts: '/etc/hosts entries',
  mounts: 'mounts',
  exports: 'NFS exports',
  units: 'state of the systemd units',
  corosync: 'Corosync membership',
  'corosyncConf.rejection': 'result of "corosync -t"',
  controller: 'Pacemaker status',
  pacemaker: 'Pacemaker status',
  'pacemaker.dcState': 'Pacemaker status',
  'pacemaker.fencings': 'fencing history',
  cib: 'cluster configuration (CIB)',
  heartbeat: 'Heartbeat status',
  drbd: 'DRBD status',
  journal: 'journal',
  command: 'result of a test command',
};

const message = defineMessages({
  'machine.unreadable': ({ machine, part, error }: Strings<'machine' | 'part' | 'error'>) =>
    `halab could not read ${part in partNames ? `the ${partNames[part]} on` : 'the state of'} ${machine} (${error}).`,
  'machine.try-again': (_: Strings<never>, { halab }) =>
    `Wait a minute and try again. If this keeps happening, something on the VM may hang, such as a mount or a daemon, or the host may be too busy. Look for a hung process on the VM, or reduce the load on the host. To examine the host, run "${halab('doctor')}".`,
});

/** Returns the result of a check that depends on something that halab could not read. */
export const reportUnreadable = ({ machine, part, reason }: MissingEvidence): CheckResult =>
  unknown(message('machine.unreadable', { machine, part, error: reason }));

/** Adds what the user should do to an unknown result that a later poll may decide. */
export const addRetryAdvice = (result: CheckResult): CheckResult =>
  result.status === 'unknown' && !result.permanent
    ? withRelated(result, message('machine.try-again', {}))
    : result;

/**
 * Says what a poll could not read on each VM, and what to do. The text names no check and quotes no
 * command or output, so it cannot reveal the cause of an incident.
 */
export function describeUnreadState(state: ClusterState, labName: string): string {
  const unread = Object.values(state.machines).flatMap((machine): MissingEvidence[] => {
    const [missing] = listMissingEvidence(machine);
    if (missing !== undefined) return [missing];
    if (!machine.reachable)
      return [{ machine: machine.name, part: 'state', reason: `it is ${machine.down}` }];
    return machine.problems
      .filter(({ part }) => part in partNames)
      .slice(0, 1)
      .map(({ part }) => ({ machine: machine.name, part, reason: 'the query failed' }));
  });
  if (unread.length === 0) {
    const machine = Object.keys(state.machines).join(' or ');
    unread.push({ machine, part: 'command', reason: 'it gave no usable answer' });
  }
  return [...unread.map(reportUnreadable), message('machine.try-again', {})]
    .map((sentence) => formatMessage(sentence, labName))
    .join(' ');
}
