// Proves that a poll never returns stale state. On VMs, it changes each thing that checks read and
// polls immediately, then reverts the change and polls again. A second poller runs all the time, as
// `halab watch` would, and keeps the nodes' status cache filled.
//
//   node test/e2e/changes.ts [--lab NAME]
//
// With --lab it uses that running lab, in which the lesson web-server must be solved.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { assertLabNamesFree } from '../../scripts/protect-labs.ts';
import type { Session } from '../../src/app/course/session.ts';
import { openSession } from '../../src/app/saved-work/open.ts';
import { solveLessons } from '../../src/app/tasks/reset.ts';
import { runSteps } from '../../src/app/tasks/solve.ts';
import { observe } from '../../src/cluster/observe.ts';
import { buildWaitForJoinScript } from '../../src/cluster/stacks/pacemaker/wait-idle.ts';
import type { ReachableMachine } from '../../src/cluster/state.ts';
import { getLesson } from '../../src/course/progress/pick.ts';
import { getPrerequisites } from '../../src/course/progress/progress.ts';
import { mainScript } from '../../src/util/paths.ts';

const { values } = parseArgs({ options: { lab: { type: 'string' } } });
const lab = values.lab ?? 'changes';
if (values.lab === undefined) assertLabNamesFree(lab);
const halab = (...args: string[]) =>
  execa(process.execPath, [mainScript, '--lab', lab, '--yes', ...args], { stdio: 'inherit' });

/** A reachable node that runs Pacemaker. */
type ClusterNode = ReachableMachine & {
  readonly pacemaker: NonNullable<ReachableMachine['pacemaker']>;
};

/** A shell script for the node under test, or for the other node. */
type Script = string | { readonly other: string };

/** `isVisible` returns a list if the change shows in several parts of the node's state. */
type Change = [
  title: string,
  apply: Script,
  revert: Script,
  isVisible: (node: ClusterNode) => boolean | boolean[],
];

const testCommand = 'cat /run/changed';
const findSpare = ({ pacemaker }: ClusterNode) =>
  pacemaker.resources.find(({ id }) => id === 'spare');
const findOwnNode = ({ name, pacemaker }: ClusterNode) =>
  pacemaker.nodes.find((node) => node.name === name);
// After some failures, crm_resource --wait never returns, so poll the controller instead.
const waitForIdle = loopUntil(
  'crmadmin --status "$(crmadmin --dc_lookup --quiet)" | grep -q S_IDLE',
);
const waitForTransition = `sleep 1; ${waitForIdle}`;
const spareCommand = 'crm_resource --resource spare';
const diskMetaCommand = 'crm_resource --resource disk-clone --meta';

