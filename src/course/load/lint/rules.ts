import { getCheckKind, isExpensiveCheck } from '../../../checks/index.ts';
import { machineMemoryMiB, type Topology } from '../../../lab/state/topology.ts';
import { CHALLENGE_ID } from '../../model/challenge.ts';
import { validateMachineCount } from '../../model/lab-sizes.ts';
import {
  type Lesson,
  type LessonFile,
  type LessonText,
  listCheckLists,
  listTaskEntries,
  type Part,
} from '../../model/lesson.ts';
import { formatSuggestion } from '../../model/suggest.ts';
import { findMarkerErrors } from '../../text/code-blocks.ts';
import { findFlavoursWithoutCommands } from '../../text/extract-commands.ts';
import { selectFlavour } from '../../text/layers.ts';
import { extractSolutionText } from '../../text/solution-sections.ts';
import type { ReportProblem } from '../../yaml/diagnostic.ts';
import type { YamlFile } from '../../yaml/yaml-file.ts';
import { selectSections } from '../resolve-lesson.ts';

// Lint rules that the schema cannot express, mostly references from one part of a course to
// another.

/**
 * Returns `data[key]` from parsed YAML that has not been validated yet, or undefined if `data` is
 * not an object.
 */
export const getField = (data: unknown, key: string): unknown =>
  typeof data === 'object' && data !== null ? (data as Record<string, unknown>)[key] : undefined;

/**
 * Returns the list `data[key]` from parsed YAML that has not been validated yet, or [] if it is not
 * a list. Entries that are not strings become "", so that indexes still match the file.
 */
export function getStrings(data: unknown, key: string): string[] {
  const list = getField(data, key);
  return Array.isArray(list) ? list.map((entry) => (typeof entry === 'string' ? entry : '')) : [];
}

/**
 * Returns the `id` of each entry in the list `data[key]`, from parsed YAML that has not been
 * validated yet. An entry without an id gives "".
 */
export function getIds(data: unknown, key: string): string[] {
  const list = getField(data, key);
  if (!Array.isArray(list)) return [];
  return list.map((entry) => {
    const id = getField(entry, 'id');
    return typeof id === 'string' ? id : '';
  });
}

/**
 * Reports a lint error at the first "TODO" in a course file. The commands `halab course new` and
 * `halab lesson new` generate files with TODO placeholders, which the author must replace.
 */
export function reportPlaceholders(text: string, report: ReportProblem): void {
  const line = text.split('\n').findIndex((content) => /\bTODO\b/.test(content));
  if (line >= 0) report('found a TODO placeholder; replace it with your own text', line + 1);
}

/**
 * Reports a lint error if the `id` in lesson.yaml differs from the name of the lesson's directory.
 */
export function reportIdMismatch(yaml: YamlFile, name: string): void {
  const id = getField(yaml.data, 'id');
  if (typeof id === 'string' && id !== name) {
    yaml.report(['id'], `the id "${id}" does not match the directory name "${name}"`);
  }
}

/**
 * Reports invalid entries in a lesson's list of prerequisites (the `requires` key of lesson.yaml).
 * Each entry must name an earlier lesson of the course. This rule prevents circular dependencies.
 */
export function reportInvalidRequires(
  yaml: YamlFile,
  name: string,
  lessonIds: readonly string[],
): void {
  for (const [index, required] of getStrings(yaml.data, 'requires').entries()) {
    const path = ['requires', index];
    if (required === name) {
      yaml.report(path, 'the lesson requires itself, so it would never unlock');
    } else if (!lessonIds.includes(required)) {
      yaml.report(
        path,
        `the course has no lesson "${required}"${formatSuggestion(required, lessonIds)}`,
      );
    } else if (lessonIds.indexOf(required) > lessonIds.indexOf(name)) {
      yaml.report(
        path,
        `"${required}" comes after this lesson in course.yaml; expected an earlier lesson`,
      );
    }
  }
}

/**
 * Validates the `start.extends` key of lesson.yaml, which names a base lesson to inherit setup
 * scripts from. Reports an error unless the base lesson comes earlier in the course and has setup
 * scripts. Reports nothing if the base lesson failed to load, because its errors are reported
 * separately.
 * @param earlierIds The ids of all lessons before this one.
 * @param validLessons The earlier lessons that loaded without problems.
 */
export function reportInvalidStart(
  yaml: YamlFile,
  { start }: LessonFile,
  earlierIds: readonly string[],
  validLessons: readonly Lesson[],
): void {
  if (start?.extends === undefined) return;
  const base = validLessons.find(({ id }) => id === start.extends);
  const isBaseInvalid = base === undefined && earlierIds.includes(start.extends);
  if (isBaseInvalid || (base?.start ?? null) !== null) return;
  yaml.report(
    ['start', 'extends'],
    `cannot extend the lesson "${start.extends}": it must come earlier in the course and have a "start" section`,
  );
}

/**
 * Reports a lint error if a lesson requires an earlier lesson that needs more VMs or more memory. A
 * learner with a small lab could never finish the earlier lesson, so the later lesson would stay
 * locked.
 */
