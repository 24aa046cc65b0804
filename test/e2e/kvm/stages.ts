// The stages of the KVM test. Each stage continues from the state that the previous one left.

import { TestFailure } from '../host/namespace.ts';
import {
  assertRunning,
  findMatch,
  MINUTE_SECONDS,
  runLesson,
  runRequiredStep,
  runSelfTest,
  runStep,
  type Shell,
} from '../host/steps.ts';
import { type EmulatedHost, retry } from './emulated-host.ts';

const labOptions = '--machines 2 --memory small';
const slow = { timeoutSeconds: 5 * MINUTE_SECONDS };
/** Lists the PIDs of the user's VMs. The kernel truncates a command name to 15 characters. */
const listVmsCommand = 'pgrep --uid student --exact qemu-system-x86';

async function checkHost({ root, student }: EmulatedHost) {
  await runRequiredStep('the host has systemd, logind, AppArmor and KVM', async () => {
    await root.run('aa-enabled && test -d /sys/module/kvm_amd');
    await student.run('cat /proc/self/cgroup', { matches: /user-1000\.slice\/session-/ });
    const versions = await student.run(
      'echo "Linux $(uname -r), Node $(node --version), $(qemu-system-x86_64 --version | head -n 1)"',
    );
    return versions.trim();
  });
  await runRequiredStep('doctor --fix installs qemu-utils through sudo', async () => {
    await student.halab('doctor', { ...slow, code: 3, matches: /qemu-utils/ });
    // The user may use sudo only for this step.
    await root.run("echo 'student ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/student");
    await student.halab('doctor --fix --yes', { ...slow, matches: /This host can run a lab/ });
    await root.run('rm /etc/sudoers.d/student');
  });
}

async function startLab({ student }: EmulatedHost) {
  await runRequiredStep('up', student.halabStep(`up ${labOptions}`, slow));
  await runRequiredStep('two VMs are running under KVM', () => assertKvm(student));
}

/** Throws TestFailure unless halab, QEMU and a guest agree that two VMs run under KVM. */
async function assertKvm(student: Shell) {
  await assertRunning(student, 2);
  await student.run(`${listVmsCommand} --list-full | grep -c -e '-accel kvm'`, { matches: /^2$/m });
  await student.halab('shell node2 -- systemd-detect-virt', { matches: /^kvm$/m });
}

/** Throws TestFailure unless the VMs are in the state in which first-cluster starts. */
async function assertAtFirstCluster(student: Shell) {
  // The lesson node-setup added the name, so this also tests the cluster network.
  await student.halab('shell node1 -- ping -c 1 -W 60 node2');
  await student.halab('shell node1 -- systemctl is-active corosync', { code: 3 });
}

async function resetLesson({ student }: EmulatedHost) {
  await runRequiredStep('reset first-cluster restores both nodes', async () => {
    await student.halab('reset first-cluster --yes', slow);
    await assertAtFirstCluster(student);
  });
}

async function fenceNode({ student }: EmulatedHost) {
  const fence = (action: string) =>
    student.halab(
      `shell node1 -- sudo fence_virt -D /dev/ttyS1 -t 300 -n halab_node2 -o ${action}`,
    );
  await runStep('fence_virt on node1 powers node2 off, and halab logs the event', async () => {
    await fence('off');
    const { machines, fenceEvents } = await student.readJson('status');
    if (machines[1].power !== 'off' || fenceEvents.length === 0)
      throw new TestFailure(JSON.stringify({ machines, fenceEvents }));
    return JSON.stringify(fenceEvents.at(-1));
  });
}

/** Ends the user's session and waits until logind has stopped the session or abandoned it. */
async function logOut(host: EmulatedHost) {
  const session = (await host.student.run('echo "$XDG_SESSION_ID"')).trim();
  await host.logOut('student');
  await retry(() =>
    host.root.run(`systemctl show --value --property=SubState session-${session}.scope`, {
      matches: /^(abandoned|dead|failed)$/m,
    }),
  );
}

