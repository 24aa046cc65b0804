import { type Examination, isAtLeast, program } from '../examination.ts';
import { installFix, newerVagrantFix } from '../fix-of.ts';

const vagrantSays = /^Vagrant (\d[\w.]*)/m;

/**
 * The Vagrant from which on a VirtualBox is known; an older one refuses it (Vagrant's CHANGELOG.md, "Add support for
 * VirtualBox").
 */
const knownSince: Readonly<Record<string, string>> = {
  '7.0': '2.3.2',
  '7.1': '2.4.2',
  '7.2': '2.4.9',
};

export const vagrant: Examination = async ({ run, os }) =>
  program({
    id: 'vagrant',
    title: 'Vagrant',
    version: vagrantSays,
    least: '2.3',
    // Not in the current folder: a Vagrantfile there is none of ours.
    result: await run(['vagrant', '--version'], { cwd: '/' }),
    install: installFix(['vagrant'], os),
    upgrade: newerVagrantFix(os),
  });

export const virtualbox: Examination = async ({ run, os }) => {
  const result = await run(['VBoxManage', '--version']);
  const finding = program({
    id: 'virtualbox',
    title: 'VirtualBox',
    version: /^(\d+\.\d+\.\d+)/m,
    least: '6.1',
    result,
    install: installFix(['virtualbox'], os),
    upgrade: {
      explain: 'Install a newer VirtualBox: https://www.virtualbox.org/wiki/Downloads',
      packages: [],
      commands: [],
    },
  });
  if (finding.status !== 'ok') return finding;
  const [, own = '', release = ''] = /^((\d+\.\d+)\.\d+)/m.exec(result.stdout) ?? [];
  const least = knownSince[release];
  const has = vagrantSays.exec((await run(['vagrant', '--version'], { cwd: '/' })).stdout)?.[1];
  if (least !== undefined && has !== undefined && !isAtLeast(has, least))
    return {
      ...finding,
      status: 'too-old',
      found: `VirtualBox ${own}, which Vagrant ${has} refuses`,
      needed: `Vagrant ${least} or newer for VirtualBox ${release}`,
      fix: newerVagrantFix(os),
    };
  const warning = /^WARNING: (.*)/m.exec(`${result.stdout}\n${result.stderr}`)?.[1];
  if (warning === undefined) return finding;
  return {
    ...finding,
    status: 'missing',
    found: `${finding.found}, but it cannot run machines: ${warning}`,
    fix: {
      explain: "Load or build VirtualBox's kernel module.",
      packages: [],
      commands: ['sudo modprobe vboxdrv || sudo /sbin/vboxconfig'],
    },
  };
};

/** VMware itself is looked for by Vagrant's plugin, and by the program that the plugin needs besides. */
export const vmware: Examination = async ({ run }) => {
  const result = await run(['vagrant', 'plugin', 'list'], { cwd: '/' });
  const version = /^vagrant-vmware-desktop \(([^,)]+)/m.exec(result.stdout)?.[1];
  return {
    id: 'vmware',
    title: "Vagrant's VMware plugin",
    status: version === undefined ? 'missing' : 'ok',
    found: version === undefined ? 'no plugin vagrant-vmware-desktop' : `version ${version}`,
    needed: 'the plugin vagrant-vmware-desktop, with the Vagrant VMware Utility',
    fix:
      version === undefined
        ? {
            explain:
              'Install VMware Workstation or Fusion, then the Vagrant VMware Utility (https://developer.hashicorp.com/vagrant/install/vmware), then the plugin.',
            packages: [],
            commands: ['vagrant plugin install vagrant-vmware-desktop'],
          }
        : null,
  };
};
