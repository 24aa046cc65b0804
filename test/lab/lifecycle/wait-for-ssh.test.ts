import { afterEach, beforeEach, expect, it } from 'vitest';
import { bringUp } from '../../../src/lab/lifecycle/bring-up.ts';
import { readLab } from '../../../src/lab/state/lab.ts';
import type { WorkEvent } from '../../../src/util/events.ts';
import { createFakeHost, type FakeHost } from '../providers/rootless/fake-libvirt.ts';

let host: FakeHost;
let powerCommands: string[];
beforeEach(async () => {
  host = await createFakeHost();
  await up();
  powerCommands = [];
  host.onPoint = (point) => {
    const power = /^before .* (destroy|start) halab_(\w+)$/.exec(point);
    if (power !== null) powerCommands.push(`${power[1]} ${power[2]}`);
  };
});
afterEach(() => host.remove());

/** Runs a bring-up and returns the texts of its notes. */
async function up(): Promise<string[]> {
  const events: WorkEvent[] = [];
  await bringUp(readLab('test'), {
    run: host.run,
    emit: (event) => events.push(event),
    deps: host.deps,
    findAccelerator: async () => 'qemu',
    sshTimeoutMs: 5,
  });
  return events.flatMap((event) => (event.type === 'note' ? [event.text] : []));
}

it('power-cycles only the machine that runs but does not respond', async () => {
  host.hung.add('node2');
  expect(await up()).toContain('node2 is running but does not respond. Power-cycling it.');
  expect(powerCommands).toEqual(['destroy node2', 'start node2']);
});

it('power-cycles once, then fails and suggests what to do', async () => {
  host.hung.add('node2');
  host.dead.add('node2');
  await expect(up()).rejects.toMatchObject({
    message: 'node2 does not respond over SSH, even after a power cycle.',
    exitCode: 3,
    next: expect.stringMatching(
      /halab --lab test report.*halab --lab test reset.*halab --lab test destroy/,
    ),
  });
  expect(powerCommands).toEqual(['destroy node2', 'start node2']);
});

it('finishes the other machines before it reports a failed power-off', async () => {
  host.hung.add('node1');
  host.hung.add('node2');
  const recordCommand = host.onPoint;
  host.onPoint = (point) => {
    recordCommand(point);
    if (/^before .* destroy halab_node1$/.test(point)) throw new Error('libvirt is gone');
  };
  await expect(up()).rejects.toThrow('libvirt is gone');
  expect(powerCommands).toEqual(
    expect.arrayContaining(['destroy node1', 'destroy node2', 'start node2']),
  );
});