async function testLogout(host: EmulatedHost) {
  await runStep('the VMs keep running after the user logs out of an SSH session', async () => {
    const pids = await host.root.run(listVmsCommand);
    await logOut(host);
    await host.root.run(listVmsCommand, { matches: new RegExp(`^${pids}$`) });
    await assertRunning(host.student, 2);
    await host.student.halab('shell node1 -- ping -c 1 -W 60 node2');
  });
}

async function rebootHost(host: EmulatedHost) {
  const { root, student } = host;
  await runRequiredStep('reboot the host while the VMs are running', async () => {
    const readBootId = 'cat /proc/sys/kernel/random/boot_id';
    const bootId = (await root.run(readBootId)).trim();
    await root.run(listVmsCommand);
    // The next stage needs this setting, which logind reads when it starts.
    await root.run("echo 'KillUserProcesses=yes' >> /etc/systemd/logind.conf");
    // The delay lets this command return before sshd stops.
    await root.run('systemd-run --on-active=5 --timer-property=AccuracySec=1 systemctl reboot');
    await host.logOut('student');
    await host.logOut('root');
    await retry(() => root.run(`test "$(${readBootId})" != ${bootId}`, { timeoutSeconds: 15 }));
    await host.waitForBoot();
  });
  await runRequiredStep('up after the reboot', student.halabStep('up', slow));
  await runStep('the VMs run under KVM again, with their disks', async () => {
    await assertKvm(student);
    await student.halab('shell node1 -- cat /etc/hosts', { matches: /\bnode2$/m });
  });
}

async function testKillUserProcesses(host: EmulatedHost) {
  const { root, student } = host;
  await runStep('with KillUserProcesses=yes, logging out powers the VMs off', async () => {
    await root.run(listVmsCommand);
    await logOut(host);
    await retry(() => root.run(listVmsCommand, { code: 1 }));
    const { machines } = await student.readJson('status');
    if (!machines.every(({ power }: { power: string }) => power === 'off'))
      throw new TestFailure(JSON.stringify(machines));
  });
}

/** Runs a halab command that clones VMs. Throws TestFailure if they do not use saved memory. */
async function runCloneCommand(student: Shell, args: string) {
  const output = await student.halab(`${args} --json`, { timeoutSeconds: 10 * MINUTE_SECONDS });
  if (!output.includes('"step":"clone"'))
    throw new TestFailure(`halab did not clone the VMs:\n${output}`);
  const note = findMatch(output, /.*"memory-unusable".*/);
  if (note !== '') throw new TestFailure(`The clones did not use the saved memory:\n${note}`);
}

async function buildImage({ student }: EmulatedHost) {
  await runRequiredStep('image build first-cluster', async () => {
    await student.halab(`image build first-cluster ${labOptions} --accelerator kvm`, {
      timeoutSeconds: 10 * MINUTE_SECONDS,
    });
    const images: { lesson: string | null; accelerator: string | null }[] =
      await student.readJson('image list');
    if (
      !images.some(({ lesson, accelerator }) => lesson === 'first-cluster' && accelerator === 'kvm')
    )
      throw new TestFailure(`Unexpected images: ${JSON.stringify(images)}`);
  });
}

async function cloneLab({ student }: EmulatedHost) {
  await runRequiredStep("up --at first-cluster resumes the image's saved memory", () =>
    runCloneCommand(student, `up --at first-cluster ${labOptions}`),
  );
  await runStep('the clones run under KVM, at the start of the lesson', async () => {
    await assertKvm(student);
    await assertAtFirstCluster(student);
  });
}

async function destroyLabs({ root, student }: EmulatedHost) {
  await runStep('destroy --all --yes', student.halabStep('destroy --all --yes', slow));
  await runStep('no process, run directory or lab is left', async () => {
    // The user's systemd instance and the SSH session are not part of a lab.
    const processes = await root.run('ps --no-headers --user student -o comm');
    const left = processes
      .split('\n')
      .filter((name) => !/^(systemd|\(sd-pam\)|sshd-session|)$/.test(name));
    if (left.length > 0) throw new TestFailure(`These processes are left: ${left.join(', ')}`);
    await student.run('shopt -s nullglob; echo /tmp/halab-* ~/.local/share/halab/labs/*', {
      matches: /^\n$/,
    });
  });
}

