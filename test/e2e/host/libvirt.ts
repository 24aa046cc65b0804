// An ordinary user in the group libvirt uses the system's libvirt. The daemon and its bridges run
// in a private network namespace, so the host gets none of their addresses or firewall rules.

import { TestFailure } from './namespace.ts';
import {
  assertRunning,
  buildBox,
  buildHalab,
  createIsolatedNetwork,
  createShell,
  createUser,
  destroyLab,
  findMatch,
  installRequirements,
  MINUTE_SECONDS,
  type RunOptions,
  runFirstLessons,
  runRequiredStep,
  runStep,
  type Sandbox,
  type Shell,
} from './steps.ts';

const provider = 'libvirt';
const virsh = 'virsh --quiet --connect qemu:///system';

export async function runWithSystemLibvirt(sandbox: Sandbox) {
  const shell = await setUp(sandbox);
  await runRequiredStep(
    'up --box FILE',
    shell.halabStep('up --box /media/halab-debian13-libvirt.box', {
      timeoutSeconds: 10 * MINUTE_SECONDS,
    }),
  );
  await runStep('three VMs are running', () => assertRunning(shell));
  await runFirstLessons(shell);
  await testFaults(shell);
  await testSecondLab(shell);
  await runStep('down, then up', async () => {
    await shell.halab('down', { timeoutSeconds: 5 * MINUTE_SECONDS });
    await shell.run(`${virsh} list --name`, { matches: /^\s*$/ });
    await shell.halab('up', { timeoutSeconds: 10 * MINUTE_SECONDS });
    await assertRunning(shell);
  });
  await destroyLab(sandbox, shell, {
    isUnrelated: (description) => /libvirtd|virtlogd|dnsmasq/.test(description),
  });
  await runStep('libvirt has no VM, disk or cluster network left from a lab', async () => {
    const left = await shell.run(
      `${virsh} list --all --name; ${virsh} vol-list default | grep -v _vagrant_box_image_; ${virsh} net-list --all --name | grep -vx 'default\\|vagrant-libvirt'; true`,
    );
    if (left.trim() !== '') throw new TestFailure(left);
  });
}

async function setUp(sandbox: Sandbox) {
  const root = createShell(sandbox);
  await buildHalab(root, provider);
  // A daemon started by a package would run in the host's network, so forbid that (invoke-rc.d(8)).
  await root.run(`printf '#!/bin/sh\\nexit 101\\n' | install /dev/stdin /usr/sbin/policy-rc.d`);
  await installRequirements(root, {
    provider,
    outcome: { code: 3, matches: /systemctl start libvirtd/ },
  });
  await buildBox(sandbox, root, provider);
  await runRequiredStep('box export', root.halabStep(`box export /media --provider ${provider}`));
  const network = await createIsolatedNetwork(root);
  await runRequiredStep('start libvirtd', async () => {
    await createShell(sandbox, { wrapper: network }).run('test/e2e/host/libvirtd.sh');
  });
  return createUser(sandbox, root, { network, groups: ['libvirt'] });
}

/**
 * Injects and reverts the supported faults. An unsupported fault must be rejected without damage.
 */
async function testFaults({ halab, run }: Shell) {
  const stateCommand = (machine: string) => `${virsh} domstate --reason halab-default_${machine}`;
  const timeoutSeconds = 5 * MINUTE_SECONDS;
  for (const [kind, expectedState] of [
    ['hang', /paused/],
    // The reason must not be "shutdown", because the guest was not asked to shut down.
    ['power-off', /shut off \(destroyed\)/],
  ] as const) {
    await runStep(`inject and revert the fault ${kind}`, async () => {
      await halab(`fault ${kind} node2 --no-watch`, { timeoutSeconds });
      await run(stateCommand('node2'), { matches: expectedState });
      await halab('fault --undo', { timeoutSeconds });
      await halab('shell node2 -- systemctl is-active corosync pacemaker');
    });
  }
  await runStep('inject and revert the fault block', async () => {
    const ping = 'shell node1 -- ping -c 2 -W 2 node2';
    await halab('fault block node2 --no-watch', { timeoutSeconds });
    await halab(ping, { code: 1 });
    await halab('fault --undo', { timeoutSeconds });
    await halab(ping);
  });
  await runStep('the fault unplug is rejected with an alternative', async () => {
    const output = await halab('fault unplug node2', { code: 2, matches: /halab\s+fault\s+block/ });
    await halab('fault', { matches: /No faults are active/ });
    return findMatch(output, /\S.*/);
  });
}

/** Starts a second lab and checks that the two cluster networks are isolated from each other. */
async function testSecondLab(shell: Shell) {
  const second = {
    halab: (args: string, options?: RunOptions) => shell.halab(`--lab second ${args}`, options),
  };
  const getNode2Address = async ({ halab }: Pick<Shell, 'halab'>) =>
    JSON.parse(await halab('status --json')).machines[1].ip;
  await runRequiredStep('start a second lab', async () => {
    await second.halab(`up --provider ${provider} --machines 2`, {
      timeoutSeconds: 10 * MINUTE_SECONDS,
    });
    await assertRunning(second, 2);
  });
  await runStep('each lab reaches only its own node2', async () => {
    const [firstAddress, secondAddress] = [
      await getNode2Address(shell),
      await getNode2Address(second),
    ];
    // Duplicate address detection gets a reply from any host on the link, regardless of routes (RFC
    // 5227).
    const arping = (address: string) => `shell node1 -- sudo arping -D -c 3 -I eth1 ${address}`;
    const [replies, noReplies] = [
      { code: 1, matches: /reply from/ },
      { matches: /Received 0 response/ },
    ];
    await shell.halab(arping(firstAddress), replies);
    await shell.halab(arping(secondAddress), noReplies);
    await second.halab(arping(secondAddress), replies);
    await second.halab(arping(firstAddress), noReplies);
    return `${firstAddress} and ${secondAddress}`;
  });
  await runStep('the first lab keeps running after the second is destroyed', async () => {
    await second.halab('destroy --yes', { timeoutSeconds: 5 * MINUTE_SECONDS });
    await assertRunning(shell);
  });
}
