import type { CommandResult } from '../../../util/run.ts';
import { loadShellScript } from '../../../util/shell-script.ts';
import { runUnlessCachedSuccess } from '../cache.ts';
import { formatContainerRun } from '../remedies.ts';
import { isInstalled, type RequirementCheck } from '../requirement.ts';

/**
 * Returns a command that tests whether the host reaps orphaned processes. The command creates an
 * orphaned process that then exits. If the host reaps the process, the command prints nothing.
 * Otherwise the command prints the process's state and parent PID.
 */
export const getOrphanTestCommand = (): string[] => [
  'sh',
  '-c',
  loadShellScript('lab/host/requirements/scripts/orphan-test.sh'),
];

const isZombie = ({ stdout }: CommandResult): boolean => /^State:\s+Z/m.test(stdout);

/**
 * Checks that the host reaps orphaned processes. QEMU outlives its parent process, so PID 1 (or the
 * user's systemd) becomes its new parent. If the new parent does not reap QEMU after QEMU exits,
 * libvirt waits forever for the zombie process to disappear.
 */
export const checkReaping: RequirementCheck = async ({ run, facts, options }) => {
  const { container, init } = facts.environment;
  // Some init processes reap only every few seconds, which would slow down every new lab.
  const key = JSON.stringify([facts.bootId, container, init]);
  const result = await runUnlessCachedSuccess(options.dataDir, 'reaping', key, async () => {
    const test = await run(getOrphanTestCommand());
    return test.exitCode === 0 && !isZombie(test) ? null : test;
  });
  if (result === null || !isInstalled(result) || !isZombie(result)) return null;
  const parent = /^PPid:\s+(\d+)/m.exec(result.stdout)?.[1] ?? '1';
  const parentProcess = parent === '1' && init !== '' ? `PID 1 (${init})` : `PID ${parent}`;
  return {
    id: 'reaping',
    title: 'Zombie processes',
    status: 'missing',
    found: `${parentProcess} fails to reap orphaned processes, so they remain as zombies`,
    needed:
      'an init process (PID 1) that reaps orphaned processes; otherwise libvirt never sees a VM power off',
    fix:
      container === null
        ? {
            explanation:
              'Start this system with an init process, such as systemd or tini, as PID 1.',
            packages: [],
            commands: [],
          }
        : {
            explanation: 'Start the container with an init process as PID 1.',
            packages: [],
            commands: [formatContainerRun(container, '--init')],
          },
  };
};
