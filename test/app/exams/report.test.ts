import { expect, it } from 'vitest';
import type { CriterionResult, ExamAttempt } from '../../../src/app/attempts/exam-attempt.ts';
import { buildExamReport } from '../../../src/app/exams/report.ts';
import { renderReportPage } from '../../../src/app/exams/report-page.ts';
import { renderExamReport } from '../../../src/cli/terminal/render/exam.ts';
import { detectStyle } from '../../../src/cli/terminal/style.ts';

const lessons = [{ id: 'fencing', title: 'Fencing', takeaways: ['Test the device.'] }];
const passed: CriterionResult = { status: 'passed', evidence: '' };

/** Scores a one-hour exam with the criteria "large" (699 points) and "small" (301 points). */
function score(results: Record<string, CriterionResult>, stoppedAt = '10:30:00') {
  const criteria = [
    { id: 'large', description: 'The large one.', points: 699 },
    { id: 'small', description: 'The small one.', points: 301 },
  ];
  const part = {
    incident: null,
    startedAt: '2026-01-01T10:00:00Z',
    stoppedAt: `2026-01-01T${stoppedAt}Z`,
    results,
    objectives: [{ title: 'Fence the nodes', lesson: 'fencing', criteria }],
  };
  const attempt: ExamAttempt = {
    ...{ course: 'shop', exam: 'short', seed: 7, title: 'An exam', minutes: 60, passPercent: 70 },
    parts: [part],
    endedAt: '2026-01-01T12:00:00Z',
  };
  const report = buildExamReport(attempt, lessons);
  if (report === null) throw new Error('A finished exam has no report.');
  return report;
}

it('does not round a score up to the pass mark', () => {
  expect(score({ large: passed })).toMatchObject({ percent: 69, outcome: 'failed' });
});

it('gives no points for a criterion that could not be checked, and says so', () => {
  const { objectives } = score({ large: { status: 'unknown', evidence: 'node2 is off.' } });
  expect(objectives[0]?.criteria[0]).toMatchObject({
    points: 0,
    explanation: 'This could not be checked. node2 is off.',
  });
});

it.each([
  ['11:02:00', 'passed'],
  ['11:02:01', 'over-time'],
])('rates a perfect submission at %s as %s', (stoppedAt, outcome) => {
  expect(score({ large: passed, small: passed }, stoppedAt)).toMatchObject({ outcome, review: [] });
});

it('ignores a clock that was set back', () => {
  expect(score({}, '09:00:00').usedSeconds).toBe(0);
});

it('names the lesson of a missed objective in the terminal', () => {
  const text = renderExamReport(score({ large: passed }), detectStyle(process.stdout));
  expect(text).toContain('0/301 The small one.');
  expect(text).toMatch(/Review the lesson "Fencing": .*learn fencing/);
});

it('links a missed objective to its lesson on the page, and escapes what a VM printed', () => {
  const page = renderReportPage(score({ large: { status: 'failed', evidence: '<script>' } }));
  expect(page).toContain('<a href="#fencing">Fencing</a>');
  expect(page).toMatch(/<section id="fencing">.*Test the device/s);
  expect(page).toContain('&lt;script&gt;');
  expect(page).not.toMatch(/<script|false|undefined/);
});

it('is undecided only if the unchecked points could reach the pass mark', () => {
  const unknown = { status: 'unknown', evidence: '' } as const;
  expect(score({ large: passed, small: unknown })).toMatchObject({
    outcome: 'undecided',
    review: [],
  });
  expect(score({ small: unknown }).outcome).toBe('failed');
});
