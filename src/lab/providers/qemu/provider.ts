import { existsSync } from 'node:fs';
import { forEachMachine } from '../../../util/for-each-machine.ts';
import { makeRunFolder, removeRunFolder } from '../../../util/own-folder.ts';
import { makeDir } from '../../../util/paths.ts';
import type { Lab } from '../../lab.ts';
import { onLoopback } from '../../ports.ts';
import type { VagrantWay } from '../../vagrant.ts';
import { cableFolder, switchProcess } from '../lan/switch-process.ts';
import type { ProcessControl } from '../own-process.ts';
import type { Capabilities, Hands, MachineProvider, Provider } from '../provider.ts';
import { vagrantCapabilities, vagrantProvider, vagrantWay } from '../vagrant/provider.ts';
import { type Machines, machinesIn } from './machines.ts';
import { snapshotsOf } from './snapshots.ts';
import { turningOn } from './turn-on.ts';

export const qemuCapabilities: Capabilities = {
  ...vagrantCapabilities,
  canUnplug: true,
  savesMemory: true,
  checkpointHolds: 'memory and disks of all machines, at one moment',
};

export const qemuWay: VagrantWay = {
  ...vagrantWay('qemu'),
  // The plugin has QEMU fork, and macOS ends a child of a program that has used its Objective-C.
  environment: { OBJC_DISABLE_INITIALIZE_FORK_SAFETY: 'YES' },
};

/**
 * QEMU without libvirt. Vagrant makes the machines and turns them on; all else is asked of QEMU's own monitor, since the plugin
 * can neither pause nor save. The networks are the rootless lab's: a forwarded port for ssh, and the lab's own switch.
 */
export function qemuProvider(
  lab: Lab,
  hands: Hands,
  { machines, lan }: { machines: Machines; lan: ProcessControl } = {
    machines: machinesIn(lab),
    lan: switchProcess,
  },
): MachineProvider {
  const names = lab.machines.map(({ name }) => name);
  const byVagrant = vagrantProvider(lab, qemuWay, hands);
  const turnOn = turningOn(lab, machines, byVagrant.vagrant);
  const prepare = async (): Promise<void> => {
    makeRunFolder(lab.runFolder);
    makeDir(cableFolder(lab));
    await lan.start(lab);
  };
  const resume = async (machine: string): Promise<void> => {
    if ((await machines.stateOf(machine)) === 'paused')
      await machines.tell(`${machine} could not be let run on.`, machine, 'cont');
  };
  const power: Pick<Provider, 'start' | 'pause' | 'resumePaused' | 'plug'> = {
    async start(machine) {
      if (['running', 'paused'].includes(await machines.stateOf(machine))) return resume(machine);
      await prepare();
      await turnOn(machine);
    },
    async pause(machine) {
      if ((await machines.stateOf(machine)) === 'running')
        await machines.tell(`${machine} could not be paused.`, machine, 'stop');
    },
    async resumePaused() {
      await forEachMachine(names, resume);
    },
    async plug(machine, isIn) {
      // QEMU 7.2 dies of a link that is up while no switch is at its other end.
      if (isIn) await lan.start(lab);
      const what = `The cable of ${machine} could not be moved.`;
      await machines.tell(what, machine, `set_link c0 ${isIn ? 'on' : 'off'}`);
    },
  };
  return {
    ...byVagrant,
    ...qemuCapabilities,
    ...power,
    ...snapshotsOf(names, machines, power, hands.run),
    states: async () =>
      Object.fromEntries(
        await forEachMachine(names, async (name) => [name, await machines.stateOf(name)]),
      ),
    powerOff: machines.end,
    isPrepared: () => existsSync(cableFolder(lab)) && lan.isAtWork(lab),
    prepare,
    async endStrays() {
      const strays = names.filter(machines.isOutOfReach);
      await forEachMachine(strays, machines.end);
      return strays;
    },
    async dispose() {
      await forEachMachine(names, machines.remove);
      await lan.end(lab);
      removeRunFolder(lab.runFolder);
    },
    async vagrant(args, options) {
      if (args[0] === 'destroy') await forEachMachine(names, machines.end);
      return byVagrant.vagrant(args, options);
    },
    addresses: async () => onLoopback(lab.record.ports),
    async changePort() {
      // The plugin reads the port from the lab's configuration at each start.
    },
  };
}
