import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod/mini';
import { findProcesses } from '../../../util/command-line.ts';
import { getUserVagrantHome } from '../../../util/paths.ts';
import { terminateProcess } from '../../../util/process.ts';
import { tryReadText } from '../../../util/read-file.ts';
import { type Lab, labFiles } from '../../state/lab.ts';
import type { PowerState } from '../provider.ts';
import { createMonitorError, getQmpOption, getQmpSocket, sendQmpCommand } from './qmp.ts';

/** Controls a lab's machines through their QEMU processes and vagrant-qemu's files. */
export interface QemuMachines {
  getState(machine: string): Promise<PowerState>;
  /** Returns whether a machine is running or paused. */
  isOn(machine: string): boolean;
  /**
   * Runs a QEMU monitor command, such as "stop", on a machine that is on.
   * @throws HalabError with `errorMessage` if the command fails.
   */
  runMonitorCommand(errorMessage: string, machine: string, command: string): Promise<void>;
  /** Stops a machine's QEMU process, if any, without shutting down the guest. */
  stop(machine: string): Promise<void>;
  /** Stops a machine and deletes its disks without using Vagrant. */
  remove(machine: string): Promise<void>;
  /**
   * Returns whether a machine is on but its QMP socket is missing. macOS deletes files in /tmp
   * after three days.
   */
  isSocketMissing(machine: string): boolean;
  /**
   * Returns a machine's disk images, system disk first. The list is empty if the machine has not
   * been created.
   */
  getDisks(machine: string): string[];
}

const rmOptions = { recursive: true, force: true };

const statusSchema = z.object({ running: z.boolean() });

/** Returns the directory in which Vagrant stores a machine's state and disk images. */
const getMachineDir = (lab: Lab, machine: string): string =>
  join(labFiles.vagrantState(lab), 'machines', machine, 'qemu');

/**
 * Creates the object that queries, stops and removes a lab's QEMU machines without running Vagrant.
 * It relies on the file locations in driver.rb of the vagrant-qemu plugin, version 0.4.1.
 */
export function createQemuMachines(lab: Lab): QemuMachines {
  const getDir = (machine: string): string => getMachineDir(lab, machine);
  /**
   * Reads the ID that Vagrant assigned to a machine. Returns null if the ID is missing or
   * malformed. The ID must be validated because halab uses it in the paths of files to delete.
   */
  const readVagrantMachineId = (machine: string): string | null =>
    /^vq_[\w-]+$/.exec(tryReadText(join(getDir(machine), 'id'))?.trim() ?? '')?.[0] ?? null;
  const getDisks = (machine: string): string[] => {
    const id = readVagrantMachineId(machine);
    if (id === null || !existsSync(join(getDir(machine), id))) return [];
    return ['linked-box.img', 'linked-box-1.img'].map((disk) => join(getDir(machine), id, disk));
  };
  const findPids = (machine: string): number[] =>
    findProcesses('qemu-system')
      .filter(({ args }) => args.includes(getQmpOption(lab, machine)))
      .map(({ pid }) => pid);
  const isOn = (machine: string): boolean => findPids(machine).length > 0;
  const isSocketMissing = (machine: string): boolean =>
    !existsSync(getQmpSocket(lab, machine)) && isOn(machine);
  const sendCommand = (
    errorMessage: string,
    machine: string,
    command: Parameters<typeof sendQmpCommand>[1],
  ) =>
    sendQmpCommand(getQmpSocket(lab, machine), command, () => isOn(machine)).catch(
      (error: Error) => {
        throw createMonitorError(lab.state.name, errorMessage, error.message);
      },
    );
  const stop = async (machine: string): Promise<void> => {
    await Promise.all(findPids(machine).map(terminateProcess));
    // Remove the plugin's pid file. After a crash or reboot it names an unrelated process, which
    // the plugin would kill.
    const id = readVagrantMachineId(machine);
    if (id !== null) rmSync(join(getUserVagrantHome(), 'tmp', 'vagrant-qemu', id), rmOptions);
  };
  return {
    isOn,
    isSocketMissing,
    getDisks,
    stop,
    async getState(machine) {
      if (isSocketMissing(machine)) return 'running';
      const errorMessage = `Cannot read the power state of ${machine}.`;
      const response = await sendCommand(errorMessage, machine, { execute: 'query-status' });
      if (response === null) return getDisks(machine).length === 0 ? 'absent' : 'off';
      return statusSchema.parse(response.result).running ? 'running' : 'paused';
    },
    async runMonitorCommand(errorMessage, machine, command) {
      const response = await sendCommand(errorMessage, machine, {
        execute: 'human-monitor-command',
        arguments: { 'command-line': command },
      });
      if (response === null)
        throw createMonitorError(lab.state.name, errorMessage, `${machine} is off.`);
      // The monitor prints nothing on success.
      if (response.result !== '')
        throw createMonitorError(lab.state.name, errorMessage, String(response.result).trim());
    },
    async remove(machine) {
      await stop(machine);
      rmSync(getDir(machine), rmOptions);
    },
  };
}
