import { createInstallFix, createVagrantUpgradeFix } from '../remedies.ts';
import { evaluateExecutable, isVersionAtLeast, type RequirementCheck } from '../requirement.ts';

const vagrantVersionPattern = /^Vagrant (\d[\w.]*)/m;

/**
 * The first Vagrant version that accepts each VirtualBox release ("Add support for VirtualBox" in
 * Vagrant's CHANGELOG.md).
 */
const minVagrantByVirtualBox: Readonly<Record<string, string>> = {
  '7.0': '2.3.2',
  '7.1': '2.4.2',
  '7.2': '2.4.9',
};

export const checkVagrant: RequirementCheck = async ({ run, os }) =>
  evaluateExecutable({
    id: 'vagrant',
    title: 'Vagrant',
    version: vagrantVersionPattern,
    minVersion: '2.3',
    // Run it in /, because the current directory may contain an unrelated Vagrantfile.
    result: await run(['vagrant', '--version'], { cwd: '/' }),
    install: createInstallFix(['vagrant'], os),
    upgrade: createVagrantUpgradeFix(os),
  });

/**
 * Checks that VirtualBox is recent enough, is supported by the installed Vagrant, and has its
 * kernel module loaded.
 */
export const checkVirtualBox: RequirementCheck = async ({ run, os }) => {
  const result = await run(['VBoxManage', '--version']);
  const finding = evaluateExecutable({
    id: 'virtualbox',
    title: 'VirtualBox',
    version: /^(\d+\.\d+\.\d+)/m,
    minVersion: '6.1',
    result,
    install: createInstallFix(['virtualbox'], os),
    upgrade: {
      explanation: 'Install a newer VirtualBox: https://www.virtualbox.org/wiki/Downloads',
      packages: [],
      commands: [],
    },
  });
  if (finding.status !== 'ok') return finding;
  const [, virtualBoxVersion = '', release = ''] = /^((\d+\.\d+)\.\d+)/m.exec(result.stdout) ?? [];
  const minVagrant = minVagrantByVirtualBox[release];
  const vagrantVersion = vagrantVersionPattern.exec(
    (await run(['vagrant', '--version'], { cwd: '/' })).stdout,
  )?.[1];
  if (
    minVagrant !== undefined &&
    vagrantVersion !== undefined &&
    !isVersionAtLeast(vagrantVersion, minVagrant)
  )
    return {
      ...finding,
      status: 'too-old',
      found: `the installed Vagrant ${vagrantVersion} does not support VirtualBox ${virtualBoxVersion}`,
      needed: `Vagrant must be version ${minVagrant} or newer to support VirtualBox ${release}`,
      fix: createVagrantUpgradeFix(os),
    };
  const warning = /^WARNING: (.*)/m.exec(`${result.stdout}\n${result.stderr}`)?.[1];
  if (warning === undefined) return finding;
  return {
    ...finding,
    status: 'missing',
    found: `${finding.found} is installed, but VirtualBox cannot run VMs: ${warning}`,
    fix: {
      explanation: "Load or build VirtualBox's kernel module.",
      packages: [],
      commands: ['sudo modprobe vboxdrv || sudo /sbin/vboxconfig'],
    },
  };
};

/**
 * Checks that Vagrant's VMware plugin is installed. halab does not look for VMware itself, because
 * finding VMware is the job of the plugin and the Vagrant VMware Utility.
 */
export const checkVmware: RequirementCheck = async ({ run }) => {
  const result = await run(['vagrant', 'plugin', 'list'], { cwd: '/' });
  const version = /^vagrant-vmware-desktop \(([^,)]+)/m.exec(result.stdout)?.[1];
  return {
    id: 'vmware',
    title: "Vagrant's VMware plugin",
    status: version === undefined ? 'missing' : 'ok',
    found: version === undefined ? 'vagrant-vmware-desktop is not installed' : `version ${version}`,
    needed: 'the vagrant-vmware-desktop plugin and the Vagrant VMware Utility must be installed',
    fix:
      version === undefined
        ? {
            explanation:
              'Install VMware Workstation or Fusion, then the Vagrant VMware Utility (https://developer.hashicorp.com/vagrant/install/vmware), then the vagrant-vmware-desktop plugin.',
            packages: [],
            commands: ['vagrant plugin install vagrant-vmware-desktop'],
          }
        : null,
  };
};
