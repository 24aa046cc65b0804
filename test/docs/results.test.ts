import { describe, expect, it } from 'vitest';
import { formatResults } from '../../scripts/docs/results.ts';
import { replaceSections } from '../../scripts/docs/sections.ts';
import { formatSurvival } from '../../scripts/docs/survival.ts';
import type { Attempt } from '../../scripts/verify/records.ts';

describe('formatResults', () => {
  const ids = ['lesson:a/one@laptop', 'lesson:a/two@laptop', 'lesson:a/one@emulated'];
  const jobs = [...ids, 'test:demo@emulated'].map((id) => ({ id, hash: 'new' }));
  const createAttempt = (id: string, hash: string, failure: string | null): Attempt => ({
    ...{ id, hash, failure, commit: 'abc', speed: 'laptop', tool: 'pcs', seconds: 1 },
    endedAt: '2027-01-04T10:00:00.000Z',
  });

  it('counts only the passes with the current content, and names the failures', () => {
    const attempts = [
      createAttempt('lesson:a/one@laptop', 'new', null),
      createAttempt('lesson:a/two@laptop', 'new', 'It broke.'),
      createAttempt('test:demo@emulated', 'old', null),
    ];
    expect(formatResults(jobs, attempts).split('\n').filter(Boolean)).toEqual([
      '1 of 4 jobs have a record of a pass with their current content.',
      '| What | Laptop speed | Emulated | Last record |',
      '| --- | --- | --- | --- |',
      '| Lessons of `a` | 1 of 2 | 0 of 1 | 2027-01-04 |',
      '| The test `demo` | - | 0 of 1 | none |',
      'These jobs have failed:',
      '- `lesson:a/two@laptop`',
    ]);
  });
});

describe('formatSurvival', () => {
  it('tells a result from a trial that has not run and one that does not apply', () => {
    const [control, freeze] = [{ id: 'control' }, { id: 'freeze' }];
    const limits = [{ trials: ['freeze'], reason: 'Nothing monitors it.' }];
    const scenarios = [
      { name: 'a', title: 'A', trials: [control], limits: [] },
      { name: 'b', title: 'B', trials: [control, freeze], limits },
    ];
    const summaries: Record<string, string> = { 'a/control': 'none', 'b/freeze': 'failed: outage' };
    const text = formatSurvival(scenarios, (scenario, trial) => summaries[`${scenario}/${trial}`]);
    expect(text).toContain('| control | none | not run |\n| freeze | - | **failed:** outage |\n');
    expect(text).toContain('- **b:** B.\n  - Known limit in freeze: Nothing monitors it.');
  });
});

describe('replaceSections', () => {
  const createPage = (a: string, b: string) =>
    `Intro\n<!-- generated: a -->\n${a}<!-- end -->\nText\n<!-- generated: b -->\n${b}<!-- end -->\n`;

  it('replaces only the named sections', () => {
    expect(replaceSections(createPage('old\n', 'kept\n'), { a: '$& new' })).toBe(
      createPage('\n$& new\n\n', 'kept\n'),
    );
  });

  it('rejects a page without the section', () => {
    expect(() => replaceSections(createPage('', ''), { c: '' })).toThrow('section "c"');
  });
});
