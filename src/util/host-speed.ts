import { pbkdf2Sync } from 'node:crypto';
import { cpus, loadavg } from 'node:os';
import { usageError } from './errors.ts';
import { tryReadText } from './read-file.ts';

/** What halab measures to tell how fast a host runs VMs at the moment. */
export interface HostSpeed {
  /** How long one core takes for a fixed computation. */
  readonly benchmarkMs: number;
  readonly cores: number;
  /** The average number of threads that run, or that wait for a core or a disk (getloadavg(3)). */
  readonly load: number;
}

/** `HostSpeed.benchmarkMs` of the slowest host for which the unscaled durations hold. */
const REFERENCE_BENCHMARK_MS = 0.5;
const MAX_CONFIGURED_SCALE = 100;
/** Limits how long a user waits to learn that a VM hangs. */
const MAX_MEASURED_SCALE = 10;

let hardware: Omit<HostSpeed, 'load'> | undefined;

/** Returns the shortest of several runs, which another process is unlikely to have interrupted. */
function runBenchmarkMs(): number {
  const runOnce = (): number => {
    const startedNs = process.hrtime.bigint();
    pbkdf2Sync('halab benchmark input', 'halab benchmark salt', 500, 64, 'sha512');
    return Number(process.hrtime.bigint() - startedNs) / 1e6;
  };
  return Math.min(runOnce(), runOnce(), runOnce());
}

function measureHostSpeed(): HostSpeed {
  // The load average covers the whole host, also in a container that may use only some cores.
  hardware ??= { benchmarkMs: runBenchmarkMs(), cores: Math.max(1, cpus().length) };
  // The one-minute average follows a rising load. The five-minute average keeps a short pause in
  // the load from shortening the timeout of work that has already been delayed.
  const [oneMinute = 0, fiveMinutes = 0] = loadavg();
  return { ...hardware, load: Math.max(oneMinute, fiveMinutes) };
}

const getCpuFactor = ({ benchmarkMs }: HostSpeed): number =>
  Math.max(1, benchmarkMs / REFERENCE_BENCHMARK_MS);

/** Returns how many threads share a core if one more thread starts. */
const getThreadsPerCore = ({ cores, load }: HostSpeed): number => Math.max(1, (load + 1) / cores);

/**
 * Returns how many times longer work on the VMs takes than on an idle reference host. Much of that
 * work is waiting, so it slows down less than the load rises. The square root fits image builds
 * that ran with 6 and with 11 threads per core.
 */
export const computeSlowdown = (speed: HostSpeed): number =>
  getCpuFactor(speed) * Math.sqrt(getThreadsPerCore(speed));

/**
 * Returns the factor for timeouts, an integer from 1 to 10. It allows for twice the delay of a busy
 * thread, because a guest's monitors take a growing share of the CPU time that the guest still gets.
 */
export const computeTimeoutScale = (speed: HostSpeed): number =>
  Math.min(Math.round(2 * getCpuFactor(speed) * getThreadsPerCore(speed) - 1), MAX_MEASURED_SCALE);

/**
 * Returns the factor in the environment variable HALAB_TIMEOUT_SCALE, which replaces the
 * measurement, or null if the variable is unset or empty.
 * @throws HalabError (exit code 2) if the value is not a decimal number from 1 to 100.
 */
export function readConfiguredScale(): number | null {
  const text = process.env.HALAB_TIMEOUT_SCALE;
  if (!text) return null;
  const scale = Number(text);
  if (/^\d+(\.\d+)?$/.test(text) && scale >= 1 && scale <= MAX_CONFIGURED_SCALE) return scale;
  throw usageError(
    `HALAB_TIMEOUT_SCALE must be a number from 1 to ${MAX_CONFIGURED_SCALE}, not ${JSON.stringify(text)}.`,
    'Unset the variable, so that halab measures the factor itself: unset HALAB_TIMEOUT_SCALE',
  );
}

/** Returns the current factor for estimated durations. It does not include the cost of emulation. */
export const getHostSlowdown = (): number =>
  readConfiguredScale() ?? computeSlowdown(measureHostSpeed());

/** Returns the current factor for timeouts. It changes with the host's load. */
export const getTimeoutScale = (): number =>
  readConfiguredScale() ?? computeTimeoutScale(measureHostSpeed());

/** Returns the load average of the last minute, divided by the number of cores. */
const readLoadPerCore = (): number => (loadavg()[0] ?? 0) / measureHostSpeed().cores;

/** At this load, a busy VM gets at most half of a core. */
const OVERLOAD_PER_CORE = 2;

/** Returns a sentence for the user if a load per core counts as an overload, or else null. */
export const describeOverload = (loadPerCore: number): string | null =>
  loadPerCore < OVERLOAD_PER_CORE
    ? null
    : `The host was overloaded, with a load average of ${loadPerCore.toFixed(1)} per core. This may have caused the result. Try again when the host is less busy.`;

/** Reads the CPU time that this container has used, and that its quota has withheld (cgroups(7)). */
function readCpuStat(): [usedUsec: number, throttledUsec: number] {
  const text = tryReadText('/sys/fs/cgroup/cpu.stat') ?? '';
  const read = (key: string) => Number(new RegExp(`^${key}_usec (\\d+)`, 'm').exec(text)?.[1] ?? 0);
  return [read('usage'), read('throttled')];
}

/**
 * Runs `work`, and also returns the mean load per core, or the final load if that is higher. A CPU
 * quota that grants half of the wanted time counts as a load of 2.
 */
export async function watchLoadPerCore<Value>(work: () => Promise<Value>) {
  const loads = [readLoadPerCore()];
  const [usedBefore, throttledBefore] = readCpuStat();
  const timer = setInterval(() => loads.push(readLoadPerCore()), 5000);
  const value = await work().finally(() => clearInterval(timer));
  const mean = loads.reduce((sum, load) => sum + load) / loads.length;
  const [used, throttled] = readCpuStat();
  const quotaLoad =
    throttled > throttledBefore ? 1 + (throttled - throttledBefore) / (used - usedBefore) : 0;
  return { value, loadPerCore: Math.max(mean, readLoadPerCore(), quotaLoad) };
}
