import { setTimeout as sleep } from 'node:timers/promises';
import { forEachMachine } from '../../../util/for-each-machine.ts';
import type { ProcessControl } from '../own-process.ts';
import type { PowerState } from '../provider.ts';
import { drainMilliseconds } from '../snapshots.ts';
import type { Hypervisor } from './hypervisor.ts';
import { domainName } from './libvirt.ts';

export interface Cables {
  /** Pulls a machine's cable. */
  unplug(machine: string): Promise<void>;
  /**
   * Puts machines' cables in again. Not without a switch: a QEMU that is told that its link is up while nobody is at the
   * other end dies of the next frame (SIGSEGV: net_stream_receive writes to a channel that is not there; 7.2).
   */
  plugIn(machines: readonly string[]): Promise<void>;
  /**
   * Unplugs machines and lets what is on its way to them run out, before they go back in time. A packet from
   * after the checkpoint that reached a machine from before it would be taken for true: Corosync then counts
   * messages that nobody has sent, and asks for them for ever ("Retransmit List"). A paused QEMU takes
   * nothing from its socket, so paused machines run for that moment.
   */
  drain(machines: readonly string[], now: Readonly<Record<string, PowerState>>): Promise<void>;
}

/** The machines' cables to the lab's switch. */
export function cablesOf({ lab, virsh, must }: Hypervisor, lan: ProcessControl): Cables {
  const setCable = async (machine: string, isIn: boolean): Promise<void> => {
    await must(
      `The cable of ${machine} could not be moved.`,
      'qemu-monitor-command',
      '--hmp',
      domainName(machine),
      `set_link c0 ${isIn ? 'on' : 'off'}`,
    );
  };
  return {
    unplug: (machine) => setCable(machine, false),
    async plugIn(machines) {
      await lan.start(lab);
      await forEachMachine(machines, (machine) => setCable(machine, true));
    },
    async drain(machines, now) {
      await forEachMachine(machines, (machine) => setCable(machine, false));
      await forEachMachine(
        machines.filter((machine) => now[machine] === 'paused'),
        (machine) => virsh('resume', domainName(machine)),
      );
      await sleep(drainMilliseconds);
    },
  };
}
