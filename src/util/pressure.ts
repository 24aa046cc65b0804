import { readFileSync } from 'node:fs';

/** What programs of this computer can be short of. */
const resources = { cpu: 'a processor', memory: 'memory', io: 'the disk' } as const;

/** Percent of a minute, by resource. */
type Shares = Readonly<Record<string, number>>;

/** The share of time, in percent, from which on being short of something explains a delay. */
const telling = 40;

/**
 * The share of the last minute in which some program waited for a processor, for memory or for the disk, in percent
 * (kernel documentation, "PSI - Pressure Stall Information"). Empty where the kernel does not say.
 */
export function readPressure(folder = '/proc/pressure'): Shares {
  const shares: Record<string, number> = {};
  for (const resource of Object.keys(resources)) {
    try {
      const text = readFileSync(`${folder}/${resource}`, 'utf8');
      const share = /^some .*avg60=([\d.]+)/m.exec(text)?.[1];
      if (share !== undefined) shares[resource] = Number(share);
    } catch (error) {
      // A kernel without it (ENOENT), or one that was started with psi=0 (EOPNOTSUPP), says nothing.
      if ((error as NodeJS.ErrnoException).code === undefined) throw error;
    }
  }
  return shares;
}

/**
 * Reads the pressure every ten seconds: a check that waits for minutes outlasts the overload that made it wait.
 * @returns what ends the watching, and gives the worst minute of each resource.
 */
export function watchPressure(read: () => Shares): () => Shares {
  const worst: Record<string, number> = {};
  const note = (): void => {
    for (const [resource, share] of Object.entries(read()))
      worst[resource] = Math.max(worst[resource] ?? 0, share);
  };
  const timer = setInterval(note, 10_000).unref();
  return () => {
    clearInterval(timer);
    note();
    return worst;
  };
}

/** What the pressure means for something that went wrong meanwhile, in a sentence; null when it explains nothing. */
export function pressureInWords(shares: Shares): string | null {
  const short = Object.entries(resources).flatMap(([resource, words]) => {
    const share = shares[resource] ?? 0;
    return share < telling ? [] : [`${Math.round(share)} % for ${words}`];
  });
  if (short.length === 0) return null;
  return `This computer was overloaded: of the worst minute, programs waited ${short.join(', ')}. What ran into a time limit may be owed to that. Play it again with less beside it.`;
}
