import { expect, it } from 'vitest';
import { toOthers } from '../../../src/cli/commands/desk.ts';
import { createStubLab } from '../../../src/lab/lab.ts';

it.each([
  ['rootless', true],
  ['qemu', true],
  ['libvirt', false],
  ['virtualbox', false],
  ['vmware', false],
] as const)('tells what guests reach with the provider %s', (provider, isClosed) => {
  const warning = toOthers('https://192.0.2.7/', '', createStubLab('test', { provider }));
  expect(warning.includes('Nothing else on this computer is given away')).toBe(isClosed);
  expect(warning.includes(`every network that the provider ${provider} allows`)).toBe(!isClosed);
});
