import { describe, expect, it } from 'vitest';
import { formatOutage, listProblems } from '../../../src/app/scenarios/reports/text.ts';
import {
  evaluateTrial,
  listLaterStepTimes,
  type Measurements,
} from '../../../src/app/scenarios/results.ts';
import { loadScenario, type Scenario } from '../../../src/course/scenario/load.ts';
import type { ScenarioTrial } from '../../../src/course/scenario/schema.ts';
import { parseSamples } from '../../../src/trial/client/samples.ts';
import { summarizeLog } from '../../../src/trial/client/view.ts';
import { formatSample } from '../../fixtures/client-log.ts';

/** Allows an outage of 20 s. */
const scenario = loadScenario('keepalived');

function down(...periods: [number, number][]) {
  const gaps = periods.map(([from, until]) => ({ from, until }));
  return {
    outages: gaps.map((gap) => ({
      ...gap,
      isOpen: false,
      failedRequests: 1,
      error: 'refused',
      explanation: null,
    })),
    connections: [{ name: 'new' as const, gaps }],
  };
}

/** The nodes "a" and "b" take turns. */
const active = (...periods: [number, number][]) => ({
  activity: periods.map(([from, until], index) => ({ node: index % 2 ? 'b' : 'a', from, until })),
});

const fault = (at: number) => ({ at, type: 'fault' as const, text: '' });

/** The service lacks the records 100, 101 and so on, of which it acknowledged one a second. */
function lose(count: number, inconsistencies: string[] = []) {
  const lost = Array.from({ length: count }, (_, at) => ({ record: 100 + at, at }));
  return { records: { lost, inconsistencies } };
}

const unreadable = { records: 'Cannot read back the records.' };

const failover: Measurements = {
  ...down([0, 4]),
  ...active([0, 0], [3, 100]),
  events: [fault(0), { at: 50, type: 'revert', text: '' }],
  ...{ seconds: 100, acknowledged: 300, requests: 200, failedRequests: 1, loadPerCore: 1 },
  ...{ ...lose(0), allowedStops: [], unjustifiedFencings: [], fenceRaces: [] },
  ...{ recoveryProblem: null, stepError: null, stalledNodes: [] },
};

function judge(change: Partial<Measurements>, id = 'pause-active', others: Partial<Scenario> = {}) {
  const trial = scenario.trials.find((candidate) => candidate.id === id) as ScenarioTrial;
  const run = { trial, round: 1, error: null, seconds: 1, inspectCommand: null };
  return evaluateTrial(
    { ...run, measurements: { ...failover, ...change } },
    { ...scenario, ...others },
  );
}

function evaluate(...args: Parameters<typeof judge>): string {
  const { status, findings } = judge(...args);
  return [status, ...findings.map(({ kind }) => kind)].join(' ');
}

it.each([
  [0, 'stopped'],
  [49.5, '40.5 s'],
])('shows an outage from %d s until after the revert at 50 s as "%s"', (from, text) => {
  expect(formatOutage({ ...failover, ...down([from, 90]) })).toBe(text);
});

it('shows an outage that lasted until a repair command as "stopped"', () => {
  const events = [fault(0), fault(130)];
  expect(formatOutage({ ...failover, ...down([0, 132]), events })).toBe('stopped');
});

it('counts a command during an outage as a later step, but not the fault that caused it', () => {
  expect(listLaterStepTimes({ from: 9.5, until: 132 }, [fault(10), fault(130)])).toEqual([130]);
});

const movedBack = active([0, 0], [3, 70], [71, 100]);

