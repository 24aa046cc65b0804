import { expect, it } from 'vitest';
import {
  listUnjustifiedBoots,
  listUnjustifiedFencings,
} from '../../../src/app/scenarios/fencings.ts';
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

const listMachines = (nodes: string) => [
  ...[...nodes].map((name) => ({ name, role: 'node' as const })),
  { name: 'storage', role: 'storage' as const },
  { name: 'web1', role: 'server' as const },
];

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
  ['the peer of a node with a blocked port', 'ab', 'block-port a, fence b', ['b']],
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
  const machines = listMachines(nodes);
  expect(listUnjustifiedFencings(events, machines).map(({ machine }) => machine)).toEqual(expected);
});

it.each([
  ['no fault', 'boot a', ['a']],
  ['a switchover', 'switchover a, boot a', ['a']],
  ['a reboot', 'reboot a, boot a', []],
  ['a reset of the peer during a reboot', 'reboot a, boot b, boot a', ['b']],
  ['a later fault', 'boot a, hang a', ['a']],
  ['the fence device', 'fence a, boot a', []],
  ['a watchdog on the other side of a partition', 'partition a, boot b', []],
  ['a loop of resets', 'partition a, boot b, boot b', ['b']],
  ['a watchdog and the end of a disk fault', 'fail-disk a, boot a, revert, boot a', []],
])('judges the boots with %s', (_, history, expected) => {
  const all = history.split(', ').map(parseEvent);
  const isBoot = ({ fault }: TrialEvent) => fault?.kind === 'boot';
  const boots = all.filter(isBoot).map(({ at, text }) => ({ at, node: text.slice(-1) }));
  const events = all.filter((event) => !isBoot(event));
  const unjustified = listUnjustifiedBoots(boots, events, listMachines('ab'));
  expect(unjustified.map(({ node }) => node)).toEqual(expected);
});
