import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod/mini';
import { processesRunning } from '../../../util/command-line.ts';
import { userVagrantHome } from '../../../util/paths.ts';
import { endProcess } from '../../../util/process.ts';
import { textOf } from '../../../util/read-file.ts';
import { getLabFiles, type Lab } from '../../lab.ts';
import type { PowerState } from '../provider.ts';
import { askMonitor, monitorError, monitorSocket, monitorWord } from './monitor.ts';

/** A lab's machines as processes of QEMU's and as files of the plugin's. */
export interface Machines {
  stateOf(machine: string): Promise<PowerState>;
  /** Whether it runs or is paused. */
  isOn(machine: string): boolean;
  /** Has a machine that is on do a command of QEMU's monitor, such as "stop". @throws HalabError with the sentence when that fails. */
  tell(what: string, machine: string, command: string): Promise<void>;
  /** Ends a machine's QEMU, if it has one. Its guest is told nothing. */
  end(machine: string): Promise<void>;
  /** Ends a machine and removes its disks, whether Vagrant can or not. */
  remove(machine: string): Promise<void>;
  /** Whether a machine is on, and its socket gone: macOS clears /tmp of what is three days old. */
  isOutOfReach(machine: string): boolean;
  /** The files of a machine's disks, the system's first; none when it is not made. */
  disksOf(machine: string): string[];
}

const whole = { recursive: true, force: true };

const statusSchema = z.object({ running: z.boolean() });

/** Where Vagrant keeps what it knows of a machine of this kind, and the plugin its disks. */
export const folderOfMachine = (lab: Lab, machine: string): string =>
  join(getLabFiles.vagrantState(lab), 'machines', machine, 'qemu');

/** The machines of a lab. Where the plugin keeps its files is as in its driver.rb of 0.4.1. */
export function machinesIn(lab: Lab): Machines {
  const folderOf = (machine: string): string => folderOfMachine(lab, machine);
  /** null also for a file that holds no id: folders of that name are removed. */
  const idOf = (machine: string): string | null =>
    /^vq_[\w-]+$/.exec(textOf(join(folderOf(machine), 'id'))?.trim() ?? '')?.[0] ?? null;
  const disksOf = (machine: string): string[] => {
    const id = idOf(machine);
    if (id === null || !existsSync(join(folderOf(machine), id))) return [];
    return ['linked-box.img', 'linked-box-1.img'].map((disk) => join(folderOf(machine), id, disk));
  };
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
  const end = async (machine: string): Promise<void> => {
    await Promise.all(pidsOf(machine).map(endProcess));
    // After a crash or a reboot its pid file there names some other process, which the plugin would take for the machine, and kill.
    const id = idOf(machine);
    if (id !== null) rmSync(join(userVagrantHome(), 'tmp', 'vagrant-qemu', id), whole);
  };
  return {
    isOn,
    isOutOfReach,
    disksOf,
    end,
    async stateOf(machine) {
      if (isOutOfReach(machine)) return 'running';
      const what = `The state of ${machine} cannot be read.`;
      const said = await ask(what, machine, { execute: 'query-status' });
      if (said === null) return disksOf(machine).length === 0 ? 'absent' : 'off';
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
    async remove(machine) {
      await end(machine);
      rmSync(folderOf(machine), whole);
    },
  };
}
