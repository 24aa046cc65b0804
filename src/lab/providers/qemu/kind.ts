import { getLabFiles } from '../../lab.ts';
import { cableFolder } from '../lan/switch-process.ts';
import type { ProviderKind } from '../provider.ts';
import { hardwareOf, releaseOfQemu } from './hardware.ts';
import { monitorWord } from './monitor.ts';
import { qemuCapabilities, qemuProvider, qemuWay } from './provider.ts';

/** QEMU by itself, through the plugin vagrant-qemu: what a Mac with Apple silicon can run. */
export const qemu: ProviderKind = {
  needs: { hypervisor: 'qemu', platform: 'any', ownVagrant: false },
  capabilities: qemuCapabilities,
  ownNetwork: true,
  // The disks are in the lab's folder.
  removesAlone: true,
  byQemu: true,
  choices: async ({ record }, run) => ({ hardware: await releaseOfQemu(record.arch, run) }),
  vagrantWay: () => qemuWay,
  configuration: (lab) => ({
    prefix: `halab-${lab.record.name}`,
    qemu: {
      ...hardwareOf(lab.record),
      cables: cableFolder(lab),
      consoles: getLabFiles.logs(lab),
      monitors: Object.fromEntries(lab.machines.map(({ name }) => [name, monitorWord(lab, name)])),
      ports: lab.record.ports,
    },
  }),
  of: (lab, hands) => qemuProvider(lab, hands),
};
