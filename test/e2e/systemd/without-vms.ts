// Replaces the three modules of halab that need real VMs, in the build for ../systemd.ts.

import { spawn } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SeatLimits } from '../../../src/classroom/capacity.ts';
import { getHalabHome } from '../../../src/util/paths.ts';
import { getProcessIdentity } from '../../../src/util/process.ts';

export * from '../../../src/classroom/capacity.ts';

export const getSeatLimits = (): SeatLimits => ({
  memoryMiB: 400,
  cpus: 1,
  diskMiB: 64,
  tasks: 64,
});

export const buildCourseImages = async () => [];

/**
 * Runs a seat with an in-memory lab. A child process takes the place of QEMU. On exit, the seat
 * records in the file `stops` whether that process was still there to be saved.
 */
export async function runClassroomSeatCommand(_: unknown, { port }: { port: number }) {
  const { pid = 0 } = spawn('sleep', ['infinity'], { detached: true, stdio: 'ignore' });
  const file = join(getHalabHome(), 'stops');
  process.on('exit', () => appendFileSync(file, getProcessIdentity(pid) ? 'saved\n' : 'lost\n'));
  process.argv.splice(2, Infinity, '--port', String(port));
  await import('../../classroom/seat-main.ts');
  return 0;
}
