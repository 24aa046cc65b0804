// `npm run e2e:changes`: nothing out of date may be believed. Changes each thing that a check reads, on real machines, and looks at
// once; then takes it back, and looks again. Somebody else looks all the while, as `halab watch` does, and leaves on the nodes what
// he saw (src/cluster/stacks/pacemaker/probe.ts). `--lab NAME`: on that running lab, with "web-server" solved, in place of one of its own.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { openSession } from '../../src/app/session/open.ts';
import { solveOnTheWay } from '../../src/app/session/reset.ts';
import { runSteps } from '../../src/app/session/solve.ts';
import { observe } from '../../src/cluster/observe.ts';
import { joinScript } from '../../src/cluster/stacks/pacemaker/rest.ts';
import { lessonsBefore } from '../../src/course/progress.ts';

const { values } = parseArgs({ options: { lab: { type: 'string' } } });
const lab = values.lab ?? 'changes';
const main = fileURLToPath(new URL('../../dist/main.js', import.meta.url));
const halab = (...words) =>
  execa(process.execPath, [main, '--lab', lab, '--yes', ...words], { stdio: 'inherit' });

const question = 'cat /run/changed';
const spare = ({ pacemaker }) => pacemaker.resources.find(({ id }) => id === 'spare');
const nodeOf = ({ name, pacemaker }) => pacemaker.nodes.find((node) => node.name === name);
// Not crm_resource --wait, which some failures keep waiting for ever (src/cluster/stacks/pacemaker/rest.ts).
const idle = until('crmadmin --status "$(crmadmin --dc_lookup --quiet)" | grep -q S_IDLE');
const atRest = `sleep 1; ${idle}`;
const ofSpare = 'crm_resource --resource spare';
const ofDisk = 'crm_resource --resource disk-clone --meta';

/**
 * What is changed; the script for it, and the one that takes it back, on the node or on the `other`; whether the node's state shows it, in
 * one place or in several.
 */
