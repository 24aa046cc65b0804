import { formatList } from '../../util/format-list.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { formatShellCommand } from '../../util/quote.ts';
import type { Fix } from './findings.ts';
import type { Installer, Os } from './os.ts';
import { type Component, getPackages } from './packages.ts';

/** Display names of the installable components. */
const componentNames: Readonly<Record<Component, string>> = {
  vagrant: 'Vagrant',
  'vagrant-libvirt': 'the Vagrant libvirt plugin',
  qemu: 'QEMU',
  'qemu-arm': 'QEMU for ARM',
  'uefi-arm': 'UEFI firmware for ARM',
  'qemu-user': 'arch-test and QEMU user-mode emulation',
  mtools: 'mtools',
  'qemu-img': 'qemu-img',
  'libvirt-session': "libvirt's session daemon and virsh",
  'libvirt-system': "libvirt's system daemon and virsh",
  ssh: 'the OpenSSH client',
  mmdebstrap: 'mmdebstrap',
  mke2fs: 'mke2fs',
  apt: 'apt',
  'debian-keyring': 'the Debian archive keyring',
  uidmap: 'newuidmap and newgidmap',
  grub: 'GRUB for BIOS',
  'fence-virtd': 'fence_virtd',
  virtualbox: 'VirtualBox',
};

/**
 * The install command of each package manager. halab never removes a package, and neither do the
 * install commands that it suggests.
 */
const installers: Readonly<Record<Installer, string>> = {
  apt: 'sudo apt-get install --no-install-recommends --no-remove',
  dnf: 'sudo dnf install',
  // Fedora's image-based editions layer packages, which take effect after a reboot.
  'rpm-ostree': 'sudo rpm-ostree install',
  zypper: 'sudo zypper install',
  pacman: 'sudo pacman -S --needed',
};

/**
 * Formats the command that installs the packages, such as "sudo dnf install qemu-img". Returns null
 * if there are no packages or the package manager is unknown.
 */
export function formatInstallCommand(packages: readonly string[], os: Os): string | null {
  if (packages.length === 0 || os.installer === null) return null;
  return [installers[os.installer], ...[...new Set(packages)].sort()].join(' ');
}

/**
 * Returns the explanation and commands that tell the user how to install the given software on this
 * system. If the distribution has no package for some of the software, the explanation names
 * another source, provided that halab knows one.
 */
export function createInstallFix(components: readonly Component[], os: Os): Fix {
  const packages = components.flatMap((component) => getPackages(component, os));
  const unpackaged = components.filter((component) => getPackages(component, os).length === 0);
  const sources = unpackaged
    .map((component) => findAlternativeSource(component, os))
    .filter((source) => source !== null);
  const withoutSource = unpackaged.filter(
    (component) => findAlternativeSource(component, os) === null,
  );
  const command = formatInstallCommand(packages, os);
  return {
    explanation: [
      `Install ${formatComponents(components)}.`,
      ...(withoutSource.length === 0
        ? []
        : os.installer === null
          ? [
              `halab does not know the package names on ${os.name}. Search for ${formatComponents(withoutSource)} with your package manager.`,
            ]
          : [`${os.name} does not package ${formatComponents(withoutSource)}.`]),
      ...(withoutSource.includes('mmdebstrap') ? [describeBoxCopy()] : []),
      ...sources.map(({ explanation }) => explanation),
      ...(packages.length > 0 && os.installer === 'rpm-ostree' ? [REBOOT_NOTE] : []),
    ]
      .filter((text) => text !== '')
      .join(' '),
    packages,
    commands: [
      ...(command === null ? [] : [command]),
      ...sources.flatMap(({ commands }) => commands),
    ],
  };
}

/** The note for rpm-ostree systems, where new packages become part of the next boot's image. */
export const REBOOT_NOTE = 'Reboot afterwards to activate the new packages.';

/**
 * Formats the start of a command that runs a container with extra options, such as "docker run
 * --init ...". Uses podman if `runtime` is "podman", otherwise docker.
 */
export const formatContainerRun = (runtime: string, ...options: readonly string[]): string =>
  `${[runtime === 'podman' ? 'podman' : 'docker', 'run', ...options].join(' ')} ...`;

/**
 * Returns a sentence that tells the user how to copy the Vagrant box from another host. halab shows
 * this sentence when the current host cannot build the box. A copied box works on any host with the
 * same halab version. The box is easiest to build on a Debian-based system.
 */
const describeBoxCopy = (): string =>
  `Alternatively, copy the box from a host that can build it: run "halab box export FILE" there and "${halabCommand(null, 'box import FILE')}" here.`;

const formatComponents = (components: readonly Component[]): string =>
  formatList(components.map((component) => componentNames[component]));

/**
 * Returns the commands that install Vagrant from HashiCorp's apt repository
 * (https://developer.hashicorp.com/vagrant/install). HashiCorp is slow to add new distribution
 * releases, so the commands always use the repository for "jammy" (Ubuntu) or "bookworm" (Debian).
 * This is safe, because the package bundles Ruby and is identical for all releases.
 */
const getHashicorpAptCommands = (os: Os): string[] => [
  'wget -O - https://apt.releases.hashicorp.com/gpg | sudo gpg --dearmor -o /usr/share/keyrings/hashicorp-archive-keyring.gpg',
  `echo "deb [arch=amd64 signed-by=/usr/share/keyrings/hashicorp-archive-keyring.gpg] https://apt.releases.hashicorp.com ${os.family === 'ubuntu' ? 'jammy' : 'bookworm'} main" | sudo tee /etc/apt/sources.list.d/hashicorp.list`,
  'sudo apt-get update && sudo apt-get install --no-remove vagrant',
];

