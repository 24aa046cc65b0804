import { formatShellCommand } from '../../util/quote.ts';
import type { Fix } from './doctor-result.ts';
import type { Installer, Os } from './os.ts';

/** A piece of software that halab may install. */
export type Component = 'qemu-amd64' | 'qemu-arm64' | 'qemu-img' | 'vagrant' | 'ssh';

/**
 * The package that provides each component. The apt names were verified in Debian 12, 13 and
 * unstable. The other names come from the public package lists and installation instructions.
 */
const packageNames: Readonly<Record<Installer, Partial<Record<Component, string>>>> = {
  apt: {
    'qemu-amd64': 'qemu-system-x86',
    'qemu-arm64': 'qemu-system-arm',
    'qemu-img': 'qemu-utils',
    vagrant: 'vagrant',
    ssh: 'openssh-client',
  },
  dnf: {
    'qemu-amd64': 'qemu-system-x86-core',
    'qemu-arm64': 'qemu-system-aarch64-core',
    'qemu-img': 'qemu-img',
    vagrant: 'vagrant',
    ssh: 'openssh-clients',
  },
  pacman: {
    'qemu-amd64': 'qemu-system-x86',
    'qemu-arm64': 'qemu-system-aarch64',
    'qemu-img': 'qemu-img',
    ssh: 'openssh',
  },
  zypper: {
    'qemu-amd64': 'qemu-x86',
    'qemu-arm64': 'qemu-arm',
    'qemu-img': 'qemu-tools',
    ssh: 'openssh-clients',
  },
  brew: {
    'qemu-amd64': 'qemu',
    'qemu-arm64': 'qemu',
    'qemu-img': 'qemu',
    vagrant: 'hashicorp/tap/hashicorp-vagrant',
    ssh: 'openssh',
  },
};

/** Returns the package that provides a component, or null if halab knows of none on this system. */
export function findPackage(component: Component, os: Os): string | null {
  if (os.installer === null || (component === 'vagrant' && !hasVagrantPackage(os))) return null;
  return packageNames[os.installer][component] ?? null;
}

/** Debian testing has no Vagrant package. Ubuntu last had one in 22.04, and it is too old. */
const hasVagrantPackage = ({ family, version }: Os): boolean =>
  family === 'debian' ? version === 12 || version === 13 : ['fedora', 'macos'].includes(family);

/**
 * The commands install no recommended packages, because Debian's and Fedora's Vagrant recommend
 * libvirt. If a package conflicts with an installed one, they fail instead of removing it.
 */
const installCommands: Readonly<Record<Installer, readonly string[]>> = {
  apt: ['apt-get', 'install', '--yes', '--no-install-recommends', '--no-remove'],
  dnf: ['dnf', 'install', '--assumeyes', '--setopt=install_weak_deps=False'],
  pacman: ['pacman', '--sync', '--needed', '--noconfirm'],
  zypper: ['zypper', '--non-interactive', 'install', '--no-recommends'],
  brew: ['brew', 'install'],
};

/** Returns the command that installs packages without asking, and without `sudo`. */
export const buildInstallCommand = (
  installer: Installer,
  packages: readonly string[],
): string[] => [...installCommands[installer], ...packages];

/** Returns whether a package manager must run as root. Homebrew refuses to. */
export const needsRoot = (installer: Installer): boolean => installer !== 'brew';

/** Returns a fix that consists of installing packages. */
export function createPackageFix(
  explanation: string,
  installer: Installer,
  packages: readonly string[],
): Fix {
  const command = formatShellCommand(buildInstallCommand(installer, packages));
  return { explanation, packages, commands: [needsRoot(installer) ? `sudo ${command}` : command] };
}