const changes: Change[] = [
  [
    'an IP address',
    'ip address add 192.168.56.222/24 dev eth1',
    'ip address del 192.168.56.222/24 dev eth1',
    ({ addresses }) => addresses.some(({ ip }) => ip === '192.168.56.222'),
  ],
  [
    'a network link',
    'ip link add changed type dummy; ip link set changed up',
    'ip link del changed',
    ({ carrier }) => carrier.changed === true,
  ],
  [
    'an /etc/hosts entry',
    'echo 192.168.56.222 changed >> /etc/hosts',
    'sed -i /changed/d /etc/hosts',
    ({ hosts }) => hosts.some(({ names }) => names.includes('changed')),
  ],
  [
    'a mount',
    'mount -t tmpfs changed /mnt',
    'umount /mnt',
    ({ mounts }) => mounts.some(({ source }) => source === 'changed'),
  ],
  [
    'an export',
    'systemctl start nfs-server; exportfs node1:/home',
    'exportfs -u node1:/home; systemctl stop nfs-server',
    ({ exports }) => exports.some(({ path }) => path === '/home'),
  ],
  [
    'an active unit',
    'systemctl start cups.socket',
    'systemctl stop cups.socket',
    ({ units }) => units['cups.socket']?.active === 'active',
  ],
  [
    'an enabled unit',
    'systemctl enable --no-reload cups.socket',
    'systemctl disable --no-reload cups.socket',
    ({ units }) => units['cups.socket']?.enabled === 'enabled',
  ],
  [
    'corosync.conf',
    "sed -i 's/cluster_name: /&changed-/' /etc/corosync/corosync.conf",
    'sed -i s/changed-// /etc/corosync/corosync.conf',
    ({ corosyncConf }) => corosyncConf?.clusterName?.startsWith('changed-') === true,
  ],
  [
    'the votes',
    'corosync-quorumtool -v 2',
    'corosync-quorumtool -v 1; corosync-quorumtool -e 2',
    ({ corosync }) => corosync?.totalVotes === 3,
  ],
  [
    'a property',
    'crm_attribute --name no-quorum-policy --update freeze',
    'crm_attribute --name no-quorum-policy --delete',
    ({ pacemaker }) => pacemaker.options['no-quorum-policy'] === 'freeze',
  ],
  [
    'a resource default',
    'crm_attribute --type rsc_defaults --name priority --update 1',
    'crm_attribute --type rsc_defaults --name priority --delete',
    ({ cib }) => cib?.resourceDefaults.priority === '1',
  ],
  [
    'a resource',
    `cibadmin --create --scope resources --xml-text '<primitive id="new" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="new-meta"><nvpair id="new-role" name="target-role" value="Stopped"/></meta_attributes></primitive>'`,
    `cibadmin --delete --xml-text '<primitive id="new"/>'`,
    ({ pacemaker }) => pacemaker.resources.some(({ id }) => id === 'new'),
  ],
  [
    'a parameter',
    `${spareCommand} --set-parameter fake --parameter-value changed`,
    `${spareCommand} --delete-parameter fake`,
    ({ cib }) => cib?.resources.some(({ parameters }) => parameters.fake === 'changed') === true,
  ],
  [
    'a ban',
    `${spareCommand} --ban --node $HOSTNAME`,
    `${spareCommand} --clear`,
    ({ pacemaker }) => pacemaker.bans.some(({ resource }) => resource === 'spare'),
  ],
  [
    "a resource's target role",
    `${spareCommand} --meta --set-parameter target-role --parameter-value Stopped; ${waitForTransition}`,
    `${spareCommand} --meta --delete-parameter target-role; ${waitForTransition}`,
    (machine) => findSpare(machine)?.active === false,
  ],
  [
    'a failure',
    `${spareCommand} --fail --node $HOSTNAME; ${loopUntil('cibadmin -Q | grep -q spare_last_failure_0')}`,
    `${spareCommand} --refresh; ${waitForTransition}`,
    ({ pacemaker }) => pacemaker.failures.some(({ resource }) => resource === 'spare'),
  ],
  [
    'a colocation',
    `cibadmin --create --scope constraints --xml-text '<rsc_colocation id="new" rsc="spare" with-rsc="vip" score="0"/>'`,
    `cibadmin --delete --xml-text '<rsc_colocation id="new"/>'`,
    ({ cib }) => cib?.constraints.some(({ id }) => id === 'new') === true,
  ],
  [
    'an operation',
    `cibadmin --modify --xml-text '<op id="spare-stop-0s" timeout="77s"/>'`,
    `cibadmin --modify --xml-text '<op id="spare-stop-0s" timeout="60s"/>'`,
    ({ cib }) =>
      cib?.resources.some(({ operations }) => operations.some((op) => op.timeoutSeconds === 77)) ===
      true,
  ],
  [
    "DRBD's role",
    `${diskMetaCommand} --set-parameter target-role --parameter-value Unpromoted; ${waitForTransition}`,
    `${diskMetaCommand} --delete-parameter target-role; ${waitForTransition}`,
    ({ pacemaker, drbd: [disk] }) => [
      pacemaker.resources.every((resource) => resource.role !== 'Promoted'),
      disk?.role === 'Secondary' && disk.peers[0]?.role === 'Secondary',
    ],
  ],
  [
    'the other node',
    { other: 'systemctl stop pacemaker corosync' },
    { other: `systemctl start pacemaker; ${buildWaitForJoinScript()} ${waitForTransition}` },
    ({ name, pacemaker, corosync }) => [
      pacemaker.nodes.some((node) => node.name !== name && !node.online),
      corosync?.members.length === 1,
    ],
  ],
  [
    'the is-managed flag',
    `${spareCommand} --meta --set-parameter is-managed --parameter-value false`,
    `${spareCommand} --meta --delete-parameter is-managed`,
    (machine) => findSpare(machine)?.managed === false,
  ],
  [
    'a node in maintenance',
    'crm_attribute --node $HOSTNAME --name maintenance --update on',
    'crm_attribute --node $HOSTNAME --name maintenance --delete',
    (machine) => findOwnNode(machine)?.maintenance === true,
  ],
  [
    'a node in standby',
    'crm_attribute --node $HOSTNAME --name standby --update on',
    'crm_attribute --node $HOSTNAME --name standby --delete',
    (machine) => findOwnNode(machine)?.standby === true,
  ],
  [
    // A fail count is only in the status section: it changes neither cib.xml nor the CIB epoch. The
    // attribute manager writes it asynchronously.
    'a fail count',
    `attrd_updater --name fail-count-spare#start_0 --update 1; ${loopUntil('cibadmin -Q | grep -q fail-count-spare')}`,
    `attrd_updater --name fail-count-spare#start_0 --delete; ${loopUntil('! cibadmin -Q | grep -q fail-count-spare')}`,
    ({ pacemaker }) => pacemaker.failCounts.some(({ resource }) => resource === 'spare'),
  ],
  [
    'the fencing history',
    'stonith_admin --confirm nobody',
    "stonith_admin --history '*' --cleanup",
    ({ pacemaker }) => pacemaker.fencings?.some(({ target }) => target === 'nobody') === true,
  ],
  [
    "DRBD's connection",
    'drbdadm disconnect r0',
    `drbdadm connect r0; ${loopUntil('grep -q "cs:Connected.*UpToDate/UpToDate" /proc/drbd')}`,
    ({ drbd }) => drbd[0]?.peers[0]?.connection === 'StandAlone',
  ],
  [
    "a command's output",
    'echo yes > /run/changed',
    'rm /run/changed',
    ({ commandOutputs }) => commandOutputs[testCommand]?.output === 'yes\n',
  ],
  [
    'ha.cf',
    'echo deadtime 77 > /etc/ha.d/ha.cf',
    'rm /etc/ha.d/ha.cf',
    ({ heartbeat }) => heartbeat?.haCf?.deadtime === 77,
  ],
  [
    'haresources',
    'echo node1 192.168.56.222 > /etc/ha.d/haresources',
    'rm /etc/ha.d/haresources',
    ({ heartbeat }) => heartbeat?.haresources?.groups.length === 1,
  ],
  [
    'authkeys',
    String.raw`printf 'auth 1\n1 crc\n' > /etc/ha.d/authkeys`,
    'rm /etc/ha.d/authkeys',
    ({ heartbeat }) => heartbeat?.authkeys?.method === 'crc',
  ],
];

