import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import type { HandleDeps } from '../../src/app/lab/handle.ts';
import { getAddedBoxDir, getCurrentBox } from '../../src/lab/box/box.ts';

/**
 * Makes sessions assume that the lab's daemon runs, until the returned spy is restored. The real
 * daemon starts from dist, which a unit test cannot rely on.
 */
export function assumeDaemonRuns(deps: HandleDeps) {
  const { createEngine } = deps;
  return vi
    .spyOn(deps, 'createEngine')
    .mockImplementation((lab) => ({ ...createEngine(lab), isPrepared: () => true }));
}

/** Makes the current box look as if Vagrant had it. */
export function addEmptyBox(): void {
  const dir = getAddedBoxDir(getCurrentBox().name);
  mkdirSync(dir, { recursive: true });
  for (const file of ['box.img', 'vmlinuz', 'initrd.img']) writeFileSync(join(dir, file), '');
}

/** Starts an idle process whose command line looks like that of a QEMU with the given socket. */
export function spawnIdleQemu(socket: string): ChildProcess {
  const args = ['-e', 'setInterval(() => {}, 1000)', `socket,path=${socket}`];
  const child = spawn(process.execPath, args, { argv0: 'qemu-system-x86_64' });
  onTestFinished(() => void child.kill('SIGKILL'));
  return child;
}
