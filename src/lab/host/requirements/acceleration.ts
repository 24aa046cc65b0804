import type { Runner } from '../../../util/run.ts';
import { buildProbeCommand } from '../../qemu/command.ts';
import { type Accelerator, accelerators } from '../../state/accelerator.ts';
import type { Arch } from '../../state/arch.ts';
import type { HostFacts } from '../facts.ts';
import type { Fix } from '../findings.ts';
import type { KvmResult } from '../kvm.ts';
import { getFirstLine, isInstalled, isNativeArch, type RequirementCheck } from '../requirement.ts';
import { createRetryFix } from '../timeouts.ts';

/**
 * Returns true if halab can test KVM on this host by booting a temporary VM. That test is only
 * available for x86-64 VMs on an x86-64 Linux host.
 */
export const canTestKvm = (facts: Pick<HostFacts, 'platform' | 'arch'>, arch: Arch): boolean =>
  facts.platform === 'linux' && arch === 'amd64' && isNativeArch(facts, arch);

/**
 * Returns the accelerator for VMs that `canTestKvm` does not cover. The host must offer it, and
 * QEMU must be able to create a VM with it. On macOS, the `kern.hv_support` sysctl tells whether the
 * host offers HVF (see "Supported hardware" in Apple's Hypervisor documentation).
 */
export async function queryAccelerator(
  run: Runner,
  facts: Pick<HostFacts, 'platform' | 'arch' | 'kvm'>,
  arch: Arch,
): Promise<Accelerator> {
  if (!isNativeArch(facts, arch)) return 'tcg';
  const accelerator = facts.platform === 'darwin' ? 'hvf' : 'kvm';
  const isOffered =
    accelerator === 'hvf'
      ? (await run(['sysctl', '-n', 'kern.hv_support'])).stdout.trim() === '1'
      : facts.kvm === 'accessible';
  return isOffered && !(await isRejectedByQemu(run, arch, accelerator)) ? accelerator : 'tcg';
}

/** Returns true if QEMU fails to create a paused VM. A missing or slow QEMU is no evidence. */
async function isRejectedByQemu(run: Runner, arch: Arch, accelerator: Accelerator) {
  const command = buildProbeCommand(arch, accelerator);
  const result = await run(command, { input: 'quit\n', timeoutMs: 20_000 });
  return result.exitCode !== 0 && !result.notFound && !result.timedOut;
}

/**
 * Reports whether the VMs can use hardware acceleration. A lab also works without acceleration, but
 * more slowly.
 */
export const checkAcceleration: RequirementCheck = async ({ run, options, facts, deps }) => {
  const base = {
    id: 'acceleration',
    title: 'Hardware acceleration',
    needed: 'KVM (optional, for speed)',
  };
  const { arch } = options;
  if (!canTestKvm(facts, arch)) {
    const accelerator = await queryAccelerator(run, facts, arch);
    const native = { ...base, needed: 'hardware virtualisation (optional, for speed)', fix: null };
    return accelerator === 'tcg'
      ? {
          ...native,
          status: 'warning',
          found: `hardware acceleration is not available for ${arch} VMs. Software emulation works but is several times slower`,
        }
      : { ...native, status: 'ok', found: `${accelerators[accelerator].title} is available` };
  }
  const version = await run(['qemu-system-x86_64', '--version']);
  if (!isInstalled(version)) {
    return {
      ...base,
      status: 'warning',
      found: 'KVM was not tested, because QEMU is not installed',
      fix: null,
    };
  }
  const kvm = await deps.checkKvm({
    facts,
    qemuVersion: getFirstLine(version),
    dataDir: options.dataDir,
    guestKernel: options.guestKernel,
    signal: options.signal,
  });
  if (kvm.usable) return { ...base, status: 'ok', found: kvm.reason, fix: null };
  if (kvm.transient === 'timeout')
    return { ...base, status: 'unknown', found: kvm.reason, fix: createRetryFix(options.labName) };
  return {
    ...base,
    status: 'warning',
    found: `KVM is not usable: ${kvm.reason}. Software emulation works but is 3 to 5 times slower`,
    fix: createKvmFix(kvm, facts),
  };
};

function createKvmFix(kvm: KvmResult, facts: HostFacts): Fix | null {
  if (kvm.method !== 'none' || facts.arch !== 'x64') return null;
  const { container, wsl } = facts.environment;
  if (facts.kvm === 'absent') {
    // On WSL this is a Windows setting, which the WSL finding explains.
    if (wsl !== null) return null;
    if (container !== null)
      return {
        explanation: "Pass the host's /dev/kvm into the container, if the host has it.",
        packages: [],
        commands: [`${container === 'podman' ? 'podman' : 'docker'} run --device /dev/kvm ...`],
      };
  }
  return facts.kvm === 'forbidden'
    ? {
        explanation: 'Join the kvm group, then log in again.',
        packages: [],
        commands: [`sudo usermod --append --groups kvm ${facts.user}`],
      }
    : {
        explanation:
          'Enable virtualisation (VT-x, AMD-V or SVM) in the firmware settings. If this host is itself a VM, enable nested virtualisation instead. Then load the KVM kernel module.',
        packages: [],
        commands: ['sudo modprobe kvm_intel || sudo modprobe kvm_amd'],
      };
}
