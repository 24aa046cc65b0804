import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod/mini';
import { processesRunning } from '../../../system/command-line.ts';
import { userVagrantHome } from '../../../system/paths.ts';
import { endProcess } from '../../../system/process.ts';
import { textOf } from '../../../system/read-file.ts';
import { type Lab, labFiles } from '../../lab.ts';
import type { PowerState } from '../provider.ts';
import { askMonitor, monitorError, monitorSocket, monitorWord } from './monitor.ts';

/** A lab's machines as processes of QEMU's and as files of the plugin's. */
export interface Machines {
  stateOf(machine: string): Promise<PowerState>;
  /** Has a machine that is on do a command of QEMU's monitor, such as "stop". @throws HalabError with the sentence when that fails. */
  tell(what: string, machine: string, command: string): Promise<void>;
  /** Ends a machine's QEMU, if it has one. Its guest is told nothing. */
  end(machine: string): Promise<void>;
  /** Whether a machine is on, and its socket gone: macOS clears /tmp of what is three days old. */
  isOutOfReach(machine: string): boolean;
  /** The files of a machine's disks, the system's first; none when it is not made. */
  disksOf(machine: string): string[];
}

const statusSchema = z.object({ running: z.boolean() });

/** The machines of a lab. Where the plugin keeps its files is as in its driver.rb of 0.4.1. */
export function machinesIn(lab: Lab): Machines {
  const folderOf = (machine: string): string =>
    join(labFiles.vagrantState(lab), 'machines', machine, 'qemu');
  const idOf = (machine: string): string | null =>
    textOf(join(folderOf(machine), 'id'))?.trim() ?? null;
  const pidsOf = (machine: string): number[] =>
    processesRunning('qemu-system')
      .filter(({ words }) => words.includes(monitorWord(lab, machine)))
      .map(({ pid }) => pid);
  const isOn = (machine: string): boolean => pidsOf(machine).length > 0;
  const isOutOfReach = (machine: string): boolean =>
    !existsSync(monitorSocket(lab, machine)) && isOn(machine);
  const ask = (what: string, machine: string, command: Parameters<typeof askMonitor>[1]) =>
    askMonitor(monitorSocket(lab, machine), command, () => isOn(machine)).catch((error: Error) => {
      throw monitorError(what, error.message);
    });
  return {
    isOutOfReach,
    async stateOf(machine) {
      if (isOutOfReach(machine)) return 'running';
      const what = `The state of ${machine} cannot be read.`;
      const said = await ask(what, machine, { execute: 'query-status' });
      if (said === null) return idOf(machine) === null ? 'absent' : 'off';
      return statusSchema.parse(said.answer).running ? 'running' : 'paused';
    },
    async tell(what, machine, command) {
      const said = await ask(what, machine, {
        execute: 'human-monitor-command',
        arguments: { 'command-line': command },
      });
      if (said === null) throw monitorError(what, `${machine} is off.`);
      // The monitor is silent when all went well.
      if (said.answer !== '') throw monitorError(what, String(said.answer).trim());
    },
    async end(machine) {
      await Promise.all(pidsOf(machine).map(endProcess));
      // After a crash or a reboot it names some other process, which the plugin would take for the machine, and kill.
      const id = idOf(machine);
      if (id !== null)
        rmSync(join(userVagrantHome(), 'tmp', 'vagrant-qemu', id, 'qemu.pid'), { force: true });
    },
    disksOf(machine) {
      const id = idOf(machine);
      if (id === null) return [];
      return ['linked-box.img', 'linked-box-1.img'].map((disk) =>
        join(folderOf(machine), id, disk),
      );
    },
  };
}
