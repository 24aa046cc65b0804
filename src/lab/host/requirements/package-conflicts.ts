import { formatList } from '../../../util/format-list.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import type { Finding } from '../findings.ts';
import { createVagrantUpgradeFix } from '../remedies.ts';
import { getProviderRequirements, type HostContext, isInstalled } from '../requirement.ts';

/**
 * Checks whether installing the missing packages would make apt remove other packages. For example,
 * Debian 13's Vagrant conflicts with VirtualBox 7.1 and newer. The check runs `apt-get --simulate`,
 * which needs no privileges. It cannot detect a conflict if the missing packages are not in apt's
 * package lists yet.
 */
export async function checkPackageConflicts(
  { run, os, options }: HostContext,
  findings: readonly Finding[],
): Promise<Finding | null> {
  const packages = listRequiredPackages(findings);
  if (os.installer !== 'apt' || packages.length === 0) return null;
  const result = await run(buildSimulateCommand(packages));
  if (!isInstalled(result)) return null;
  const removals = [...result.stdout.matchAll(/^Remv (\S+)/gm)]
    .map(([, name]) => name ?? '')
    .sort();
  if (removals.length === 0) return null;
  const isOnlyVirtualBox = removals.every((name) => name.startsWith('virtualbox'));
  return {
    id: PACKAGE_CONFLICT_ID,
    title: 'Conflicting packages',
    status: 'missing',
    found: `apt would have to remove ${formatList(removals)} to install the missing packages`,
    needed:
      'the installation must not remove any packages, because halab never removes packages for you',
    fix: isOnlyVirtualBox
      ? getProviderRequirements(options).hypervisor === 'virtualbox'
        ? {
            explanation: `The Vagrant package of ${os.name} conflicts with the installed version of VirtualBox. Install HashiCorp's Vagrant instead.`,
            packages: [],
            commands: createVagrantUpgradeFix(os).commands,
          }
        : {
            explanation:
              'If you do not need VirtualBox, remove it with the first command below. To keep VirtualBox and run the lab on it, use the second command.',
            packages: [],
            commands: [
              `sudo apt-get remove ${removals.join(' ')}`,
              halabCommand(options.labName, 'doctor --provider virtualbox'),
            ],
          }
      : {
          explanation: `If you do not need the conflicting packages, remove them with the command below, then run: ${halabCommand(options.labName, 'doctor --fix')}`,
          packages: [],
          commands: [`sudo apt-get remove ${removals.join(' ')}`],
        },
  };
}

/** The ID of the conflict finding. `planFix` uses it to skip an installation that would fail. */
export const PACKAGE_CONFLICT_ID = 'package-conflict';

/**
 * Lists the packages that must be installed because required software is missing or too old. The
 * list is sorted and has no duplicates. It omits packages that would only fix a warning.
 */
export const listRequiredPackages = (findings: readonly Finding[]): string[] =>
  [
    ...new Set(
      findings
        .filter(({ status }) => status === 'missing' || status === 'too-old')
        .flatMap(({ fix }) => fix?.packages ?? []),
    ),
  ].sort();

const buildSimulateCommand = (packages: readonly string[]): string[] => [
  'apt-get',
  '--simulate',
  '--quiet',
  '--no-install-recommends',
  'install',
  ...packages,
];
