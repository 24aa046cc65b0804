// The system's libvirt, used by an ordinary user of its group. Its daemon and its bridges are in a network namespace of
// their own: this computer gets no address of theirs, and no rule for its firewall.

import { Failed } from './namespace.ts';
import {
  assertRunning,
  buildBox,
  find,
  firstLessons,
  install,
  keyboard,
  minute,
  needed,
  newUser,
  ownNetwork,
  step,
  takeDown,
  unpack,
} from './steps.ts';

const provider = 'libvirt';
const virsh = 'virsh --quiet --connect qemu:///system';

export async function withSystemLibvirt(inside) {
  const at = await setUp(inside);
  await needed(
    'up --box FILE',
    at.quietly('up --box /media/halab-debian13-libvirt.box', { limit: 10 * minute }),
  );
  await step('three machines run', () => assertRunning(at));
  await firstLessons(at);
  await faults(at);
  await secondLab(at);
  await step('down, and up again', async () => {
    await at.halab('down', { limit: 5 * minute });
    await at.run(`${virsh} list --name`, { says: /^\s*$/ });
    await at.halab('up', { limit: 10 * minute });
    await assertRunning(at);
  });
  await takeDown(inside, at, { stays: (told) => /libvirtd|virtlogd|dnsmasq/.test(told) });
  await step('libvirt has no machine, disk or cluster network of a lab', async () => {
    const left = await at.run(
      `${virsh} list --all --name; ${virsh} vol-list default | grep -v _vagrant_box_image_; ${virsh} net-list --all --name | grep -vx 'default\\|vagrant-libvirt'; true`,
    );
    if (left.trim() !== '') throw new Failed(left);
  });
}

async function setUp(inside) {
  const root = keyboard(inside);
  await unpack(root, provider);
  // No package may start a daemon while it is installed: that would be in this computer's network (invoke-rc.d(8)).
  await root.run(`printf '#!/bin/sh\\nexit 101\\n' | install /dev/stdin /usr/sbin/policy-rc.d`);
  await install(root, { provider, outcome: { code: 3, says: /systemctl start libvirtd/ } });
  await buildBox(inside, root, provider);
  await needed('box export', root.quietly(`box export /media --for ${provider}`));
  const network = await ownNetwork(root);
  await needed("libvirt's daemon", async () => {
    await keyboard(inside, { through: network }).run('test/e2e/host/libvirtd.sh');
  });
  return newUser(inside, root, { network, groups: ['libvirt'] });
}

/** What it can do is done and undone; what it cannot is refused, and leaves nothing broken. */
async function faults({ halab, run }) {
  const state = (machine) => `${virsh} domstate --reason halab-default_${machine}`;
  const limit = 5 * minute;
  for (const [kind, seen] of [
    ['hang', /paused/],
    // Not "shutdown": the machine had no say in it.
    ['power-off', /shut off \(destroyed\)/],
  ]) {
    await step(`fault ${kind}, and undone`, async () => {
      await halab(`fault ${kind} node2 --no-watch`, { limit });
      await run(state('node2'), { says: seen });
      await halab('fault --undo', { limit });
      await halab('shell node2 -- systemctl is-active corosync pacemaker');
    });
  }
  await step('fault block, and undone', async () => {
    const ping = 'shell node1 -- ping -c 2 -W 2 node2';
    await halab('fault block node2 --no-watch', { limit });
    await halab(ping, { code: 1 });
    await halab('fault --undo', { limit });
    await halab(ping);
  });
  await step('fault unplug is refused, with what to take in its place', async () => {
    const said = await halab('fault unplug node2', { code: 2, says: /halab fault block/ });
    await halab('fault', { says: /Nothing is broken now/ });
    return find(said, /\S.*/);
  });
}

/** Another lab beside the first: each has a network of its own, and does not hear the other. */
async function secondLab(at) {
  const second = { halab: (words, how) => at.halab(`--lab second ${words}`, how) };
  const addressOf = async ({ halab }) => JSON.parse(await halab('status --json')).machines[1].ip;
  await needed('a second lab beside it', async () => {
    await second.halab(`up --provider ${provider} --machines 2`, { limit: 10 * minute });
    await assertRunning(second, 2);
  });
  await step('each hears its own node2, and not that of the other', async () => {
    const [own, other] = [await addressOf(at), await addressOf(second)];
    // As when a duplicate is looked for: whoever is on the same wire answers, whatever its routes are (RFC 5227).
    const ask = (address) => `shell node1 -- sudo arping -D -c 3 -I eth1 ${address}`;
    const [heard, unheard] = [{ code: 1, says: /reply from/ }, { says: /Received 0 response/ }];
    await at.halab(ask(own), heard);
    await at.halab(ask(other), unheard);
    await second.halab(ask(other), heard);
    await second.halab(ask(own), unheard);
    return `${own} and ${other}`;
  });
  await step('the second is destroyed, and the first runs on', async () => {
    await second.halab('destroy --yes', { limit: 5 * minute });
    await assertRunning(at);
  });
}
