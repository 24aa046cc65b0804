import { existsSync } from 'node:fs';
import { accelerators } from '../../accelerator.ts';
import type { LabRecord } from '../../lab.ts';

/** QEMU's names of the processors. */
export const qemuArch = { amd64: 'x86_64', arm64: 'aarch64' } as const;

/** QEMU's own UEFI for ARM, which it finds by this name where it was installed with it. */
const ownFirmware = 'edk2-aarch64-code.fd';

/** Where UEFI for ARM is: Debian and Ubuntu; Fedora and Arch; openSUSE; Homebrew; MacPorts; a QEMU from its sources. */
export const placesOfFirmware = [
  '/usr/share/qemu-efi-aarch64/QEMU_EFI.fd',
  '/usr/share/edk2/aarch64/QEMU_EFI.fd',
  '/usr/share/qemu/aavmf-aarch64-code.bin',
  ...['/opt/homebrew', '/opt/local', '/usr/local'].map((at) => `${at}/share/qemu/${ownFirmware}`),
];

/** What a machine is, in QEMU's words. `firmware`: null for the BIOS that QEMU has. */
export function hardwareOf({ arch, accelerator }: Pick<LabRecord, 'arch' | 'accelerator'>): {
  arch: string;
  machine: string;
  processor: string;
  firmware: string | null;
} {
  const accel = accelerator === 'qemu' ? 'tcg' : accelerator;
  if (arch === 'amd64') {
    const { processor } = accelerators[accelerator];
    return { arch: qemuArch[arch], machine: `pc,accel=${accel}`, processor, firmware: null };
  }
  return {
    arch: qemuArch[arch],
    // KVM can give a guest no other interrupt controller than the computer's own (QEMU's manual, 'virt', gic-version).
    machine: `virt,accel=${accel}${accel === 'kvm' ? ',gic-version=host' : ''}`,
    // Not "max", whose signed pointers take an emulator many times as long.
    processor: accel === 'tcg' ? 'cortex-a72' : 'host',
    firmware: placesOfFirmware.find((file) => existsSync(file)) ?? ownFirmware,
  };
}
