import { afterEach, beforeEach, expect, it } from 'vitest';
import { createSwitchFinding } from '../../../src/app/diagnosis/doctor.ts';
import { createLabState, writeLab } from '../../../src/lab/state/lab.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../isolated-halab.ts';

// A qemu lab stores its disks like a rootless lab, but has no fence device, like other providers.

let halab: IsolatedHalab;
beforeEach(() => {
  halab = createIsolatedHalab();
});
afterEach(() => halab.remove());

it.each([
  ['qemu', false],
  ['virtualbox', true],
] as const)(
  'status of a %s lab notes that the disks are stored elsewhere: %s',
  async (provider, hasNote) => {
    writeLab(createLabState('default', { provider, machineCount: 2, complete: true }));
    const { code, output } = await halab.run('status');
    expect(code).toBe(0);
    expect(output.includes('the hypervisor stores the VM disks elsewhere')).toBe(hasNote);
  },
);

it('doctor mentions the fence device only for providers that have one', () => {
  expect(
    JSON.stringify(createSwitchFinding('default', { noFenceDeviceReason: 'There is none.' })),
  ).not.toContain('fence');
  expect(createSwitchFinding('default', { noFenceDeviceReason: null }).found).toContain(
    'the fence device',
  );
});
