import * as z from 'zod/mini';
import type { Execute } from './qmp.ts';

const devicesSchema = z.array(
  z.object({
    qdev: z.string(),
    'node-name': z.string(),
    stats: z.object({
      failed_rd_operations: z.number(),
      failed_wr_operations: z.number(),
      failed_flush_operations: z.number(),
    }),
  }),
);

const listDevices = async (execute: Execute) =>
  devicesSchema.parse(await execute('query-blockstats'));

/**
 * Makes all requests of the guest to a disk fail with EIO. The filter `blkdebug` goes above the
 * qcow2 driver, so the image stays intact (QEMU QMP reference, "BlockdevOptionsBlkdebug").
 */
export async function injectDiskErrors(execute: Execute, disk: number): Promise<void> {
  const [image, filter] = [`disk${disk}`, `failing${disk}`];
  const device = (await listDevices(execute)).find((entry) => entry['node-name'] === image);
  // A disk that fails already is attached through the filter.
  if (device === undefined) return;
  const rules = { 'inject-error': [{ event: 'none', errno: 5 }] };
  await execute('blockdev-add', { driver: 'blkdebug', 'node-name': filter, image, ...rules });
  await execute('qom-set', { path: device.qdev, property: 'drive', value: filter });
}

/** Returns the number of failed reads, writes and flushes on all disks of a VM. */
export const countDiskErrors = async (execute: Execute): Promise<number> =>
  (await listDevices(execute))
    .flatMap(({ stats }) => Object.values(stats))
    .reduce((sum, count) => sum + count, 0);
