import { expect, it } from 'vitest';
import { formatRemoteAccessNotice } from '../../../src/cli/commands/desk.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';

it.each([
  ['rootless', true],
  ['qemu', true],
  ['libvirt', false],
  ['virtualbox', false],
  ['vmware', false],
] as const)('warns what remote users can reach with the provider %s', (provider, isIsolated) => {
  const warning = formatRemoteAccessNotice(
    'https://192.0.2.7/',
    '',
    createStubLab('test', { provider }),
  );
  expect(warning.includes('can access only the lab, and nothing else on this host')).toBe(
    isIsolated,
  );
  expect(warning.includes(`every network that the provider\n"${provider}" allows`)).toBe(
    !isIsolated,
  );
});
