import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { ExitCode, HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { formatList } from '../../util/format-list.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { describeFailure } from '../../util/local-runner.ts';
import { formatShellCommand } from '../../util/quote.ts';
import type { CommandResult, Runner } from '../../util/run.ts';
import { runStep, type Step } from '../../util/step.ts';
import {
  buildDisableFenceServiceCommands,
  existsOnHost,
  hasFenceService,
  type PathExists,
} from './fence-service.ts';
import { type Finding, isBlocking } from './findings.ts';
import type { Os } from './os.ts';
import { formatInstallCommand, REBOOT_NOTE } from './remedies.ts';
import { PACKAGE_CONFLICT_ID } from './requirements/package-conflicts.ts';

/** The steps that fix a host's findings. */
export interface FixPlan {
  /** The distribution packages that halab can install itself, sorted and without duplicates. */
  readonly packages: readonly string[];
  /** The commands that halab runs as root to install `packages`. */
  readonly commands: readonly (readonly string[])[];
  /** True if halab disables the system service that the fence-virtd package creates. */
  readonly disablesFenceService: boolean;
  /** Instructions for the user, one paragraph each, with commands on separate indented lines. */
  readonly manual: readonly string[];
}

const updateCommand = ['apt-get', 'update', '--quiet'] as const;
/** Waits up to two minutes for another apt process (DPkg::Lock::Timeout in apt.conf(5)). */
const installCommand = [
  'apt-get',
  'install',
  '--yes',
  '--quiet',
  '--no-install-recommends',
  // halab never removes packages. On a conflict, apt names the packages and exits.
  '--no-remove',
  '-o',
  'DPkg::Lock::Timeout=120',
] as const;

/**
 * Creates one plan for fixing all problems that the host checks found. On systems that use apt, the
 * plan lists the packages that halab will install. On other systems, the plan lists the commands
 * that the user must run. If there is a package conflict, the plan contains only the instructions
 * for resolving the conflict, because the conflict would make the installation fail.
 */
export function planFix(
  findings: readonly Finding[],
  os: Os,
  exists: PathExists = existsOnHost,
): FixPlan {
  const withFix = findings.filter((finding) => finding.status !== 'ok' && finding.fix !== null);
  const conflicts = withFix.filter(({ id }) => id === PACKAGE_CONFLICT_ID);
  const toFix = conflicts.length > 0 ? conflicts : withFix;
  const requiredPackages = [...new Set(toFix.flatMap(({ fix }) => fix?.packages ?? []))].sort();
  const usesApt = os.installer === 'apt';
  const packages = usesApt ? requiredPackages : [];
  const command = usesApt ? null : formatInstallCommand(requiredPackages, os);
  const manual = toFix
    .filter(
      ({ fix }) =>
        fix?.packages.length === 0 ||
        hasExtraCommands(fix?.commands ?? [], fix?.packages ?? [], os),
    )
    .map(({ title, fix }) =>
      formatInstructions(
        `${title}: ${fix?.explanation ?? ''}`,
        (fix?.commands ?? []).filter(
          (line) => line !== formatInstallCommand(fix?.packages ?? [], os),
        ),
      ),
    );
  return {
    packages,
    commands: packages.length === 0 ? [] : [updateCommand, [...installCommand, ...packages]],
    disablesFenceService: packages.includes('fence-virtd') && !hasFenceService(exists),
    manual: [
      ...new Set([
        ...(command === null
          ? []
          : [
              formatInstructions(
                os.installer === 'rpm-ostree'
                  ? `Install the packages. ${REBOOT_NOTE}`
                  : 'Install the packages:',
                [command],
              ),
            ]),
        ...manual,
      ]),
    ],
  };
}

/** Returns true if `commands` contains anything other than the command that installs `packages`. */
const hasExtraCommands = (
  commands: readonly string[],
  packages: readonly string[],
  os: Os,
): boolean => commands.some((command) => command !== formatInstallCommand(packages, os));

const formatInstructions = (text: string, commands: readonly string[]): string =>
  [text, ...commands.map((command) => `    ${command}`)].join('\n');

/**
 * Returns the text of the confirmation prompt for `halab doctor --fix`: the packages to install and
 * their side effects, such as new services. Returns null if halab has no packages to install.
 */
export function describePlan(plan: FixPlan): string | null {
  const { packages } = plan;
  if (packages.length === 0) return null;
  const packagePhrase =
    packages.length === 1
      ? 'this package'
      : `these ${packages.length} packages and their dependencies`;
  const libvirtNote = packages.includes('libvirt-daemon-system')
    ? " This also installs libvirt's system daemon."
    : packages.includes('libvirt-daemon')
      ? ' Installing libvirt-daemon does not create a virtual network on the host.'
      : '';
  const fenceVirtdNote = plan.disablesFenceService
    ? ' Then stop and disable the system service fence_virtd, which the fence-virtd package starts as root and the lab does not need.'
    : '';
  return `Install ${packagePhrase} with apt, as root: ${formatList(packages)}.${libvirtNote}${fenceVirtdNote}`;
}

export interface ApplyOptions {
  /** The lab that suggested halab commands refer to. */
  readonly labName: string;
  /** Null on systems without user IDs. */
  readonly uid: number | null;
  /** True if sudo may prompt for a password on the user's terminal. */
  readonly terminal: boolean;
  /** Checks the host again after the installation. */
  readonly recheck: () => Promise<Finding[]>;
  readonly signal?: AbortSignal;
  /** True if `apt-get update` must run first. Detected from the age of the lists by default. */
  readonly listsAreStale?: boolean;
  /** Tests replace the host's file system with this function. */
  readonly exists?: PathExists;
}

/**
 * Installs the plan's packages, as root or through sudo, and checks the host again. If the plan
 * says so, this function also disables the fence_virtd service that the installation created.
 * @returns The results of the host checks after the installation.
 * @throws HalabError if halab cannot become root or apt fails. If apt fails, the error includes the
 * end of its output.
 */
export async function applyFix(
  run: Runner,
  plan: FixPlan,
  emit: Emit,
  options: ApplyOptions,
): Promise<Finding[]> {
  if (plan.packages.length === 0) return options.recheck();
  const environment = {
    DEBIAN_FRONTEND: 'noninteractive',
    NEEDRESTART_SUSPEND: '1',
    LC_ALL: 'C.UTF-8',
  };
  const prefix = await getRootPrefix(run, plan, options);
  const runAsRoot = (command: readonly string[], onLine: (line: string) => void = () => {}) =>
    // sudo resets the environment, so env(1) sets the variables after it.
    run(
      [
        ...prefix,
        'env',
        ...Object.entries(environment).map(([name, value]) => `${name}=${value}`),
        ...command,
      ],
      {
        onLine,
        ...(options.signal === undefined ? {} : { signal: options.signal }),
      },
    );

  const failure = ({ exitCode }: CommandResult): string | null => {
    if (exitCode === 0) return null;
    return options.signal?.aborted === true ? 'interrupted' : 'apt failed';
  };
  const { exists = existsOnHost } = options;
  // Someone may have set up the service while halab was waiting for the user's confirmation.
  const disablesFenceService = plan.disablesFenceService && !hasFenceService(exists);
  const needsUpdate = options.listsAreStale ?? areAptListsStale();
  for (const command of plan.commands) {
    const isUpdate = command[1] === 'update';
    if (isUpdate && !needsUpdate) continue;
    throwIfAborted(options.signal, () => interruptedFixError(options.labName));
    // Without a terminal, every progress line repeats the title, so it must not list the packages.
    const step = isUpdate
      ? { step: 'update', title: 'Updating the package lists', failure }
      : {
          step: 'install',
          title: `Installing ${plan.packages.length === 1 ? plan.packages[0] : `${plan.packages.length} packages`}`,
          failure,
        };
    const stdoutLines: string[] = [];
    const result = await runStep(emit, step, (reportProgress) => {
      const progress = createAptProgressParser();
      return runAsRoot(command, (line) => {
        stdoutLines.push(line);
        const update = progress(line);
        if (update !== null) reportProgress(update.text, update.fraction);
      });
    });
    if (result.exitCode === 0) continue;
    throwIfAborted(options.signal, () => interruptedFixError(options.labName));
    // One unreachable repository must not prevent installing from the others.
    if (isUpdate) continue;
    // apt relays the errors of dpkg on stdout, and prints its own on stderr.
    const stderr = [...stdoutLines, result.stderr].join('\n');
    throw new HalabError('apt could not install the packages.', {
      reason: describeFailure({ ...result, command, stderr }),
      next: `sudo apt-get update && sudo apt-get install --no-install-recommends --no-remove ${plan.packages.join(' ')}`,
    });
  }
  if (disablesFenceService) await disableFenceService(runAsRoot, exists, emit);
  return runStep(emit, recheckStep, options.recheck);
}

/**
 * Stops and disables the system service fence_virtd. A failure only emits a note with the commands
 * to run, because a lab works while the service is running.
 */
async function disableFenceService(
  runAsRoot: (command: readonly string[]) => Promise<CommandResult>,
  exists: PathExists,
  emit: Emit,
): Promise<void> {
  const commands = buildDisableFenceServiceCommands(exists);
  if (commands.length === 0) return;
  const step: Step<CommandResult | null> = {
    step: 'fence-service',
    title: 'Disabling the system service fence_virtd',
    failure: (result) => (result === null ? null : 'failed'),
  };
  const failed = await runStep(emit, step, async () => {
    for (const command of commands) {
      const result = await runAsRoot(command);
      if (result.exitCode !== 0) return { ...result, command };
    }
    return null;
  });
  if (failed === null) return;
  const next = commands.map((command) => formatShellCommand(['sudo', ...command])).join(' && ');
  emit({
    type: 'note',
    code: 'fence-service-not-disabled',
    text: `${describeFailure(failed)}\nThe lab works anyway. To disable the service, run: ${next}`,
  });
}

const recheckStep: Step<Finding[]> = {
  step: 'verify',
  title: 'Checking the host again',
  outcome: () => 'nothing is missing',
  failure(findings) {
    const missing = findings.filter(isBlocking).map(({ title }) => title);
    return missing.length === 0 ? null : `still missing: ${formatList(missing)}`;
  },
};

const interruptedFixError = (labName: string): HalabError =>
  new HalabError(
    'The installation was interrupted. The packages that apt has already installed remain installed.',
    {
      next: `To continue, run: ${halabCommand(labName, 'doctor --fix')}`,
      exitCode: ExitCode.interrupted,
    },
  );

/**
 * Returns the arguments to put before a command so that the command runs as root. The result is
 * `sudo -n`, or an empty list if halab already runs as root. If sudo needs a password, this
 * function prompts for the password first.
 * @throws HalabError if sudo is not installed, cannot prompt for a password, or denies access.
 */
async function getRootPrefix(run: Runner, plan: FixPlan, options: ApplyOptions): Promise<string[]> {
  if (options.uid === 0) return [];
  const next = plan.commands
    .map((command) => formatShellCommand(['sudo', ...command]))
    .join(' && ');
  const passwordless = await run(['sudo', '-n', 'true']);
  if (passwordless.exitCode === 0) return ['sudo', '-n'];
  if (passwordless.exitCode === null) {
    throw new HalabError('Installing packages requires root, but sudo is not available.', {
      reason: describeFailure(passwordless),
      next: `Run as root: ${plan.commands.map((command) => formatShellCommand(command)).join(' && ')}`,
    });
  }
  if (!options.terminal) {
    throw new HalabError(
      'Installing packages requires root, but sudo cannot prompt for a password without a terminal.',
      { next },
    );
  }
  const prompted = await run(['sudo', '-v'], { terminal: true });
  if (prompted.exitCode !== 0) throw new HalabError('sudo did not grant root access.', { next });
  return ['sudo', '-n'];
}

/** Older package lists tend to name versions that the mirrors have already replaced. */
const MAX_LIST_AGE_MS = 24 * 60 * 60 * 1000;

/** Returns true if apt's package lists are missing or were last updated more than a day ago. */
export function areAptListsStale(dir = '/var/lib/apt/lists', now = Date.now()): boolean {
  if (!existsSync(dir)) return true;
  const lists = readdirSync(dir).filter((name) => /_Packages(\.\w+)?$/.test(name));
  // The lists carry the mirror's timestamps. The time of partial/ shows when apt last updated.
  const updatedAtMs = statSync(join(dir, 'partial'), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return lists.length === 0 || now - updatedAtMs > MAX_LIST_AGE_MS;
}

interface AptProgress {
  readonly text: string;
  /** The completed share of the installation. Absent until apt prints the number of packages. */
  readonly fraction?: number;
}

/**
 * Creates a stateful parser for the output of `apt-get install`. The parser takes one line at a
 * time and returns the progress, or null if the line reports none.
 */
export function createAptProgressParser(): (line: string) => AptProgress | null {
  let packageCount = 0;
  const done = { fetched: 0, unpacked: 0, setUp: 0 };
  // Downloading, unpacking and setting up count for a third each.
  const update = (text: string): AptProgress =>
    packageCount === 0
      ? { text }
      : {
          text,
          fraction: Math.min(1, (done.fetched + done.unpacked + done.setUp) / (3 * packageCount)),
        };
  return (line) => {
    const planned = /^(\d+) upgraded, (\d+) newly installed/.exec(line);
    if (planned !== null) {
      packageCount = Number(planned[1]) + Number(planned[2]);
      return null;
    }
    const download = /^Get:\d+ \S+ (?:\S+ )*?(?:all|amd64|i386|arm64) (\S+)/.exec(line);
    if (download !== null) {
      done.fetched += 1;
      return update(`downloading ${download[1]}`);
    }
    const unpacking = /^Unpacking (\S+)/.exec(line);
    if (unpacking !== null) {
      done.unpacked += 1;
      // Packages that were already in apt's cache have no download line.
      done.fetched = Math.max(done.fetched, done.unpacked);
      return update(`unpacking ${unpacking[1]}`);
    }
    const settingUp = /^Setting up (\S+)/.exec(line);
    if (settingUp === null) return null;
    done.setUp += 1;
    return update(`setting up ${settingUp[1]}`);
  };
}
