import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { html, raw } from 'hono/html';
import { createCourseStubLab } from '../../course/load/course-topology.ts';
import { formatGlossary, type GlossaryEntry, loadGlossary } from '../../course/load/glossary.ts';
import { loadCourse } from '../../course/load/load.ts';
import { getCourseDir } from '../../course/model/courses.ts';
import { expandHalabInCourse } from '../../course/model/halab-placeholder.ts';
import type { Course, Lesson } from '../../course/model/lesson.ts';
import { describePart, findPart, listParts } from '../../course/progress/parts.ts';
import { getLesson } from '../../course/progress/pick.ts';
import type { Machine } from '../../lab/state/machine.ts';
import { formatList } from '../../util/format-list.ts';
import { DEFAULT_LAB_NAME } from '../../util/halab-command.ts';
import { getPackageVersion, packageRoot } from '../../util/paths.ts';
import { type Html, listSections, renderProse, type TextOptions } from './sections.ts';

export interface Handout {
  readonly course: Course;
  /** The selected lessons, in the order of the course. */
  readonly lessons: readonly Lesson[];
  readonly machines: readonly Machine[];
  /** The terms that the selected lessons explain. */
  readonly glossary: readonly GlossaryEntry[];
}

/**
 * Loads a course for all machines of its topology. This needs no lab, and writes no file.
 * @param lessonNames Lesson ids or numbers. An empty list selects all lessons.
 * @throws HalabError (exit 2) if the course or a lesson does not exist, or the course is invalid.
 */
export function loadHandout(name: string, lessonNames: readonly string[] = []): Handout {
  const dir = getCourseDir(name);
  const lab = createCourseStubLab(DEFAULT_LAB_NAME, name);
  const course = expandHalabInCourse(loadCourse(dir, lab), DEFAULT_LAB_NAME);
  const allIds = course.lessons.map(({ id }) => id);
  const ids =
    lessonNames.length === 0 ? allIds : lessonNames.map((one) => getLesson(course, one).id);
  return {
    course,
    lessons: course.lessons.filter(({ id }) => ids.includes(id)),
    machines: lab.machines,
    glossary: loadGlossary(dir, allIds, lab.variables).filter(({ lesson }) => ids.includes(lesson)),
  };
}

/** Renders a printable HTML document that runs no script and loads no other file. */
export function renderHandout(handout: Handout, options: TextOptions): string {
  const hasSolutions = options.mode === 'shown';
  const { course, lessons, glossary } = handout;
  const page = html`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; img-src data:">
<meta name="viewport" content="width=device-width">
<title>${course.title}</title>
<style>${raw(buildStyleSheet(handout))}</style>
<body class="lesson-text">
${renderCover(handout, hasSolutions)}
${renderPreface(handout, hasSolutions)}
${lessons.map((lesson) => renderLesson(course, lesson, options))}
${glossary.length > 0 && html`<article id="glossary"><header><h1>Glossary</h1></header>${renderProse(formatGlossary(glossary))}</article>`}
</body>
</html>
`;
  // A browser does not print the content of a closed details element.
  return page.toString().replaceAll('<details class="detail">', '<details class="detail" open>');
}

const getNumber = ({ lessons }: Course, id: string): number =>
  lessons.findIndex((lesson) => lesson.id === id) + 1;

/** Quotes untrusted text, so that it can end neither the CSS string nor the style element. */
const quoteCss = (text: string): string =>
  `"${text.replace(/[^\w ]/gu, (character) => `\\${character.codePointAt(0)?.toString(16)} `)}"`;

/** Browsers lack `string-set`, so each lesson gets its running head from a named page. */
const buildStyleSheet = ({ course, lessons }: Handout): string =>
  [
    ...['layers.css', 'lesson-text.css', 'handout.css'].map((file) =>
      readFileSync(join(packageRoot, 'src/app/handout', file), 'utf8'),
    ),
    `@page { @bottom-left { content: ${quoteCss(course.title)} } }`,
    ...lessons.map(({ id, title }) => {
      const number = getNumber(course, id);
      return `#lesson-${number} { page: lesson-${number} }
@page lesson-${number} { @bottom-left { content: ${quoteCss(`Lesson ${number} · ${title}`)} } }`;
    }),
  ].join('\n');

function renderCover({ course, lessons }: Handout, hasSolutions: boolean): Html {
  const parts = listParts(course).map((part) => {
    const selected = lessons.filter(({ id }) => part.lessons.some((lesson) => lesson.id === id));
    const rows = selected.map(({ id, title, minutes }) => {
      const number = getNumber(course, id);
      return html`<li><b>${number}</b><a href="#lesson-${number}">${title}</a><span>${minutes} min</span></li>`;
    });
    const heading = part.title && html`<p class="label">${describePart(part)}</p>`;
    return rows.length > 0 && html`${heading}<ol>${rows}</ol>`;
  });
  return html`<div class="cover">
<header>
<p class="label">${hasSolutions ? 'Workbook with solutions' : 'Workbook'}</p>
<h1>${course.title}</h1>
<p>A hands-on course for halab ${getPackageVersion()}</p>
</header>
<nav aria-label="Lessons">${parts}</nav>
</div>`;
}

function renderPreface({ machines }: Handout, hasSolutions: boolean): Html {
  const rows = machines.map(({ name, role, links }) => {
    const addresses = links.map(
      ({ device, ip, network }) =>
        html`<div>${device}: ${ip ?? 'no address'} (network “${network}”)</div>`,
    );
    return html`<tr><td><code>${name}</code></td><td>${role}</td><td>${addresses}</td></tr>`;
  });
  const example = machines[0]?.name;
  return html`<article>
<header><h1>Before you begin</h1></header>
<h2>Your lab</h2>
<p>You work on these virtual machines. They are yours to break: halab can reset them to the start
of a lesson.</p>
<table><tr><th>Machine</th><th>Role</th><th>Interfaces</th></tr>${rows}</table>
<h2>Commands</h2>
<p>The prompt names the machine on which you run a command. Type only what follows the prompt. The
grey lines are output. Times and other details will differ in your lab.</p>
${renderProse(`~~~\n${example}$ hostname --short\n${example}\n~~~`)}
<h2>Tasks, drills and challenges</h2>
<p>A <strong>task</strong> has a goal, which halab checks on your machines. If you are stuck, ask
halab for a hint. ${hasSolutions ? 'Try each task before you read its solution.' : 'Where the commands are left to you, there is room to note them.'}</p>
<p>In a <strong>drill</strong>, halab injects a fault and measures how your cluster recovers.
Predict the result before you start the drill. Then compare it with what happened.</p>
<p>A <strong>challenge</strong> gives you only requirements. Later lessons do not depend on it.</p>
</article>`;
}

function renderLesson(course: Course, lesson: Lesson, options: TextOptions): Html {
  const number = getNumber(course, lesson.id);
  const part = findPart(course, lesson)?.title;
  const required = lesson.requires.map((id) => `lesson ${getNumber(course, id)}`);
  const sections = listSections(course, lesson, options).map(
    ({ label, title, body }) =>
      html`<section><h2><span class="label">${label}</span> ${title}</h2>\n${body}</section>`,
  );
  return html`<article id="lesson-${number}">
<header>
<p class="label">${part && `${part} · `}Lesson ${number}</p>
<h1>${lesson.title}</h1>
<p>About ${lesson.minutes} minutes${required.length > 0 && ` · Builds on ${formatList(required)}`}</p>
</header>
${renderProse(lesson.text.intro, options.flavour)}
${sections}
</article>`;
}
