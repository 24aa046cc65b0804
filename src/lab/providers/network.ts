import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { listLabNames, readLab } from '../state/lab.ts';
import type { ProviderName } from '../state/provider-names.ts';
import { providers } from './index.ts';

/**
 * The /24 networks in 192.168.56.0/21, the range that VirtualBox allows for host-only networks by
 * default (VirtualBox manual, "Host-Only Networking").
 */
const prefixes = [56, 57, 58, 59, 60, 61, 62, 63].map((third) => `192.168.${third}`);

/**
 * Chooses the /24 subnet for a new lab and returns its first three octets, such as "192.168.56".
 * Some providers isolate each lab on its own virtual switch, so all their labs can use the same
 * subnet. With the other providers, the subnet is visible on the host, so the new lab gets a subnet
 * that no other lab uses.
 * @throws HalabError (exit 2) if all subnets are in use.
 */
export function chooseNetwork(name: string, provider: ProviderName): string {
  const [first = ''] = prefixes;
  if (providers[provider].hasPrivateNetwork) return first;
  const taken = new Set(
    listLabNames()
      .filter((other) => other !== name)
      .flatMap((other) => getHostNetworks(other)),
  );
  const free = prefixes.find((prefix) => !taken.has(prefix));
  if (free !== undefined) return free;
  throw usageError(
    `Cannot create another lab: existing labs use all ${prefixes.length} available subnets.`,
    `Remove a lab that you no longer need: ${halabCommand('NAME', 'destroy')}`,
  );
}

/**
 * Returns the subnets that a lab occupies on the host, such as ["192.168.56"]. The list is empty if
 * the lab is isolated on its own virtual switch, or if its state file is unreadable.
 */
function getHostNetworks(name: string): string[] {
  try {
    const { provider, network } = readLab(name).state;
    return providers[provider].hasPrivateNetwork ? [] : [network];
  } catch {
    // A lab with unreadable state can only be destroyed.
    return [];
  }
}
