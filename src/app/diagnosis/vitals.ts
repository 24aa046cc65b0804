import type { Machine, Shell } from '../../lab/state/machine.ts';
import { loadShellScript } from '../../util/shell-script.ts';

/** The basic resources that a machine needs for the course. */
export interface Vitals {
  /** The free space on the root filesystem, including the blocks reserved for root. */
  readonly freeMiB: number;
  /** Packages that the box includes but that are no longer installed. */
  readonly missingPackages: readonly string[];
}

/** The result for a reachable machine whose vitals could not be read, with the reason. */
export interface UnreadableVitals {
  readonly unreadable: string;
}

const REQUIRED_PACKAGES = [
  'corosync',
  'pacemaker',
  'pcs',
  'crmsh',
  'resource-agents',
  'drbd-utils',
  'nfs-kernel-server',
  'apache2',
  'cups',
];

/**
 * Reads the free disk space and the missing packages of all machines in parallel. The result is
 * keyed by machine name and omits unreachable machines.
 */
export async function readVitals(
  shell: Shell,
  machines: readonly Machine[],
): Promise<Readonly<Record<string, Vitals | UnreadableVitals>>> {
  const script = loadShellScript('app/diagnosis/scripts/vitals.sh', {
    packages: REQUIRED_PACKAGES.join(' '),
  });
  const results = await Promise.all(
    machines.map(async ({ name }) => ({ name, ...(await shell.runAsRoot(name, script)) })),
  );
  return Object.fromEntries(
    results.flatMap(({ name, reached, stdout, stderr }) => {
      if (!reached) return [];
      const unreadable = stderr.trim().split('\n').at(-1) || 'the output is incomplete';
      return [[name, parseVitals(stdout) ?? { unreadable }] as const];
    }),
  );
}

/**
 * Parses the output of `scripts/vitals.sh` into a machine's free disk space and missing packages.
 * Returns null if the output is incomplete, for example because the machine can no longer start
 * processes.
 */
export function parseVitals(text: string): Vitals | null {
  const free = /^free (\d+) (\d+)$/m.exec(text);
  // dpkg-query omits a removed package. If it lists none at all, it did not run.
  if (free === null || !/^package \S+ \S+$/m.test(text)) return null;
  const installed = new Set(
    [...text.matchAll(/^package (\S+) installed$/gm)].map((match) => match[1]),
  );
  return {
    freeMiB: Math.floor((Number(free[1]) * Number(free[2])) / 1024 / 1024),
    missingPackages: REQUIRED_PACKAGES.filter((name) => !installed.has(name)),
  };
}
