import type { Topology } from '../../lab/state/topology.ts';
import type { LabVariables } from '../../lab/state/variables.ts';
import { CHALLENGE_ID } from '../model/challenge.ts';
import { flavours, isFlavour } from '../model/flavours.ts';
import { validateMachineCount } from '../model/lab-sizes.ts';
import type { LessonText } from '../model/lesson.ts';
import { formatSuggestion } from '../model/suggest.ts';
import { expandTemplate, HALAB_PLACEHOLDER } from '../model/template.ts';
import type { ReportProblem } from '../yaml/diagnostic.ts';
import { findMarkerErrors } from './code-blocks.ts';
import { DETAIL_MARKER } from './layers.ts';
import { solutionMarkers } from './solution-sections.ts';

export interface TextOptions {
  /** The number of VMs in the lab. */
  readonly machines: number;
  readonly topology: Topology;
  readonly variables: LabVariables;
  /** The task and drill ids in lesson.yaml, or null if that file could not be parsed. */
  readonly ids: { readonly task: readonly string[]; readonly drill: readonly string[] } | null;
  readonly report: ReportProblem;
}

/**
 * The intro, the summary, or the text of one task or drill: its first line number and the lines for
 * this lab.
 */
interface Part {
  readonly line: number;
  readonly lines: string[];
}

/** Lines within a part that extend to the matching `<!-- end -->`. */
interface Section {
  readonly kind: string;
  readonly line: number;
  readonly isVisible: boolean;
}

const markerKinds = [
  'task',
  'drill',
  'debrief',
  'challenge',
  'summary',
  'detail',
  'machines',
  ...flavours,
  ...solutionMarkers,
  'end',
];

/**
 * Splits a lesson.md file into sections: the introduction, one section for each task and drill, and
 * an optional summary. A section begins at a line of the form `<!-- task: ID -->`,
 * `<!-- drill: ID -->` or `<!-- summary -->`. The function also expands `{{name}}` variables. Lines
 * between `<!-- machines: N -->` and `<!-- end -->` are kept only if the lab has N VMs.
 * `<!-- challenge -->` starts the text of the challenge, and `<!-- debrief -->` starts the text that
 * follows a task or a drill. The markers of `layers.ts` stay in the text.
 */
