import { formatList } from '../../util/format-list.ts';
import { type DoctorResult, isBlocking, isInstallable } from './doctor-result.ts';
import type { Installer, Os } from './os.ts';
import { needsRoot } from './packages.ts';
import { type VagrantRelease, vagrantRelease } from './vagrant-release.ts';

/** The software that halab installs after one confirmation. */
export interface FixPlan {
  readonly installer: Installer;
  /** The packages, sorted and without duplicates. */
  readonly packages: readonly string[];
  /** HashiCorp's build of Vagrant, or null if the host does not need it. */
  readonly vagrant: VagrantRelease | null;
  /** True if a lab also runs without this software. */
  readonly isOptional: boolean;
  /** The titles of the results that still prevent a lab after the installation. */
  readonly unresolved: readonly string[];
}

/** Combines the fixes that halab can apply itself. Returns null if there are none. */
export function planFix(results: readonly DoctorResult[], { installer }: Os): FixPlan | null {
  const installable = results.filter(isInstallable);
  if (installer === null || installable.length === 0) return null;
  return {
    installer,
    packages: [...new Set(installable.flatMap(({ fix }) => fix?.packages ?? []))].sort(),
    vagrant: installable.some(({ fix }) => fix?.downloadsVagrant) ? vagrantRelease : null,
    isOptional: !installable.some(isBlocking),
    unresolved: results
      .filter((result) => isBlocking(result) && !isInstallable(result))
      .map(({ title }) => title),
  };
}

/** Returns the text that the user confirms before halab installs anything. */
export function describePlan({ installer, packages, vagrant, unresolved }: FixPlan): string {
  const sentences: string[] = [];
  if (packages.length > 0) {
    const subject =
      packages.length === 1
        ? 'this package and its dependencies'
        : `these ${packages.length} packages and their dependencies`;
    const user = needsRoot(installer) ? ', as root' : '';
    sentences.push(`Install ${subject} with ${installer}${user}: ${formatList(packages)}.`);
  }
  if (vagrant !== null)
    sentences.push(
      `Download Vagrant ${vagrant.version} (Business Source License) from ${new URL(vagrant.url).host}, verify its checksum, and install it in /opt/vagrant, as root.`,
    );
  if (unresolved.length > 0)
    sentences.push(
      `A lab will still not run until you fix the rest yourself: ${formatList(unresolved)}.`,
    );
  return sentences.join(' ');
}
