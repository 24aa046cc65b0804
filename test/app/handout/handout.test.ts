import { expect, it } from 'vitest';
import { type Handout, loadHandout, renderHandout } from '../../../src/app/handout/handout.ts';
import { listSections } from '../../../src/app/handout/sections.ts';
import type { Lesson } from '../../../src/course/model/lesson.ts';
import { attacks } from '../../e2e/web/hostile-course.ts';

const handout = loadHandout('pacemaker', ['virtual-ip', '1', '3']);

/** Returns a lesson with `text` in every visible field, and with a secret in every answer. */
function createLesson(text: string): Lesson {
  const lesson = handout.lessons[1];
  const [task, drill] = [lesson?.tasks[0], lesson?.drills[0]];
  if (!lesson || !task || !drill?.fault) throw new Error('The lesson needs a task and a drill.');
  const mark = (kind: string, content: string) =>
    `<!-- ${kind} -->\n${content}\n<!-- /${kind} -->\n`;
  return {
    ...lesson,
    title: text,
    tasks: [{ ...task, id: 'task', title: text }],
    drills: ['drill', 'constructor'].map((id) => ({
      ...drill,
      id,
      title: text,
      follows: undefined,
      question: { text, choices: [text, 'No'], answer: text },
    })),
    challenge: { ...task, id: 'challenge', title: text, setup: [] },
    takeaways: [text],
    text: {
      intro: text,
      tasks: {
        task: `${mark('example', 'EXAMPLE')}${mark('solution', `SECRET-task ${text}`)}AFTER`,
        challenge: `${text}\n${mark('solution', 'SECRET-challenge')}`,
      },
      drills: { drill: text },
      taskDebriefs: { task: `SECRET-result ${text}` },
      drillDebriefs: { drill: `SECRET-debrief ${text}` },
      summary: text,
    },
  };
}

const createHandout = (text: string): Handout => ({
  ...handout,
  course: { ...handout.course, title: text },
  lessons: [createLesson(text)],
  glossary: handout.glossary
    .slice(0, 1)
    .map((entry) => ({ ...entry, term: text, definition: text })),
});

it('keeps the order and the numbers of the selected lessons, and expands their variables', () => {
  const page = renderHandout(handout, { mode: 'shown' });
  expect(page.match(/(?<=id="lesson-)\d+/g)).toEqual(['1', '3']);
  expect(page).not.toMatch(/\{\{|<!--|&#60;!--/);
  expect(new Set(handout.glossary.map(({ lesson }) => lesson))).toEqual(
    new Set(['node-setup', 'virtual-ip']),
  );
});

it('leaves solutions and debriefs out of the file, and leaves room to write', () => {
  const page = renderHandout(createHandout('text'), { mode: 'omitted' });
  expect(page).not.toContain('SECRET');
  expect(page).toMatch(/EXAMPLE.*Your solution.*AFTER.*Your prediction/s);
});

it('prints each solution in its place on request', () => {
  const page = renderHandout(createHandout('text'), { mode: 'shown' });
  expect(page).toMatch(
    /EXAMPLE.*SECRET-task.*AFTER.*SECRET-result.*SECRET-debrief.*SECRET-challenge/s,
  );
  expect(page).not.toMatch(/<details|Your prediction/);
});

it('folds every answer for the documentation site', () => {
  const page = listSections(handout.course, createLesson('text'), { mode: 'folded' })
    .map(({ body }) => body)
    .join('');
  expect(page.match(/SECRET/g)).toHaveLength(4);
  expect(page.replace(/<details class="answer">.*?<\/details>/gs, '')).not.toContain('SECRET');
});

it('lets a hostile course add no element, attribute or style rule', () => {
  const listTags = (page: string): string[] => page.match(/<[^>]*>/g) ?? [];
  const ownTags = listTags(renderHandout(createHandout('text'), { mode: 'shown' }));
  for (const attack of [...attacks('http://evil.invalid'), '"}}</style></title><script>\\']) {
    const page = renderHandout(createHandout(attack), { mode: 'shown' });
    const added = listTags(page).filter((tag) => !ownTags.includes(tag));
    expect(added.filter((tag) => !/^<a href="https?:[^"]*">$/.test(tag))).toEqual([]);
    expect(page.match(/<\/style>/g)).toHaveLength(1);
    expect(page.match(/\{ content: "(?:[\w ]|\\[\da-f]+ )*" \} \}/g)).toHaveLength(2);
  }
});