/** HashiCorp's RHEL 9 package bundles its dependencies, so it also works on openSUSE. */
const hashicorpZypper = [
  'sudo rpm --import https://rpm.releases.hashicorp.com/gpg',
  'sudo zypper addrepo https://rpm.releases.hashicorp.com/RHEL/9/x86_64/stable hashicorp',
  'sudo zypper install vagrant',
];

const hashicorpDnf = [
  'sudo dnf install yum-utils',
  'sudo yum-config-manager --add-repo https://rpm.releases.hashicorp.com/RHEL/hashicorp.repo',
  'sudo dnf install vagrant',
];

interface AlternativeSource {
  readonly explanation: string;
  readonly commands: readonly string[];
}

/**
 * Returns instructions for installing software, such as Vagrant, from a source other than the
 * distribution's packages. An example of such a source is the vendor's repository. halab uses these
 * instructions when the distribution's package is missing or too old. Returns null if halab has no
 * instructions for this software on this system.
 */
function findAlternativeSource(component: Component, os: Os): AlternativeSource | null {
  if (component === 'virtualbox' && os.family !== 'macos')
    return {
      explanation: 'Download VirtualBox from https://www.virtualbox.org/wiki/Linux_Downloads',
      commands: [],
    };
  switch (`${os.family} ${component}`) {
    case 'macos vagrant':
      return {
        explanation: '',
        commands: ['brew tap hashicorp/tap', 'brew install hashicorp/tap/hashicorp-vagrant'],
      };
    case 'macos qemu':
    case 'macos qemu-arm':
    case 'macos qemu-img':
      return { explanation: '', commands: ['brew install qemu'] };
    case 'macos virtualbox':
      return { explanation: '', commands: ['brew install --cask virtualbox'] };
    case 'ubuntu vagrant':
      return {
        explanation:
          "Ubuntu has no Vagrant package that is recent enough, so use HashiCorp's repository.",
        commands: getHashicorpAptCommands(os),
      };
    case 'debian vagrant':
      return {
        explanation:
          'Debian testing has no Vagrant package, so use HashiCorp\'s repository. On Debian unstable, run "sudo apt-get install vagrant vagrant-libvirt" instead.',
        commands: getHashicorpAptCommands(os),
      };
    case 'suse vagrant':
      return {
        explanation:
          "openSUSE no longer packages Vagrant. Use HashiCorp's RHEL package, which bundles its dependencies.",
        commands: hashicorpZypper,
      };
    case 'rhel vagrant':
      return {
        explanation: "This distribution does not package Vagrant, so use HashiCorp's repository.",
        commands: hashicorpDnf,
      };
    case 'suse fence-virtd':
    case 'arch fence-virtd':
      return {
        explanation: 'halab knows of no package that provides fence_virtd on this distribution.',
        commands: [],
      };
    case 'arch mmdebstrap':
      return {
        explanation: 'Install mmdebstrap from the Arch User Repository (AUR).',
        commands: [
          'git clone https://aur.archlinux.org/mmdebstrap.git && cd mmdebstrap && makepkg --syncdeps --install',
        ],
      };
    default:
      return null;
  }
}

/**
 * Returns instructions for upgrading an outdated Vagrant. The instructions use HashiCorp's
 * packages, because the distribution has no newer version.
 */
export function createVagrantUpgradeFix(os: Os): Fix {
  const commands =
    os.installer === 'apt'
      ? getHashicorpAptCommands(os)
      : (findAlternativeSource('vagrant', os)?.commands ?? []);
  return {
    explanation:
      os.installer === 'apt'
        ? "Install a newer Vagrant from HashiCorp's repository."
        : 'Install a newer Vagrant: https://developer.hashicorp.com/vagrant/install',
    packages: [],
    commands,
  };
}

/** Commands that install the plugin's build dependencies: a C compiler and libvirt's headers. */
const buildDependencyCommands: Readonly<Record<Installer, string>> = {
  apt: 'sudo apt-get install --no-remove build-essential libvirt-dev',
  dnf: 'sudo dnf install gcc make libvirt-devel',
  'rpm-ostree': 'sudo rpm-ostree install gcc make libvirt-devel',
  zypper: 'sudo zypper install gcc make pkgconf libvirt-devel libxml2-devel libxslt-devel',
  // Arch's library packages include their headers.
  pacman: 'sudo pacman -S --needed base-devel',
};

/**
 * Creates the advice and commands for compiling the vagrant-libvirt plugin. This is needed when
 * Vagrant was not installed from the distribution's packages.
 * @param home The VAGRANT_HOME to install into, or null for the user's default.
 */
export function createPluginBuildFix(os: Os, home: string | null): Fix {
  const prefix = home === null ? '' : `VAGRANT_HOME=${formatShellCommand([home])} `;
  return {
    explanation:
      "You must compile the vagrant-libvirt plugin, because no prebuilt package of the plugin works with this Vagrant installation. Compiling requires a C compiler and libvirt's headers.",
    packages: [],
    commands: [
      ...(os.installer === null ? [] : [buildDependencyCommands[os.installer]]),
      `${prefix}vagrant plugin install vagrant-libvirt`,
    ],
  };
}
