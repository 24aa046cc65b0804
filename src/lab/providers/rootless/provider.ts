import { toLoopbackAddresses } from '../../ssh/ports.ts';
import { type Lab, labExists, readLab } from '../../state/lab.ts';
import type { DaemonControl } from '../daemon-control.ts';
import { virtualSwitchControl } from '../lan/switch-control.ts';
import type { Capabilities, MachineProvider, ProviderDeps } from '../provider.ts';
import {
  releaseLabResources,
  removeOrphans,
  stopDaemons,
  stopUntrackedMachines,
} from './cleanup.ts';
import { areDirsPrepared, prepareDirs } from './dirs.ts';
import { fenceDeviceControl, getNoFenceDeviceReason, readFenceEvents } from './fence-device.ts';
import { createAgentShell } from './guest-agent.ts';
import { createHypervisor } from './hypervisor.ts';
import { createImageOperations } from './images.ts';
import { createLinks } from './links.ts';
import { changePort } from './ports.ts';
import { createPowerOperations } from './power.ts';
import { findMissingSerialSockets, recreateSerialSockets } from './reconnect-serial.ts';
import { createSnapshotOperations } from './snapshots.ts';
import { getRootlessInvocation } from './vagrant-env.ts';

export const rootlessCapabilities: Capabilities = {
  canUnplug: true,
  canPause: true,
  savesMemory: true,
  noFenceDeviceReason: null,
  checkpointContents:
    'Each checkpoint contains the memory and disks of all machines, saved at the same instant.',
};

/** The daemons that a rootless lab runs in addition to libvirt. */
export interface RootlessDaemons {
  readonly virtualSwitch: DaemonControl;
  readonly fenceDevice: DaemonControl;
}

const isBeingRestored = ({ state: { name } }: Lab): boolean =>
  labExists(name) && readLab(name).state.pendingCheckpoint?.operation === 'restoring';

/**
 * Creates the rootless provider, which runs machines without root privileges. Each lab has its own
 * libvirt session daemon. SSH uses QEMU's user-mode network, and the cluster network uses a private
 * virtual switch. Each lab keeps its files in its own directories, so a lab does not conflict with
 * other VMs and can be removed completely.
 */
export function createRootlessProvider(
  lab: Lab,
  { run, vagrant }: ProviderDeps,
  { virtualSwitch, fenceDevice }: RootlessDaemons = {
    virtualSwitch: virtualSwitchControl,
    fenceDevice: fenceDeviceControl,
  },
): MachineProvider {
  const hypervisor = createHypervisor(lab, run);
  const links = createLinks(hypervisor, virtualSwitch);
  const power = createPowerOperations(hypervisor);
  return {
    ...rootlessCapabilities,
    ...power,
    ...createSnapshotOperations(hypervisor, links, power, fenceDevice),
    get noFenceDeviceReason() {
      return getNoFenceDeviceReason(lab);
    },
    getFenceEvents: () => readFenceEvents(lab),
    agent: createAgentShell(lab, run),
    images: createImageOperations(hypervisor, power, fenceDevice),
    getStates: hypervisor.getStates,
    isPrepared: () =>
      areDirsPrepared(lab) &&
      virtualSwitch.isRunning(lab) &&
      fenceDevice.isRunning(lab) &&
      findMissingSerialSockets(lab).length === 0,
    async prepare() {
      prepareDirs(lab);
      await recreateSerialSockets(hypervisor, fenceDevice);
      // During a restore the links are down and the nodes would fence each other. The restore
      // starts the fence device when it finishes.
      await Promise.all([virtualSwitch.start(lab), isBeingRestored(lab) || fenceDevice.start(lab)]);
    },
    setLink: (machine, isUp, devices) =>
      isUp ? links.connect([machine], devices) : links.disconnect(machine, devices),
    stopUntrackedMachines: () => stopUntrackedMachines(hypervisor),
    removeOrphans: () => removeOrphans(hypervisor),
    dispose: () => releaseLabResources(hypervisor, [fenceDevice, virtualSwitch]),
    vagrant: (args, options) => vagrant(lab, getRootlessInvocation(lab), args, options),
    getAddresses: async () => toLoopbackAddresses(lab.state.ports),
    changePort: (machine, ports) => changePort(lab, run, machine, ports),
  };
}

/** Stops all daemons of a lab whose VMs are off. The next command that needs them starts them. */
export const stopRootlessDaemons = (lab: Lab): Promise<void> =>
  stopDaemons(lab, [fenceDeviceControl, virtualSwitchControl]);
