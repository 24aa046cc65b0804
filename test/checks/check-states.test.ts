import { describe, expect, it } from 'vitest';
import { evaluateCheck } from '../../src/checks/index.ts';
import { formatVerdict } from '../../src/checks/verdict.ts';
import { createCourseStubLab } from '../../src/course/load/course-topology.ts';
import {
  CHECK_STATE_COURSES,
  getCheckFixtures,
  readCheckStates,
} from '../fixtures/check-states.ts';
import { recordedState } from '../fixtures/load.ts';

describe.each(CHECK_STATE_COURSES)('checks in a lab of the course %s', (course) => {
  const { machines } = createCourseStubLab('test', course);
  const cases = readCheckStates(course).states.flatMap(({ name, expect: pairs }) =>
    pairs.map(([code, check]) => {
      const state = recordedState(name, getCheckFixtures(course));
      return {
        name,
        code,
        verdict: formatVerdict(evaluateCheck(check, state, machines), 'default'),
      };
    }),
  );

  it.each(cases)('reports $code in the state $name', ({ code, verdict }) => {
    expect(verdict).toMatchObject({ code, status: code.endsWith('.ok') ? 'passed' : 'failed' });
  });

  it('explains each verdict', async () => {
    const lines = cases.map(
      ({ name, verdict }) =>
        `${name}: ${verdict.expectation}\n  ${verdict.status}: ${verdict.evidence}\n`,
    );
    await expect(lines.join('')).toMatchFileSnapshot(`golden/${course}.txt`);
  });
});
