import { isDeepStrictEqual } from 'node:util';
import { ExitCode, HalabError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import type { Lab } from '../state/lab.ts';
import { defaultDisksMiB } from '../state/topology.ts';
import { getProviderDefinition } from './index.ts';

/**
 * Checks that a lab's provider can create the lab's networks and disks.
 * @throws HalabError (exit 2) if it cannot.
 */
export function assertProviderSupportsTopology(lab: Lab): void {
  const { name, provider, course } = lab.state;
  const reasons = listUnsupportedFeatures(lab);
  if (reasons.length === 0) return;
  throw new HalabError(
    `The provider "${provider}" cannot create the VMs of the course "${course}".`,
    {
      exitCode: ExitCode.usage,
      reason: reasons.join(' '),
      next: `On a Linux host, run: ${halabCommand(name, `up --course ${course} --provider rootless`)}`,
    },
  );
}

function listUnsupportedFeatures(lab: Lab): string[] {
  const { hasPrivateNetwork, supportsCustomDisks } = getProviderDefinition(lab);
  const reasons: string[] = [];
  const needsSwitch =
    lab.state.topology.networks.length > 1 || lab.machines.some(({ links }) => links.length > 1);
  if (needsSwitch && !hasPrivateNetwork)
    reasons.push('The provider supports only one network, with one interface for each VM.');
  // A machine that needs no data disk can ignore the one that comes with the box.
  const custom = lab.machines.find(
    ({ disksMiB }) => disksMiB.length > 0 && !isDeepStrictEqual(disksMiB, defaultDisksMiB),
  );
  if (custom !== undefined && !supportsCustomDisks)
    reasons.push(
      `The provider gives each VM one data disk of ${defaultDisksMiB[0]} MiB, but ${custom.name} needs ${custom.disksMiB.join(' + ')} MiB.`,
    );
  return reasons;
}
