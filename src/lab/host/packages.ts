import type { Os } from './os.ts';

/** A piece of software that halab may ask the user to install. */
export type Component =
  | 'vagrant'
  | 'vagrant-libvirt'
  | 'qemu'
  | 'qemu-arm'
  | 'uefi-arm'
  | 'qemu-user'
  | 'mtools'
  | 'qemu-img'
  | 'libvirt-session'
  | 'libvirt-system'
  | 'ssh'
  | 'mmdebstrap'
  | 'mke2fs'
  | 'apt'
  | 'debian-keyring'
  | 'uidmap'
  | 'grub'
  | 'fence-virtd'
  | 'virtualbox';

/**
 * Returns the names of the distribution's packages that provide a piece of software (`component`),
 * such as QEMU. The list is empty if there are no such packages. For the "libvirt-session"
 * component, the list deliberately omits `libvirt-daemon-system`. That package would add libvirt's
 * system daemon, system users and the virbr0 network to the host.
 */
export function getPackages(component: Component, os: Os): readonly string[] {
  switch (os.family) {
    case 'debian':
    case 'ubuntu':
      return getDebianPackages(component, os);
    case 'fedora':
      return fedoraPackages[component];
    case 'rhel':
      return rhelPackages[component];
    case 'suse':
      return susePackages[component];
    case 'arch':
      return archPackages[component];
    default:
      return [];
  }
}

/**
 * Returns the names of the Debian or Ubuntu packages that provide a piece of software, such as
 * QEMU. The names were verified in Debian 12, 13, testing and unstable (November 2026). Debian 12,
 * 13 and unstable have a usable Vagrant package, but Debian testing has none. Ubuntu last packaged
 * Vagrant in 22.04, and that version (2.2) is too old.
 */
function getDebianPackages(component: Component, os: Os): string[] {
  switch (component) {
    case 'vagrant':
    case 'vagrant-libvirt':
      return os.family === 'debian' && os.version !== null && os.version < 14 ? [component] : [];
    case 'qemu':
      return ['qemu-system-x86'];
    case 'qemu-arm':
      return ['qemu-system-arm'];
    case 'uefi-arm':
      return ['qemu-efi-aarch64'];
    case 'qemu-user':
      return ['arch-test', 'binfmt-support', 'qemu-user-static'];
    case 'mtools':
      return ['mtools'];
    case 'qemu-img':
      return ['qemu-utils'];
    case 'libvirt-session':
      return [
        'libvirt-clients',
        'libvirt-daemon',
        'libvirt-daemon-driver-qemu',
        ...(hasSplitDrivers(os)
          ? ['libvirt-daemon-driver-network', 'libvirt-daemon-driver-storage']
          : []),
      ];
    case 'libvirt-system':
      return ['dnsmasq-base', 'libvirt-clients', 'libvirt-daemon-system'];
    case 'ssh':
      return ['openssh-client'];
    case 'mmdebstrap':
      return ['mmdebstrap'];
    case 'mke2fs':
      return ['e2fsprogs'];
    case 'apt':
      return ['apt'];
    case 'debian-keyring':
      return ['debian-archive-keyring'];
    case 'uidmap':
      return ['uidmap'];
    case 'grub':
      return ['grub-pc-bin'];
    case 'fence-virtd':
      return ['fence-virtd'];
    case 'virtualbox':
      return os.family === 'ubuntu' ? ['virtualbox'] : [];
  }
}

/**
 * Returns true if the distribution ships libvirt's storage and network drivers as separate
 * packages. Debian does so from release 13, and Ubuntu from 25.04. The vagrant-libvirt plugin needs
 * both drivers.
 */
function hasSplitDrivers(os: Os): boolean {
  const since = os.family === 'debian' ? 13 : 25.04;
  return os.version === null || os.version >= since;
}

/**
 * Fedora 42 and 43 have Vagrant 2.3.4 and vagrant-libvirt 0.11.2 (packages.fedoraproject.org). The
 * other names come from public installation scripts for Fedora.
 */