const changes = [
  [
    'an address',
    'ip address add 192.168.56.222/24 dev eth1',
    'ip address del 192.168.56.222/24 dev eth1',
    ({ addresses }) => addresses.some(({ ip }) => ip === '192.168.56.222'),
  ],
  [
    'a cable',
    'ip link add changed type dummy; ip link set changed up',
    'ip link del changed',
    ({ cables }) => cables.changed === true,
  ],
  [
    'a name',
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
    'a unit that runs',
    'systemctl start cups.socket',
    'systemctl stop cups.socket',
    ({ units }) => units['cups.socket'].active === 'active',
  ],
  [
    'a unit that is enabled',
    'systemctl enable --no-reload cups.socket',
    'systemctl disable --no-reload cups.socket',
    ({ units }) => units['cups.socket'].enabled === 'enabled',
  ],
  [
    'corosync.conf',
    "sed -i 's/cluster_name: /&changed-/' /etc/corosync/corosync.conf",
    'sed -i s/changed-// /etc/corosync/corosync.conf',
    ({ corosyncConf }) => corosyncConf.clusterName.startsWith('changed-'),
  ],
  [
    'the votes',
    'corosync-quorumtool -v 2',
    'corosync-quorumtool -v 1; corosync-quorumtool -e 2',
    ({ corosync }) => corosync.totalVotes === 3,
  ],
  [
    'a property',
    'crm_attribute --name no-quorum-policy --update freeze',
    'crm_attribute --name no-quorum-policy --delete',
    ({ pacemaker }) => pacemaker.options['no-quorum-policy'] === 'freeze',
  ],
  [
    'a default',
    'crm_attribute --type rsc_defaults --name priority --update 1',
    'crm_attribute --type rsc_defaults --name priority --delete',
    ({ cib }) => cib.resourceDefaults.priority === '1',
  ],
  [
    'a resource',
    `cibadmin --create --scope resources --xml-text '<primitive id="new" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="new-meta"><nvpair id="new-role" name="target-role" value="Stopped"/></meta_attributes></primitive>'`,
    `cibadmin --delete --xml-text '<primitive id="new"/>'`,
    ({ pacemaker }) => pacemaker.resources.some(({ id }) => id === 'new'),
  ],
  [
    'a parameter',
    `${ofSpare} --set-parameter fake --parameter-value changed`,
    `${ofSpare} --delete-parameter fake`,
    ({ cib }) => cib.resources.some(({ parameters }) => parameters.fake === 'changed'),
  ],
  [
    'a ban',
    `${ofSpare} --ban --node $HOSTNAME`,
    `${ofSpare} --clear`,
    ({ pacemaker }) => pacemaker.bans.some(({ resource }) => resource === 'spare'),
  ],
  [
    'what runs',
    `${ofSpare} --meta --set-parameter target-role --parameter-value Stopped; ${atRest}`,
    `${ofSpare} --meta --delete-parameter target-role; ${atRest}`,
    (machine) => !spare(machine).active,
  ],
  [
    'a failure',
    `${ofSpare} --fail --node $HOSTNAME; ${until('cibadmin -Q | grep -q spare_last_failure_0')}`,
    `${ofSpare} --refresh; ${atRest}`,
    ({ pacemaker }) => pacemaker.failures.some(({ resource }) => resource === 'spare'),
  ],
  [
    'a colocation',
    `cibadmin --create --scope constraints --xml-text '<rsc_colocation id="new" rsc="spare" with-rsc="vip" score="0"/>'`,
    `cibadmin --delete --xml-text '<rsc_colocation id="new"/>'`,
    ({ cib }) => cib.constraints.some(({ id }) => id === 'new'),
  ],
  [
    'an operation',
    `cibadmin --modify --xml-text '<op id="spare-stop-0s" timeout="77s"/>'`,
    `cibadmin --modify --xml-text '<op id="spare-stop-0s" timeout="60s"/>'`,
    ({ cib }) => cib.resources.some(({ operations }) => operations.some((op) => op.timeout === 77)),
  ],
  [
    "DRBD's role",
    `${ofDisk} --set-parameter target-role --parameter-value Unpromoted; ${atRest}`,
    `${ofDisk} --delete-parameter target-role; ${atRest}`,
    ({ pacemaker, drbd: [{ role, peers }] }) => [
      pacemaker.resources.every((one) => one.role !== 'Promoted'),
      role === 'Secondary' && peers[0].role === 'Secondary',
    ],
  ],
  [
    'the other node',
    { other: 'systemctl stop pacemaker corosync' },
    { other: `systemctl start pacemaker; ${joinScript} ${atRest}` },
    ({ name, pacemaker, corosync }) => [
      pacemaker.nodes.some((node) => node.name !== name && !node.online),
      corosync.members.length === 1,
    ],
  ],
  [
    'what is managed',
    `${ofSpare} --meta --set-parameter is-managed --parameter-value false`,
    `${ofSpare} --meta --delete-parameter is-managed`,
    (machine) => !spare(machine).managed,
  ],
  [
    'a node in maintenance',
    'crm_attribute --node $HOSTNAME --name maintenance --update on',
    'crm_attribute --node $HOSTNAME --name maintenance --delete',
    (machine) => nodeOf(machine).maintenance,
  ],
  [
    'a node in standby',
    'crm_attribute --node $HOSTNAME --name standby --update on',
    'crm_attribute --node $HOSTNAME --name standby --delete',
    (machine) => nodeOf(machine).standby,
  ],
  [
    // In the status alone: neither cib.xml nor the CIB's epoch has it. The attribute manager writes it in its own time.
    'a fail count',
    `attrd_updater --name fail-count-spare#start_0 --update 1; ${until('cibadmin -Q | grep -q fail-count-spare')}`,
    `attrd_updater --name fail-count-spare#start_0 --delete; ${until('! cibadmin -Q | grep -q fail-count-spare')}`,
    ({ pacemaker }) => pacemaker.failCounts.some(({ resource }) => resource === 'spare'),
  ],
  [
    'what was fenced',
    'stonith_admin --confirm nobody',
    "stonith_admin --history '*' --cleanup",
    ({ pacemaker }) => pacemaker.fencings.some(({ target }) => target === 'nobody'),
  ],
  [
    "DRBD's connection",
    'drbdadm disconnect r0',
    `drbdadm connect r0; ${until('grep -q "cs:Connected.*UpToDate/UpToDate" /proc/drbd')}`,
    ({ drbd }) => drbd[0].peers[0].connection === 'StandAlone',
  ],
  [
    "a command's answer",
    'echo yes > /run/changed',
    'rm /run/changed',
    ({ answers }) => answers[question].output === 'yes\n',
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

function until(condition) {
  return `until ${condition}; do sleep 1; done`;
}

async function play(session) {
  const nodes = session.lab.machines.filter(({ role }) => role === 'node');
  const run = (name, script) => runSteps(session, [{ on: [name], run: script }], script);
  const look = () =>
    observe(session.shell, nodes, {
      units: ['cups.socket'],
      questions: [{ run: question, on: nodes.map(({ name }) => name) }],
      fencing: true,
      timeout: 60_000,
    });
  const seen = [];
  let isOver = false;
  await run(
    'node1',
    // The monitors of the web server would time out on a slow computer.
    `crm resource stop web; crm configure primitive spare ocf:pacemaker:Dummy op stop timeout=60s; ${atRest}`,
  );
  const onlooker = (async () => {
    while (!isOver) {
      const began = performance.now();
      await session.observe({ checks: [], patient: true, brief: true });
      // Without a long pause it would starve the cluster.
      await sleep(4 * (performance.now() - began));
    }
  })();
  try {
    for (const [{ name }, other] of [nodes, nodes.toReversed()]) {
      for (const [what, forth, back, shows] of changes) {
        // With a cluster at rest, the node has kept what crm_mon said.
        await run(name, idle);
        const isShown = async (as) =>
          [shows((await look()).machines[name])].flat().every((shown) => shown === as);
        assert(await isShown(false), `${what} is changed on ${name} already`);
        for (const script of [forth, back]) {
          await (script.other === undefined ? run(name, script) : run(other.name, script.other));
          const isSeen = await isShown(script === forth);
          seen.push(isSeen);
          const words = `${what} on ${name}, ${script === forth ? 'changed' : 'as before'}`;
          console.log(`${isSeen ? 'ok' : 'not ok'} ${seen.length} - ${words}`);
        }
      }
    }
  } finally {
    isOver = true;
    await onlooker;
    await run(
      'node1',
      `crm resource stop spare; ${atRest}; crm configure delete spare; crm resource start web`,
    );
  }
  return seen;
}

try {
  if (values.lab === undefined) await halab('up');
  const session = await openSession(lab, () => {});
  if (values.lab === undefined) {
    const last = session.course.lessons.find(({ id }) => id === 'web-server');
    const way = [...lessonsBefore(session.course, last), last];
    await solveOnTheWay(session, way, { emit: () => {}, flavour: 'crmsh' });
  }
  const seen = await play(session);
  const missed = seen.filter((isSeen) => !isSeen).length;
  console.log(`${seen.length - missed} passed, ${missed} failed`);
  process.exitCode = missed === 0 ? 0 : 1;
} finally {
  if (values.lab === undefined) await halab('destroy');
}
