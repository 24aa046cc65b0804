import { countWords } from '../../src/course/load/lint/prose.ts';
import type { Flavour } from '../../src/course/model/flavours.ts';
import type { Drill, Lesson, Task } from '../../src/course/model/lesson.ts';
import { getText } from '../../src/course/progress/reached-texts.ts';
import { selectFlavour, splitDetail } from '../../src/course/text/layers.ts';
import { selectSolutionSections } from '../../src/course/text/solution-sections.ts';

// Counts what a learner reads who opens no hint, no solution and no "More detail".

const countVisibleWords = (texts: readonly string[], flavour: Flavour): number =>
  countWords(
    texts
      .map((text) => splitDetail(selectFlavour(selectSolutionSections(text, false), flavour)).main)
      .join('\n'),
  );

const listTaskTexts = ({ text }: Lesson, { id, title }: Task): string[] => [
  title,
  getText(text.tasks, id),
  getText(text.taskDebriefs, id),
];

const listDrillTexts = ({ text }: Lesson, { id, title, question }: Drill): string[] => [
  title,
  getText(text.drills, id),
  ...(question === undefined ? [] : [question.text, ...question.choices]),
];

/** Counts the visible words of a lesson, including its code, its debriefs and its challenge. */
export function countLessonWords(lesson: Lesson, flavour: Flavour): number {
  const { text, tasks, challenge, drills, takeaways } = lesson;
  return countVisibleWords(
    [
      text.intro,
      ...[...tasks, ...(challenge ? [challenge] : [])].flatMap((task) =>
        listTaskTexts(lesson, task),
      ),
      ...drills.flatMap((drill) => listDrillTexts(lesson, drill)),
      ...Object.values(text.drillDebriefs),
      ...takeaways,
      text.summary,
    ],
    flavour,
  );
}

/** Counts the visible words of a lesson that come before a drill that follows a task. */
export function countWordsBefore(lesson: Lesson, drill: Drill, flavour: Flavour): number {
  const tasks = lesson.tasks.slice(0, lesson.tasks.findIndex(({ id }) => id === drill.follows) + 1);
  const texts = tasks.flatMap((task) => listTaskTexts(lesson, task));
  return countVisibleWords(
    [lesson.text.intro, ...texts, ...listDrillTexts(lesson, drill)],
    flavour,
  );
}
