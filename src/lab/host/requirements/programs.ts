import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { formatList } from '../../../util/format-list.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { makeTempDir } from '../../../util/temp-dir.ts';
import { buildDeviceTestCommand, qemuPrograms } from '../../qemu/command.ts';
import { createManualFix, type Fix } from '../doctor-result.ts';
import { isNativeArch } from '../facts.ts';
import type { Os } from '../os.ts';
import { type Component, createPackageFix, findPackage } from '../packages.ts';
import {
  evaluateExecutable,
  getFirstLine,
  type HostContext,
  isInstalled,
  type RequirementCheck,
} from '../requirement.ts';
import { VAGRANT_INSTALL_PAGE, vagrantUnpackPackages } from '../vagrant-release.ts';

/** The first QEMU version with the "stream" netdev, which connects VMs over Unix sockets. */
const MIN_QEMU_VERSION = '7.2';

function createInstallFix(title: string, component: Component, os: Os): Fix {
  const name = findPackage(component, os);
  if (os.installer !== null && name !== null)
    return createPackageFix(`Install ${title}.`, os.installer, [name]);
  return createManualFix(
    os.family === 'macos'
      ? `On Apple silicon, install Homebrew (https://brew.sh) and run halab again. On an Intel Mac, install ${title} with MacPorts (https://www.macports.org).`
      : `Install ${title} with the package manager of ${os.name}.`,
  );
}

export const checkQemu: RequirementCheck = async ({ run, os, options: { arch } }) => {
  const releaseFix = createQemuReleaseFix(os);
  return evaluateExecutable({
    id: 'qemu',
    title: 'QEMU',
    version: /^QEMU emulator version (\d[\w.]*)/m,
    minVersion: MIN_QEMU_VERSION,
    result: await run([qemuPrograms[arch], '--version']),
    install: releaseFix ?? createInstallFix('QEMU', `qemu-${arch}`, os),
    upgrade: releaseFix ?? createManualFix(`Upgrade QEMU to ${MIN_QEMU_VERSION} or newer.`),
  });
};

/** Returns the advice for a release that has no usable QEMU package, and null for all others. */
function createQemuReleaseFix({ family, version, name }: Os): Fix | null {
  if (family === 'rhel')
    return createManualFix(
      `${name} has only a reduced QEMU (qemu-kvm). Build QEMU from source, or run halab in a Debian 13 container.`,
    );
  const minVersion = family === 'debian' ? 12 : family === 'ubuntu' ? 24.04 : 0;
  if (version === null || version >= minVersion) return null;
  return createManualFix(
    `The QEMU package of ${name} is too old. Upgrade to ${family === 'debian' ? 'Debian' : 'Ubuntu'} ${minVersion} or newer, or run halab in a Debian 13 container.`,
  );
}

export const checkQemuImg: RequirementCheck = async ({ run, os }) =>
  evaluateExecutable({
    id: 'qemu-img',
    title: 'qemu-img',
    version: /^qemu-img version (\d[\w.]*)/m,
    minVersion: null,
    result: await run(['qemu-img', '--version']),
    install: createInstallFix('qemu-img', 'qemu-img', os),
  });

/**
 * Reports a QEMU that was built or packaged without a feature that a lab needs. The check creates a
 * zstd-compressed disk, and a paused VM that opens it. Returns null if both succeed, or if another
 * check has already found a problem with QEMU.
 */