it.each<[string, Partial<Measurements>, string]>([
  ['a quick failover', {}, 'passed'],
  ['a slow failover', down([0, 21]), 'failed outage'],
  ['a service that flaps', down([0, 12], [20, 32]), 'failed outage'],
  ['a lost write', lose(1), 'failed lost-writes'],
  ['a split brain', active([0, 50], [3, 100]), 'failed two-active'],
  [
    'a node that resumes and yields',
    { ...active([0, 0], [3, 100], [50, 52]), ...down([0, 4], [50, 53]) },
    'passed',
  ],
  [
    'a restart after a split brain',
    { ...active([0, 0], [3, 70], [50, 72], [80, 100]), ...down([0, 4], [65, 82]) },
    'failed two-active',
  ],
  ['a failback without an outage', movedBack, 'passed'],
  ['a failback with an outage', { ...movedBack, ...down([0, 4], [65, 75]) }, 'failed failback'],
  [
    'a delayed outage after a failback',
    { ...movedBack, ...down([0, 4], [76, 80]) },
    'failed failback',
  ],
  [
    'a failback to a node that reports only after the outage',
    { ...active([0, 0], [3, 70], [86, 100]), ...down([0, 4], [70, 80]) },
    'failed failback',
  ],
  [
    'a move after a second fault',
    { ...movedBack, ...down([0, 15], [69, 84]), events: [fault(0), fault(70)] },
    'passed',
  ],
  ['a slow failover on a busy host', { ...down([0, 21]), loadPerCore: 3 }, 'inconclusive outage'],
  ['a lost write on a busy host', { ...lose(1), loadPerCore: 3 }, 'failed lost-writes'],
  ['a node that did not report', { stalledNodes: ['a'] }, 'inconclusive'],
  ['a record that is stored twice', lose(0, ['x']), 'failed inconsistent-data'],
  ['an unjustified fencing', { unjustifiedFencings: ['x'] }, 'failed fencing'],
  ['a race that the ideal device has decided', { fenceRaces: ['a and b'] }, 'failed fence-race'],
  ['unreadable records', unreadable, 'error'],
  ['a step that halab could not run', { stepError: { status: 'unknown', text: 'x' } }, 'error'],
  ['a failed command', { stepError: { status: 'failed', text: 'x' } }, 'failed'],
  [
    'a lost write before a failed step',
    { stepError: { status: 'unknown', text: 'x' }, ...lose(1) },
    'failed lost-writes',
  ],
])('evaluates %s', (_, change, expected) => {
  expect(evaluate(change)).toBe(expected);
});

it.each<[string, Partial<Measurements>, string]>([
  ['a stop', down([40, 80]), 'passed'],
  ['a stop that follows a short outage directly', down([30, 80]), 'passed'],
  ['a lost write', { ...down([40, 80]), ...lose(1) }, 'failed lost-writes'],
  ['a stop after the first fault', down([0, 80]), 'failed outage'],
  ['a stop after the recovery', down([40, 80], [95, 120]), 'failed outage'],
])('evaluates %s if only the second fault may stop the service', (_, change, expected) => {
  const steps = { events: [fault(0), fault(40)], allowedStops: [{ from: 39, until: 90 }] };
  expect(evaluate({ ...steps, ...change })).toBe(expected);
});

it('says which writes were lost, and when', () => {
  expect([1, 3].flatMap((count) => listProblems(judge(lose(count))))).toEqual([
    'lost-writes: The service lost 1 of 300 acknowledged writes: the record 100, acknowledged at 0 s.',
    'lost-writes: The service lost 3 of 300 acknowledged writes: records from 100 to 102, acknowledged between 0 s and 2 s.',
  ]);
});

describe('nodes that are active at once', () => {
  /** "b" is active all the time, and "a" joins it every 4 s. */
  const overlap = (count: number, seconds: number) => ({
    ...down(),
    activity: [
      { node: 'b', from: 0, until: 100 },
      ...Array.from({ length: count }, (_, index) => 4 * index + 1).map((from) => ({
        ...{ node: 'a', from, until: from + seconds },
      })),
    ],
  });

  it.each([
    [1, 3, 3, 'passed'],
    [20, 3, 3, 'failed two-active'],
    [20, 3, 60, 'passed'],
    [1, 1, 0, 'failed two-active'],
    [20, 0.3, 0, 'passed'],
  ])('evaluates %i overlaps of %d s with a limit of %d s', (count, seconds, limit, expected) => {
    const others = { expect: { ...scenario.expect, maxOverlapSeconds: limit } };
    expect(evaluate(overlap(count, seconds), 'pause-active', others)).toBe(expected);
  });

  it('reports the sum of the overlaps', () => {
    expect(listProblems(judge(overlap(20, 3)))).toEqual([
      'two-active: a and b were active at once for 60 s, but maxOverlapSeconds is 3.',
    ]);
  });

  it('accepts them in a partition of a service without data', () => {
    expect(evaluate(overlap(20, 3), 'partition-active')).toBe('passed');
  });

  it('accepts as many as the scenario names', () => {
    const others = { active: { command: 'true', count: 2 } };
    const { activity } = overlap(20, 3);
    const third = { activity: [...activity, { node: 'c', from: 0, until: 100 }] };
    expect(evaluate({ activity }, 'pause-active', others)).toBe('passed');
    expect(evaluate(third, 'pause-active', others)).toBe('failed two-active');
  });
});

