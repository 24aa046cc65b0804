import { describe, expect, it } from 'vitest';
import { formatOutage } from '../../../src/app/scenarios/reports/text.ts';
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
    outages: gaps.map((gap) => ({ ...gap, isOpen: false, error: '', explanation: null })),
    connections: [{ name: 'new' as const, gaps }],
  };
}

/** The nodes "a" and "b" take turns. */
const active = (...periods: [number, number][]) => ({
  activity: periods.map(([from, until], index) => ({ node: index % 2 ? 'b' : 'a', from, until })),
});

const fault = (at: number) => ({ at, type: 'fault' as const, text: '' });

const failover: Measurements = {
  ...down([0, 4]),
  ...active([0, 0], [3, 100]),
  events: [fault(0), { at: 50, type: 'revert', text: '' }],
  ...{ seconds: 100, acknowledged: 300, lostWrites: 0, loadPerCore: 1 },
  ...{ recoveryProblem: null, stepError: null, stalledNodes: [] },
};

function evaluate(
  change: Partial<Measurements>,
  id = 'pause-active',
  limits: Scenario['limits'] = [],
): string {
  const trial = scenario.trials.find((candidate) => candidate.id === id) as ScenarioTrial;
  const run = { trial, round: 1, error: null, seconds: 1, inspectCommand: null };
  const { status, findings } = evaluateTrial(
    { ...run, measurements: { ...failover, ...change } },
    { ...scenario, limits },
  );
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
  ['a lost write', { lostWrites: 1 }, 'failed lost-writes'],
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
  ['a lost write on a busy host', { lostWrites: 1, loadPerCore: 3 }, 'failed lost-writes'],
  ['a node that did not report', { stalledNodes: ['a'] }, 'inconclusive'],
  ['unreadable records', { lostWrites: 'unknown' }, 'error'],
  ['a step that halab could not run', { stepError: { status: 'unknown', text: 'x' } }, 'error'],
  ['a failed command', { stepError: { status: 'failed', text: 'x' } }, 'failed'],
  [
    'a lost write before a failed step',
    { stepError: { status: 'unknown', text: 'x' }, lostWrites: 1 },
    'failed lost-writes',
  ],
])('evaluates %s', (_, change, expected) => {
  expect(evaluate(change)).toBe(expected);
});

it('accepts a stop during a double fault, but no lost write', () => {
  expect(evaluate(down([0, 80]), 'power-failure')).toBe('passed');
  expect(evaluate({ ...down([0, 80]), lostWrites: 1 }, 'power-failure')).toBe('failed lost-writes');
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
    evaluate({ lostWrites: 5 }, 'pause-active', limits),
    evaluate({ lostWrites: 6 }, 'pause-active', limits),
    evaluate({ lostWrites: 5 }, 'pause-standby', limits),
    evaluate(down([0, 21]), 'pause-active', limits),
    evaluate({ lostWrites: 'unknown', recoveryProblem: 'x' }, 'pause-active', limits),
  ]).toEqual([
    'known limit lost-writes',
    'failed lost-writes',
    'failed lost-writes',
    'failed outage',
    'error no-recovery',
  ]);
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
