import type { Drill, Lesson } from '../../course/model/lesson.ts';
import { markDrillPassed } from '../../course/progress/progress.ts';
import { type LabContext, withSession } from '../saved-work/open.ts';
import { type DrillResult, runDrill } from './run.ts';

/**
 * Runs a lesson's drill while holding the lab's lock. If the drill passes, this records the result
 * in the learner's progress.
 * @throws The errors of `withSession` and `runDrill`.
 */
export const runAndRecordDrill = (
  context: LabContext,
  lesson: Lesson,
  drill: Drill,
  signal?: AbortSignal,
): Promise<DrillResult> =>
  withSession(context, 'work-on-course', `running the drill "${drill.title}"`, async (session) => {
    const result = await runDrill(session, drill, { emit: context.emit, signal });
    if (result.passed)
      session.update((progress) =>
        markDrillPassed(progress, lesson.id, drill.id, result.outage, new Date()),
      );
    return result;
  });
