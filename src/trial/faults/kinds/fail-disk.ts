import { usageError } from '../../../util/errors.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { shellQuote } from '../../../util/quote.ts';
import type { FaultKind } from '../kind.ts';

export const failDisk = {
  name: 'fail-disk',
  description:
    'Makes the disk below --path DIRECTORY return I/O errors. Undoing this reboots the machine.',
  expectation:
    'The node stays a member, because its daemons are in memory. DRBD detaches the disk and continues through its peer. Otherwise, a monitor must detect the errors.',
  parameters: { path: { description: 'a directory on the disk' } },
  durationSeconds: null,
  async prepare({ labName, machine, shell }, { path = '' }) {
    const source = `findmnt --noheadings --nofsroot --output SOURCE --target ${shellQuote(path)}`;
    const { stdout } = await shell.runAsRoot(machine, `lsblk -snro NAME "$(${source})"`);
    const letter = /^vd([a-z])$/m.exec(stdout)?.[1];
    if (letter !== undefined) return { path, disk: String(letter.charCodeAt(0) - 97) };
    throw usageError(
      `The fault fail-disk needs a directory on a local disk of ${machine}.`,
      halabCommand(labName, `fault fail-disk ${machine} --path /srv/data`),
    );
  },
  inject: ({ engine, machine, parameters }) => engine.failDisk(machine, Number(parameters.disk)),
  // A file system that has seen errors needs a new mount, and DRBD a new attach.
  async revert({ engine, machine, units, waitForRecovery }) {
    await engine.prepare();
    await engine.powerOff(machine);
    await engine.start(machine);
    await waitForRecovery(units);
  },
  findMissingEffect: async ({ engine, machine }) =>
    (await engine.countDiskErrors(machine)) > 0 ? null : 'Nothing has tried to use the disk.',
  expectedOutcomes: [],
} as const satisfies FaultKind;
