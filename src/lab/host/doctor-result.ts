/** The result of checking one requirement. */
export interface DoctorResult {
  /** A stable identifier for scripts, such as "vagrant" or "acceleration". */
  readonly id: string;
  /** The display name, such as "Vagrant" or "Hardware acceleration". */
  readonly title: string;
  /**
   * "missing" and "too-old" prevent a lab from running; "warning" does not. "unknown" means that
   * the check timed out, which is no evidence of a problem and does not block either.
   */
  readonly status: 'ok' | 'missing' | 'too-old' | 'warning' | 'unknown';
  /** One line that describes what the check found, such as "Vagrant 2.3.4". */
  readonly found: string;
  /** What a lab requires, such as "Vagrant 2.3 or newer". Empty if `found` says it all. */
  readonly needed: string;
  /** Null if there is nothing to fix or no known fix. */
  readonly fix: Fix | null;
}

export interface Fix {
  /** What the fix does, or why there is no easy fix. */
  readonly explanation: string;
  /** Distribution packages to install. Empty if halab knows of none. */
  readonly packages: readonly string[];
  /** Set if halab also installs HashiCorp's build of Vagrant. */
  readonly downloadsVagrant?: true;
  /** Shell commands for the user to run in order, including the one that installs `packages`. */
  readonly commands: readonly string[];
}

/**
 * Returns true if a host check found a problem that prevents the lab from running. Such a result
 * has the status "missing" or "too-old". Returns false for warnings and for checks that timed out.
 */
export const isBlocking = (result: DoctorResult): boolean =>
  result.status === 'missing' || result.status === 'too-old';

/** Returns true if halab can fix a result by installing software. */
export const isInstallable = ({ fix }: DoctorResult): boolean =>
  fix !== null && (fix.packages.length > 0 || fix.downloadsVagrant === true);

/** Returns a fix that only the user can apply. */
export const createManualFix = (explanation: string, ...commands: string[]): Fix => ({
  explanation,
  packages: [],
  commands,
});
