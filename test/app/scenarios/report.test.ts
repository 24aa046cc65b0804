import { expect, it } from 'vitest';
import { formatJunit } from '../../../src/app/scenarios/reports/junit.ts';
import {
  addResult,
  describeHardware,
  formatInspectCommand,
  getExitCode,
  type Report,
  startReport,
} from '../../../src/app/scenarios/reports/report.ts';
import { formatRow, summarizeTrials } from '../../../src/app/scenarios/reports/text.ts';
import { evaluateTrial, type Measurements } from '../../../src/app/scenarios/results.ts';
import { loadScenario } from '../../../src/course/scenario/load.ts';

const scenario = loadScenario('keepalived');

const flawless: Measurements = {
  ...{ seconds: 60, requests: 200, failedRequests: 5, acknowledged: 195, loadPerCore: 1 },
  ...{ events: [], allowedStops: [], outages: [], connections: [], activity: [] },
  ...{ records: null, unjustifiedFencings: [], fenceRaces: [], stalledNodes: [] },
  ...{ recoveryProblem: null, stepError: null },
};
const outcomes = {
  passed: flawless,
  failed: { ...flawless, records: { lost: [{ record: 1, at: 1 }], inconsistencies: [] } },
  inconclusive: { ...flawless, recoveryProblem: 'It is down.', loadPerCore: 2 },
  error: null,
};
type Outcome = keyof typeof outcomes;

/** Runs a command with the trial "control". It is interrupted after the given runs. */
function run(
  previous: Report | null,
  statuses: readonly Outcome[],
  { repeat = statuses.length, labName = 'scenario', rebuild = false } = {},
): Report {
  const request = { trials: scenario.trials.slice(0, 1), conditions: '', command: 'halab' };
  const report = startReport(scenario, { ...request, repeat, labName, rebuild }, previous);
  return report.pending.slice(0, statuses.length).reduce((earlier, pending, index) => {
    const status = statuses[index] as Outcome;
    const inspectCommand =
      status === 'failed' ? formatInspectCommand(labName, pending.trial) : null;
    const result = { measurements: outcomes[status], error: null, seconds: 1, inspectCommand };
    return addResult(earlier, evaluateTrial({ ...pending, ...result }, scenario));
  }, report);
}

it.each<[Outcome[], string, number]>([
  [['failed', 'passed'], 'failed in 1 of 2', 1],
  [['passed', 'failed', 'passed'], 'failed in 1 of 3', 1],
  [['passed', 'passed'], 'passed in 2 of 2', 0],
  [['passed', 'error'], 'error in 1 of 2', 3],
  [['error', 'passed'], 'passed', 0],
  [['inconclusive', 'passed'], 'inconclusive in 1 of 2', 3],
])('sums up the commands %j as "%s"', (statuses, verdict, exitCode) => {
  const report = statuses.reduce<Report>(
    (earlier, status) => run(earlier, [status]),
    run(null, []),
  );
  expect(summarizeTrials(report)).toMatchObject([{ verdict }]);
  expect(getExitCode(report)).toBe(exitCode);
});

it('shows the share of failed requests and the lost writes of the worst run', () => {
  expect(summarizeTrials(run(null, ['passed', 'failed'])).map(formatRow)).toEqual([
    ['control', 'failed in 1 of 2', 'none', '2.5%', '1 of 195'],
  ]);
});

it('continues an interrupted repeat with the runs that have no result', () => {
  const interrupted = run(run(null, ['failed']), ['error', 'passed'], { repeat: 3 });
  const { pending, results } = run(interrupted, [], { repeat: 3 });
  expect(pending.map(({ round }) => round)).toEqual([2, 4]);
  expect(results.map(({ round, status }) => `${round} ${status}`)).toEqual([
    '1 failed',
    '3 passed',
  ]);
});

it.each([
  ['repeat', 'halab --lab scenario checkpoint restore trial-control'],
  ['scenario', null],
])('knows what remains of the VMs of a failure after a run in the lab "%s"', (labName, command) => {
  const { results } = run(run(null, ['failed']), ['passed'], { labName });
  expect(results[0]?.inspectCommand).toBe(command);
});

it('drops the earlier results if the set-up is repeated', () => {
  const { results } = run(run(null, ['failed']), ['passed'], { rebuild: true });
  expect(results).toMatchObject([{ round: 1, status: 'passed' }]);
});

it.each<[Outcome, number]>([
  ['passed', 0],
  ['failed', 1],
  ['inconclusive', 1],
  ['error', 1],
])('gives the status "%s" %i failures in JUnit', (status, count) => {
  const report = run(null, [status]);
  expect(report.results).toMatchObject([{ status }]);
  expect(formatJunit(report)).toContain(`failures="${count}"`);
});

it('names the fence device and the boot time that the trials assume', () => {
  expect(describeHardware(scenario)).toMatch(/one ideal fence device.* a delay of 3 s\.$/);
  const fenceDevice = { type: 'bmc', delaySeconds: 5, sharesPower: true } as const;
  expect(describeHardware({ ...scenario, fenceDevice, minBootSeconds: 90 })).toMatch(
    /a BMC for each node, which can lose power with it.* 5 s\. A boot takes at least 90 s\.$/,
  );
});