export function splitLessonText(markdown: string, options: TextOptions): LessonText {
  const { machines, topology, ids, report } = options;
  const intro: Part = { line: 1, lines: [] };
  const parts = { task: new Map<string, Part>(), drill: new Map<string, Part>() };
  const debriefs = { task: new Map<string, Part>(), drill: new Map<string, Part>() };
  let summary: Part | undefined;
  let part = intro;
  const sections: Section[] = [];

  function startPart(kind: 'task' | 'drill', id: string, line: number): void {
    const knownIds = ids?.[kind];
    if (knownIds !== undefined && !knownIds.includes(id)) {
      const expected =
        knownIds.length === 0 ? 'the lesson has none' : `expected one of ${knownIds.join(', ')}`;
      report(`unknown ${kind} "${id}"; ${expected}${formatSuggestion(id, knownIds)}`, line);
    }
    if (parts[kind].has(id))
      report(`the marker ${formatMarker(kind, id)} appears more than once`, line);
    reportOpenSection('the next task or drill', line);
    part = { line, lines: [] };
    parts[kind].set(id, part);
  }

  function startChallenge(line: number): void {
    if (ids?.task.includes(CHALLENGE_ID) === false)
      report('found <!-- challenge -->, but lesson.yaml has no key "challenge"', line);
    else startPart('task', CHALLENGE_ID, line);
  }

  function startDebrief(line: number): void {
    const kind = [...parts.task.values()].includes(part) ? 'task' : 'drill';
    const [id] = [...parts[kind]].find(([, markedPart]) => markedPart === part) ?? [];
    reportOpenSection('the debrief', line);
    part = { line, lines: [] };
    if (id === undefined)
      report('<!-- debrief --> is allowed only once in the text of each task or drill', line);
    else debriefs[kind].set(id, part);
  }

  function startDetail(line: number): void {
    if (part.lines.includes(DETAIL_MARKER))
      report(`the marker ${DETAIL_MARKER} appears more than once in this text`, line);
    reportOpenSection('the detail', line);
    part.lines.push(DETAIL_MARKER);
  }

  function startSummary(line: number): void {
    if (summary !== undefined) report('the marker <!-- summary --> appears more than once', line);
    reportOpenSection('the summary', line);
    part = { line, lines: [] };
    summary = part;
  }

  function addLine(text: string): void {
    if (sections.every(({ isVisible }) => isVisible)) part.lines.push(text);
  }

  /** Sections of different kinds can be nested, except that a tool's section is the innermost. */
  function startSection(section: Section): void {
    const getGroup = ({ kind }: Section) => (solutionMarkers.includes(kind) ? 'commands' : kind);
    if (sections.some((open) => isFlavour(open.kind) || getGroup(open) === getGroup(section))) {
      reportOpenSection('the next section', section.line);
      sections.pop();
    }
    sections.push(section);
  }

  function startFlavour(kind: string, line: number): void {
    if (!isFlavour(sections.at(-1)?.kind)) startSection({ kind, line, isVisible: true });
    addLine(`<!-- ${kind} -->`);
  }

  function startCommands(kind: string, line: number): void {
    if (![...parts.task.values()].includes(part) || part.lines.includes(DETAIL_MARKER))
      report(`<!-- ${kind} --> is allowed only in the main text of a task or a challenge`, line);
    startSection({ kind, line, isVisible: true });
    addLine(`<!-- ${kind} -->`);
  }

  function endSection(line: number): void {
    const kind = sections.pop()?.kind;
    if (kind === undefined) report('found <!-- end --> without an open section', line);
    else if (solutionMarkers.includes(kind)) addLine(`<!-- /${kind} -->`);
    else if (isFlavour(kind)) addLine('<!-- end -->');
  }

  function reportOpenSection(nextPart: string, line: number): void {
    const section = sections.at(-1);
    if (section === undefined) return;
    report(
      `the "${section.kind}" section that starts on line ${section.line} needs an <!-- end --> before ${nextPart}`,
      line,
    );
  }

  for (const [index, content] of markdown.split(/\r?\n/).entries()) {
    const line = index + 1;
    const { kind, value } = parseMarker(content);
    if (value !== '' && ['summary', 'challenge', 'debrief', 'detail'].includes(kind ?? ''))
      report(`found "${kind}: ${value}"; expected <!-- ${kind} -->`, line);
    if (kind === 'task' || kind === 'drill') {
      startPart(kind, value, line);
    } else if (kind === 'summary') {
      startSummary(line);
    } else if (kind === 'challenge') {
      startChallenge(line);
    } else if (kind === 'debrief') {
      startDebrief(line);
    } else if (kind === 'detail') {
      startDetail(line);
    } else if (isFlavour(kind)) {
      startFlavour(kind, line);
    } else if (kind === 'machines') {
      const error = validateMachineCount(value, topology);
      if (error !== null) report(error, line);
      startSection({ kind, line, isVisible: Number(value) === machines });
    } else if (kind !== undefined && solutionMarkers.includes(kind)) {
      startCommands(kind, line);
    } else if (kind === 'end') {
      endSection(line);
    } else if (kind !== undefined) {
      const expected = `expected one of ${markerKinds.join(', ')}`;
      report(`unknown marker "${kind}"; ${expected}${formatSuggestion(kind, markerKinds)}`, line);
    } else {
      // Expand hidden lines too, so that their errors are reported.
      const expanded = expandTemplate(
        content,
        options.variables,
        [HALAB_PLACEHOLDER],
        (message, offset) => report(message, line, offset + 1),
      );
      addLine(expanded);
    }
  }
  for (const { line, column, message } of findMarkerErrors(markdown, topology))
    report(message, line, column);
  for (const section of sections)
    report('the section that starts here has no <!-- end --> line to close it', section.line);
  if (joinLines(intro) === '')
    report('the text before the first marker is empty; expected an introduction to the lesson', 1);
  for (const id of ids?.task ?? []) {
    const markedPart = parts.task.get(id);
    if (markedPart === undefined)
      report(`the task "${id}" has no text; expected a line ${formatMarker('task', id)}`);
    else if (joinLines(markedPart) === '')
      report(`the text of the task "${id}" is empty`, markedPart.line);
  }
  const joinParts = (partsById: ReadonlyMap<string, Part>): Record<string, string> =>
    Object.fromEntries([...partsById].map(([id, markedPart]) => [id, joinLines(markedPart)]));
  return {
    intro: joinLines(intro),
    tasks: joinParts(parts.task),
    taskDebriefs: joinParts(debriefs.task),
    drills: joinParts(parts.drill),
    drillDebriefs: joinParts(debriefs.drill),
    summary: summary === undefined ? '' : joinLines(summary),
  };
}

/**
 * Parses one of the HTML comments that divide lesson.md into sections. For example, the line `<!--
 * task: first -->` has the kind "task" and the value "first". The value is optional, as in `<!--
 * end -->`. If the line is not such a comment, the returned `kind` is undefined.
 */
function parseMarker(line: string): { kind?: string; value: string } {
  const trimmed = line.trim();
  if (trimmed.length < 7 || !trimmed.startsWith('<!--') || !trimmed.endsWith('-->'))
    return { value: '' };
  const inner = trimmed.slice(4, -3);
  const colon = inner.indexOf(':');
  const kind = (colon < 0 ? inner : inner.slice(0, colon)).trim();
  const value = colon < 0 ? '' : inner.slice(colon + 1).trim();
  return /^[a-z]+$/.test(kind) ? { kind, value } : { value: '' };
}

export const formatMarker = (kind: 'task' | 'drill', id: string): string =>
  kind === 'task' && id === CHALLENGE_ID ? '<!-- challenge -->' : `<!-- ${kind}: ${id} -->`;

const joinLines = ({ lines }: Part): string => lines.join('\n').trim();
