import { qemuPrograms } from '../../qemu/command.ts';
import { describeAcceleratorResult, ruleOutAccelerator } from '../accelerator.ts';
import { createManualFix, type DoctorResult, type Fix } from '../doctor-result.ts';
import { type HostFacts, isNativeArch } from '../facts.ts';
import { isInstalled, type RequirementCheck } from '../requirement.ts';
import { createRetryFix } from '../timeouts.ts';

const base = { id: 'acceleration', title: 'Hardware acceleration', needed: '' };

/**
 * Reports whether the VMs can use hardware acceleration. A lab also works without acceleration, but
 * more slowly.
 */
export const checkAcceleration: RequirementCheck = async ({ run, options, facts, deps }) => {
  const { arch, dataDir, guestKernel: kernel, signal } = options;
  const ruledOut = ruleOutAccelerator(facts, arch);
  if (ruledOut === null && !isInstalled(await run([qemuPrograms[arch], '--version']))) {
    const found = 'not tested, because QEMU is not installed';
    return { ...base, status: 'warning', found, fix: null };
  }
  const result = ruledOut ?? (await deps.testAccelerator({ facts, arch, dataDir, kernel, signal }));
  const found = describeAcceleratorResult(result);
  if (result.status === 'usable') return { ...base, status: 'ok', found, fix: null };
  if (result.status === 'unknown')
    return { ...base, status: 'unknown', found, fix: createRetryFix(options.labName) };
  return {
    ...base,
    status: 'warning',
    found: `${found}. Software emulation works but is several times slower.`,
    fix: isNativeArch(facts, arch) ? createAccelerationFix(facts) : null,
  };
};

function createAccelerationFix({ platform, arch, kvm, user, environment }: HostFacts): Fix | null {
  const { container, wsl } = environment;
  if (platform === 'darwin')
    return createManualFix(
      "Update macOS, and install the newest QEMU that is built for this Mac's CPU. An Intel build cannot accelerate VMs on Apple silicon.",
    );
  if (kvm === 'forbidden')
    return createManualFix(
      'Join the kvm group, then log in again.',
      `sudo usermod --append --groups kvm ${user}`,
    );
  // On WSL, /dev/kvm depends on a Windows setting, which the WSL result explains.
  if (kvm === 'accessible' || wsl !== null) return null;
  if (container !== null)
    return createManualFix(
      "Pass the host's /dev/kvm into the container, if the host has it.",
      `${container === 'podman' ? 'podman' : 'docker'} run --device /dev/kvm ...`,
    );
  if (arch !== 'x64') return null;
  return createManualFix(
    'Enable virtualisation (VT-x, AMD-V or SVM) in the firmware settings. If this host is itself a VM, enable nested virtualisation instead. Then load the KVM kernel module.',
    'sudo modprobe kvm_intel || sudo modprobe kvm_amd',
  );
}

/** Returns a note on how the user can get hardware acceleration, or null if halab knows no way. */
export function describeAccelerationFix(results: readonly DoctorResult[]): string | null {
  const acceleration = results.find(({ id }) => id === base.id);
  if (acceleration?.status !== 'warning') return null;
  const fixes = results.flatMap(({ id, fix }) =>
    fix !== null && (id === base.id || id === 'wsl') ? [fix.explanation, ...fix.commands] : [],
  );
  if (fixes.length === 0) return null;
  const later = 'You can also do this later. The lab uses acceleration from its next start.';
  return [acceleration.found, ...fixes, later].join('\n');
}
