/** Names of the kinds of machines, the first choice first: what `--provider` takes and a lab's record holds. */
export const providerNames = ['rootless', 'libvirt', 'virtualbox', 'vmware', 'qemu'] as const;
export type ProviderName = (typeof providerNames)[number];

/** Processors that there are boxes for, by Debian's names. */
export const archNames = ['amd64', 'arm64'] as const;
export type Arch = (typeof archNames)[number];

/** For which processors a kind of machines can be had: QEMU alone runs those for ARM. */
export const archesOf = (kind: ProviderName): readonly Arch[] =>
  kind === 'qemu' ? archNames : ['amd64'];

/** A computer's own processor (process.arch), if there are boxes for it; amd64 otherwise. */
export const ownArch = (own: string = process.arch): Arch =>
  archNames.find((arch) => arch === own) ?? 'amd64';

/** The processor of a kind's machines on a computer (process.arch): its own where that can be had. */
export const usualArch = (kind: ProviderName, own: string = process.arch): Arch =>
  archesOf(kind).find((arch) => arch === own) ?? 'amd64';

/** Those that have a power switch, for commands that must not take the time to load a provider. A test keeps it true. */
export const withPowerSwitch: readonly string[] = ['rootless'];
