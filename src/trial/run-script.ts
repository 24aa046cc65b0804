import type { ShellResult } from '../lab/state/machine.ts';
import { HalabError } from '../util/errors.ts';
import { halabCommand } from '../util/halab-command.ts';
import { scaleTimeout } from '../util/timeouts.ts';
import type { Cluster } from './cluster-handle.ts';

const SCRIPT_TIMEOUT_MS = 300_000;

/** A script has run to its end and reported a failure, so the lab itself works. */
export class ScriptError extends HalabError {}

/**
 * Runs a script from a course or a scenario as root, with `set -e`.
 * @param scriptDescription The subject of the error message, such as "The solution".
 * @param advice What the error tells the user to do next.
 * @throws ScriptError if the script fails, or HalabError if it does not finish.
 */
export async function runScript(
  { lab, shell }: Cluster,
  machine: string,
  run: string,
  scriptDescription: string,
  advice?: string,
): Promise<void> {
  const result = await shell.runAsRoot(machine, `set -e\n${run}`, { timeoutMs: SCRIPT_TIMEOUT_MS });
  if (result.reached && result.exitCode === 0) return;
  const Failure = result.reached ? ScriptError : HalabError;
  throw new Failure(`${scriptDescription} failed on ${machine}.`, {
    reason: describeFailure(result),
    // The VMs of an image build cannot be inspected.
    next: lab.state.isBuildingImage
      ? 'Run the same command again.'
      : (advice ?? halabCommand(lab.state.name, 'status')),
  });
}

function describeFailure({ reached, exitCode, stdout, stderr, timedOut }: ShellResult): string {
  const getTail = (text: string) => text.trim().split('\n').slice(-8).join('\n');
  if (reached) return `Exit code ${exitCode}: ${getTail(stderr) || getTail(stdout)}`;
  if (!timedOut) return getTail(stderr);
  const limitSeconds = Math.round(scaleTimeout(SCRIPT_TIMEOUT_MS) / 1000);
  // A script usually times out because it waits for the cluster, while its machine still responds.
  const output = stdout.trim() ? `Its last output was:\n${getTail(stdout)}` : 'It printed nothing.';
  return `The script did not finish within ${limitSeconds} s. ${output}`;
}
