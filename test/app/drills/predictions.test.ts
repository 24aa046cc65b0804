import { expect, it } from 'vitest';
import {
  answerData,
  answerOutage,
  answerPlacement,
} from '../../../src/app/drills/measure-answers.ts';
import { comparePrediction, listQuestions } from '../../../src/app/drills/predictions.ts';
import { listActiveNodes } from '../../../src/checks/active-node.ts';
import type { FormattedVerdict } from '../../../src/checks/verdict.ts';
import type { Drill } from '../../../src/course/model/lesson.ts';
import { machines, recordedState } from '../../fixtures/load.ts';

const address = { address: '192.168.56.100' };
const resource = { agent: 'ocf:heartbeat:IPaddr2', with: { ip: address.address } };

it.each([
  [{}, []],
  [{ active: address, outage: { maxSeconds: 9 } }, ['placement', 'outage']],
  [{ active: address, outage: { maxSeconds: null } }, ['outage']],
  [{ after: [{ proves: 'data-kept' }] }, ['data']],
  [{ active: address, fault: undefined }, []],
])('asks only what a drill with %j measures', (keys, questions) => {
  // biome-ignore lint/suspicious/noThenProperty: `then` is a lesson.yaml key that holds a list
  const drill = { fault: {}, then: [], after: [], ...keys } as unknown as Drill;
  expect(listQuestions(drill)).toEqual(questions);
});

it.each([
  ['vip-started', 'same'],
  ['vip-on-node2', 'other'],
  ['vip-resource-stopped', 'nowhere'],
  ['split-membership', 'several'],
])('finds in the state %s that the placement is "%s"', (name, choice) => {
  for (const criterion of [address, resource]) {
    const nodes = listActiveNodes(criterion, { state: recordedState(name), machines });
    expect(answerPlacement('node1', nodes)?.choice).toBe(choice);
  }
});

it('does not know the placement while a running node is unreachable', () => {
  const recorded = recordedState('vip-on-node2');
  const node1 = { name: 'node1', reachable: false, reason: 'timeout' } as const;
  const state = { ...recorded, machines: { ...recorded.machines, node1 } };
  expect(listActiveNodes(resource, { state, machines })).toBeNull();
});

it.each([
  [0, true, 'brief'],
  [3, true, 'short'],
  [60, true, 'medium'],
  [61, true, 'long'],
  [9, false, 'unending'],
])('calls an outage of %d s (recovered: %s) "%s"', (seconds, recovered, choice) => {
  expect(answerOutage({ seconds, longestSeconds: seconds, recovered })?.choice).toBe(choice);
});

it.each([
  ['data-kept', 'passed', 'No (The check)', 'passed'],
  ['data-lost', 'passed', 'Yes (The check)', 'failed'],
  ['data-kept', 'failed', 'Unknown', 'unknown'],
] as const)('reads a %s check that has %s as "%s"', (proves, checkStatus, measured, status) => {
  const verdicts = [
    { status: 'failed' },
    { status: checkStatus, expectation: 'The check' },
  ] as FormattedVerdict[];
  const data = answerData([{}, { proves }], verdicts);
  expect(comparePrediction({ data: 'kept' }, { data })).toMatchObject([
    { predicted: 'No', measured, status },
  ]);
});
