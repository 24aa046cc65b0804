import { labFiles } from '../../state/lab.ts';
import { getSwitchSocketDir } from '../lan/switch-control.ts';
import type { ProviderDefinition } from '../provider.ts';
import { detectQemuVersion, getQemuHardware } from './hardware.ts';
import { createQemuProvider, qemuCapabilities, qemuInvocation } from './provider.ts';
import { getQmpOption } from './qmp.ts';

/**
 * The provider for plain QEMU through the vagrant-qemu plugin. It is the provider for Apple silicon
 * Macs.
 */
export const qemu: ProviderDefinition = {
  requirements: { hypervisor: 'qemu', platform: 'any', usesPrivateVagrantHome: false },
  capabilities: qemuCapabilities,
  hasPrivateNetwork: true,
  supportsImages: false,
  supportsCustomDisks: false,
  // The disks are in the lab directory.
  canRemoveWithoutVagrant: true,
  usesQemu: true,
  detectSettings: async ({ state }, run) => ({
    qemuVersion: await detectQemuVersion(state.arch, run),
  }),
  getVagrantInvocation: () => qemuInvocation,
  getVagrantConfig: (lab) => ({
    prefix: `halab-${lab.state.name}`,
    qemu: {
      ...getQemuHardware(lab.state),
      switch_sockets: getSwitchSocketDir(lab),
      consoles: labFiles.logs(lab),
      monitors: Object.fromEntries(lab.machines.map(({ name }) => [name, getQmpOption(lab, name)])),
      ports: lab.state.ports,
    },
  }),
  create: (lab, deps) => createQemuProvider(lab, deps),
};
