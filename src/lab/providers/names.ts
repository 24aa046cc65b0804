/** Names of the kinds of machines, the first choice first: what `--provider` takes and a lab's record holds. */
export const providerNames = ['rootless', 'libvirt', 'virtualbox', 'vmware'] as const;
export type ProviderName = (typeof providerNames)[number];

/** Those that have a power switch, for commands that must not take the time to load a provider. A test keeps it true. */
export const withPowerSwitch: readonly string[] = ['rootless'];
