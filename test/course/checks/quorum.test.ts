import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { ReachableMachine } from '../../../src/cluster/state.ts';
import { machinesAbout } from '../../../src/course/checks/index.ts';
import { loadCourse } from '../../../src/course/load.ts';
import { createStubLab } from '../../../src/lab/lab.ts';
import { lessonsDir } from '../../../src/util/paths.ts';
import { machines, recordedState } from '../../fixtures/load.ts';
import { bothViews, cutOff, type Draft, on, varied, verdictOn } from './varied.ts';

type Edit = (draft: Draft<ReturnType<typeof recordedState>>) => void;

const quorum = { quorum: { witness: 'storage' } };
const watchdog = { watchdog: { nodes: 'all' } };

/** A machine whose answer to the command that begins so has something else in it. */
const saying =
  (machine: string, command: string, from: string | RegExp, to: string): Edit =>
  (draft) => {
    const { answers } = on(draft, machine);
    const run = Object.keys(answers).find((one) => one.startsWith(command)) ?? '';
    const answer = answers[run];
    const output = answer?.output.replaceAll(new RegExp(from, 'g'), to);
    if (answer === undefined || output === answer.output) throw new Error(`${command}: no ${from}`);
    answer.output = output ?? '';
  };

const edited =
  (machine: string, edit: (found: Draft<ReachableMachine>) => void): Edit =>
  (draft) =>
    edit(on(draft, machine));

const property =
  (name: string, value: string | null): Edit =>
  (draft) =>
    bothViews(draft, (_, cib) => {
      if (value === null) delete cib.properties[name];
      else cib.properties[name] = value;
    });

const unit = (machine: string, name: string, part: object): Edit =>
  edited(machine, ({ units }) => Object.assign(units[`${name}.service`] ?? {}, part));

const device = (part: object): Edit =>
  edited('node2', ({ corosyncConf }) => Object.assign(corosyncConf?.device ?? {}, part));

describe('the lesson, done', () => {
  const { lessons } = loadCourse(join(lessonsDir, 'pacemaker'), createStubLab('test'));
  const tasks = lessons.find(({ id }) => id === 'quorum')?.tasks ?? [];
  // One task is to lose it all, and the next to get it back.
  it.each(tasks.filter(({ id }) => id !== 'alone').map((task) => [task.id, task] as const))(
    'has its task %s done',
    (_, { checks }) => {
      for (const check of checks)
        expect(verdictOn(recordedState('quorum-done'), check)).toMatchObject({ passed: true });
    },
  );
});

describe('a witness with a vote', () => {
  it('is seen, with all votes', () => {
    expect(verdictOn(recordedState('quorum-done'), quorum)).toMatchObject({
      passed: true,
      evidence: 'node1 and node2 have quorum with 3 votes, one of them from storage.',
    });
    const about = machinesAbout([{ quorum: { witness: 'storage' } }], machines);
    expect(about.map(({ name }) => name)).toEqual(['node1', 'node2', 'storage']);
  });

  it.each<[string, Edit]>([
    [
      'corosync.conf on node2 has no quorum device, and two_node in its place',
      edited('node2', ({ corosyncConf }) =>
        Object.assign(corosyncConf ?? {}, { device: null, twoNode: true }),
      ),
    ],
    [
      'corosync.conf on node1 is refused by Corosync: "two_node and quorum device cannot',
      edited('node1', ({ corosyncConf }) =>
        Object.assign(corosyncConf ?? {}, {
          flaw: 'is refused by Corosync: "two_node and quorum device cannot be configured at the same time!"',
        }),
      ),
    ],
    [
      'node1 has no /etc/corosync/corosync.conf.',
      edited('node1', (found) => {
        found.corosyncConf = null;
      }),
    ],
    ['has a quorum device of the model disk', device({ model: 'disk' })],
    ['does not say where the witness is', device({ host: '' })],
    ['has its witness at node1, which is on node1: it would die', device({ host: 'node1' })],
    ['has its witness at 127.0.0.1, which is on node2', device({ host: '127.0.0.1' })],
    [
      'has its witness at 192.168.56.100, which is on node1: it would die',
      device({ host: '192.168.56.100' }),
    ],
    [
      'has its witness at 192.168.56.77; storage is at 192.168.56.13',
      device({ host: '192.168.56.77' }),
    ],
    ['no-quorum-policy is ignore', property('no-quorum-policy', 'ignore')],
  ])('is none by its configuration: %s', (evidence, edit) => {
    const verdict = verdictOn(varied('quorum-done', edit), quorum);
    expect(verdict).toMatchObject({ passed: false, lasting: true });
    expect(verdict.evidence).toContain(evidence);
  });

  it.each<[string, Edit]>([
    ['storage cannot be reached', (draft) => cutOff(draft, 'storage')],
    ['node2 cannot be reached', (draft) => cutOff(draft, 'node2')],
    [
      'Corosync does not run on node2',
      edited('node2', (found) => {
        found.corosync = null;
        Object.assign(found.units['corosync.service'] ?? {}, { active: 'inactive' });
      }),
    ],
    [
      'Corosync on node1 still counts by two_node',
      edited('node1', ({ corosync }) => corosync?.flags.push('2Node')),
    ],
    [
      'corosync-qdevice does not run on node2 (systemd says: failed)',
      unit('node2', 'corosync-qdevice', { active: 'failed' }),
    ],
    [
      'corosync-qdevice on node1 still asks 192.168.56.12, and its file says 192.168.56.13',
      saying('node1', 'corosync-qdevice-tool', /56\.13/, '56.12'),
    ],
    [
      'corosync-qdevice on node1 has no connection with storage (Connect failed), where corosync-qnetd is inactive.',
      (draft) => {
        saying('node1', 'corosync-qdevice-tool', /\tConnected/, '\tConnect failed')(draft);
        unit('storage', 'corosync-qnetd', { active: 'inactive' })(draft);
      },
    ],
    [
      `does not tell how it stands with its witness: "corosync-qdevice-tool: Can't connect to QDevice socket`,
      saying(
        'node2',
        'corosync-qdevice-tool',
        /[\s\S]+/,
        "corosync-qdevice-tool: Can't connect to QDevice socket (is QDevice running?): No such file or directory\n",
      ),
    ],
    [
      'storage gives node2 no vote now: it has 2 of 3.',
      edited('node2', ({ corosync }) => Object.assign(corosync ?? {}, { totalVotes: 2 })),
    ],
    [
      'node2 has no quorum, with 3 of 3 votes.',
      edited('node2', ({ corosync }) => Object.assign(corosync ?? {}, { quorate: false })),
    ],
  ])('is missed now: %s', (evidence, edit) => {
    const verdict = verdictOn(varied('quorum-done', edit), quorum);
    expect(verdict).toMatchObject({ passed: false });
    expect(verdict.lasting).toBeUndefined();
    expect(verdict.evidence).toContain(evidence);
  });
});

