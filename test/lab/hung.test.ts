import { afterEach, beforeEach, expect, it } from 'vitest';
import { bringUp } from '../../src/lab/bring-up.ts';
import { readLab } from '../../src/lab/lab.ts';
import type { WorkEvent } from '../../src/util/events.ts';
import { type ComputerInMemory, makeComputerInMemory } from './libvirt-in-memory.ts';

let computer: ComputerInMemory;
let asked: string[];
beforeEach(async () => {
  computer = await makeComputerInMemory();
  await up();
  asked = [];
  computer.at = (point) => {
    const power = /^before .* (destroy|start) halab_(\w+)$/.exec(point);
    if (power !== null) asked.push(`${power[1]} ${power[2]}`);
  };
});
afterEach(() => computer.remove());

/** Brings the lab up. @returns what was noted on the way. */
async function up(): Promise<string[]> {
  const events: WorkEvent[] = [];
  await bringUp(readLab('test'), {
    run: computer.run,
    emit: (event) => events.push(event),
    reach: computer.reach,
    findAccelerator: async () => 'qemu',
    patience: 5,
  });
  return events.flatMap((event) => (event.type === 'note' ? [event.text] : []));
}

it('turns a machine off and on that runs and does not answer, and no other', async () => {
  computer.hung.add('node2');
  expect(await up()).toContain('node2 runs and does not answer. Turning it off and on.');
  expect(asked).toEqual(['destroy node2', 'start node2']);
});

it('names ways out when that does not help, and does it once', async () => {
  computer.hung.add('node2');
  computer.dead.add('node2');
  await expect(up()).rejects.toMatchObject({
    message: 'node2 does not answer over ssh, and turning it off and on did not help.',
    exitCode: 3,
    next: expect.stringMatching(/halab report.*halab reset.*halab destroy/),
  });
  expect(asked).toEqual(['destroy node2', 'start node2']);
});

it('has left every machine alone when it tells that one could not be turned off', async () => {
  computer.hung.add('node1');
  computer.hung.add('node2');
  const note = computer.at;
  computer.at = (point) => {
    note(point);
    if (/^before .* destroy halab_node1$/.test(point)) throw new Error('libvirt is gone');
  };
  await expect(up()).rejects.toThrow('libvirt is gone');
  expect(asked).toEqual(expect.arrayContaining(['destroy node1', 'destroy node2', 'start node2']));
});
