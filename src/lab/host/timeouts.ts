import { halabCommand } from '../../util/halab-command.ts';
import { formatShellCommand } from '../../util/quote.ts';
import type { CommandResult, Runner } from '../../util/run.ts';
import type { DoctorResult, Fix } from './doctor-result.ts';
import type { HostContext, RequirementCheck } from './requirement.ts';

// A command that times out prints nothing, which looks like missing or broken software. This module
// handles timeouts for all checks, so that no individual check has to.

/** The result of a check, with the first of its commands that timed out, if any. */
interface CheckOutcome {
  readonly doctorResult: DoctorResult | null;
  readonly timeout: CommandResult | null;
}

/** Runs one requirement check and records whether any of its commands timed out. */
export async function trackTimeouts(
  host: HostContext,
  check: RequirementCheck,
): Promise<CheckOutcome> {
  let timeout: CommandResult | null = null;
  const run: Runner = async (command, options) => {
    const result = await host.run(command, options);
    if (result.timedOut) timeout ??= result;
    return result;
  };
  const doctorResult = await check({ ...host, run });
  return { doctorResult, timeout };
}

/**
 * Returns the results of the host checks, with the status "unknown" for every check in which a
 * command timed out.
 * A check that has nothing to report normally produces no result. If a command of such a check
 * timed out, this function adds an "unknown" result, unless another result already reports the same
 * timeout.
 */
export function markTimedOutChecks(
  outcomes: readonly CheckOutcome[],
  labName: string,
): DoctorResult[] {
  const reported = new Set(
    outcomes.flatMap(({ doctorResult, timeout }) => (doctorResult === null ? [] : [timeout])),
  );
  return outcomes.flatMap(({ doctorResult, timeout }): DoctorResult[] => {
    if (timeout === null) return doctorResult === null ? [] : [doctorResult];
    if (doctorResult === null && reported.has(timeout)) return [];
    reported.add(timeout);
    const [executable = ''] = timeout.command;
    const isScript = timeout.command.some((arg) => arg.includes('\n'));
    const command = isScript ? 'a test script' : `\`${formatShellCommand(timeout.command)}\``;
    const { id, title, needed } = doctorResult ?? {
      id: `timeout-${executable}`,
      title: executable,
      needed: `a result from ${command}`,
    };
    const found = `${command} timed out after ${Math.round(timeout.durationMs / 1000)} s`;
    return [{ id, title, status: 'unknown', found, needed, fix: createRetryFix(labName) }];
  });
}

/**
 * Returns the fix for a host check that timed out. The fix tells the user to run `halab doctor`
 * again later. It lists no packages to install, because a timeout does not mean that software is
 * missing.
 */
export const createRetryFix = (labName: string): Fix => ({
  explanation:
    'A timeout does not mean that any software is missing. Run the host checks again when the host is less busy.',
  packages: [],
  commands: [halabCommand(labName, 'doctor')],
});
