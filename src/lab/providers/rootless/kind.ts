import { bootFiles } from '../../box.ts';
import { cableFolder } from '../lan/switch-process.ts';
import type { ProviderKind } from '../provider.ts';
import { plainPath } from './folders.ts';
import { powerLines } from './power-switch.ts';
import { rootlessCapabilities, rootlessProvider } from './provider.ts';
import { rootlessWay } from './way.ts';

/** The rootless lab, with a libvirt, a switch, a box and a home of Vagrant's own. */
export const rootless: ProviderKind = {
  needs: { hypervisor: 'lab-libvirt', platform: 'linux', ownVagrant: true },
  capabilities: rootlessCapabilities,
  ownNetwork: true,
  // The daemon and the disks are all the lab's own.
  removesAlone: true,
  byQemu: true,
  vagrantWay: rootlessWay,
  configuration: (lab) => ({
    prefix: 'halab',
    rootless: {
      cables: cableFolder(lab),
      power: powerLines(lab),
      pool: plainPath(lab, 'lab', 'images'),
      consoles: plainPath(lab, 'lab', 'log'),
      boot: plainPath(lab, 'vagrant', ...bootFiles(lab.record.box)),
      ports: lab.record.ports,
    },
  }),
  of: (lab, hands) => rootlessProvider(lab, hands),
};
