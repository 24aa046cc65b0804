/** The provider names in order of preference, as used by `--provider` and in lab.json. */
export const providerNames = ['rootless', 'libvirt', 'virtualbox', 'vmware', 'qemu'] as const;
export type ProviderName = (typeof providerNames)[number];

/** The CPU architectures for which boxes can be built, by their Debian names. */
export const archNames = ['amd64', 'arm64'] as const;
export type Arch = (typeof archNames)[number];

/**
 * Returns the guest architectures that a provider supports. Only the qemu provider runs ARM guests.
 */
export const getSupportedArches = (provider: ProviderName): readonly Arch[] =>
  provider === 'qemu' ? archNames : ['amd64'];

/**
 * Converts a `process.arch` value, such as "x64", to the architecture name that Vagrant boxes use,
 * such as "amd64". Returns "amd64" for an unsupported architecture.
 */
export const getHostArch = (processArch: string = process.arch): Arch =>
  archNames.find((arch) => arch === processArch) ?? 'amd64';

/**
 * Returns the default CPU architecture for the VMs. This is the host's architecture if the provider
 * supports it, and amd64 otherwise.
 */
export const getDefaultArch = (provider: ProviderName, processArch: string = process.arch): Arch =>
  getSupportedArches(provider).find((arch) => arch === processArch) ?? 'amd64';

/**
 * The providers that have a fence device. Quick commands use this list to avoid loading the
 * providers; a test keeps it in sync.
 */
export const providersWithFenceDevice: readonly string[] = ['rootless'];
