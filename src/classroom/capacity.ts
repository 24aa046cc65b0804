import { availableParallelism, totalmem } from 'node:os';
import { createLayout, getMachines, sumMemoryMiB, type Topology } from '../lab/state/topology.ts';
import { ExitCode, HalabError } from '../util/errors.ts';
import { formatGiB } from '../util/format-size.ts';
import { getFreeBytes } from '../util/free-space.ts';
import { halabCommand } from '../util/halab-command.ts';

// The figures come from docs/instructors/classroom.md, "Sizing".

export interface Resources {
  readonly memoryMiB: number;
  readonly cpus: number;
  readonly diskMiB: number;
}

export interface SeatLimits extends Resources {
  /** Processes and threads. */
  readonly tasks: number;
}

/** QEMU's own memory per VM. Most of it holds translated code under software emulation. */
const QEMU_MEMORY_MIB = 400;
/** The seat's own process, the lab's daemon and ssh. */
const SEAT_PROCESS_MEMORY_MIB = 400;

/**
 * Returns the limits of one seat. Its disk holds up to three lesson checkpoints and one suspended
 * state for each lab, and a save needs room for all of the VMs' memory.
 */
export function getSeatLimits(topology: Topology): SeatLimits {
  const machines = getMachines(createLayout(topology));
  const guestMemoryMiB = sumMemoryMiB(machines);
  const dataDiskMiB = machines.flatMap(({ disksMiB }) => disksMiB).reduce((a, b) => a + b, 0);
  return {
    memoryMiB: guestMemoryMiB + machines.length * QEMU_MEMORY_MIB + SEAT_PROCESS_MEMORY_MIB,
    cpus: machines.length,
    diskMiB: 5 * guestMemoryMiB + dataDiskMiB,
    tasks: 1024,
  };
}

/** Most seats are idle at any moment, so their CPU limits may add up to more than the host has. */
const CPUS_PER_SEAT = 1;

/** What the hub and the operating system need. The lab images take further disk space. */
export const hubResources: Resources = { memoryMiB: 1024, cpus: 1, diskMiB: 1024 };

/** Returns what a host needs to run a classroom with all of its seats in use. */
export const planResources = (seats: number, seatLimits: Resources): Resources => ({
  memoryMiB: hubResources.memoryMiB + seats * seatLimits.memoryMiB,
  cpus: hubResources.cpus + seats * CPUS_PER_SEAT,
  diskMiB: hubResources.diskMiB + seats * seatLimits.diskMiB,
});

/** Reads this host's memory and CPUs, and the free disk space in an existing directory. */
export const readHostResources = (dir: string): Resources => ({
  // constrainedMemory() is the limit of this process's cgroup. It is 0 or huge if there is none.
  memoryMiB: Math.floor(Math.min(totalmem(), process.constrainedMemory() || Infinity) / 2 ** 20),
  cpus: availableParallelism(),
  diskMiB: Math.floor(getFreeBytes(dir) / 2 ** 20),
});

/** Returns the number of seats that fit into a host's memory and disk. */
export const countFittingSeats = (host: Resources, seatLimits: Resources): number =>
  Math.max(
    0,
    Math.min(
      ...(['memoryMiB', 'diskMiB'] as const).map((key) =>
        Math.floor((host[key] - hubResources[key]) / seatLimits[key]),
      ),
    ),
  );

/**
 * Checks that a host can hold a number of seats. Too few CPUs only slow the seats down.
 * @throws HalabError (exit 2) if the memory or the disk is too small.
 */
export function assertSeatsFit(seats: number, host: Resources, seatLimits: Resources): void {
  const fitting = countFittingSeats(host, seatLimits);
  if (seats <= fitting) return;
  const needed = planResources(seats, seatLimits);
  throw new HalabError(
    seats === 1
      ? 'This host has no room for a seat.'
      : `This host has room for ${fitting} of the ${seats} seats.`,
    {
      exitCode: ExitCode.usage,
      reason: `The seats need ${formatGiB(needed.memoryMiB)} of memory and ${formatGiB(needed.diskMiB)} of disk space. The host has ${formatGiB(host.memoryMiB)} and ${formatGiB(host.diskMiB)}.`,
      next:
        fitting === 0
          ? 'Use a larger host.'
          : `Use a larger host or Kubernetes, or run: ${halabCommand(null, `classroom start --seats ${fitting}`)}`,
    },
  );
}
