import { firstMissing } from '../../app/session/check.ts';
import { openSession } from '../../app/session/open.ts';
import { isHalfDone } from '../../app/session/standing.ts';
import type { Verdict } from '../../course/checks/verdict.ts';
import type { Task } from '../../course/lesson.ts';
import { readLab } from '../../lab/lab.ts';
import { inStep } from '../../util/step.ts';
import { Interrupted } from '../terminal/prompt.ts';
import { interruption } from './ctrl-c.ts';
import { machinesUp } from './machines-up.ts';
import { withProgress } from './with-progress.ts';

/** What a task lacks first, as the machines are now; null when nothing; undefined when they are not up, or would have to be put back first. */
export async function lookAtTask(name: string, task: Task): Promise<Verdict | null | undefined> {
  if (!(await machinesUp(name)) || isHalfDone(readLab(name).record)) return undefined;
  const signal = interruption();
  return withProgress(false, (emit) =>
    inStep(emit, { step: 'look', title: 'Looking at the machines' }, async () => {
      const missing = await firstMissing(await openSession(name, emit), task, signal);
      if (signal.aborted) throw new Interrupted();
      return missing;
    }),
  );
}
