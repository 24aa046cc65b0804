import { expect, it } from 'vitest';
import { listUnjustifiedFencings } from '../../../src/app/scenarios/fencings.ts';
import type { TrialEvent } from '../../../src/trial/evidence.ts';

/** Parses "KIND MACHINE..." as a fault, and "fence MACHINE" or "start MACHINE" as a fence event. */
function parseEvent(text: string, at: number): TrialEvent {
  const [kind = '', ...machines] = text.split(' ');
  if (kind === 'revert') return { at, type: kind, text };
  if (kind !== 'fence' && kind !== 'start')
    return { at, type: 'fault', text, fault: { kind, machines } };
  const action = kind === 'fence' ? 'reboot' : 'on';
  return { at, type: 'fence', text, fence: { at: '', by: '', machine: machines.join(), action } };
}

it.each([
  ['no fault', 'ab', 'fence a', ['a']],
  ['a reboot', 'ab', 'reboot a, fence a', ['a']],
  ['a switchover', 'ab', 'switchover a, fence a', ['a']],
  ['a dead BMC', 'ab', 'fail-bmc a, fence a', ['a']],
  ['a paused node', 'ab', 'hang a, fence a', []],
  ['the peer of a paused node', 'ab', 'hang a, fence b', ['b']],
  ['a later fault', 'ab', 'fence a, hang a', ['a']],
  ['a start after the fencing', 'ab', 'hang a, fence a, start a', []],
  ['either side of a partition', 'ab', 'partition a, fence b', []],
  ['the majority of a partition', 'abc', 'partition a, fence b', ['b']],
  ['a shoot-out', 'ab', 'partition a, fence a, fence b', ['b']],
  ['a fencing loop', 'ab', 'unplug a, fence a, fence b, fence a', ['b', 'a']],
  ['two faults', 'ab', 'hang a, fence a, hang a, fence a', []],
  ['a fault on two nodes', 'abc', 'hang a b, fence b, fence a', []],
  ['the loss of the storage', 'ab', 'power-off storage, fence a, fence b, fence a', ['a']],
  ['the loss of a back end', 'ab', 'power-off web1, fence a', ['a']],
  ['a shoot-out after a power failure', 'ab', 'power-off a b, revert, fence a, fence b', ['b']],
  ['a fencing during the recovery', 'ab', 'unplug a, revert, fence a', []],
  ['an ended fault', 'ab', 'power-off a, revert, power-off b, fence a', ['a']],
  ['a command', 'abc', 'command a, fence c', []],
  ['a shoot-out after a command', 'ab', 'command a, partition a, fence a, fence b', ['b']],
])('judges the fencings with %s', (_, nodes, history, expected) => {
  // The runner lists all fence events after the faults.
  const events = history
    .split(', ')
    .map(parseEvent)
    .sort((a, b) => Number(a.type === 'fence') - Number(b.type === 'fence'));
  const machines = [
    ...[...nodes].map((name) => ({ name, role: 'node' as const })),
    { name: 'storage', role: 'storage' as const },
    { name: 'web1', role: 'server' as const },
  ];
  expect(listUnjustifiedFencings(events, machines).map(({ machine }) => machine)).toEqual(expected);
});
