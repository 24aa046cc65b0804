import type { Flavour } from '../../course/model/flavours.ts';
import { hasCommonSolution } from '../../course/model/flavours.ts';
import type { SolutionStep, Task } from '../../course/model/lesson.ts';
import type { ShellResult } from '../../lab/state/machine.ts';
import { HalabError } from '../../util/errors.ts';
import { forEachMachine } from '../../util/for-each-machine.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { scaleTimeout } from '../../util/timeouts.ts';
import { resolveTargets } from './run-lesson-commands.ts';
import type { Session } from './session.ts';

/** Timeout for one script of a solution. */
const SCRIPT_TIMEOUT_MS = 300_000;

/** Called just before each step runs. */
type OnStep = (step: SolutionStep) => void;

/**
 * Runs the scripts of a task's solution on the VMs, in order, as root.
 * @throws HalabError if a script fails.
 */
export async function runSolution(
  session: Session,
  task: Task,
  flavour: Flavour,
  onStep: OnStep = () => {},
): Promise<void> {
  const tool = hasCommonSolution(task) ? '' : `${flavour} `;
  const description = `The ${tool}solution of "${task.title}"`;
  const advice = `If an earlier attempt is in the way, remove it, or start the lesson again: ${halabCommand(session.lab.state.name, 'reset')}`;
  await runSteps(session, task.solution[flavour], description, onStep, advice);
}

/**
 * Runs a list of steps in order, such as the steps of a task's solution. Each step has a shell
 * script and a list of VMs. The script runs on those VMs in parallel.
 * @param description The subject of the error message. For example, "The solution" produces the
 * message "The solution failed on node1."
 * @param advice What the error tells the user to do next.
 * @throws HalabError if a script fails on any VM. The error is thrown after that script has
 * finished on the other VMs.
 */
export async function runSteps(
  session: Session,
  steps: readonly SolutionStep[],
  description: string,
  onStep: OnStep = () => {},
  advice?: string,
): Promise<void> {
  for (const step of steps) {
    const on = await resolveTargets(session, step.on);
    onStep({ ...step, on });
    await forEachMachine(on, (machine) => runStep(session, step, machine, description, advice));
  }
}

/** A script has run to its end and reported a failure, so the lab itself works. */
export class ScriptError extends HalabError {}

async function runStep(
  { lab, shell }: Session,
  { run }: SolutionStep,
  machine: string,
  scriptDescription: string,
  advice: string | undefined,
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
