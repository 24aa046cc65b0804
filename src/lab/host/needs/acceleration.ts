import type { Runner } from '../../../util/run.ts';
import { accelerators } from '../../accelerator.ts';
import type { Arch } from '../../providers/names.ts';
import type { Computer } from '../computer.ts';
import { archOf, type Examination, firstLine, isNative, started } from '../examination.ts';
import type { Fix } from '../findings.ts';
import { containerStart } from '../fix-of.ts';
import type { KvmResult } from '../kvm.ts';

/** Whether a guest is started to find out if KVM works: halab has one for Intel and AMD. */
export const isTriedByGuest = (
  computer: Pick<Computer, 'platform' | 'arch'>,
  arch: Arch,
): boolean => computer.platform === 'linux' && arch === 'amd64' && isNative(computer, arch);

/** Elsewhere the system is believed. For macOS: Apple's documentation of Hypervisor, "Supported hardware". */
export async function acceleratorByAsking(
  run: Runner,
  computer: Pick<Computer, 'platform' | 'arch' | 'kvm'>,
  arch: Arch,
): Promise<keyof typeof accelerators> {
  if (!isNative(computer, arch)) return 'qemu';
  if (computer.platform !== 'darwin') return computer.kvm === 'there' ? 'kvm' : 'qemu';
  const { stdout } = await run(['sysctl', '-n', 'kern.hv_support']);
  return stdout.trim() === '1' ? 'hvf' : 'qemu';
}

export const acceleration: Examination = async ({ run, options, computer, senses }) => {
  const rest = {
    id: 'acceleration',
    title: 'Hardware acceleration',
    needed: 'KVM, for speed only',
  };
  const arch = archOf({ options, computer });
  if (!isTriedByGuest(computer, arch)) {
    const found = await acceleratorByAsking(run, computer, arch);
    const own = { ...rest, needed: "the processor's own, for speed only", fix: null };
    return found === 'qemu'
      ? {
          ...own,
          status: 'warning',
          found: `none for ${arch}. Software emulation works, several times slower`,
        }
      : { ...own, status: 'ok', found: `${accelerators[found].title} is there` };
  }
  const version = await run(['qemu-system-x86_64', '--version']);
  if (!started(version)) {
    return { ...rest, status: 'warning', found: 'not tried: there is no QEMU yet', fix: null };
  }
  const kvm = await senses.kvm({
    run,
    computer,
    qemuVersion: firstLine(version),
    dataDir: options.dataDir,
    ...(options.guestKernel === undefined ? {} : { guestKernel: options.guestKernel }),
    ...(options.fresh === undefined ? {} : { fresh: options.fresh }),
  });
  if (kvm.usable) return { ...rest, status: 'ok', found: `KVM works: it ${kvm.how}`, fix: null };
  return {
    ...rest,
    status: 'warning',
    found: `no KVM: ${kvm.reason}. Software emulation works, 3 to 5 times slower`,
    fix: kvmFix(kvm, computer),
  };
};

function kvmFix(kvm: KvmResult, computer: Computer): Fix | null {
  if (kvm.how !== 'nothing was run' || computer.arch !== 'x64') return null;
  const { container, wsl } = computer.surroundings;
  if (computer.kvm === 'absent') {
    // There it is a matter of Windows, and the finding on WSL tells it.
    if (wsl !== null) return null;
    if (container !== null)
      return {
        explain: "Start the container with the computer's /dev/kvm, if the computer has one.",
        packages: [],
        commands: [containerStart(container, '--init', '--device /dev/kvm')],
      };
  }
  return computer.kvm === 'forbidden'
    ? {
        explain: 'Join the group that may use KVM, then log in again.',
        packages: [],
        commands: [`sudo usermod --append --groups kvm ${computer.user}`],
      }
    : {
        explain:
          'Turn virtualisation (VT-x, AMD-V or SVM) on in the firmware, or nested virtualisation where this is itself a virtual machine; then load the module.',
        packages: [],
        commands: ['sudo modprobe kvm_intel || sudo modprobe kvm_amd'],
      };
}
