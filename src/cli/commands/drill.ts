import { closeSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { DrillResult } from '../../app/drills/run.ts';
import { takeDrill } from '../../app/drills/take.ts';
import { drawOutage } from '../../app/live/drill-timeline.ts';
import { openSession } from '../../app/session/open.ts';
import type { Drill } from '../../course/lesson.ts';
import { assertBegun, pickDrill, pickLesson } from '../../course/pick.ts';
import { ExitCode, usageError } from '../../util/errors.ts';
import { renderDrill } from '../terminal/render.ts';
import { type GlobalOptions, labName, say, sayJson } from './context.ts';
import { interruption } from './ctrl-c.ts';
import { withProgress } from './with-progress.ts';

/** Runs a drill and records it when it passes. Exit code 1 when it does not. */
export async function drill(
  global: GlobalOptions,
  drillId: string | undefined,
  options: { lesson?: string; timeline?: string; json: boolean },
): Promise<ExitCode> {
  const signal = interruption();
  const result = await withProgress(options.json, async (emit) => {
    const session = await openSession(labName(global), emit);
    const progress = session.progress();
    const lesson = pickLesson(session.course, progress, options.lesson);
    assertBegun(session.course, progress, lesson);
    const drill = pickDrill(lesson, progress, drillId);
    if (options.timeline !== undefined) assertDrawable(drill, options.timeline);
    return takeDrill(session, lesson, drill, { emit, signal });
  });
  if (options.timeline !== undefined) writeTimeline(options.timeline, result);
  if (options.json) sayJson(result);
  else say(renderDrill(result));
  return result.passed ? ExitCode.success : ExitCode.failed;
}

/**
 * Finds out before anything is broken whether there will be something to draw, and a file for it.
 * @throws HalabError, or the error of the file system.
 */
function assertDrawable({ title, outage }: Drill, file: string): void {
  if (outage === undefined)
    throw usageError(
      `The drill "${title}" measures no outage, so there is no timeline to draw.`,
      'halab drill, without --timeline',
    );
  mkdirSync(dirname(file), { recursive: true });
  closeSync(openSync(file, 'a'));
}

function writeTimeline(file: string, { title, outage }: DrillResult): void {
  if (outage !== null) writeFileSync(file, drawOutage(title, outage));
}
