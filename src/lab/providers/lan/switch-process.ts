import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { commandLine, isRunning } from '../../../util/command-line.ts';
import { distDir } from '../../../util/paths.ts';
import { endProcess } from '../../../util/process.ts';
import { getLabFiles, type Lab } from '../../lab.ts';
import {
  endOwn,
  isAtWork,
  type OwnProcess,
  type ProcessControl,
  startOwn,
} from '../own-process.ts';
import { readPid } from '../pid-file.ts';

/** The lab's switch as a process of its own. */

/** Where the machines' QEMUs listen for the switch: a socket a machine, of the machine's name. */
export const cableFolder = (lab: Lab): string => join(lab.runFolder, 'sw');

const usualProgram = join(distDir, 'bundle', 'switch-daemon.js');

const switchOf = (lab: Lab, program = usualProgram): OwnProcess => ({
  title: 'The switch of the cluster network',
  program,
  pidFile: join(lab.runFolder, 'switch.pid'),
  words: lab.machines.map(({ name }) => join(cableFolder(lab), name)),
  folder: lab.runFolder,
  logFile: join(getLabFiles.logs(lab), 'switch.log'),
});

/**
 * Starts the lab's switch unless it is at work. When this returns, the machines that run are plugged in.
 * @param program what the switch's process runs
 * @throws HalabError when it does not start.
 */
export const startSwitch = (lab: Lab, program = usualProgram): Promise<void> =>
  startOwn(switchOf(lab, program));

/** Whether the lab's switch runs and has plugged itself into the machines. */
export const isSwitchAtWork = (lab: Lab): boolean => isAtWork(switchOf(lab));

/** Ends the lab's switch, and the one that an older halab had in its place. */
export async function endSwitch(lab: Lab): Promise<void> {
  await endOwn(switchOf(lab));
  const older = join(lab.runFolder, 'sw.pid');
  const pid = readPid(older);
  const isOfLab = (word: string): boolean => word.startsWith(join(lab.runFolder, '/'));
  if (pid !== null && isRunning(pid, 'vde_switch') && commandLine(pid).some(isOfLab))
    await endProcess(pid);
  rmSync(older, { force: true });
  rmSync(cableFolder(lab), { recursive: true, force: true });
}

/** The switch as a process of this computer's. */
export const switchProcess: ProcessControl = {
  start: (lab) => startSwitch(lab),
  isAtWork: isSwitchAtWork,
  end: endSwitch,
};