it.each([
  [6, 'pause-active', 'failed outage'],
  [8, 'pause-active', 'failed failed-requests'],
  [20, 'control', 'failed failed-requests'],
  [100, 'control', 'passed'],
])('evaluates a failure of 1 in %i requests in the trial %s', (interval, id, expected) => {
  const log = Array.from({ length: 144 }, (_, index) =>
    formatSample(index / 2, index % interval !== 1, 0.5),
  );
  const client = { ...scenario.client, connections: ['new' as const] };
  const { outages } = summarizeLog({ samples: parseSamples(log.join('')), now: 72 }, client);
  const periods = outages.map(({ from, until }): [number, number] => [from, until]);
  expect(evaluate({ ...down(...periods), requests: 144 }, id)).toBe(expected);
});

it('does not count the failover after each step as a brief interruption', () => {
  const change = { ...down([0, 2], [40, 42], [80, 82]), events: [0, 40, 80].map(fault) };
  expect(evaluate({ ...change, requests: 10 })).toBe('passed');
});

it('allows only a short outage without a fault', () => {
  expect(evaluate(down([0, 6]), 'control')).toBe('failed outage');
});

it('applies a known limit only to its trials, its findings and its number of writes', () => {
  const limits: Scenario['limits'] = [
    {
      trials: ['pause-active'],
      findings: ['lost-writes', 'no-recovery'],
      maxLostWrites: 5,
      reason: 'x',
    },
  ];
  expect([
    evaluate(lose(5), 'pause-active', { limits }),
    evaluate(lose(6), 'pause-active', { limits }),
    evaluate(lose(5), 'pause-standby', { limits }),
    evaluate(down([0, 21]), 'pause-active', { limits }),
    evaluate({ ...unreadable, recoveryProblem: 'x' }, 'pause-active', { limits }),
  ]).toEqual([
    'known limit lost-writes',
    'failed lost-writes',
    'failed lost-writes',
    'failed outage',
    'error no-recovery',
  ]);
});

it('has no verdict if the records are unreadable after a stop that is a known limit', () => {
  const limits: Scenario['limits'] = [
    { trials: ['pause-active'], findings: ['outage', 'no-recovery'], reason: 'x' },
  ];
  const outages = down([0, 100]).outages.map((outage) => ({ ...outage, isOpen: true }));
  const change = { ...unreadable, outages, recoveryProblem: 'x' };
  const result = judge(change, 'pause-active', { limits });
  expect(result.status).toBe('error');
  expect(listProblems(result).at(-1)).toMatch(/^Writes may have been lost.*under "repair"/);
});

it.each<[boolean, string, Partial<Measurements>, string, boolean]>([
  [false, 'does not occur', {}, 'passed', true],
  [true, 'does not occur', {}, 'failed', true],
  [true, 'occurs', lose(1), 'known limit', false],
  [true, 'may have occurred', unreadable, 'error', false],
])('evaluates a limit with "required: %s" that %s', (required, _, change, status, isAbsent) => {
  const limits: Scenario['limits'] = [
    { trials: ['pause-active'], findings: ['lost-writes'], required, reason: 'x' },
  ];
  const result = judge(change, 'pause-active', { limits });
  const note = 'The known limit (lost-writes) did not occur.';
  expect([result.status, listProblems(result).includes(note)]).toEqual([status, isAbsent]);
});

describe('summarizeLog', () => {
  const send = (connection: string, seconds: number, isOk = (_: number) => true): string =>
    Array.from({ length: 2 * seconds }, (_, index) =>
      formatSample(index / 2, isOk(index), 0.5, connection),
    ).join('');
  const summarize = (log: string) =>
    summarizeLog({ samples: parseSamples(log), now: 30 }, scenario.client);

  it('reports a session that hangs while new connections work', () => {
    expect(summarize(send('new', 30) + send('long-lived', 10))).toMatchObject({
      outages: [{ from: 10, until: 30, isOpen: true }],
      servedSeconds: 0,
    });
  });

  it('reports one outage if every second request fails', () => {
    expect(
      summarize(send('new', 30, (index) => index % 2 === 1) + send('long-lived', 30)).outages,
    ).toMatchObject([{ from: 0, until: 29.5 }]);
  });
});

it('says if no other node has taken over during a long outage', () => {
  const describeOutage = (change: Partial<Measurements>) =>
    listProblems(judge({ ...down([0, 51]), ...change }))[0];
  expect(describeOutage(active([0, 100]))).toContain(
    'They still failed when halab ended the step. Only a was ever active.',
  );
  expect(describeOutage({})).not.toContain('ever active');
});
