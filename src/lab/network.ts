import { usageError } from '../util/errors.ts';
import { labNames, readLab } from './lab.ts';
import { kinds } from './providers/index.ts';
import type { ProviderName } from './providers/names.ts';

/**
 * What VirtualBox lets host-only networks have unless it is told otherwise: 192.168.56.0/21 (its manual, "Host-Only
 * Networking").
 */
const prefixes = [56, 57, 58, 59, 60, 61, 62, 63].map((third) => `192.168.${third}`);

/**
 * The first three numbers of a lab's cluster network. Where it is a switch of the lab's own, all have the same;
 * elsewhere the computer knows it, and each lab has another.
 * @throws HalabError (exit 2) when all are taken.
 */
export function networkFor(name: string, provider: ProviderName): string {
  const [first = ''] = prefixes;
  if (kinds[provider].ownNetwork) return first;
  const taken = new Set(
    labNames()
      .filter((other) => other !== name)
      .flatMap((other) => takenBy(other)),
  );
  const free = prefixes.find((prefix) => !taken.has(prefix));
  if (free !== undefined) return free;
  throw usageError(
    `There is no network left for another lab: ${prefixes.length} labs have one each.`,
    'Remove one: halab --lab NAME destroy',
  );
}

/** The network that a lab has on this computer: none where it is a switch of its own, nor where the record cannot be read. */
function takenBy(name: string): string[] {
  try {
    const { provider, network } = readLab(name).record;
    return kinds[provider].ownNetwork ? [] : [network];
  } catch {
    // A lab without a readable record can only be removed.
    return [];
  }
}
