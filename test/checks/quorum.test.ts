import { describe, expect, it } from 'vitest';
import { getRelevantMachines } from '../../src/checks/index.ts';
import type { ReachableMachine } from '../../src/cluster/state.ts';
import { loadBuiltInCourse } from '../fixtures/built-in-course.ts';
import { machines, recordedState } from '../fixtures/load.ts';
import {
  type Draft,
  editBothViews,
  editState,
  evaluate,
  getMachine,
  makeUnreachable,
} from './state-builder.ts';

type Edit = (draft: Draft<ReturnType<typeof recordedState>>) => void;

const quorum = { quorum: { witness: 'storage' } };
const watchdog = { watchdog: { nodes: 'all' } };

/** Returns an edit that replaces text in the output of the command with the given prefix. */
const replaceOutput =
  (machine: string, command: string, from: string | RegExp, to: string): Edit =>
  (draft) => {
    const { commandOutputs } = getMachine(draft, machine);
    const run =
      Object.keys(commandOutputs).find((candidate) => candidate.startsWith(command)) ?? '';
    const result = commandOutputs[run];
    const output = result?.output.replaceAll(new RegExp(from, 'g'), to);
    if (result === undefined || output === result.output) throw new Error(`${command}: no ${from}`);
    result.output = output ?? '';
  };

const editMachine =
  (machine: string, edit: (node: Draft<ReachableMachine>) => void): Edit =>
  (draft) =>
    edit(getMachine(draft, machine));

const property =
  (name: string, value: string | null): Edit =>
  (draft) =>
    editBothViews(draft, (_, cib) => {
      if (value === null) delete cib.properties[name];
      else cib.properties[name] = value;
    });

const unit = (machine: string, name: string, overrides: object): Edit =>
  editMachine(machine, ({ units }) => Object.assign(units[`${name}.service`] ?? {}, overrides));

const device = (overrides: object): Edit =>
  editMachine('node2', ({ corosyncConf }) => Object.assign(corosyncConf?.device ?? {}, overrides));

describe('the finished quorum lesson', () => {
  const { lessons } = loadBuiltInCourse('pacemaker');
  const tasks = lessons.find(({ id }) => id === 'quorum')?.tasks ?? [];
  // The task "alone" loses quorum on purpose, and the next task restores it.
  it.each(tasks.filter(({ id }) => id !== 'alone').map((task) => [task.id, task] as const))(
    'passes the task %s',
    (_, { checks }) => {
      for (const check of checks)
        expect(evaluate(recordedState('quorum-done'), check)).toMatchObject({ status: 'passed' });
    },
  );
});