export const checkQemuBuild: RequirementCheck = async (host) => {
  const programs = await Promise.all([checkQemu(host), checkQemuImg(host)]);
  if (programs.some((doctorResult) => doctorResult?.status !== 'ok')) return null;
  const dir = makeTempDir('qemu');
  try {
    const disk = join(dir, 'disk.qcow2');
    const create = ['qemu-img', 'create', '-f', 'qcow2', '-o', 'compression_type=zstd', disk, '1M'];
    let result = await host.run(create);
    if (result.exitCode === 0)
      result = await host.run(buildDeviceTestCommand(host.options.arch, disk), { input: 'quit\n' });
    if (result.exitCode === 0) return null;
    return {
      id: 'qemu-build',
      title: 'QEMU features',
      status: 'missing',
      found: `${result.command[0]} cannot set up a test VM: ${result.stderr.trim().split('\n').at(-1)}`,
      needed: 'a QEMU with user-mode networking (slirp), zstd, and virtio and watchdog devices',
      fix: createManualFix(
        "Install your system's complete QEMU package. If you compile QEMU, install the development packages of libslirp and libzstd, and configure it with --enable-slirp --enable-zstd.",
      ),
    };
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
};

export const checkVagrant: RequirementCheck = async (host) => {
  // Run it in /, because the current directory may contain an unrelated Vagrantfile.
  const result = await host.run(['vagrant', '--version'], { cwd: '/' });
  const usesPackage = !isInstalled(result) && (await canInstallVagrantPackage(host));
  return evaluateExecutable({
    id: 'vagrant',
    title: 'Vagrant',
    version: /^Vagrant (\d[\w.]*)/m,
    minVersion: '2.3',
    result,
    install: usesPackage
      ? createInstallFix('Vagrant', 'vagrant', host.os)
      : createHashicorpFix(host),
  });
};

async function canInstallVagrantPackage({ run, os }: HostContext): Promise<boolean> {
  if (findPackage('vagrant', os) === null) return false;
  if (os.installer !== 'apt') return true;
  // Debian's package conflicts with recent versions of VirtualBox.
  const plan = await run([
    'apt-get',
    '--simulate',
    '--no-install-recommends',
    'install',
    'vagrant',
  ]);
  return !/^Remv /m.test(plan.stdout);
}

function createHashicorpFix({ os, facts, options }: HostContext): Fix {
  const isLinux = facts.platform === 'linux';
  if (isLinux && facts.arch !== 'x64')
    return createManualFix(
      'HashiCorp builds no Vagrant for this CPU. Install Vagrant from source, or run halab in a Debian 13 container.',
    );
  if (!isLinux || os.installer === null)
    return createManualFix(`Install Vagrant: ${VAGRANT_INSTALL_PAGE}`);
  return {
    explanation: "No Vagrant package fits this host, so let halab install HashiCorp's build.",
    packages: vagrantUnpackPackages[os.installer] ?? [],
    downloadsVagrant: true,
    commands: [halabCommand(options.labName, 'doctor --fix')],
  };
}

export const checkSsh: RequirementCheck = async ({ run, os }) => {
  const [client, keygen] = await Promise.all([run(['ssh', '-V']), run(['ssh-keygen', '-?'])]);
  const missing = [client, keygen].filter((result) => !isInstalled(result));
  const base = { id: 'ssh', title: 'OpenSSH client', needed: 'ssh and ssh-keygen' };
  if (missing.length === 0)
    return { ...base, status: 'ok', found: getFirstLine(client).split(',')[0] ?? '', fix: null };
  return {
    ...base,
    status: 'missing',
    found: `cannot find ${missing.map(({ command }) => command[0]).join(' or ')}`,
    fix: createInstallFix('the OpenSSH client', 'ssh', os),
  };
};

/**
 * Offers the tools that build the box without a builder VM. Returns null if they are installed, if
 * no box has to be built, or if the host could not use them.
 */
export const checkBoxTools: RequirementCheck = async ({ run, os, facts, options }) => {
  if (!options.needsBoxBuild || os.installer !== 'apt' || !isNativeArch(facts, options.arch))
    return null;
  const isPresent = {
    mmdebstrap: isInstalled(await run(['mmdebstrap', '--version'])),
    e2fsprogs: isInstalled(await run(['mke2fs', '-V'])),
    uidmap: facts.uid === 0 || isInstalled(await run(['newuidmap'])),
  };
  const missing = Object.entries(isPresent).flatMap(([name, present]) => (present ? [] : [name]));
  if (missing.length === 0) return null;
  return {
    id: 'box-tools',
    title: 'Box build tools',
    status: 'warning',
    found: `without ${formatList(missing)}, halab builds the box in a VM, which takes longer`,
    needed: `${formatList(missing)} (optional, for speed)`,
    fix: createPackageFix('Install the build tools.', 'apt', missing),
  };
};
