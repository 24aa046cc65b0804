import { type Flavour, hasCommonSolution } from '../../course/model/flavours.ts';
import type { SolutionStep, Task } from '../../course/model/lesson.ts';
import { runScript } from '../../trial/run-script.ts';
import { forEachMachine } from '../../util/for-each-machine.ts';
import { halabCommand } from '../../util/halab-command.ts';
import type { Session } from '../course/session.ts';
import { resolveTargets } from './run-lesson-commands.ts';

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
    await forEachMachine(on, (machine) =>
      runScript(session, machine, step.run, description, advice),
    );
  }
}
