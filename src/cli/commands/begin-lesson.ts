import { enterLesson } from '../../app/session/enter.ts';
import { openSession } from '../../app/session/open.ts';
import { keepStart } from '../../app/session/reset.ts';
import { isHalfDone, whatStands } from '../../app/session/standing.ts';
import type { Study } from '../../app/session/study.ts';
import type { Lesson } from '../../course/lesson.ts';
import { currentTask, lessonChosen, lessonEntered, openDrills } from '../../course/progress.ts';
import { readLab } from '../../lab/lab.ts';
import {
  renderDrillOffer,
  renderLessonEnd,
  renderTask,
  renderText,
  renderVerdicts,
} from '../terminal/render.ts';
import { say } from './context.ts';
import { withProgress } from './with-progress.ts';

/** Enters a lesson on the lab's machines, makes it the current one, and shows what is next in it. */
export async function beginLesson(name: string, study: Study, lesson: Lesson): Promise<void> {
  const { record } = readLab(name);
  // Also when what it begins with cannot be done now: then it has not begun, and the next one who learns it begins it.
  study.update((now) => lessonChosen(now, lesson.id));
  for (const sentence of whatStands(record, new Date())) say(renderText(sentence));
  if (isHalfDone(record)) {
    say(renderText('The lesson begins once that is over: halab learn'));
    return;
  }
  const missing = await withProgress(false, async (emit) => {
    const opened = await openSession(name, emit);
    const found = await enterLesson(opened, lesson);
    if (found.length === 0) await keepStart(opened, lesson, emit);
    return found;
  });
  const progress =
    missing.length === 0
      ? study.update((now) => lessonEntered(now, lesson.id, new Date()))
      : study.progress();
  if (missing.length > 0) {
    say(renderText('This lesson stands on something that does not hold just now:'));
    say(renderVerdicts(missing));
    say(renderText(`Back to where the lesson starts: halab reset ${lesson.id}\n`));
  }
  const task = currentTask(lesson, progress);
  const [drill] = openDrills(lesson, progress);
  if (task !== null)
    say(`${renderTask(lesson, task)}\n\nCheck it: halab check. Log in: halab shell node1`);
  else if (drill !== undefined) say(`${renderDrillOffer(lesson, drill)}\n\nRun it: halab drill`);
  else say(renderLessonEnd(lesson));
}
