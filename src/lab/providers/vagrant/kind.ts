import type { VagrantWay } from '../../vagrant.ts';
import type { ProviderKind } from '../provider.ts';
import { vagrantCapabilities, vagrantProvider, vagrantWay } from './provider.ts';
import { removeSecondDisks } from './second-disks.ts';

/** What the names of a lab's machines begin with in the hypervisor. */
const prefixOf = (lab: string): string => `halab-${lab}`;

/** A hypervisor that the user has set up for Vagrant, with the user's own Vagrant home. */
const ofTheUser = (provider: VagrantWay['provider']): Omit<ProviderKind, 'needs'> => ({
  capabilities: vagrantCapabilities,
  ownNetwork: false,
  removesAlone: false,
  byQemu: provider === 'libvirt',
  vagrantWay: () => vagrantWay(provider),
  configuration: ({ record }) => ({ prefix: prefixOf(record.name), halt_cuts_power: true }),
  of: (lab, hands) => vagrantProvider(lab, vagrantWay(provider), hands),
});

/** The system's libvirt. */
export const libvirt: ProviderKind = {
  ...ofTheUser('libvirt'),
  needs: { hypervisor: 'system-libvirt', platform: 'linux', ownVagrant: false },
  of(lab, hands) {
    const provider = vagrantProvider(lab, vagrantWay('libvirt'), hands);
    return {
      ...provider,
      async dispose() {
        await removeSecondDisks(lab, prefixOf(lab.record.name), hands.run);
        await provider.dispose();
      },
    };
  },
};

export const virtualbox: ProviderKind = {
  ...ofTheUser('virtualbox'),
  needs: { hypervisor: 'virtualbox', platform: 'any', ownVagrant: false },
};

/** VMware Workstation and Fusion, by HashiCorp's plugin. */
export const vmware: ProviderKind = {
  ...ofTheUser('vmware_desktop'),
  needs: { hypervisor: 'vmware', platform: 'any', ownVagrant: false },
};
