import { machineMemory } from '../lab/layout.ts';
import { type CheckSpec, kindOf } from './checks/index.ts';
import { forMachines } from './for-lab.ts';
import type { Lesson, LessonFile } from './lesson.ts';
import { withoutCommands } from './printed.ts';
import type { ReportProblem } from './problem.ts';
import { didYouMean } from './suggest.ts';
import type { YamlFile } from './yaml-file.ts';

// The mistakes in a course that its schema does not see: what one part says of another.

/** A field of unsound data; undefined when there is none. */
export const fieldOf = (data: unknown, key: string): unknown =>
  typeof data === 'object' && data !== null ? (data as Record<string, unknown>)[key] : undefined;

/** The entries of a list in unsound data; those that are no strings are "". */
export function stringsIn(data: unknown, key: string): string[] {
  const list = fieldOf(data, key);
  return Array.isArray(list) ? list.map((entry) => (typeof entry === 'string' ? entry : '')) : [];
}

/** The ids in a list of unsound data; "" for an entry without one. */
export function idsIn(data: unknown, key: string): string[] {
  const list = fieldOf(data, key);
  if (!Array.isArray(list)) return [];
  return list.map((entry) => {
    const id = fieldOf(entry, 'id');
    return typeof id === 'string' ? id : '';
  });
}

/** What `halab course new` and `halab lesson new` left for the author to fill in. */
export function reportUnfinished(text: string, report: ReportProblem): void {
  const line = text.split('\n').findIndex((one) => /\bTODO\b/.test(one));
  if (line >= 0) report('here is still something to fill in; expected no TODO', line + 1);
}

export function reportId(yaml: YamlFile, name: string): void {
  const id = fieldOf(yaml.data, 'id');
  if (typeof id === 'string' && id !== name) {
    yaml.report(
      ['id'],
      `found the id "${id}" in the folder "${name}"; expected them to be the same`,
    );
  }
}

/** A lesson requires earlier ones alone, so that no lessons can wait for each other. */
export function reportRequires(yaml: YamlFile, name: string, all: readonly string[]): void {
  for (const [index, required] of stringsIn(yaml.data, 'requires').entries()) {
    const path = ['requires', index];
    if (required === name) {
      yaml.report(path, 'the lesson requires itself, so it would never open');
    } else if (!all.includes(required)) {
      yaml.report(path, `the course has no lesson "${required}"${didYouMean(required, all)}`);
    } else if (all.indexOf(required) > all.indexOf(name)) {
      yaml.report(
        path,
        `"${required}" comes after this lesson in course.yaml; expected an earlier one`,
      );
    }
  }
}

/**
 * One that begins as another does needs an earlier one that begins with something. `before`: all lessons before this one; `sound`: those
 * of them that are read. What is wrong in another is told there.
 */
export function reportStart(
  yaml: YamlFile,
  { start }: LessonFile,
  before: readonly string[],
  sound: readonly Lesson[],
): void {
  if (start?.as === undefined) return;
  const model = sound.find(({ id }) => id === start.as);
  const isUnsound = model === undefined && before.includes(start.as);
  if (isUnsound || (model?.start ?? null) !== null) return;
  yaml.report(['start', 'as'], `no earlier lesson "${start.as}" begins with anything`);
}

/** A lesson for two machines would never open in a lab of two if it required one for three; and so it is with memory. */
export function reportTooLarge(yaml: YamlFile, lessons: readonly Lesson[]): void {
  for (const { id, machines, memory = machineMemory.small, requires } of lessons) {
    const required = lessons.filter((other) => requires.includes(other.id));
    const larger = required.find((other) => other.machines > machines);
    if (larger !== undefined)
      yaml.report(
        ['lessons'],
        `"${id}" is for labs of ${machines} machines, but requires "${larger.id}", which needs ${larger.machines}`,
      );
    const roomier = required.find((other) => (other.memory ?? 0) > memory);
    if (roomier !== undefined)
      yaml.report(
        ['lessons'],
        `"${id}" is for machines of ${memory} MiB, but requires "${roomier.id}", which needs ${roomier.memory}`,
      );
  }
}

export function reportTwins(yaml: YamlFile, key: string): void {
  const ids = idsIn(yaml.data, key);
  for (const [index, id] of ids.entries()) {
    if (id !== '' && ids.indexOf(id) !== index) {
      yaml.report([key, index, 'id'], `the id "${id}" is used twice in ${key}`);
    }
  }
}

/** The last hint is typed as it stands, by tired people and by the smoke. A marker that cuts out no section would be shown. */
export function reportHints(yaml: YamlFile, { tasks }: LessonFile): void {
  for (const [index, { hints }] of tasks.entries()) {
    for (const [at, hint] of hints.entries()) {
      const left = /^<!--.*/m.exec(forMachines(hint, 3));
      if (left !== null)
        yaml.report(
          ['tasks', index, 'hints', at],
          `"${left[0]}" would be shown; expected sections from <!-- machines: 2 --> or 3 to <!-- end -->, each on a line of its own`,
        );
    }
    const missing = withoutCommands(hints.at(-1) ?? '');
    if (missing.length === 0) continue;
    yaml.report(
      ['tasks', index, 'hints', hints.length - 1],
      `the last hint has no commands for ${missing.join(' and ')}; expected a code block with prompts such as node1$`,
    );
  }
}

/** Reports what cannot be in a lab as small as the lesson says it may be. */
export function reportMachines(yaml: YamlFile, file: LessonFile, count: number): void {
  const advice = 'add machines: 3 to the check, or to the lesson';
  const look = (path: (string | number)[], checks: readonly CheckSpec[]): void => {
    for (const [index, check] of checks.entries()) {
      if (file.machines === 3 || check.machines === 3) continue;
      const kind = kindOf(check);
      const spec = check[kind];
      const on = fieldOf(spec, 'on');
      if (on === 'storage' || (Array.isArray(on) && on.includes('storage'))) {
        yaml.report(
          [...path, index, kind, 'on'],
          `a lab of two machines has no storage: ${advice}`,
        );
      }
      if (count === 2 && fieldOf(spec, 'ip') === '') {
        yaml.report(
          [...path, index, kind, 'ip'],
          `{{storage_ip}} is empty in a lab of two machines: ${advice}`,
        );
      }
    }
    if (
      file.machines === 2 &&
      checks.length > 0 &&
      checks.every(({ machines }) => machines === 3)
    ) {
      yaml.report(path, 'in a lab of two machines none of these checks is left');
    }
  };
  look(['entry'], file.entry);
  for (const [index, task] of file.tasks.entries()) look(['tasks', index, 'checks'], task.checks);
  for (const [index, drill] of file.drills.entries()) {
    look(['drills', index, 'then'], drill.then);
    look(['drills', index, 'never'], drill.never ?? []);
    look(['drills', index, 'after'], drill.after);
    for (const key of ['power-off', 'on'] as const) {
      if (file.machines === 2 && drill.fault[key] === 'storage') {
        yaml.report(['drills', index, 'fault', key], 'a lab of two machines has no storage');
      }
    }
  }
}
