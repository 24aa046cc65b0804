import type { CheckSpec } from '../../checks/index.ts';
import { REDO_CONFIGURATION, type Task, type UndoStep } from '../../course/model/lesson.ts';
import { abortOn } from '../../trial/cluster-handle.ts';
import type { Emit } from '../../util/events.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import {
  deleteCheckpoints,
  restoreCheckpoint,
  saveCheckpoint,
} from '../checkpoints/checkpoints.ts';
import type { Session } from '../course/session.ts';
import { runSteps } from '../tasks/solve.ts';
import { verifyTaskUnsolved, waitUntilTaskSolved } from './expectations.ts';
import { caseNames } from './plan.ts';
import type { RunCase } from './run-case.ts';

interface UndoOptions {
  readonly emit: Emit;
  readonly runCase: RunCase;
  /** The checks of the next task. The last poll also collects what they need. */
  readonly nextChecks: readonly CheckSpec[];
  readonly signal?: AbortSignal | undefined;
}

/** The checkpoint of a solved task, which is restored after each undo step that has no `redo`. */
const solvedCheckpoint = 'smoke-solved';

/**
 * Verifies that a task's checks detect an incomplete solution. The task must already be solved. The
 * task defines a list of undo steps. Each step removes one part of the solution, and the checks
 * must then fail. The step's `redo` script restores that part, and the checks must then pass again.
 *
 * If a step has no `redo` script, the VMs are restored from a checkpoint (VM snapshots) instead. On
 * emulated VMs, this is several times slower, because QEMU must translate all guest code again.
 * @returns True if the task is solved at the end.
 */
export async function runUndoSteps(
  session: Session,
  task: Task,
  { emit, runCase, nextChecks, signal }: UndoOptions,
): Promise<boolean> {
  const abortable = abortOn(session, signal);
  const undo = async (step: UndoStep): Promise<void> => {
    await runCase(caseNames.undone(task, step.description), async () => {
      if (step.redo === REDO_CONFIGURATION)
        await runSteps(
          abortable,
          [{ ...step, run: saveConfiguration }],
          'Saving the cluster configuration',
        );
      await runSteps(abortable, [step], `Undoing ${step.description}`);
      return verifyTaskUnsolved(session, task, null, signal);
    });
  };

  const withoutRedo = task.undo.filter((step) => step.redo === undefined);
  const lastWithRedo = task.undo.findLast((step) => step.redo !== undefined);

  for (const step of task.undo) {
    const { redo } = step;
    if (redo === undefined) continue;
    await undo(step);
    const run = redo === REDO_CONFIGURATION ? loadRestoreScript() : redo;
    const solved = await runCase(caseNames.redone(task, step.description), async () => {
      await runSteps(abortable, [{ ...step, run }], `Restoring ${step.description}`);
      return waitUntilTaskSolved(session, task, step === lastWithRedo ? nextChecks : [], signal);
    });
    if (!solved) return false;
  }

  if (withoutRedo.length === 0) return true;
  await deleteCheckpoints(session, [solvedCheckpoint]);
  await saveCheckpoint(session, { name: solvedCheckpoint, lesson: null, builtFrom: null }, emit);
  for (const step of withoutRedo) {
    await undo(step);
    await restoreCheckpoint(session, solvedCheckpoint, emit);
  }
  await deleteCheckpoints(session, [solvedCheckpoint]);
  return true;
}

const savedCibPath = '/run/halab-kept.xml';

const saveConfiguration = `cibadmin --query > ${savedCibPath}`;

const loadRestoreScript = (): string =>
  loadShellScript('app/smoke/scripts/restore-configuration.sh', { saved_cib: savedCibPath });
