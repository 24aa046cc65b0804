import { closeSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { openCourseState } from '../../app/course/course-state.ts';
import type { DrillResult } from '../../app/drills/run.ts';
import { runAndRecordDrill } from '../../app/drills/run-and-record.ts';
import { assertAllowed } from '../../app/lab/allowed-actions.ts';
import { assertStartupComplete } from '../../app/lab/startup.ts';
import { drawOutage } from '../../app/live/drill-timeline.ts';
import { endInspection, startInspection } from '../../app/saved-work/inspection.ts';
import type { Drill } from '../../course/model/lesson.ts';
import { assertLessonStarted, pickDrill, pickLesson } from '../../course/progress/pick.ts';
import {
  getFlavour,
  getLessonStatus,
  getPendingDrills,
  postponeDueDrill,
} from '../../course/progress/progress.ts';
import { readLab } from '../../lab/state/lab.ts';
import { ExitCode, usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { isInteractive } from '../../util/tty.ts';
import {
  type GlobalOptions,
  getLabName,
  print,
  printActiveFaults,
  printJson,
  printNotice,
} from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { promptPrediction, renderPrediction } from '../terminal/prediction.ts';
import { renderDrill } from '../terminal/render/drill.ts';
import { renderDebriefs, renderDrillIntroduction } from '../terminal/render/lesson.ts';
import { withProgress } from '../with-progress.ts';
import { printLessonEnd, printNextStep } from './learn.ts';

/**
 * Runs a drill, which injects a fault and checks how the cluster recovers. If the drill passes, it
 * is marked as done. Otherwise, the exit code is 1.
 */
export async function runDrillCommand(
  global: GlobalOptions,
  drillId: string | undefined,
  options: {
    lesson?: string;
    timeline?: string;
    later?: true;
    inspect?: true;
    return?: true;
    json: boolean;
  },
): Promise<ExitCode> {
  const labName = getLabName(global);
  if (options.inspect || options.return) {
    await setInspecting(labName, !options.return, options);
    return ExitCode.success;
  }
  // Report a missing or incomplete lab before any question is asked.
  assertStartupComplete(readLab(labName));
  const courseState = await openCourseState(labName);
  const progress = courseState.progress();
  assertAllowed(labName, 'work-on-course');
  const lesson = pickLesson(labName, courseState.course, progress, options.lesson);
  assertLessonStarted(labName, courseState.course, progress, lesson);
  if (options.later) {
    courseState.update((latest) => postponeDueDrill(latest, lesson));
    printNextStep(labName, courseState, lesson);
    return ExitCode.success;
  }
  const drill = pickDrill(labName, lesson, progress, drillId);
  if (options.timeline !== undefined) prepareTimelineFile(drill, options.timeline);
  const isPending = getPendingDrills(lesson, progress).includes(drill);
  const mayAsk = isInteractive() && !global.yes && !options.json && isPending;
  if (mayAsk) print(renderDrillIntroduction(lesson, drill, getFlavour(progress)));
  const prediction = mayAsk ? await promptPrediction(drill) : null;
  const signal = createInterruptSignal();
  const result = await withProgress({ labName, json: options.json }, (emit) =>
    runAndRecordDrill({ labName, emit }, lesson, drill, signal),
  );
  if (options.timeline !== undefined) writeTimeline(options.timeline, result);
  if (options.json) printJson(result);
  else {
    print(
      [
        renderDrill(result),
        ...renderPrediction(drill, prediction, result),
        ...renderDebriefs(lesson, result.passed ? [drill] : [], getFlavour(progress)),
      ].join('\n\n'),
    );
    if (result.passed && isPending) {
      print('');
      if (getLessonStatus(courseState.course, courseState.progress(), lesson.id) === 'done')
        printLessonEnd(labName, courseState, lesson);
      else print(`To see the next step: ${halabCommand(labName, 'learn')}`);
    }
  }
  if (!options.json && result.failure?.canInspect)
    printNotice(
      `\nThe machines are back as you left them. To inspect them as they were at the failure, run: ${halabCommand(labName, 'drill --inspect')}`,
    );
  return result.passed ? ExitCode.success : ExitCode.failed;
}

/**
 * Prepares the output file for `halab drill --timeline FILE`, which draws a chart of the outage.
 * This function runs before the drill injects its fault, so that errors are reported early. If the
 * file does not exist, an empty file is created.
 * @throws HalabError (exit 2) if the drill does not measure an outage.
 * @throws The file system's error if the file is not writable.
 */
function prepareTimelineFile({ title, outage }: Drill, file: string): void {
  if (outage === undefined)
    throw usageError(
      `The drill "${title}" does not measure an outage, so it has no timeline to write.`,
      'Run the same command without --timeline.',
    );
  mkdirSync(dirname(file), { recursive: true });
  closeSync(openSync(file, 'a'));
}

function writeTimeline(file: string, { title, outage }: DrillResult): void {
  if (outage !== null) writeFileSync(file, drawOutage(title, outage));
}

async function setInspecting(labName: string, isInspecting: boolean, { json }: { json: boolean }) {
  // The first Ctrl-C lets the restore finish.
  createInterruptSignal();
  await withProgress({ labName, json }, (emit) =>
    (isInspecting ? startInspection : endInspection)({ labName, emit }),
  );
  if (json) printJson({ isInspecting });
  else if (isInspecting) printActiveFaults(readLab(labName));
  else print('The machines show your work.');
}
