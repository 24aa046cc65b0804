import { existsSync } from 'node:fs';
import type { Runner } from '../../../util/run.ts';
import { accelerators } from '../../accelerator.ts';
import type { LabState } from '../../lab.ts';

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

/**
 * The release of the QEMU that is installed, such as "7.2"; "" when it does not say. A newer QEMU loads a saved machine only
 * into hardware of the release that saved it (QEMU's manual, devel/migration/compatibility).
 */
export async function releaseOfQemu(arch: LabState['arch'], run: Runner): Promise<string> {
  const { stdout } = await run([`qemu-system-${qemuArch[arch]}`, '--version']);
  return /version (\d+\.\d+)/.exec(stdout)?.[1] ?? '';
}

/** What a machine is, in QEMU's words. `firmware`: null for the BIOS that QEMU has. */
export function hardwareOf({
  arch,
  accelerator,
  hardware,
}: Pick<LabState, 'arch' | 'accelerator' | 'hardware'>): {
  arch: string;
  machine: string;
  processor: string;
  firmware: string | null;
} {
  const accel = accelerator === 'qemu' ? 'tcg' : accelerator;
  if (arch === 'amd64') {
    const { processor } = accelerators[accelerator];
    return {
      arch: qemuArch[arch],
      machine: `pc${hardware && `-i440fx-${hardware}`},accel=${accel}`,
      processor,
      firmware: null,
    };
  }
  return {
    arch: qemuArch[arch],
    // KVM can give a guest no other interrupt controller than the computer's own (QEMU's manual, 'virt', gic-version).
    machine: `virt${hardware && `-${hardware}`},accel=${accel}${accel === 'kvm' ? ',gic-version=host' : ''}`,
    // Not "max", whose signed pointers take an emulator many times as long.
    processor: accel === 'tcg' ? 'cortex-a72' : 'host',
    firmware: placesOfFirmware.find((file) => existsSync(file)) ?? ownFirmware,
  };
}