describe('the quorum check', () => {
  it('passes and reports the total votes', () => {
    expect(evaluate(recordedState('quorum-done'), quorum)).toMatchObject({
      status: 'passed',
      evidence: 'node1 and node2 have quorum with 3 votes, one of them from storage.',
    });
    const relevant = getRelevantMachines([{ quorum: { witness: 'storage' } }], machines);
    expect(relevant.map(({ name }) => name)).toEqual(['node1', 'node2', 'storage']);
  });

  it.each<[string, Edit]>([
    [
      'corosync.conf on node2 has no quorum device and uses two_node instead',
      editMachine('node2', ({ corosyncConf }) =>
        Object.assign(corosyncConf ?? {}, { device: null, twoNode: true }),
      ),
    ],
    [
      'On node1, corosync.conf is refused by Corosync: "two_node and quorum device cannot',
      editMachine('node1', ({ corosyncConf }) =>
        Object.assign(corosyncConf ?? {}, {
          defect:
            'corosync.conf is refused by Corosync: "two_node and quorum device cannot be configured at the same time!"',
        }),
      ),
    ],
    [
      'node1 has no /etc/corosync/corosync.conf.',
      editMachine('node1', (node) => {
        node.corosyncConf = null;
      }),
    ],
    ['has a quorum device with the model disk', device({ model: 'disk' })],
    ['does not set the address of the witness', device({ host: '' })],
    [
      'sets the quorum witness to node1, which belongs to the cluster node node1. The witness would fail',
      device({ host: 'node1' }),
    ],
    [
      'sets the quorum witness to 127.0.0.1, which belongs to the cluster node node2',
      device({ host: '127.0.0.1' }),
    ],
    [
      'sets the quorum witness to 192.168.56.100, which belongs to the cluster node node1. The witness would fail',
      device({ host: '192.168.56.100' }),
    ],
    [
      'sets the quorum witness to 192.168.56.77, but the witness machine storage is at 192.168.56.13',
      device({ host: '192.168.56.77' }),
    ],
    ['no-quorum-policy is set to "ignore"', property('no-quorum-policy', 'ignore')],
  ])('fails permanently: %s', (evidence, edit) => {
    const verdict = evaluate(editState('quorum-done', edit), quorum);
    expect(verdict).toMatchObject({ status: 'failed', permanent: true });
    expect(verdict.evidence).toContain(evidence);
  });

  it.each<[string, Edit, string?]>([
    [
      'could not read the state of storage',
      (draft) => makeUnreachable(draft, 'storage'),
      'unknown',
    ],
    ['could not read the state of node2', (draft) => makeUnreachable(draft, 'node2'), 'unknown'],
    [
      'Corosync is not running on node2',
      editMachine('node2', (node) => {
        node.corosync = null;
        Object.assign(node.units['corosync.service'] ?? {}, { active: 'inactive' });
      }),
    ],
    [
      'Corosync on node1 is still in two_node mode',
      editMachine('node1', ({ corosync }) => corosync?.flags.push('2Node')),
    ],
    [
      'corosync-qdevice is not running on node2 (unit state: failed)',
      unit('node2', 'corosync-qdevice', { active: 'failed' }),
    ],
    [
      'corosync-qdevice on node1 still uses the witness address 192.168.56.12, but corosync.conf has 192.168.56.13',
      replaceOutput('node1', 'corosync-qdevice-tool', /56\.13/, '56.12'),
    ],
    [
      'corosync-qdevice on node1 is not connected to storage (Connect failed). On storage, corosync-qnetd is inactive.',
      (draft) => {
        replaceOutput('node1', 'corosync-qdevice-tool', /\tConnected/, '\tConnect failed')(draft);
        unit('storage', 'corosync-qnetd', { active: 'inactive' })(draft);
      },
    ],
    [
      `The status of corosync-qdevice on node2 could not be read: "corosync-qdevice-tool: Can't connect to QDevice socket`,
      replaceOutput(
        'node2',
        'corosync-qdevice-tool',
        /[\s\S]+/,
        "corosync-qdevice-tool: Can't connect to QDevice socket (is QDevice running?): No such file or directory\n",
      ),
      'unknown',
    ],
    [
      'node2 is not receiving the vote of the quorum witness storage: node2 has 2 of 3 votes.',
      editMachine('node2', ({ corosync }) => Object.assign(corosync ?? {}, { totalVotes: 2 })),
    ],
    [
      'node2 has no quorum (3 of 3 votes), but it should have quorum.',
      editMachine('node2', ({ corosync }) => Object.assign(corosync ?? {}, { quorate: false })),
    ],
  ])('does not pass yet: %s', (evidence, edit, status = 'failed') => {
    const verdict = evaluate(editState('quorum-done', edit), quorum);
    expect(verdict).toMatchObject({ status });
    expect(verdict.permanent).toBe(false);
    expect(verdict.evidence).toContain(evidence);
  });
});

