import { expect, it } from 'vitest';
import { usualProvider } from '../../../../src/lab/providers/index.ts';
import { usualArch } from '../../../../src/lab/providers/names.ts';
import { hardwareOf, releaseOfQemu } from '../../../../src/lab/providers/qemu/hardware.ts';

it.each([
  ['linux', 'x64', 'rootless', 'amd64'],
  ['linux', 'arm64', 'qemu', 'arm64'],
  ['linux', 'riscv64', 'rootless', 'amd64'],
  ['darwin', 'x64', 'virtualbox', 'amd64'],
  ['darwin', 'arm64', 'qemu', 'arm64'],
] as const)('usual on %s with %s: %s for %s', (platform, own, provider, arch) => {
  expect(usualProvider(platform, own)).toBe(provider);
  expect(usualArch(provider, own)).toBe(arch);
});

it('has other kinds of machines for Intel and AMD alone, on ARM too', () => {
  expect(usualArch('rootless', 'arm64')).toBe('amd64');
});

it.each([
  ['amd64', 'qemu', 'x86_64', 'pc,accel=tcg', 'qemu64'],
  ['amd64', 'kvm', 'x86_64', 'pc,accel=kvm', 'kvm64'],
  ['amd64', 'hvf', 'x86_64', 'pc,accel=hvf', 'host'],
  ['arm64', 'qemu', 'aarch64', 'virt,accel=tcg', 'cortex-a72'],
  ['arm64', 'kvm', 'aarch64', 'virt,accel=kvm,gic-version=host', 'host'],
  ['arm64', 'hvf', 'aarch64', 'virt,accel=hvf', 'host'],
] as const)('a machine for %s by %s', (arch, accelerator, called, machine, processor) => {
  expect(hardwareOf({ arch, accelerator, hardware: '' })).toEqual({
    arch: called,
    machine,
    processor,
    firmware: arch === 'amd64' ? null : expect.stringMatching(/\.(fd|bin)$/),
  });
});

it.each([
  [
    'amd64',
    'QEMU emulator version 7.2.22 (Debian 1:7.2+dfsg-7+deb12u18+b3)',
    'pc-i440fx-7.2,accel=tcg',
  ],
  ['arm64', 'QEMU emulator version 10.1.0', 'virt-10.1,accel=tcg'],
  ['arm64', '', 'virt,accel=tcg'],
] as const)(
  'keeps the hardware of the first QEMU, for its checkpoints: %s, "%s"',
  async (arch, stdout, machine) => {
    const hardware = await releaseOfQemu(arch, async (command) => ({
      command,
      exitCode: 0,
      stdout,
      stderr: '',
      timedOut: false,
      milliseconds: 0,
    }));
    expect(hardwareOf({ arch, accelerator: 'qemu', hardware }).machine).toBe(machine);
  },
);
