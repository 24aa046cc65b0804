import { afterEach, beforeEach, expect, it } from 'vitest';
import { noSwitch } from '../../../src/cli/commands/doctor.ts';
import { newRecord, writeLab } from '../../../src/lab/lab.ts';
import { type OwnHalab, ownHalab } from './halab.ts';

// What is said of a lab that is like the rootless one in some things, and like Vagrant's others in the rest.

let halab: OwnHalab;
beforeEach(() => {
  halab = ownHalab();
});
afterEach(() => halab.remove());

it.each([
  ['qemu', false],
  ['virtualbox', true],
] as const)("status of %s says that the disks are the hypervisor's: %s", async (provider, says) => {
  writeLab(newRecord('default', { provider, machineCount: 2, complete: true }));
  const { code, said } = await halab.run('status');
  expect(code).toBe(0);
  expect(said.includes("disks are the hypervisor's")).toBe(says);
});

it('the doctor misses no power switch where there never is one', () => {
  expect(JSON.stringify(noSwitch({ noPowerSwitch: 'There is none.' }))).not.toContain('power');
  expect(noSwitch({ noPowerSwitch: null }).found).toContain("the nodes' power");
});