describe('the watchdog check', () => {
  const sbd = (from: string, to: string): Edit =>
    replaceOutput('node2', "grep -hs '^SBD_'", from, to);

  it('passes when Pacemaker waits longer than a reset can take', () => {
    expect(evaluate(recordedState('quorum-done'), watchdog)).toMatchObject({
      status: 'passed',
      evidence:
        "The watchdog resets an isolated node within 31 s, and Pacemaker waits 35 s before it starts that node's resources elsewhere.",
    });
  });

  it('treats a negative timeout as twice the watchdog timeout', () => {
    const state = editState('quorum-done', (draft) => {
      property('stonith-watchdog-timeout', '-1')(draft);
      for (const name of ['node1', 'node2'])
        Object.assign(getMachine(draft, name).corosyncConf ?? {}, { device: null });
    });
    expect(evaluate(state, watchdog).evidence).toBe(
      "The watchdog resets an isolated node within 19 s, and Pacemaker waits 30 s before it starts that node's resources elsewhere.",
    );
  });

  it.each<[string, Edit]>([
    ['SBD on node2 uses the disk /dev/sdb', sbd('SBD_OPTS=', 'SBD_DEVICE="/dev/sdb"')],
    [
      "On node2, the quorum device may take 12 s to vote (sync_timeout), which is longer than SBD's watchdog timeout of 5 s",
      sbd('SBD_WATCHDOG_TIMEOUT=15', ''),
    ],
    [
      'SBD is not set to start together with the cluster on node2: sbd.service is disabled.',
      unit('node2', 'sbd', { enabled: 'disabled' }),
    ],
    ['stonith-watchdog-timeout is not set', property('stonith-watchdog-timeout', null)],
    [
      'stonith-watchdog-timeout is 30 s, but an isolated node can keep running for 31 s (12 s for the quorum device to time out, 4 s for SBD to notice, 15 s for the watchdog)',
      property('stonith-watchdog-timeout', '30s'),
    ],
  ])('fails permanently: %s', (evidence, edit) => {
    const verdict = evaluate(editState('quorum-done', edit), watchdog);
    expect(verdict).toMatchObject({ status: 'failed', permanent: true });
    expect(verdict.evidence).toContain(evidence);
  });

  it.each<[string, Edit, string?]>([
    ['sbd.service is inactive on node2', unit('node2', 'sbd', { active: 'inactive' })],
    ['node2 has no watchdog device /dev/watchdog:', sbd('/sys/class/.*\n', '')],
    ['software watchdog (softdog)', sbd('i6300ESB timer', 'Software Watchdog')],
    [
      'The watchdog device of node2 (i6300ESB timer) is inactive',
      sbd('state:active', 'state:inactive'),
    ],
    [
      'The watchdog of node2 has a timeout of 30 s, but /etc/default/sbd sets 15 s.',
      sbd('timeout:15', 'timeout:30'),
    ],
    [
      'node1 did not report its watchdog settings in time.',
      editMachine('node1', (node) => {
        node.commandOutputs = {};
      }),
      'unknown',
    ],
  ])('does not pass yet: %s', (evidence, edit, status = 'failed') => {
    const verdict = evaluate(editState('quorum-done', edit), watchdog);
    expect(verdict).toMatchObject({ status });
    expect(verdict.permanent).toBe(false);
    expect(verdict.evidence).toContain(evidence);
  });
});

it.each<[string, object, Edit]>([
  ['no-quorum-policy is set to "ignore"', quorum, property('no-quorum-policy', 'Ignore')],
  [
    'node1 has 3 votes (quorum_votes)',
    quorum,
    editMachine('node1', ({ corosync }) => {
      Object.assign(corosync?.members[0] ?? {}, { votes: 3 });
      Object.assign(corosync ?? {}, { totalVotes: 5, expectedVotes: 5 });
    }),
  ],
  [
    'SBD on node2 has its Pacemaker integration disabled',
    watchdog,
    replaceOutput('node2', 'grep -hs', 'PACEMAKER=yes', 'PACEMAKER=no'),
  ],
  [
    'sets two_node, which gives quorum to both partitions',
    watchdog,
    editMachine('node1', ({ corosyncConf }) =>
      Object.assign(corosyncConf ?? {}, { device: null, twoNode: true }),
    ),
  ],
  [
    'Fencing is disabled',
    watchdog,
    (draft) =>
      editBothViews(draft, ({ options }) => {
        options['stonith-enabled'] = 'false';
      }),
  ],
])('fails a setup that runs but gives no protection: %s', (evidence, check, edit) => {
  expect(evaluate(editState('quorum-done', edit), check)).toMatchObject({
    status: 'failed',
    evidence: expect.stringContaining(evidence),
  });
});