describe('nodes that reset themselves', () => {
  const sbd = (from: string, to: string): Edit => saying('node2', "grep -hs '^SBD_'", from, to);

  it('are waited for', () => {
    expect(verdictOn(recordedState('quorum-done'), watchdog)).toMatchObject({
      passed: true,
      evidence:
        'A node that has lost the others is reset within 31 s, and Pacemaker waits for 35 s.',
    });
  });

  it('are waited for without a quorum device, for twice the time of the watchdog', () => {
    const state = varied('quorum-done', (draft) => {
      property('stonith-watchdog-timeout', '-1')(draft);
      for (const name of ['node1', 'node2'])
        Object.assign(on(draft, name).corosyncConf ?? {}, { device: null });
    });
    expect(verdictOn(state, watchdog).evidence).toBe(
      'A node that has lost the others is reset within 19 s, and Pacemaker waits for 30 s.',
    );
  });

  it.each<[string, Edit]>([
    ['SBD on node2 goes by messages on /dev/sdb', sbd('SBD_OPTS=', 'SBD_DEVICE="/dev/sdb"')],
    [
      "On node2 the quorum device may take 12 s for its word (sync_timeout), and SBD's watchdog waits for 5 s",
      sbd('SBD_WATCHDOG_TIMEOUT=15', ''),
    ],
    [
      'SBD does not come with the cluster on node2: sbd.service is disabled.',
      unit('node2', 'sbd', { enabled: 'disabled' }),
    ],
    ['stonith-watchdog-timeout is not set', property('stonith-watchdog-timeout', null)],
    [
      'stonith-watchdog-timeout is 30 s, but a node may live for 31 s without the others (12 s until the quorum device is given up, 4 s until SBD notices, 15 s of the watchdog)',
      property('stonith-watchdog-timeout', '30s'),
    ],
  ])('are not by their configuration: %s', (evidence, edit) => {
    const verdict = verdictOn(varied('quorum-done', edit), watchdog);
    expect(verdict).toMatchObject({ passed: false, lasting: true });
    expect(verdict.evidence).toContain(evidence);
  });

  it.each<[string, Edit]>([
    ['SBD is inactive on node2', unit('node2', 'sbd', { active: 'inactive' })],
    ['node2 has no watchdog /dev/watchdog:', sbd('/sys/class/.*\n', '')],
    ['is the kernel itself (softdog)', sbd('i6300ESB timer', 'Software Watchdog')],
    ['Nobody feeds the watchdog of node2 (i6300ESB timer).', sbd('state:active', 'state:inactive')],
    [
      'The watchdog of node2 waits for 30 s, and /etc/default/sbd says 15 s.',
      sbd('timeout:15', 'timeout:30'),
    ],
    [
      'node1 did not tell in time what watchdog it has.',
      edited('node1', (found) => {
        found.answers = {};
      }),
    ],
  ])('are not now: %s', (evidence, edit) => {
    const verdict = verdictOn(varied('quorum-done', edit), watchdog);
    expect(verdict).toMatchObject({ passed: false });
    expect(verdict.lasting).toBeUndefined();
    expect(verdict.evidence).toContain(evidence);
  });
});

it.each<[string, object, Edit]>([
  ['no-quorum-policy is ignore', quorum, property('no-quorum-policy', 'Ignore')],
  [
    'node1 has 3 votes (quorum_votes)',
    quorum,
    edited('node1', ({ corosync }) => {
      Object.assign(corosync?.members[0] ?? {}, { votes: 3 });
      Object.assign(corosync ?? {}, { totalVotes: 5, expectedVotes: 5 });
    }),
  ],
  [
    'SBD on node2 does not ask the cluster',
    watchdog,
    saying('node2', 'grep -hs', 'PACEMAKER=yes', 'PACEMAKER=no'),
  ],
  [
    'has two_node, which gives quorum to both halves',
    watchdog,
    edited('node1', ({ corosyncConf }) =>
      Object.assign(corosyncConf ?? {}, { device: null, twoNode: true }),
    ),
  ],
  [
    'Fencing is off',
    watchdog,
    (draft) =>
      bothViews(draft, ({ options }) => {
        options['stonith-enabled'] = 'false';
      }),
  ],
])('what runs, and protects nothing, is refused: %s', (evidence, check, edit) => {
  expect(verdictOn(varied('quorum-done', edit), check)).toMatchObject({
    passed: false,
    evidence: expect.stringContaining(evidence),
  });
});