/**
 * Takes one lab from emulation to KVM and back. An emulated VM does not finish its boot on the
 * emulated host, so the lab's files move to the sandbox for the parts without KVM.
 */
async function followHost(host: EmulatedHost) {
  const { root, student: withoutKvm } = host.sandbox;
  const withKvm = host.student;
  const readProgress = async (shell: Shell) => JSON.stringify(await shell.readJson('lessons'));
  const assertLab = async (shell: Shell, accelerator: string, text: string) => {
    await shell.run(`${listVmsCommand} --list-full | grep -c -e '-accel ${accelerator}'`, {
      matches: /^2$/m,
    });
    await shell.halab('shell node1 -- cat file', { matches: new RegExp(`^${text}$`, 'm') });
    if ((await readProgress(shell)) !== progress)
      throw new TestFailure('The progress has changed.');
  };
  let progress = '';

  await runRequiredStep('without KVM, up says so before it creates the VMs', async () => {
    await root.run('apt-get install --yes qemu-utils');
    await root.run('[ ! -e /dev/kvm ] || mount --bind /dev/null /dev/kvm');
    const matches = /no working hardware acceleration.*Creating node1/s;
    await withoutKvm.halab(`up ${labOptions}`, { timeoutSeconds: 10 * MINUTE_SECONDS, matches });
  });
  await runRequiredStep('solve a task, save a checkpoint and write a file', async () => {
    const before = await readProgress(withoutKvm);
    await withoutKvm.halab('solution names --run', slow);
    await withoutKvm.halab('check names', slow);
    progress = await readProgress(withoutKvm);
    if (progress === before) throw new TestFailure(`The task is not recorded: ${progress}`);
    await withoutKvm.halab("shell node1 -- 'echo saved > file'");
    await withoutKvm.halab('checkpoint save emulated', slow);
    await withoutKvm.halab("shell node1 -- 'echo later > file'");
    await assertLab(withoutKvm, 'tcg', 'later');
  });
  await runRequiredStep('with KVM, up accelerates the same lab', async () => {
    await withoutKvm.halab('down', slow);
    await host.copyHomeTo('host');
    await withKvm.halab('up', { ...slow, matches: /now uses KVM instead of software emulation/ });
    await assertLab(withKvm, 'kvm', 'later');
  });
  await runRequiredStep('the emulated checkpoint boots from its disks under KVM', async () => {
    const matches = /saved\s+under\s+software\s+emulation/;
    await withKvm.halab('checkpoint restore emulated --yes', { ...slow, matches });
    await assertLab(withKvm, 'kvm', 'saved');
    await withKvm.halab("shell node1 -- 'echo accelerated > file'");
  });
  await runRequiredStep('without KVM again, up emulates the same lab', async () => {
    await withKvm.halab('down', slow);
    await host.copyHomeTo('sandbox');
    const matches = /now uses software emulation instead of KVM/;
    await withoutKvm.halab('up', { ...slow, matches });
    await assertLab(withoutKvm, 'tcg', 'accelerated');
  });
  await runStep('the emulated checkpoint resumes with its memory again', async () => {
    const output = await withoutKvm.halab('checkpoint restore emulated --yes', slow);
    if (output.includes('saved disks')) throw new TestFailure(output);
    await assertLab(withoutKvm, 'tcg', 'saved');
  });
  await runStep('destroy the emulated lab', withoutKvm.halabStep('destroy --all --yes', slow));
  await destroyLabs(host);
}

/** The stages by name, in the order in which they run. */
export const stages: Record<string, (host: EmulatedHost) => Promise<unknown>> = {
  doctor: checkHost,
  up: startLab,
  'node-setup': ({ student }) => runLesson(student, 'node-setup'),
  'first-cluster': ({ student }) => runLesson(student, 'first-cluster'),
  fence: fenceNode,
  reset: resetLesson,
  logout: testLogout,
  reboot: rebootHost,
  'kill-user-processes': testKillUserProcesses,
  destroy: destroyLabs,
  image: buildImage,
  clone: cloneLab,
  'destroy-clone': destroyLabs,
  accelerator: followHost,
  'self-test': ({ student }) => runSelfTest(student),
};
