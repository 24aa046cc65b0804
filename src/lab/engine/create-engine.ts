import { existsSync, rmSync } from 'node:fs';
import { forEachMachine } from '../../util/for-each-machine.ts';
import { removeRunDir } from '../../util/private-dir.ts';
import { sendSignal, terminateProcess } from '../../util/process.ts';
import type { Runner } from '../../util/run.ts';
import { countDiskErrors, injectDiskErrors } from '../qemu/disk-errors.ts';
import { withCommandLog } from '../state/command-log.ts';
import {
  findPendingRestore,
  getMachine,
  type Lab,
  labExists,
  labFiles,
  readLab,
} from '../state/lab.ts';
import { createCheckpointOperations } from './checkpoints.ts';
import { isLabDaemonRunning, startLabDaemon, stopLabDaemon } from './daemon-control.ts';
import type { Engine } from './engine.ts';
import { readFenceEvents } from './fence-log.ts';
import { listSockets } from './files.ts';
import { createAgentShell } from './guest-agent.ts';
import { createImageOperations } from './images.ts';
import { createOperate, powerOff, powerOn, readPowerState, setPaused } from './power.ts';
import { findQemuPids, isPoweredOn } from './processes.ts';

/** Creates the engine of a lab. It writes every command that it runs to the lab's command log. */
export function createEngine(lab: Lab, runner: Runner): Engine {
  const run = withCommandLog(lab, runner);
  const operate = createOperate(lab, run);
  const names = lab.machines.map(({ name }) => name);
  return {
    ...createCheckpointOperations(lab, run, operate),
    agent: createAgentShell(lab),
    images: createImageOperations(lab, run, operate),
    getFenceEvents: () => readFenceEvents(lab),
    getStates: async () =>
      Object.fromEntries(
        await forEachMachine(names, async (name) => [name, await readPowerState(lab, name)]),
      ),
    isPrepared: () => isLabDaemonRunning(lab),
    async prepare() {
      const { name } = lab.state;
      // A restore starts the daemon itself, after it has replaced all machines.
      if (labExists(name) && findPendingRestore(readLab(name).state) === null)
        await startLabDaemon(lab);
    },
    async start(name) {
      await setPaused(operate, name, false);
      await powerOn(lab, operate, name);
    },
    async powerOff(name) {
      await powerOff(operate, name);
    },
    pause: (name) => setPaused(operate, name, true),
    async resumePaused() {
      await forEachMachine(names, (name) => setPaused(operate, name, false));
    },
    async setLink(name, up, devices = getMachine(lab, name).links.map(({ device }) => device)) {
      await operate(name, 'change the network link of', (machine) =>
        machine.control(async (execute) => {
          // QEMU 7.2 crashes on the next frame if a link is up while no switch is connected.
          if (up) await startLabDaemon(lab);
          for (const device of devices) await execute('set_link', { name: device, up });
        }),
      );
    },
    failDisk: (name, disk) =>
      operate(name, 'fail a disk of', (machine) =>
        machine.control((execute) => injectDiskErrors(execute, disk)),
      ),
    countDiskErrors: (name) =>
      operate(name, 'count the disk errors of', async (machine) =>
        machine.control(countDiskErrors),
      ),
    async stopUntrackedMachines() {
      for (const pid of findQemuPids(lab)) sendSignal(pid, 'SIGCONT');
      const isUntracked = (name: string): boolean =>
        !listSockets(lab, name).every(existsSync) && isPoweredOn(lab, name);
      const stopped = await forEachMachine(names.filter(isUntracked), (name) =>
        operate(name, 'power off', async (machine) => {
          // A machine that the fence device was just starting has its sockets by now.
          if (!isUntracked(name)) return [];
          await machine.stop();
          return [name];
        }),
      );
      return stopped.flat();
    },
    async dispose() {
      await stopLabDaemon(lab);
      await Promise.all(findQemuPids(lab).map(terminateProcess));
      removeRunDir(lab.runDir);
      for (const dir of [labFiles.machines(lab), labFiles.vagrantState(lab)])
        rmSync(dir, { recursive: true, force: true });
    },
  };
}
