import { expect, it } from 'vitest';
import { countDiskErrors, injectDiskErrors } from '../../../src/lab/qemu/disk-errors.ts';
import type { Execute } from '../../../src/lab/qemu/qmp.ts';

/** Returns a monitor of a VM whose devices use the given block nodes. It logs all changes. */
function createMonitor(...nodes: string[]) {
  const changes: unknown[] = [];
  const stats = { failed_rd_operations: 1, failed_wr_operations: 2, failed_flush_operations: 4 };
  const devices = nodes.map((node, index) => ({
    qdev: `device${index}`,
    'node-name': node,
    stats: { ...stats, rd_operations: 100 },
  }));
  const execute: Execute = async (command, args) =>
    command === 'query-blockstats' ? devices : changes.push([command, args]);
  return { execute, changes };
}

it('puts a filter that fails every request between one device and its disk', async () => {
  const { execute, changes } = createMonitor('disk0', 'disk1');
  await injectDiskErrors(execute, 1);
  expect(changes).toMatchObject([
    ['blockdev-add', { driver: 'blkdebug', 'node-name': 'failing1', image: 'disk1' }],
    ['qom-set', { path: 'device1', property: 'drive', value: 'failing1' }],
  ]);
});

it('leaves a disk alone that fails already', async () => {
  const { execute, changes } = createMonitor('disk0', 'failing1');
  await injectDiskErrors(execute, 1);
  expect(changes).toEqual([]);
});

it('counts only the failed requests, on all disks', async () => {
  expect(await countDiskErrors(createMonitor('disk0', 'failing1').execute)).toBe(14);
});
