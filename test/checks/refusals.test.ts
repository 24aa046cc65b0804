import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { type CheckSpec, getCheckKind } from '../../src/checks/index.ts';
import { listBuiltInCourses } from '../../src/course/model/courses.ts';
import { createStubLab } from '../../src/lab/state/lab.ts';
import { getRefusalPath, recordRefusals } from '../../src/trial/record-refusals.ts';
import { recordedRaw } from '../fixtures/load.ts';
import { loadRefusals, replayRefusal } from '../fixtures/refusals.ts';
import { sampleCases } from '../support/sample.ts';

const recordedLessons = listBuiltInCourses()
  .flatMap((course) => loadRefusals(course).map((entry) => ({ course, ...entry })))
  .filter(({ stored }) => Object.keys(stored).length > 0);

it.each(recordedLessons)(
  'still refuses the recorded states of $course $lesson',
  ({ checks, stored }) => {
    const recorded = checks.filter(({ id }) => id in stored);
    const verdicts = sampleCases(recorded, ({ check }) => getCheckKind(check)).flatMap(
      ({ check, id }) => replayRefusal(check, stored[id]) ?? [],
    );
    expect(verdicts, 'All states of this lesson are outdated. Record them again.').not.toEqual([]);
    expect(verdicts.filter(({ status }) => status !== 'failed')).toEqual([]);
  },
);

it('records a poll only for the checks that fail in it', () => {
  const dir = mkdtempSync(join(tmpdir(), 'halab-refusals-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  vi.stubEnv('HALAB_RECORD_DIR', dir);
  const failing: CheckSpec = { standby: { nodes: 'one' } };
  const unknown: CheckSpec = { command: { description: 'New', run: 'true', on: 'node1', exit: 0 } };
  recordRefusals(
    createStubLab('test'),
    [failing, unknown, { standby: { nodes: 'none' } }],
    recordedRaw('vip-started'),
  );
  expect(readdirSync(dir)).toHaveLength(1);
  const refusal = JSON.parse(readFileSync(getRefusalPath(dir, 'pacemaker', failing), 'utf8'));
  expect(replayRefusal(failing, refusal)?.code).toBe('standby.wrong-nodes');
  expect(replayRefusal(unknown, refusal)).toBeNull();
});
