import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { writeFileDurably } from '../../../util/durable-file.ts';
import { isDiskFull } from '../../../util/errors.ts';
import { defaultLockers, tryLock } from '../../../util/flock.ts';
import { getRootlessVagrantHome } from '../../../util/paths.ts';
import { tryParseJson } from '../../../util/read-file.ts';

/** The format of Vagrant's list of all machines (lib/vagrant/machine_index.rb). */
const indexSchema = z.strictObject({
  version: z.literal(1),
  machines: z.record(z.string(), z.looseObject({ local_data_path: z.string() })),
});

/**
 * Removes the machines whose Vagrant state has been deleted from the index in halab's private
 * VAGRANT_HOME. `vagrant global-status --prune` is unsuitable, because it queries every machine, and
 * each lab has its own libvirt daemon.
 *
 * Stale entries are harmless, and must not block the removal of a lab. If the index is locked or has
 * an unknown format, or if the disk is full, they stay until a later call.
 */
export function pruneMachineIndex(): void {
  const path = join(getRootlessVagrantHome(), 'data', 'machine-index', 'index');
  if (!existsSync(path)) return;
  const lockPath = `${path}.lock`;
  const fd = openSync(lockPath, 'a+');
  try {
    if (!tryLock(fd, lockPath, defaultLockers)) return;
    const { data: index } = indexSchema.safeParse(tryParseJson(readFileSync(path, 'utf8')));
    if (index === undefined) return;
    const kept = Object.entries(index.machines).filter(([, machine]) =>
      existsSync(machine.local_data_path),
    );
    writeFileDurably(path, JSON.stringify({ ...index, machines: Object.fromEntries(kept) }));
  } catch (error) {
    if (!isDiskFull(error)) throw error;
  } finally {
    closeSync(fd);
  }
}
