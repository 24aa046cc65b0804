import { expect, test } from 'vitest';
import { powerSwitchInWords } from '../../../src/cli/commands/status.ts';
import type { Switching } from '../../../src/lab/providers/provider.ts';

const done = (machine: string, did: Switching['did']): Switching => ({
  at: '2026-12-17T17:00:00.000Z',
  by: 'node1',
  machine,
  did,
});

test.each([
  [[], /^no node has used it$/],
  [[done('node2', 'off')], /^node1 turned node2 off at \d\d:00:00$/],
  [[done('node2', 'off'), done('node2', 'reboot')], /^node1 turned node2 off and on at /],
])('what the power switch did last: %j', (all, sentence) => {
  expect(powerSwitchInWords({ noPowerSwitch: null, switchings: () => all })).toMatch(sentence);
});

test('where there is none, why', () => {
  const noPowerSwitch = 'There is none here.';
  expect(powerSwitchInWords({ noPowerSwitch, switchings: () => [] })).toBe(noPowerSwitch);
});