function loopUntil(condition: string): string {
  return `until ${condition}; do sleep 1; done`;
}

async function testChanges(session: Session) {
  const nodes = session.lab.machines.filter(({ role }) => role === 'node');
  const run = (name: string, script: string) =>
    runSteps(session, [{ on: [name], run: script }], script);
  const poll = () =>
    observe(session.shell, nodes, {
      units: ['cups.socket'],
      commands: [{ run: testCommand, on: nodes.map(({ name }) => name) }],
      fencing: true,
      timeoutMs: 60_000,
    });
  const results: boolean[] = [];
  let isOver = false;
  await run(
    'node1',
    // The web server's monitors would time out on a slow host.
    `crm resource stop web; crm configure primitive spare ocf:pacemaker:Dummy op stop timeout=60s; ${waitForTransition}`,
  );
  const secondPoller = (async () => {
    while (!isOver) {
      const began = performance.now();
      await session.observe({ checks: [], extendedTimeout: true, brief: true });
      // Polling without a long pause would starve the cluster.
      await sleep(4 * (performance.now() - began));
    }
  })();
  try {
    for (const [name, other] of [
      ['node1', 'node2'],
      ['node2', 'node1'],
    ] as const) {
      for (const [subject, apply, revert, isVisible] of changes) {
        // Once the cluster is idle, the node has cached the output of crm_mon.
        await run(name, waitForIdle);
        const isShown = async (expected: boolean) => {
          const node = (await poll()).machines[name];
          assert(node?.reachable && node.pacemaker !== null, `${name} has no Pacemaker state`);
          return [isVisible({ ...node, pacemaker: node.pacemaker })]
            .flat()
            .every((shown) => shown === expected);
        };
        assert(await isShown(false), `${subject} is already changed on ${name}`);
        for (const script of [apply, revert]) {
          await (typeof script === 'string' ? run(name, script) : run(other, script.other));
          const isSeen = await isShown(script === apply);
          results.push(isSeen);
          const title = `${subject} on ${name}, ${script === apply ? 'changed' : 'reverted'}`;
          console.log(`${isSeen ? 'ok' : 'not ok'} ${results.length} - ${title}`);
        }
      }
    }
  } finally {
    isOver = true;
    await secondPoller;
    await run(
      'node1',
      `crm resource stop spare; ${waitForTransition}; crm configure delete spare; crm resource start web`,
    );
  }
  return results;
}

try {
  if (values.lab === undefined) await halab('up');
  const session = await openSession(lab, () => {});
  if (values.lab === undefined) {
    const last = getLesson(session.course, 'web-server');
    const lessons = [...getPrerequisites(session.course, last), last];
    await solveLessons(session, lessons, { emit: () => {}, flavour: 'crmsh' });
  }
  const results = await testChanges(session);
  const missed = results.filter((isSeen) => !isSeen).length;
  console.log(`${results.length - missed} passed, ${missed} failed`);
  process.exitCode = missed === 0 ? 0 : 1;
} finally {
  if (values.lab === undefined) await halab('destroy');
}
