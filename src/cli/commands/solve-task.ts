import { openSession } from '../../app/session/open.ts';
import { runSolution } from '../../app/session/solve.ts';
import type { Flavour } from '../../course/flavours.ts';
import type { Task } from '../../course/lesson.ts';
import { withLock } from '../../lab/lock.ts';
import { withProgress } from './with-progress.ts';

/** Runs a task's solution on the lab's machines, under its lock. */
export const solveTask = (name: string, task: Task, flavour: Flavour): Promise<void> =>
  withProgress(false, async (emit) => {
    const session = await openSession(name, emit);
    await withLock(session.lab.record.name, `the solution of "${task.title}"`, () =>
      runSolution(session, task, flavour, ({ on }) =>
        emit({ type: 'note', code: 'solution-runs', text: `on ${on.join(' and ')}` }),
      ),
    );
  });
