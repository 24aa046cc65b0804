import { type Lab, labExists, readLab } from '../../lab.ts';
import { onLoopback } from '../../ports.ts';
import { switchProcess } from '../lan/switch-process.ts';
import type { ProcessControl } from '../own-process.ts';
import type { Capabilities, Hands, MachineProvider } from '../provider.ts';
import { agentShell } from './agent.ts';
import { cablesOf } from './cables.ts';
import { areFoldersPrepared, prepareFolders } from './folders.ts';
import { hypervisorOf } from './hypervisor.ts';
import { lostLines, mendLines } from './lost-lines.ts';
import { changePort } from './ports.ts';
import { powerOf } from './power.ts';
import { powerSwitch, switchingsOf, whyNoPowerSwitch } from './power-switch.ts';
import { dispose, endStrays, removeOrphans } from './remains.ts';
import { snapshotsOf } from './snapshots.ts';
import { rootlessWay } from './way.ts';

export const rootlessCapabilities: Capabilities = {
  canUnplug: true,
  canPause: true,
  savesMemory: true,
  noPowerSwitch: null,
  checkpointHolds: 'memory and disks of all machines, at one moment',
};

/** The processes that a lab has beside libvirt's: the switch of its cluster network, and that of its nodes' power. */
export interface OwnProcesses {
  readonly lan: ProcessControl;
  readonly fencer: ProcessControl;
}

const isBeingRestored = ({ record: { name } }: Lab): boolean =>
  labExists(name) && readLab(name).record.checkpointing?.doing === 'restoring';

/**
 * The rootless lab: a libvirt session daemon of the lab's own, QEMU's user-mode network for ssh and
 * a switch of the lab's own for the cluster network. Everything lives in the lab's folder and its run folder, so
 * that it can clash with nothing and be removed without a trace.
 */
export function rootlessProvider(
  lab: Lab,
  { run, vagrant }: Hands,
  { lan, fencer }: OwnProcesses = { lan: switchProcess, fencer: powerSwitch },
): MachineProvider {
  const hypervisor = hypervisorOf(lab, run);
  const cables = cablesOf(hypervisor, lan);
  const power = powerOf(hypervisor);
  return {
    ...rootlessCapabilities,
    ...power,
    ...snapshotsOf(hypervisor, cables, power, fencer),
    get noPowerSwitch() {
      return whyNoPowerSwitch(lab);
    },
    switchings: () => switchingsOf(lab),
    agent: agentShell(lab, run),
    states: hypervisor.states,
    isPrepared: () =>
      areFoldersPrepared(lab) &&
      lan.isAtWork(lab) &&
      fencer.isAtWork(lab) &&
      lostLines(lab).length === 0,
    async prepare() {
      prepareFolders(lab);
      await mendLines(hypervisor, fencer);
      // In the middle of a restore the cables are out, and the nodes would shoot each other. Its end starts the power switch.
      await Promise.all([lan.start(lab), isBeingRestored(lab) || fencer.start(lab)]);
    },
    plug: (machine, isIn) => (isIn ? cables.plugIn([machine]) : cables.unplug(machine)),
    endStrays: () => endStrays(hypervisor),
    removeOrphans: () => removeOrphans(hypervisor),
    dispose: () => dispose(hypervisor, [fencer, lan]),
    vagrant: (args, options) => vagrant(lab, rootlessWay(lab), args, options),
    addresses: async () => onLoopback(lab.record.ports),
    changePort: (machine, ports) => changePort(lab, run, machine, ports),
  };
}
