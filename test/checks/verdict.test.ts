import { expect, it } from 'vitest';
import { evaluateCheck } from '../../src/checks/index.ts';
import { defineMessages, formatMessage } from '../../src/checks/messages.ts';
import { formatVerdict } from '../../src/checks/verdict.ts';
import { courseChecks } from '../fixtures/course.ts';
import { machines, recordedState } from '../fixtures/load.ts';

const ip = '192.168.56.100';

it('reports a result as a code and data, without English', () => {
  const spec = { ip, on: 'one-node', managed: true } as const;
  const state = recordedState('vip-by-hand-and-cluster-running');
  expect(evaluateCheck({ address: spec }, state, machines)).toEqual({
    status: 'failed',
    code: 'address.not-managed',
    data: { ip, machine: 'node1', device: 'eth1' },
    permanent: false,
    expected: { code: 'address.expected', data: spec },
  });
});

it('names the lab in the halab commands that it suggests', () => {
  const verdict = evaluateCheck(
    { online: { nodes: 'all' } },
    recordedState('one-node-down'),
    machines,
  );
  expect(formatVerdict(verdict, 'classic')).toMatchObject({
    status: 'failed',
    code: 'machine.off',
    expectation: 'Pacemaker shows node1 and node2 online',
    evidence: expect.stringContaining('"halab --lab classic up"'),
  });
});

it.each(['bare', 'vip-on-both-nodes', 'one-node-down', 'quorum-done'])(
  'formats every verdict of the course identically after a JSON round trip in %s',
  (name) => {
    for (const check of courseChecks) {
      const verdict = evaluateCheck(check, recordedState(name), machines);
      const formatted = formatVerdict(verdict, 'default');
      expect(formatVerdict(JSON.parse(JSON.stringify(verdict)), 'default')).toEqual(formatted);
      expect(`${formatted.expectation} ${formatted.evidence}`).not.toMatch(/undefined|\[object/);
    }
  },
);

it('rejects a code that is defined twice or not at all', () => {
  expect(() => defineMessages({ 'address.not-managed': () => '' })).toThrow('defined twice');
  expect(() => formatMessage({ code: 'no.such-code', data: {} }, 'default')).toThrow('not defined');
});
