import { expect, it } from 'vitest';
import { mergeResults } from '../../../src/app/exams/grade.ts';

const passed = { status: 'passed', evidence: '' } as const;
const failed = { status: 'failed', evidence: 'The service is down.' } as const;
const unknown = { status: 'unknown', evidence: 'node1 did not answer.' } as const;

it('lets a later grading decide only what was unknown', () => {
  expect(
    mergeResults({ a: passed, b: failed, c: unknown }, { a: unknown, b: passed, c: passed }),
  ).toEqual({ a: passed, b: failed, c: passed });
});

it('keeps a criterion unknown if the later grading did not reach it', () => {
  const earlier = { repair: passed, failover: unknown };
  expect(mergeResults(earlier, { repair: failed })).toEqual(earlier);
});

it('discards an earlier grading that decided nothing', () => {
  const later = { repair: failed };
  expect(mergeResults({ repair: unknown, failover: unknown }, later)).toEqual(later);
});
