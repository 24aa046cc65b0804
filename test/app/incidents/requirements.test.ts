import { assert, expect, it } from 'vitest';
import { gradeTrial, listRequirements } from '../../../src/app/incidents/requirements.ts';
import { failed } from '../../../src/checks/verdict.ts';
import { toProblem } from '../../../src/trial/messages.ts';
import { emptyEvidence } from '../../fixtures/evidence.ts';
import { recordedState } from '../../fixtures/load.ts';
import { loadShopIncidents } from '../../fixtures/shop.ts';

const [ban, typo] = loadShopIncidents(1);
assert(ban !== undefined && typo !== undefined);

const secret = toProblem('secret');

/** Grades an incident whose stages pass, except for the given ones. */
const grade = (statuses: Record<string, 'failed' | 'unknown'>, incident = ban) => {
  const requirements = listRequirements(incident);
  const verdicts = requirements.map(({ stage }) => ({
    ...{ ...failed(secret), expected: secret },
    status: statuses[stage] ?? ('passed' as const),
  }));
  const step = { type: 'check', checks: requirements.map(({ check }) => check) } as const;
  const steps = [{ step, verdicts, state: recordedState('vip-started'), endedAt: 0 }];
  const evidence = { ...emptyEvidence, steps };
  return gradeTrial(evidence, 'test', requirements, (stepText, refusal) => refusal ?? stepText);
};

it('hides the requirement that the cause violates behind a general refusal', () => {
  expect(listRequirements(ban).map(({ stage }) => stage)).toEqual([
    ...['client', 'service', 'records', 'fencing'],
    ...['cause', 'cause'],
  ]);
  expect(grade({ cause: 'failed' })).toMatchObject({
    message: expect.stringMatching(/^The cause has not/),
  });
  expect(grade({ placement: 'failed' }, typo)).toMatchObject({
    message: 'A constraint bans the shop.',
  });
});

it('lists expensive checks last, where their verdicts are', () => {
  const expensive = { id: 'simulation', refusal: '', checks: [{ failover: { skip: [] } }] };
  const requirements = [expensive, ...ban.cluster.requirements];
  const listed = listRequirements({ ...ban, cluster: { ...ban.cluster, requirements } });
  expect(listed.at(-1)?.stage).toBe('simulation');
});

it.each([
  [{}, { status: 'passed' }],
  [
    { fencing: 'failed', cause: 'failed' },
    { status: 'failed', stage: 'fencing' },
  ],
  [
    { service: 'unknown', cause: 'failed' },
    { status: 'failed', stage: 'cause' },
  ],
  [
    { records: 'unknown' },
    { status: 'unknown', message: expect.stringMatching(/^halab could not read(?!.*secret)/) },
  ],
  [
    { client: 'failed', service: 'failed' },
    { status: 'unknown', stage: 'client' },
  ],
] as const)('grades the verdicts %j', (statuses, expected) => {
  expect(grade(statuses)).toMatchObject(expected);
});
