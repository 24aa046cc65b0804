import type { CommandResult, Runner } from '../../util/run.ts';
import type { Arch } from '../state/arch.ts';
import type { Topology } from '../state/topology.ts';
import type { testAccelerator } from './accelerator.ts';
import type { DoctorResult, Fix } from './doctor-result.ts';
import type { HostFacts } from './facts.ts';
import type { Os } from './os.ts';

/** Describes the lab that the host must be able to run. */
export interface HostCheckOptions {
  /** The lab that suggested halab commands refer to. */
  readonly labName: string;
  /** The CPU architecture of the VMs. */
  readonly arch: Arch;
  /** The directory that stores labs and boxes. */
  readonly dataDir: string;
  /** The lab's topology. Defaults to the topology of the default course. */
  readonly topology?: Topology;
  readonly machines: number;
  /** Memory per VM in MiB. Defaults to the standard size. */
  readonly memory?: number;
  /** True if the VMs already exist, so their number and memory can no longer change. */
  readonly vmsExist?: boolean;
  /** True if the box still has to be built. */
  readonly needsBoxBuild?: boolean;
  /** The path of the Linux kernel with which to test the accelerator. */
  readonly guestKernel?: string | undefined;
  /** Aborts the test of the accelerator. */
  readonly signal?: AbortSignal | undefined;
}

/** Sources of host information other than commands. Tests replace them with recordings. */
export interface HostCheckDeps {
  readonly readFacts: (dataDir: string) => HostFacts;
  readonly testAccelerator: typeof testAccelerator;
}

/** Everything that a requirement check may use to query the host. */
export interface HostContext {
  readonly run: Runner;
  readonly options: HostCheckOptions;
  readonly facts: HostFacts;
  readonly os: Os;
  readonly deps: HostCheckDeps;
}

/**
 * Checks one requirement. Returns null if it does not apply to this host or is only reported when
 * it is not met.
 */
export type RequirementCheck = (
  host: HostContext,
) => DoctorResult | null | Promise<DoctorResult | null>;

/**
 * Returns whether a program is installed, judging by the result of an attempt to run it. Returns
 * false only if the executable was not found. A program that failed or timed out counts as
 * installed.
 */
export const isInstalled = (result: CommandResult): boolean => result.notFound !== true;

/**
 * Returns the first line of a command's stdout. If stdout is empty, returns the first line of
 * stderr.
 */
export const getFirstLine = (result: CommandResult): string =>
  (result.stdout.trim() || result.stderr.trim()).split('\n')[0] ?? '';

/**
 * Returns true if `version` is equal to or newer than `minVersion`. The dot-separated parts are
 * compared as numbers, and a non-numeric part, such as "dev" in "2.3.8.dev", counts as 0.
 */
export function isVersionAtLeast(version: string, minVersion: string): boolean {
  const parseParts = (text: string): number[] =>
    text.split('.').map((part) => Number.parseInt(part, 10) || 0);
  const [actual, minimum] = [parseParts(version), parseParts(minVersion)];
  for (let index = 0; index < minimum.length; index += 1) {
    const difference = (actual[index] ?? 0) - (minimum[index] ?? 0);
    if (difference !== 0) return difference > 0;
  }
  return true;
}

/**
 * Evaluates whether a required program is usable, based on the output of its version command, such
 * as `vagrant --version`. The returned status is "missing" if the program is not installed or
 * prints no version. The status is "too-old" if the version is below `minVersion`, and "ok"
 * otherwise.
 */
export function evaluateExecutable(spec: {
  id: string;
  title: string;
  result: CommandResult;
  /** A pattern whose first group captures the version in the command's output. */
  version: RegExp;
  minVersion: string | null;
  install: Fix;
  /** The fix for a version that is too old. Defaults to `install`. */
  upgrade?: Fix;
}): DoctorResult {
  const { id, title: programName, result, minVersion } = spec;
  const needed = minVersion === null ? programName : `${programName} ${minVersion} or newer`;
  if (!isInstalled(result))
    return {
      id,
      title: programName,
      status: 'missing',
      found: `${programName} is not installed`,
      needed,
      fix: spec.install,
    };
  const version = spec.version.exec(`${result.stdout}\n${result.stderr}`)?.[1];
  if (version === undefined) {
    // The executable exists but is broken, and its output is the best explanation.
    return {
      id,
      title: programName,
      status: 'missing',
      found: `${programName} does not work: ${getFirstLine(result)}`,
      needed,
      fix: {
        explanation: `Run \`${result.command.join(' ')}\` and find out why it fails.`,
        packages: [],
        commands: [],
      },
    };
  }
  const isRecentEnough = minVersion === null || isVersionAtLeast(version, minVersion);
  return {
    id,
    title: programName,
    status: isRecentEnough ? 'ok' : 'too-old',
    found: `${programName} ${version}`,
    needed,
    fix: isRecentEnough ? null : (spec.upgrade ?? spec.install),
  };
}
