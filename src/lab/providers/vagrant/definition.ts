import type { ProviderDefinition } from '../provider.ts';
import type { VagrantInvocation } from '../vagrant-cli.ts';
import { removeDataDisks } from './data-disks.ts';
import { createPlainInvocation, createVagrantProvider, vagrantCapabilities } from './provider.ts';

/**
 * Returns the prefix that a lab's machine names have in the hypervisor, such as "halab-demo" for
 * the lab "demo". The prefix prevents name conflicts between labs.
 */
const getMachinePrefix = (labName: string): string => `halab-${labName}`;

/**
 * Returns the settings that three providers share: system libvirt, VirtualBox and VMware. All three
 * use the user's own hypervisor and VAGRANT_HOME. The result omits `requirements` (what the host
 * must have installed), because that field differs between the providers.
 */
const defineUserProvider = (
  provider: VagrantInvocation['provider'],
): Omit<ProviderDefinition, 'requirements'> => ({
  capabilities: vagrantCapabilities,
  hasPrivateNetwork: false,
  supportsImages: false,
  supportsCustomDisks: false,
  canRemoveWithoutVagrant: false,
  usesQemu: provider === 'libvirt',
  getVagrantInvocation: () => createPlainInvocation(provider),
  getVagrantConfig: ({ state }) => ({
    prefix: getMachinePrefix(state.name),
    halt_cuts_power: true,
  }),
  create: (lab, deps) => createVagrantProvider(lab, createPlainInvocation(provider), deps),
});

/** The provider for the system-wide libvirt daemon. */
export const libvirt: ProviderDefinition = {
  ...defineUserProvider('libvirt'),
  requirements: { hypervisor: 'system-libvirt', platform: 'linux', usesPrivateVagrantHome: false },
  create(lab, deps) {
    const provider = createVagrantProvider(lab, createPlainInvocation('libvirt'), deps);
    return {
      ...provider,
      async dispose() {
        await removeDataDisks(lab, getMachinePrefix(lab.state.name), deps.run);
        await provider.dispose();
      },
    };
  },
};

export const virtualbox: ProviderDefinition = {
  ...defineUserProvider('virtualbox'),
  requirements: { hypervisor: 'virtualbox', platform: 'any', usesPrivateVagrantHome: false },
};

/** The provider for VMware Workstation and Fusion, through HashiCorp's plugin. */
export const vmware: ProviderDefinition = {
  ...defineUserProvider('vmware_desktop'),
  requirements: { hypervisor: 'vmware', platform: 'any', usesPrivateVagrantHome: false },
};