const fedoraPackages: Readonly<Record<Component, readonly string[]>> = {
  vagrant: ['vagrant'],
  'vagrant-libvirt': ['vagrant-libvirt'],
  qemu: ['qemu-system-x86-core'],
  'qemu-arm': ['qemu-system-aarch64-core'],
  'uefi-arm': ['edk2-aarch64'],
  'qemu-user': [],
  mtools: ['mtools'],
  'qemu-img': ['qemu-img'],
  'libvirt-session': [
    'libvirt-client',
    'libvirt-daemon-driver-network',
    'libvirt-daemon-driver-qemu',
    'libvirt-daemon-driver-storage-core',
  ],
  'libvirt-system': ['libvirt-client', 'libvirt-daemon-config-network', 'libvirt-daemon-kvm'],
  ssh: ['openssh-clients'],
  mmdebstrap: ['mmdebstrap'],
  mke2fs: ['e2fsprogs'],
  apt: ['apt'],
  'debian-keyring': ['debian-keyring'],
  uidmap: ['shadow-utils'],
  grub: ['grub2-pc-modules', 'grub2-tools'],
  // The upstream spec file, which Fedora uses, puts the plugins in separate packages.
  'fence-virtd': ['fence-virtd', 'fence-virtd-libvirt', 'fence-virtd-serial'],
  virtualbox: [],
};

/**
 * RHEL, AlmaLinux, Rocky, CentOS Stream and Oracle Linux have no Vagrant. Their QEMU supports only
 * KVM and is /usr/libexec/qemu-kvm, not `qemu-system-x86_64`.
 */
const rhelPackages: Readonly<Record<Component, readonly string[]>> = {
  ...fedoraPackages,
  vagrant: [],
  'vagrant-libvirt': [],
  qemu: [],
  'qemu-arm': [],
  mmdebstrap: [],
  apt: [],
  'debian-keyring': [],
};

/**
 * openSUSE Leap 16 and Tumbleweed no longer have Vagrant (software.opensuse.org), and the one in
 * Leap 15 dates from vagrant-libvirt 0.10. There is no mmdebstrap or apt. The QEMU names come from
 * public openSUSE instructions, and the libvirt names from its package list.
 */
const susePackages: Readonly<Record<Component, readonly string[]>> = {
  vagrant: [],
  'vagrant-libvirt': [],
  qemu: ['qemu-x86'],
  'qemu-arm': ['qemu-arm'],
  'uefi-arm': ['qemu-uefi-aarch64'],
  'qemu-user': [],
  mtools: ['mtools'],
  'qemu-img': ['qemu-tools'],
  'libvirt-session': [
    'libvirt-client',
    'libvirt-daemon-driver-network',
    'libvirt-daemon-driver-qemu',
    'libvirt-daemon-driver-storage-core',
  ],
  'libvirt-system': ['libvirt-client', 'libvirt-daemon-config-network', 'libvirt-daemon-qemu'],
  ssh: ['openssh-clients'],
  mmdebstrap: [],
  mke2fs: ['e2fsprogs'],
  apt: [],
  'debian-keyring': [],
  uidmap: ['shadow'],
  grub: ['grub2', 'grub2-i386-pc'],
  'fence-virtd': [],
  virtualbox: ['virtualbox'],
};

/**
 * Arch has Vagrant 2.4 but not the plugin, and mmdebstrap only in the AUR (archlinux.org/packages,
 * aur.archlinux.org).
 */
const archPackages: Readonly<Record<Component, readonly string[]>> = {
  vagrant: ['vagrant'],
  'vagrant-libvirt': [],
  qemu: ['qemu-system-x86'],
  'qemu-arm': ['qemu-system-aarch64'],
  'uefi-arm': ['edk2-aarch64'],
  'qemu-user': [],
  mtools: ['mtools'],
  'qemu-img': ['qemu-img'],
  'libvirt-session': ['libvirt'],
  'libvirt-system': ['dnsmasq', 'libvirt'],
  ssh: ['openssh'],
  mmdebstrap: [],
  mke2fs: ['e2fsprogs'],
  apt: ['apt'],
  'debian-keyring': ['debian-archive-keyring'],
  uidmap: ['shadow'],
  grub: ['grub'],
  'fence-virtd': [],
  virtualbox: ['virtualbox'],
};

/**
 * Returns the version of the distribution's QEMU package, such as "6.2", if that version is too old
 * for halab's rootless provider. Returns null otherwise. Sources: packages.debian.org,
 * packages.ubuntu.com.
 */
export function getOutdatedQemuVersion({ family, version }: Os): string | null {
  if (version === null) return null;
  if (family === 'debian' && version < 12) return '5.2';
  if (family === 'ubuntu' && version < 22.04) return '4.2';
  if (family === 'ubuntu' && version < 23.1) return '6.2';
  return null;
}
