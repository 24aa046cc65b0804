import { existsSync } from 'node:fs';
import type { Runner } from '../../../util/run.ts';
import { accelerators } from '../../state/accelerator.ts';
import type { LabState } from '../../state/lab.ts';

/** QEMU's names for the CPU architectures. */
export const qemuArch = { amd64: 'x86_64', arm64: 'aarch64' } as const;

/** The ARM UEFI firmware that ships with QEMU. QEMU finds it by this name if it is installed. */
const bundledFirmware = 'edk2-aarch64-code.fd';

/**
 * Locations of the ARM UEFI firmware, in this order: Debian and Ubuntu; Fedora and Arch; openSUSE;
 * Homebrew; MacPorts; QEMU built from source.
 */
export const firmwarePaths = [
  '/usr/share/qemu-efi-aarch64/QEMU_EFI.fd',
  '/usr/share/edk2/aarch64/QEMU_EFI.fd',
  '/usr/share/qemu/aavmf-aarch64-code.bin',
  ...['/opt/homebrew', '/opt/local', '/usr/local'].map(
    (prefix) => `${prefix}/share/qemu/${bundledFirmware}`,
  ),
];

/**
 * Returns the installed QEMU version, such as "7.2", or an empty string if the version is unknown.
 *
 * halab stores this version with the lab. After a QEMU upgrade, the lab still uses the stored
 * version's machine type (the emulated hardware), so that old checkpoints still load (QEMU manual,
 * devel/migration/compatibility).
 */
export async function detectQemuVersion(arch: LabState['arch'], run: Runner): Promise<string> {
  const { stdout } = await run([`qemu-system-${qemuArch[arch]}`, '--version']);
  return /version (\d+\.\d+)/.exec(stdout)?.[1] ?? '';
}

/**
 * Returns the QEMU architecture, machine type, CPU model and firmware for a lab. `firmware` is null
 * for QEMU's default BIOS.
 */
export function getQemuHardware({
  arch,
  accelerator,
  qemuVersion,
}: Pick<LabState, 'arch' | 'accelerator' | 'qemuVersion'>): {
  arch: string;
  machine: string;
  processor: string;
  firmware: string | null;
} {
  const accel = accelerator === 'qemu' ? 'tcg' : accelerator;
  if (arch === 'amd64') {
    const { cpuModel } = accelerators[accelerator];
    return {
      arch: qemuArch[arch],
      machine: `pc${qemuVersion && `-i440fx-${qemuVersion}`},accel=${accel}`,
      processor: cpuModel,
      firmware: null,
    };
  }
  return {
    arch: qemuArch[arch],
    // KVM can only give a guest the host's own interrupt controller version (QEMU manual, 'virt',
    // gic-version).
    machine: `virt${qemuVersion && `-${qemuVersion}`},accel=${accel}${accel === 'kvm' ? ',gic-version=host' : ''}`,
    // Avoid "max": its pointer authentication is many times slower under emulation.
    processor: accel === 'tcg' ? 'cortex-a72' : 'host',
    firmware: firmwarePaths.find((file) => existsSync(file)) ?? bundledFirmware,
  };
}
