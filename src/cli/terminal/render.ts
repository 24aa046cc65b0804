import { inspect } from 'node:util';
import { formatBreakdown } from '../../app/drills/breakdown.ts';
import { formatOutageDuration } from '../../app/drills/format-outage.ts';
import type { DrillResult } from '../../app/drills/run.ts';
import { lessonCells } from '../../app/live/cells.ts';
import type { ScriptGroup } from '../../course/authoring/list-scripts.ts';
import type { FormattedVerdict, VerdictStatus } from '../../course/checks/verdict.ts';
import type { Flavour } from '../../course/model/flavours.ts';
import { hasCommonSolution } from '../../course/model/flavours.ts';
import type { Course, Drill, Lesson, Task } from '../../course/model/lesson.ts';
import { suggestLargerLab } from '../../course/progress/pick.ts';
import {
  describeLabShortfall,
  getLessonStatus,
  type Progress,
  unlocksDependents,
} from '../../course/progress/progress.ts';
import { type Finding, isBlocking } from '../../lab/host/findings.ts';
import { HalabError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { stripControlChars } from '../../util/sanitize.ts';
import { renderMarkdown } from './markdown.ts';
import { detectStyle, renderTable, type Style, wrap } from './style.ts';

// The render functions return text without a trailing newline. By default they use the current
// style of stdout.
export const getStdoutStyle = (): Style => detectStyle(process.stdout);

/** Renders text as a heading, wrapped to the style's width and without control characters. */
export const renderHeading = (text: string, style: Style = getStdoutStyle()): string =>
  wrap(stripControlChars(text), style.width).replace(/^.+$/gm, (line) => style.heading(line));

/** Renders plain text, wrapped to the style's width and without control characters. */
export const renderText = (text: string, style: Style = getStdoutStyle()): string =>
  wrap(stripControlChars(text), style.width);

/**
 * Renders the results of a lesson's checks. Each result starts with a symbol for passed, failed or
 * unknown. It then states what the check expected and what halab found.
 */
export function renderVerdicts(
  verdicts: readonly FormattedVerdict[],
  style: Style = getStdoutStyle(),
): string {
  return verdicts.map((verdict) => renderVerdict(verdict, style)).join('\n');
}

function renderVerdict({ status, expectation, evidence }: FormattedVerdict, style: Style): string {
  const symbol = renderStatusSymbol(status, style);
  // Some passing checks find exactly what they expect, which needs no second line.
  const addsNothing = ['', `${expectation}.`].includes(evidence.trim());
  const evidenceLines = addsNothing ? [] : [wrap(stripControlChars(evidence), style.width, '    ')];
  return [
    wrap(stripControlChars(expectation), style.width, `${symbol} `, '  '),
    ...evidenceLines,
  ].join('\n');
}

/**
 * Renders notes about typical beginner mistakes that halab found while checking the learner's work.
 * Returns an empty string if the list is empty.
 */
export function renderCommonMistakes(
  mistakes: readonly string[],
  style: Style = getStdoutStyle(),
): string {
  const symbol = style.warning(style.symbols.warning);
  return mistakes
    .map((text) => wrap(stripControlChars(`Note: ${text}`), style.width, `${symbol} `, '  '))
    .join('\n');
}

/**
 * Renders the host's requirements, one per line, and shows whether each is met. An unmet
 * requirement is followed by an explanation and, if a fix is known, by the fix.
 */
export function renderFindings(
  findings: readonly Finding[],
  style: Style = getStdoutStyle(),
): string {
  return findings.map((finding) => renderFinding(finding, style)).join('\n');
}

const findingLabels = {
  ok: 'ok',
  missing: 'missing',
  'too-old': 'too old',
  warning: 'warning',
  unknown: 'could not be checked',
} as const;

function renderFinding(finding: Finding, style: Style): string {
  const { symbols } = style;
  const symbol = isBlocking(finding)
    ? style.bad(symbols.bad)
    : finding.status === 'ok'
      ? style.good(symbols.good)
      : style.warning(finding.status === 'unknown' ? '?' : symbols.warning);
  const label = finding.status === 'ok' ? '' : `${findingLabels[finding.status]}: `;
  const line = wrap(
    stripControlChars(`${finding.title}: ${label}${finding.found}`),
    style.width,
    `${symbol} `,
    '  ',
  );
  if (finding.status === 'ok') return line;
  const lines = [
    line,
    wrap(stripControlChars(`Expected: ${finding.needed}.`), style.width, '    '),
  ];
  if (finding.fix !== null) {
    lines.push(wrap(stripControlChars(`Fix: ${finding.fix.explanation}`), style.width, '    '));
    for (const command of finding.fix.commands)
      lines.push(`        ${style.code(stripControlChars(command))}`);
  }
  return lines.join('\n');
}

/**
 * Renders a drill's result: the injected fault, the measured outage and the result of each check.
 */
export function renderDrill(result: DrillResult, style: Style = getStdoutStyle()): string {
  const { symbols } = style;
  const symbol = result.passed ? style.good(symbols.good) : style.bad(symbols.bad);
  const head = style.bold(
    `${result.passed ? 'Drill passed' : 'Drill failed'}: ${stripControlChars(result.title)}`,
  );
  const parts = [
    wrap(head, style.width, `${symbol} `, '  '),
    wrap(stripControlChars(`Fault: ${result.fault}`), style.width, '  '),
  ];
  const { outage } = result;
  if (outage !== null) {
    const duration = formatOutageDuration(outage);
    const limitDescription =
      outage.limitSeconds === null
        ? 'in this drill, the service is not expected to recover'
        : `the longest allowed outage is ${outage.limitSeconds} s`;
    const outageLine = outage.recovered
      ? `Outage: ${duration}; ${limitDescription}.`
      : `Outage: still ongoing after ${duration}; ${limitDescription}.`;
    // The verdict's evidence explains how the outage was measured.
    parts.push(wrap(style.bold(outageLine), style.width, '  '));
    if (outage.recovered && outage.parts !== null)
      parts.push(
        wrap(
          `Phases of the ${outage.longestSeconds === outage.seconds ? 'outage' : 'longest interruption'}: ${formatBreakdown(outage.parts)}.`,
          style.width,
          '  ',
        ),
      );
    parts.push('', renderVerdict(outage.verdict, style));
  } else {
    parts.push('');
  }
  if (result.verdicts.length > 0) parts.push(renderVerdicts(result.verdicts, style));
  if (result.overload !== null) parts.push('', wrap(result.overload, style.width, '  '));
  return parts.join('\n').trimEnd();
}

/** One entry in the output of `halab courses`. */
interface CourseSummary {
  readonly name: string;
  readonly title: string;
  readonly lessons: number;
  readonly minutes: number;
  /** True if the current lab uses this course. */
  readonly isCurrent: boolean;
}

/** Renders the list of courses, followed by the command that creates a lab for another course. */
export function renderCourses(
  courses: readonly CourseSummary[],
  labName: string,
  style: Style = getStdoutStyle(),
): string {
  const lines = courses.map(({ name, title, lessons, minutes, isCurrent }) => {
    const size = `${lessons} ${lessons === 1 ? 'lesson' : 'lessons'}, about ${Math.max(1, Math.round(minutes / 60))} h`;
    const usage = isCurrent ? `; used by the lab "${labName}"` : '';
    return wrap(stripControlChars(`${name}: ${title} (${size}${usage})`), style.width, '', '  ');
  });
  const other = courses.find(({ isCurrent }) => !isCurrent)?.name;
  const advice = courses.some(({ isCurrent }) => isCurrent)
    ? `To take another course, create a second lab: ${halabCommand(other ?? null, `up --course ${other}`)}`
    : `To create a lab for a course, run: ${halabCommand(labName, `up --course ${other}`)}`;
  return [...lines, ...(other === undefined ? [] : ['', advice])].join('\n');
}

/**
 * Renders a course's lessons with their status and duration. The entry for a locked lesson also
 * names the lessons that the learner must finish first.
 */
export function renderLessons(
  course: Course,
  progress: Progress,
  style: Style = getStdoutStyle(),
): string {
  const lines = course.lessons.map((lesson, index) => {
    const status = getLessonStatus(course, progress, lesson.id);
    const { sign: symbol, text } = lessonCells[status];
    const number = String(index + 1).padStart(String(course.lessons.length).length);
    const mark = status === 'done' ? style.good(style.symbols[symbol]) : style.symbols[symbol];
    const head = `${mark} ${number}. `;
    const indent = ' '.repeat(number.length + 4);
    const details = `${text}, about ${lesson.minutes} minutes`;
    const first = wrap(
      `${style.bold(stripControlChars(lesson.title))} (${details})`,
      style.width,
      head,
      indent,
    );
    if (status === 'unfit')
      return `${first}\n${wrap(stripControlChars(describeLabTooSmall(course, lesson)), style.width, indent)}`;
    if (status !== 'locked') return first;
    const unfinished = lesson.requires.filter(
      (id) => !unlocksDependents(getLessonStatus(course, progress, id)),
    );
    const titles = unfinished.map(
      (id) => `"${course.lessons.find((other) => other.id === id)?.title ?? id}"`,
    );
    return titles.length === 0
      ? first
      : `${first}\n${wrap(stripControlChars(`This lesson unlocks after you finish ${titles.join(' and ')}.`), style.width, indent)}`;
  });
  return [renderHeading(course.title, style), '', ...lines].join('\n');
}

/** Explains why the lab is too small for a lesson and how to create a larger one. */
export const describeLabTooSmall = (course: Course, lesson: Lesson): string =>
  `${describeLabShortfall(course, lesson)} ${suggestLargerLab(course, lesson)}`;

/** Renders a lesson's heading and introduction. The heading includes the lesson's number. */
export function renderLesson(
  course: Course,
  lesson: Lesson,
  labName: string,
  style: Style = getStdoutStyle(),
): string {
  const number = course.lessons.findIndex(({ id }) => id === lesson.id) + 1;
  const head = renderHeading(
    `Lesson ${number} of ${course.lessons.length}: ${lesson.title}`,
    style,
  );
  return [
    head,
    wrap(`This lesson takes about ${lesson.minutes} minutes.`, style.width),
    wrap(`To look up a term, run: ${halabCommand(labName, 'glossary')}`, style.width),
    '',
    renderMarkdown(lesson.text.intro, style),
  ]
    .join('\n')
    .trimEnd();
}

/**
 * Returns the Markdown text of the task or drill with the given ID. Returns an empty string if the
 * ID is unknown or is only an inherited JavaScript property, such as "constructor".
 */
const getLessonSectionText = (sections: Readonly<Record<string, string>>, id: string): string =>
  (Object.hasOwn(sections, id) ? sections[id] : undefined) ?? '';

/**
 * Renders the heading and the instructions of one task in a lesson. The heading includes the task's
 * number.
 */
export function renderTask(lesson: Lesson, task: Task, style: Style = getStdoutStyle()): string {
  const number = lesson.tasks.findIndex(({ id }) => id === task.id) + 1;
  const head = renderHeading(`Task ${number} of ${lesson.tasks.length}: ${task.title}`, style);
  return [head, '', renderMarkdown(getLessonSectionText(lesson.text.tasks, task.id), style)]
    .join('\n')
    .trimEnd();
}

/**
 * Renders one of the hints that help the learner solve a task.
 * @param index The zero-based index of the hint.
 */
export function renderHint(task: Task, index: number, style: Style = getStdoutStyle()): string {
  return [
    style.bold(`Hint ${index + 1} of ${task.hints.length}`),
    '',
    renderMarkdown(task.hints[index] ?? '', style),
  ].join('\n');
}

/**
 * Renders the solution to a task as a list of steps. Each step names the machines and shows the
 * commands that the learner must run on those machines as root.
 */
export function renderSolution(
  task: Task,
  flavour: Flavour,
  style: Style = getStdoutStyle(),
): string {
  const steps = task.solution[flavour].map(({ on, run }) =>
    [`As root on ${on.join(', then on ')}:`, ...indentScript(run, style)].join('\n'),
  );
  const title = hasCommonSolution(task) ? 'Solution' : `Solution with ${flavour}`;
  return [style.bold(stripControlChars(`${title}: ${task.title}`)), ...steps].join('\n\n');
}

/**
 * Renders groups of scripts. If a group runs the same script on the same machines several times,
 * the script is listed only once.
 */
export function renderScripts(
  groups: readonly ScriptGroup[],
  style: Style = getStdoutStyle(),
): string {
  const parts = groups.flatMap(({ title, scripts }) => {
    const seen = new Set<string>();
    const unique = scripts.filter(({ on, run }) => {
      const key = `${on}\n${run}`;
      return !seen.has(key) && seen.add(key);
    });
    return [
      style.bold(stripControlChars(title)),
      ...unique.map(({ label, on, run }) =>
        [
          wrap(stripControlChars(`${label}, on ${on}:`), style.width),
          ...indentScript(run, style),
        ].join('\n'),
      ),
    ];
  });
  return parts.join('\n\n');
}

/**
 * Indents a script's lines without wrapping them, so that the user can copy the script into a
 * shell.
 */
const indentScript = (script: string, style: Style): string[] =>
  stripControlChars(script)
    .trimEnd()
    .split('\n')
    .map((line) => (line === '' ? '' : `    ${style.code(line)}`));

/** Renders the end of a lesson: its takeaways, its summary and the man pages for further reading. */
export function renderLessonEnd(lesson: Lesson, style: Style = getStdoutStyle()): string {
  const parts = [
    wrap(
      style.bold(`Lesson done: ${stripControlChars(lesson.title)}`),
      style.width,
      `${style.good(style.symbols.good)} `,
      '  ',
    ),
  ];
  if (lesson.takeaways.length > 0) {
    parts.push(
      style.bold('What you have learned'),
      renderMarkdown(lesson.takeaways.map((takeaway) => `- ${takeaway}`).join('\n'), style),
    );
  }
  if (lesson.text.summary !== '') parts.push(renderMarkdown(lesson.text.summary, style));
  if (lesson.manPages.length > 0)
    parts.push(
      wrap(
        stripControlChars(
          `For more details, read these man pages on the VMs: ${lesson.manPages.join(', ')}`,
        ),
        style.width,
      ),
    );
  return parts.join('\n\n');
}

/**
 * Renders the introduction to a drill (a test that injects a fault into the cluster). The lesson's
 * description of the drill comes first. It is followed by the drill's title and a standard sentence
 * about how drills work.
 */
export function renderDrillIntroduction(
  lesson: Lesson,
  drill: Drill,
  style: Style = getStdoutStyle(),
): string {
  const offer = `Drill: ${drill.title}. halab injects a fault, measures the outage that a client sees, and then reverts the fault.`;
  const text = getLessonSectionText(lesson.text.drills, drill.id);
  const parts = text === '' ? [] : [renderMarkdown(text, style)];
  return [...parts, wrap(style.bold(stripControlChars(offer)), style.width)].join('\n\n');
}

/** The summary of a lab that `halab status` shows. */
export interface StatusView {
  readonly lab: string;
  /** The provider and its accelerator, such as "rootless (KVM)". */
  readonly provider: string;
  /** `state` is a short description, such as "running" or "off", with the reason if unreachable. */
  readonly machines: readonly {
    readonly name: string;
    readonly role: string;
    readonly ip: string;
    readonly state: string;
  }[];
  /** Additional rows as name and value, such as ["Disk", "1.2 GB"]. */
  readonly details: readonly (readonly [string, string])[];
}

/** Renders a lab's machines as a table, followed by its other details as "Name: value" lines. */
export function renderStatus(view: StatusView, style: Style = getStdoutStyle()): string {
  const rows = view.machines.map(({ name, role, ip, state }) =>
    [name, role, ip, state].map(stripControlChars),
  );
  const details: readonly (readonly [string, string])[] = [
    ['Lab', view.lab],
    ['Provider', view.provider],
    ...view.details,
  ];
  return [
    renderTable(['Machine', 'Role', 'Address', 'State'], rows, style),
    '',
    ...formatDetails(details, style),
  ].join('\n');
}

/** Formats "Name: value" lines, with the values aligned and wrapped. */
function formatDetails(details: readonly (readonly [string, string])[], style: Style): string[] {
  const widest = Math.max(...details.map(([name]) => name.length));
  return details.map(([name, value]) =>
    wrap(
      stripControlChars(value),
      style.width,
      `${`${name}:`.padEnd(widest + 2)}`,
      ' '.repeat(widest + 2),
    ),
  );
}

/**
 * Renders information about a Vagrant box (the base image of the VMs): a table of its packages and
 * their versions, followed by "Name: value" lines.
 */
export const renderVagrantBoxInfo = (
  packages: Readonly<Record<string, string>>,
  details: readonly (readonly [string, string])[],
  style: Style = getStdoutStyle(),
): string =>
  [
    renderTable(
      ['Package', 'Version'],
      Object.entries(packages).map((row) => row.map(stripControlChars)),
      style,
    ),
    '',
    ...formatDetails(details, style),
  ].join('\n');

/**
 * One kind of fault in a list. `durationSeconds` is null unless the fault reverts automatically.
 */
export interface FaultView {
  readonly kind: string;
  readonly description: string;
  readonly expectation: string;
  readonly durationSeconds: number | null;
}

/**
 * Renders the list of faults that halab can inject, each with its description and expected effect.
 */
export const renderFaults = (
  faults: readonly FaultView[],
  style: Style = getStdoutStyle(),
): string =>
  faults
    .map(({ kind, description, expectation, durationSeconds }) =>
      [
        style.bold(stripControlChars(kind)),
        wrap(
          stripControlChars(
            durationSeconds === null
              ? description
              : `${description} halab undoes this fault automatically after ${durationSeconds} s.`,
          ),
          style.width,
          '  ',
        ),
        wrap(stripControlChars(`Expected effect: ${expectation}`), style.width, '  '),
      ].join('\n'),
    )
    .join('\n');

/**
 * One checkpoint in a list. `lesson` is the title of the lesson at whose start it was taken, or
 * null if the user created it.
 */
export interface CheckpointView {
  readonly name: string;
  readonly lesson: string | null;
  readonly createdAt: string;
}

/**
 * Renders a table of checkpoints (saved snapshots of the lab), in the given order. Times are shown
 * in the local time zone.
 */
export function renderCheckpoints(
  checkpoints: readonly CheckpointView[],
  style: Style = getStdoutStyle(),
): string {
  const rows = checkpoints.map(({ name, lesson, createdAt }) =>
    [
      name,
      new Date(createdAt).toLocaleString('sv-SE'),
      lesson === null ? 'created manually' : `start of "${lesson}"`,
    ].map(stripControlChars),
  );
  return renderTable(['Name', 'Taken', 'Description'], rows, style);
}

/**
 * Renders an error with its message, its reason and the suggested next step. An error that is not a
 * HalabError is presented as a bug in halab, with its stack trace. With `verbose`, a HalabError
 * also shows its stack trace.
 */
export function renderError(
  error: unknown,
  options: { verbose?: boolean; style?: Style } = {},
): string {
  const style = options.style ?? detectStyle(process.stderr);
  const symbol = style.bad(style.symbols.bad);
  if (!(error instanceof HalabError)) {
    const message = error instanceof Error ? error.message : String(error);
    return [
      wrap(
        style.bold(stripControlChars(`Internal error (this is a bug in halab): ${message}`)),
        style.width,
        `${symbol} `,
        '  ',
      ),
      stripControlChars(error instanceof Error ? (error.stack ?? '') : inspect(error)),
      wrap(
        'Please report this bug and include the lines above. The data on the machines is not affected, and you can run the command again.',
        style.width,
      ),
    ].join('\n');
  }
  const lines = [
    wrap(style.bold(stripControlChars(error.message)), style.width, `${symbol} `, '  '),
  ];
  if (error.reason !== undefined && error.reason.trim() !== '')
    lines.push(wrap(stripControlChars(error.reason.trimEnd()), style.width, '  '));
  if (error.next !== undefined)
    lines.push(wrap(stripControlChars(`Next: ${error.next}`), style.width, '  '));
  if (options.verbose === true) lines.push(stripControlChars(inspect(error)));
  return lines.join('\n');
}

/**
 * Returns the coloured symbol for the status of a check: ✓ for passed, ✗ for failed, and ? if the
 * check could not be evaluated.
 */
export function renderStatusSymbol(status: VerdictStatus, style: Style): string {
  if (status === 'unknown') return style.warning('?');
  return status === 'passed' ? style.good(style.symbols.good) : style.bad(style.symbols.bad);
}
