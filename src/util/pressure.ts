import { readFileSync } from 'node:fs';

/** Display names of the resources that have a file in /proc/pressure. */
const resources = { cpu: 'a CPU', memory: 'memory', io: 'disk I/O' } as const;

/** The percentage of one minute in which some process was stalled, by resource. */
type Pressure = Readonly<Record<string, number>>;

/** The stall percentage from which overload is a likely explanation for a delay. */
const OVERLOAD_THRESHOLD_PERCENT = 40;

/**
 * Reads the host's pressure stall information (Linux PSI) for CPU, memory and I/O. Each value is
 * the percentage of the last minute during which at least one process was waiting for that
 * resource. The result is empty if the kernel does not provide PSI.
 */
export function readPressure(dir = '/proc/pressure'): Pressure {
  const pressure: Record<string, number> = {};
  for (const resource of Object.keys(resources)) {
    try {
      const text = readFileSync(`${dir}/${resource}`, 'utf8');
      const percent = /^some .*avg60=([\d.]+)/m.exec(text)?.[1];
      if (percent !== undefined) pressure[resource] = Number(percent);
    } catch (error) {
      // A kernel built without PSI gives ENOENT, and one booted with psi=0 gives EOPNOTSUPP.
      if ((error as NodeJS.ErrnoException).code === undefined) throw error;
    }
  }
  return pressure;
}

/**
 * Calls `read` every ten seconds to track the host's peak CPU, memory and I/O pressure (Linux PSI).
 * A single reading after a long operation could miss an overload that has already ended.
 * @returns A function that stops the sampling and returns the highest value of each resource.
 */
export function watchPressure(read: () => Pressure): () => Pressure {
  const peak: Record<string, number> = {};
  const sample = (): void => {
    for (const [resource, percent] of Object.entries(read()))
      peak[resource] = Math.max(peak[resource] ?? 0, percent);
  };
  const timer = setInterval(sample, 10_000).unref();
  return () => {
    clearInterval(timer);
    sample();
    return peak;
  };
}

/**
 * Returns a message saying that the host was overloaded, which may explain a timeout. The host
 * counts as overloaded if processes waited for CPU, memory or I/O for at least `thresholdPercent`
 * of a minute. Returns null if the host was not overloaded.
 */
export function describeOverload(
  pressure: Pressure,
  thresholdPercent = OVERLOAD_THRESHOLD_PERCENT,
): string | null {
  const stalls = Object.entries(resources).flatMap(([resource, resourceName]) => {
    const percent = pressure[resource] ?? 0;
    return percent < thresholdPercent
      ? []
      : [`for ${resourceName} ${Math.round(percent)}% of the time`];
  });
  if (stalls.length === 0) return null;
  return `The host was overloaded: during the busiest minute, processes were waiting ${stalls.join(', ')}. This may have caused a timeout. Try again when the host is less busy.`;
}
