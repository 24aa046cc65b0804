import type { Drill, Lesson } from '../../course/lesson.ts';
import { drillPassed } from '../../course/progress.ts';
import { withLock } from '../../lab/lock.ts';
import type { Session } from '../session/session.ts';
import { type DrillOptions, type DrillResult, runDrill } from './run.ts';

/**
 * Runs a lesson's drill for a learner, while no other halab changes the lab, and records it when it passes.
 * @throws as runDrill, and LabBusy.
 */
export async function takeDrill(
  session: Session,
  lesson: Lesson,
  drill: Drill,
  options: DrillOptions,
): Promise<DrillResult> {
  const result = await withLock(session.lab.record.name, `the drill "${drill.title}"`, () =>
    runDrill(session, drill, options),
  );
  if (result.passed)
    session.update((now) => drillPassed(now, lesson.id, drill.id, result.outage, new Date()));
  return result;
}
