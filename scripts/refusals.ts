// Lists the checks of tasks and drills that have no recorded state in which they fail.
//
//   node scripts/refusals.ts [--add DIR] [--verbose] [COURSE [LESSON ...]]
//
// --add first stores the states that a run with HALAB_RECORD_DIR=DIR has recorded, and drops those
// that no check needs any more. --verbose also prints the refusal of every other check.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { isDeepStrictEqual, parseArgs } from 'node:util';
import { brotliCompressSync, constants } from 'node:zlib';
import { type CheckSpec, evaluateCheck } from '../src/checks/index.ts';
import { formatMessage } from '../src/checks/messages.ts';
import { createCourseStubLab } from '../src/course/load/course-topology.ts';
import { listBuiltInCourses } from '../src/course/model/courses.ts';
import { getRefusalPath } from '../src/trial/record-refusals.ts';
import { loadRefusals, type Refusal, replayRefusal } from '../test/fixtures/refusals.ts';

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { add: { type: 'string' }, verbose: { type: 'boolean' } },
});
const [selectedCourse, ...selectedLessons] = positionals;

function readRecording(course: string, check: CheckSpec): Refusal | undefined {
  const file = values.add && getRefusalPath(values.add, course, check);
  return file && existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
}

for (const course of selectedCourse === undefined ? listBuiltInCourses() : [selectedCourse]) {
  const { machines } = createCourseStubLab('test', course);
  const lessons = loadRefusals(course);
  for (const { lesson, file, stored, checks } of lessons) {
    if (selectedLessons.length > 0 && !selectedLessons.includes(lesson)) continue;
    const kept: Record<string, Refusal> = {};
    const lines: string[] = [];
    for (const { task, check, id } of checks) {
      // The stored state comes first, so that a file changes only when its lesson does.
      const refusal = [
        stored[id],
        readRecording(course, check),
        ...lessons.map((other) => other.stored[id]),
      ].find((candidate) => replayRefusal(check, candidate)?.status === 'failed');
      if (refusal === undefined) {
        const { expected } = evaluateCheck(check, { observedAt: 0, machines: {} }, machines);
        lines.push(`  missing: ${task}: ${formatMessage(expected, 'default')}`);
        continue;
      }
      kept[id] = refusal;
      const verdict = values.verbose && replayRefusal(check, refusal);
      if (verdict) lines.push(`  refused: ${task}: ${formatMessage(verdict, 'default')}`);
    }
    const count = `${Object.keys(kept).length} of ${checks.length}`;
    console.log([`${course}/${lesson}: ${count} checks have a failing state`, ...lines].join('\n'));
    if (values.add === undefined || isDeepStrictEqual(kept, stored)) continue;
    mkdirSync(dirname(file), { recursive: true });
    const params = { [constants.BROTLI_PARAM_QUALITY]: 9 };
    writeFileSync(file, brotliCompressSync(JSON.stringify(kept), { params }));
  }
}
