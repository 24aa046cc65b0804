import { createHash } from 'node:crypto';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { distDir, vagrantHome } from '../../../util/paths.ts';
import { jsonIn, textOf } from '../../../util/read-file.ts';
import { bootFiles } from '../../box.ts';
import { getLabFiles, type Lab } from '../../lab.ts';
import {
  endOwn,
  isAtWork,
  type OwnProcess,
  type ProcessControl,
  startOwn,
} from '../own-process.ts';
import type { Switching } from '../provider.ts';
import { fenceVirtdConfig, type Member, tellingLevel } from './fence-virtd.ts';
import { powerFolder } from './folders.ts';
import { asSessionUser, domainName, libvirtEnvironment } from './libvirt.ts';

/**
 * The power switch of a lab, through which its nodes fence each other: each has a serial line to Debian's fence_virtd,
 * which turns machines off and on by the lab's libvirt.
 */

const program = join(distDir, 'bundle', 'fence-device-daemon.js');

/**
 * The nodes, which may switch each other. Their UUIDs are halab's own choice: so the switch knows them before they are
 * made. Version 8 of RFC 9562 is for such ids.
 */
const membersOf = (lab: Lab): Member[] =>
  lab.machines
    .filter(({ role }) => role === 'node')
    .map(({ name }) => {
      const hex = createHash('sha256').update(`${lab.runFolder} ${name}`).digest('hex');
      const uuid = [
        hex.slice(0, 8),
        hex.slice(8, 12),
        `8${hex.slice(13, 16)}`,
        `8${hex.slice(17, 20)}`,
        hex.slice(20, 32),
      ].join('-');
      return { machine: name, uuid, domain: domainName(name) };
    });

/** For the Vagrantfile, by node: its UUID, and the socket at this end of its line. */
export const powerLines = (lab: Lab): Record<string, { uuid: string; socket: string }> =>
  Object.fromEntries(
    membersOf(lab).map(({ machine, uuid }) => [
      machine,
      { uuid, socket: join(powerFolder(lab), machine) },
    ]),
  );

/** Where fence_virtd is; null where it is not installed. Ordinary users of Debian have no sbin in their path. */
const fenceVirtd = (): string | null =>
  [...(process.env.PATH ?? '').split(delimiter), '/usr/local/sbin', '/usr/sbin']
    .map((folder) => join(folder, 'fence_virtd'))
    .find((file) => existsSync(file)) ?? null;

/** See Capabilities.noPowerSwitch: what this lab or this computer lacks. */
export function whyNoPowerSwitch({ record }: Pick<Lab, 'record'>): string | null {
  // Machines of boxes before this one have one serial port and no more, whatever is plugged into them.
  const box = textOf(join(vagrantHome(), ...bootFiles(record.box), 'Vagrantfile'));
  if (box !== null && !box.includes('8250.nr_uarts=2'))
    return 'An older halab made this lab, and its nodes have no line to a power switch. To have one, make it anew (your progress goes with the old one): halab destroy, then halab up';
  if (fenceVirtd() === null)
    return 'This computer has no fence_virtd, which is the power switch of the nodes. Install it: halab doctor --fix';
  return null;
}

const logFile = (lab: Lab): string => join(getLabFiles.logs(lab), 'power-switch.jsonl');

function processOf(lab: Lab): OwnProcess {
  const folder = powerFolder(lab);
  const command = [
    ...[fenceVirtd() ?? 'fence_virtd', '-F', '-d', tellingLevel],
    ...['-f', join(folder, 'fence_virt.conf'), '-p', join(folder, 'fence_virtd.pid')],
  ];
  return {
    title: 'The power switch',
    program,
    pidFile: join(lab.runFolder, 'power-switch.pid'),
    words: [
      logFile(lab),
      JSON.stringify(membersOf(lab)),
      JSON.stringify(lab.machines.map(({ name }) => domainName(name))),
      ...command,
    ],
    folder,
    logFile: join(getLabFiles.logs(lab), 'power-switch.log'),
    environment: libvirtEnvironment(lab),
    wrap: asSessionUser,
  };
}

/** The power switch as a process of this computer's; where there can be none, nothing is started and nothing is missed. */
export const powerSwitch: ProcessControl = {
  async start(lab) {
    if (powerSwitch.isAtWork(lab)) return;
    const folder = powerFolder(lab);
    const key = join(folder, 'key');
    const uri = 'qemu:///session';
    writeFileSync(key, '', { mode: 0o600 });
    writeFileSync(join(folder, 'fence_virt.conf'), fenceVirtdConfig(uri, key, membersOf(lab)), {
      mode: 0o600,
    });
    // It would not start beside one that has the id by now which an earlier one has left there.
    rmSync(join(folder, 'fence_virtd.pid'), { force: true });
    await startOwn(processOf(lab));
  },
  isAtWork: (lab) => whyNoPowerSwitch(lab) !== null || isAtWork(processOf(lab)),
  end: (lab) => endOwn(processOf(lab)),
};

/** See Provider.switchings. */
export const switchingsOf = (lab: Lab): Switching[] =>
  (textOf(logFile(lab)) ?? '')
    .split('\n')
    // The last line is empty, and a full disk may have taken half of one.
    .flatMap((line) => (jsonIn(line) as Switching | undefined) ?? []);
