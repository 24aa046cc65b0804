import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { commandLine } from '../../../util/command-line.ts';
import type { Lab } from '../../lab.ts';
import type { ProcessControl } from '../own-process.ts';
import { readPid } from '../pid-file.ts';
import type { Hypervisor } from './hypervisor.ts';
import { domainName } from './libvirt.ts';
import { powerLines } from './power-switch.ts';

/** What libvirt calls this end of a machine's second serial port in QEMU. */
const port = 'charserial1';

/**
 * The lines to the power switch whose node runs, and whose socket somebody has removed. Such a line works until the switch starts
 * anew, as at every reset; from then on the node fences nobody.
 */
export const lostLines = (lab: Lab): { machine: string; socket: string }[] =>
  Object.entries(powerLines(lab))
    .map(([machine, { socket }]) => ({ machine, socket }))
    .filter(({ machine, socket }) => !existsSync(socket) && runsWithPort(lab, machine));

function runsWithPort({ runFolder }: Lab, machine: string): boolean {
  const pid = readPid(join(runFolder, 'libvirt', 'qemu', 'run', `${domainName(machine)}.pid`));
  return pid !== null && commandLine(pid).some((word) => word.includes(port));
}

/**
 * Has QEMU make the sockets of lost lines again, and ends the power switch then: only a new one looks for them.
 * A line whose QEMU does not answer stays lost, as the doctor tells: that must keep nobody from resetting or removing the lab.
 */
export async function mendLines({ lab, virsh }: Hypervisor, fencer: ProcessControl): Promise<void> {
  for (const { machine, socket } of lostLines(lab)) {
    await fencer.end(lab);
    // By way of none: QEMU removes the path of the old socket after it has made the new one.
    for (const end of ['null', `socket,path=${socket},server=on,wait=off`])
      await virsh(
        'qemu-monitor-command',
        '--hmp',
        domainName(machine),
        `chardev-change ${port} ${end}`,
      );
  }
}
