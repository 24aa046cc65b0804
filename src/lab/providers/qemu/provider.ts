import { existsSync } from 'node:fs';
import { forEachMachine } from '../../../util/for-each-machine.ts';
import { makeDir } from '../../../util/paths.ts';
import { makeRunDir, removeRunDir } from '../../../util/private-dir.ts';
import { toLoopbackAddresses } from '../../ssh/ports.ts';
import type { Lab } from '../../state/lab.ts';
import type { DaemonControl } from '../daemon-control.ts';
import { formatLinkCommands } from '../lan/link-commands.ts';
import { getSwitchSocketDir, virtualSwitchControl } from '../lan/switch-control.ts';
import type { Capabilities, MachineProvider, Provider, ProviderDeps } from '../provider.ts';
import {
  createPlainInvocation,
  createVagrantProvider,
  vagrantCapabilities,
} from '../vagrant/provider.ts';
import type { VagrantInvocation } from '../vagrant-cli.ts';
import { createQemuMachines, type QemuMachines } from './machines.ts';
import { createSnapshotOperations } from './snapshots.ts';
import { createMachineStarter } from './start-machine.ts';

export const qemuCapabilities: Capabilities = {
  canUnplug: true,
  canPause: true,
  get noFenceDeviceReason() {
    return vagrantCapabilities.noFenceDeviceReason;
  },
  savesMemory: true,
  checkpointContents:
    'Each checkpoint contains the memory and disks of all machines, saved at the same instant.',
};

export const qemuInvocation: VagrantInvocation = {
  ...createPlainInvocation('qemu'),
  // The plugin makes QEMU fork, and macOS kills the forked child of a process that has used
  // Objective-C.
  environment: { OBJC_DISABLE_INITIALIZE_FORK_SAFETY: 'YES' },
};

/**
 * Creates the provider for QEMU without libvirt. Vagrant creates and starts the machines. All other
 * operations use the QEMU monitor, because the vagrant-qemu plugin cannot pause machines or take
 * snapshots. SSH uses a forwarded port, and the cluster network uses a private virtual switch.
 */
export function createQemuProvider(
  lab: Lab,
  deps: ProviderDeps,
  { machines, virtualSwitch }: { machines: QemuMachines; virtualSwitch: DaemonControl } = {
    machines: createQemuMachines(lab),
    virtualSwitch: virtualSwitchControl,
  },
): MachineProvider {
  const names = lab.machines.map(({ name }) => name);
  const baseProvider = createVagrantProvider(lab, qemuInvocation, deps);
  const startMachine = createMachineStarter(lab, machines, baseProvider.vagrant);
  const prepare = async (): Promise<void> => {
    makeRunDir(lab.runDir);
    makeDir(getSwitchSocketDir(lab));
    await virtualSwitch.start(lab);
  };
  const resume = async (machine: string): Promise<void> => {
    if ((await machines.getState(machine)) === 'paused')
      await machines.runMonitorCommand(`Cannot resume ${machine}.`, machine, 'cont');
  };
  const power: Pick<Provider, 'start' | 'pause' | 'resumePaused' | 'setLink'> = {
    async start(machine) {
      if (['running', 'paused'].includes(await machines.getState(machine))) return resume(machine);
      await prepare();
      await startMachine(machine);
    },
    async pause(machine) {
      if ((await machines.getState(machine)) === 'running')
        await machines.runMonitorCommand(`Cannot pause ${machine}.`, machine, 'stop');
    },
    async resumePaused() {
      await forEachMachine(names, resume);
    },
    async setLink(machine, isUp, devices) {
      // QEMU 7.2 crashes if a link is up while no virtual switch is connected.
      if (isUp) await virtualSwitch.start(lab);
      const errorMessage = `Cannot change the network link of ${machine}.`;
      for (const command of formatLinkCommands(lab, machine, isUp, devices))
        await machines.runMonitorCommand(errorMessage, machine, command);
    },
  };
  return {
    ...baseProvider,
    ...qemuCapabilities,
    ...power,
    ...createSnapshotOperations(lab, machines, power, deps.run),
    getStates: async () =>
      Object.fromEntries(
        await forEachMachine(names, async (name) => [name, await machines.getState(name)]),
      ),
    powerOff: machines.stop,
    isPrepared: () => existsSync(getSwitchSocketDir(lab)) && virtualSwitch.isRunning(lab),
    prepare,
    async stopUntrackedMachines() {
      const untracked = names.filter(machines.isSocketMissing);
      await forEachMachine(untracked, machines.stop);
      return untracked;
    },
    async dispose() {
      await forEachMachine(names, machines.remove);
      await virtualSwitch.stop(lab);
      removeRunDir(lab.runDir);
    },
    async vagrant(args, options) {
      if (args[0] === 'destroy') await forEachMachine(names, machines.stop);
      return baseProvider.vagrant(args, options);
    },
    getAddresses: async () => toLoopbackAddresses(lab.state.ports),
    async changePort() {
      // The plugin reads the port from the lab's configuration on every start.
    },
  };
}
