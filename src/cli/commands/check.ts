import { openCourseState } from '../../app/course/course-state.ts';
import { checkSelectedTask } from '../../app/lessons/tasks.ts';
import { isChallenge } from '../../course/model/challenge.ts';
import { getFlavour } from '../../course/progress/progress.ts';
import { ExitCode } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { type GlobalOptions, getLabName, print, printJson, printText } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { getDebrief, renderDebriefs } from '../terminal/render/lesson.ts';
import { renderCommonMistakes, renderVerdicts } from '../terminal/render/verdicts.ts';
import { withProgress } from '../with-progress.ts';
import { printDetailCommand, printLessonEnd } from './learn.ts';

/**
 * Evaluates a task's checks on the VMs, to find out whether the learner has completed the task.
 * Prints the result of each check. If all checks pass, the task is marked as done. Otherwise, the
 * exit code is 1.
 */
export async function runCheckCommand(
  global: GlobalOptions,
  taskId: string | undefined,
  { lesson: lessonId, now, json }: { lesson?: string; now: boolean; json: boolean },
): Promise<ExitCode> {
  const signal = createInterruptSignal();
  const labName = getLabName(global);
  const { lesson, task, result, finishesLesson } = await withProgress({ labName, json }, (emit) =>
    checkSelectedTask(labName, { lessonId, taskId }, { noWait: now, emit, signal }),
  );
  if (json) {
    printJson({
      lesson: lesson.id,
      task: task.id,
      passed: result.passed,
      waitedSeconds: result.waitedSeconds,
      verdicts: result.verdicts,
      commonMistakes: result.commonMistakes,
    });
  } else {
    print(`${lesson.title}: ${task.title}\n`);
    print(renderVerdicts(result.verdicts));
    if (result.commonMistakes.length > 0) print(`\n${renderCommonMistakes(result.commonMistakes)}`);
    const done = isChallenge(task)
      ? 'The challenge is solved. To restore the VMs and continue'
      : 'The task is done. To see the next step';
    print('');
    const courseState = await openCourseState(labName);
    const flavour = getFlavour(courseState.progress());
    for (const text of renderDebriefs(lesson, result.passed ? [task] : [], flavour))
      print(`${text}\n`);
    if (finishesLesson) printLessonEnd(labName, courseState, lesson);
    else if (result.passed) {
      printDetailCommand(labName, lesson, getDebrief(lesson, task).markdown);
      printText(`${done}: ${halabCommand(labName, 'learn')}`);
    } else printText(`The task is not done yet. For a hint: ${halabCommand(labName, 'hint')}`);
  }
  return result.passed ? ExitCode.success : ExitCode.failed;
}