export function reportLargerPrerequisites(yaml: YamlFile, lessons: readonly Lesson[]): void {
  for (const { id, machines, memory = machineMemoryMiB.small, requires } of lessons) {
    const required = lessons.filter((other) => requires.includes(other.id));
    const needsMoreMachines = required.find((other) => other.machines > machines);
    if (needsMoreMachines !== undefined)
      yaml.report(
        ['lessons'],
        `a prerequisite must not need more VMs than its lesson: the lesson "${id}" needs only ${machines} VMs, but its prerequisite "${needsMoreMachines.id}" needs ${needsMoreMachines.machines}`,
      );
    const needsMoreMemory = required.find((other) => (other.memory ?? 0) > memory);
    if (needsMoreMemory !== undefined)
      yaml.report(
        ['lessons'],
        `a prerequisite must not need more memory than its lesson: the lesson "${id}" needs only ${memory} MiB per VM, but its prerequisite "${needsMoreMemory.id}" needs ${needsMoreMemory.memory} MiB`,
      );
  }
}

/**
 * Reports duplicate ids in one list of lesson.yaml.
 * @param key The name of the list, such as "tasks".
 */
export function reportDuplicateIds(yaml: YamlFile, key: string): void {
  const ids = getIds(yaml.data, key);
  for (const [index, id] of ids.entries()) {
    if (id !== '' && ids.indexOf(id) !== index) {
      yaml.report(
        [key, index, 'id'],
        `the id "${id}" is used twice in ${key}, but ids must be unique`,
      );
    }
  }
}

/**
 * Lints the Markdown hints of every task in a lesson. It is an error if a code block has an invalid
 * option (such as `on=nowhere`), or if a `<!-- … -->` directive is invalid.
 */
export function reportInvalidHints(yaml: YamlFile, file: LessonFile, topology: Topology): void {
  for (const { path, task } of listTaskEntries(file)) {
    const { hints } = task;
    for (const [hintIndex, hint] of hints.entries()) {
      for (const { message } of findMarkerErrors(hint, topology))
        yaml.report([...path, 'hints', hintIndex], message);
      for (const [, count = ''] of hint.matchAll(/^<!-- machines: (\d) -->$/gm)) {
        const error = validateMachineCount(count, topology);
        if (error !== null) yaml.report([...path, 'hints', hintIndex], error);
      }
      const strayMarker = /^<!--.*/m.exec(
        selectFlavour(selectSections(hint, topology.machines.length), null),
      );
      if (strayMarker !== null)
        yaml.report(
          [...path, 'hints', hintIndex],
          `"${strayMarker[0]}" is not a valid section marker and would be displayed; expected <!-- machines: N -->, <!-- pcs --> or <!-- crmsh -->, then <!-- end -->, each on its own line`,
        );
    }
  }
}

/** Reports each task whose text does not have the commands that solve it, for both tools. */
export function reportMissingCommands(yaml: YamlFile, file: LessonFile, text: LessonText): void {
  for (const { path, task } of listTaskEntries(file)) {
    const commands = extractSolutionText(text.tasks['id' in task ? task.id : CHALLENGE_ID] ?? '');
    const missing = findFlavoursWithoutCommands(commands);
    if (missing.length > 0)
      yaml.report(
        path,
        `the task has no commands for ${missing.join(' and ')}; expected a code block with shell prompts in an <!-- example --> or <!-- solution --> section of lesson.md`,
      );
  }
}

/**
 * Reports expensive checks, such as `failover`, in places where halab cannot evaluate them. They
 * run after the other checks of a task, so they need a task that has other checks.
 */
export function reportMisplacedExpensiveChecks(yaml: YamlFile, file: LessonFile): void {
  for (const { path, checks } of listCheckLists(file)) {
    const isTask = path[0] === 'tasks' || path[0] === 'challenge';
    if (isTask && !checks.every(isExpensiveCheck)) continue;
    for (const [index, check] of checks.entries()) {
      if (!isExpensiveCheck(check)) continue;
      yaml.report(
        [...path, index],
        `the check "${getCheckKind(check)}" can only be used in a task that also has checks of other kinds`,
      );
    }
  }
}

/** Reports each entry of `coldStart.tasks`, and each `follows`, that names no task of the lesson. */
export function reportUnknownTasks(yaml: YamlFile, { tasks, drills, coldStart }: LessonFile): void {
  const ids = tasks.map(({ id }) => id);
  const references = [
    ...(coldStart?.tasks ?? []).map((id, index) => ({ id, path: ['coldStart', 'tasks', index] })),
    ...drills.map(({ follows }, index) => ({ id: follows, path: ['drills', index, 'follows'] })),
  ];
  for (const { id, path } of references)
    if (id !== undefined && !ids.includes(id))
      yaml.report(path, `the lesson has no task "${id}"${formatSuggestion(id, ids)}`);
}

/** Reports each part of a course that does not start at a lesson after the previous part's start. */
export function reportInvalidParts(yaml: YamlFile, parts: readonly Part[], ids: string[]): void {
  const starts = parts.map(({ from }) => ids.indexOf(from));
  for (const [index, start] of starts.entries()) {
    const previous = starts[index - 1];
    if (previous === undefined ? start === 0 : start > previous) continue;
    const expected =
      index === 0 ? 'the first lesson' : 'a lesson after the start of the previous part';
    yaml.report(['parts', index, 'from'], `found "${parts[index]?.from}"; expected ${expected}`);
  }
}
