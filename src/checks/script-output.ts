import type { ClusterState } from '../cluster/state.ts';
import { summarizeOutput } from '../util/excerpt.ts';
import { requireMachine } from './machines.ts';
import { reportUnreadable } from './unknown.ts';
import { type CheckResult, isCheckResult } from './verdict.ts';

/**
 * Returns the output of a check's own script on a machine. Such a script exits with 0 whenever it
 * has an answer, so any other result is unknown. A machine that is off fails the check.
 */
export function requireScriptOutput(
  state: ClusterState,
  name: string,
  run: string,
): { readonly output: string } | CheckResult {
  const machine = requireMachine(state, name);
  if (isCheckResult(machine)) return machine;
  const result = machine.commandOutputs[run];
  if (result === undefined) return reportScriptError(name, 'it did not run');
  if (result.exitCode === null) return reportScriptError(name, 'it timed out');
  if (result.exitCode === 0) return { output: result.output.trim() };
  return reportScriptError(name, summarizeOutput(result.output) || `exit code ${result.exitCode}`);
}

/** Returns the unknown result of a check whose script gave no usable answer on a machine. */
export const reportScriptError = (machine: string, reason: string): CheckResult =>
  reportUnreadable({ machine, part: 'command', reason });
