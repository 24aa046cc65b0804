import {
  getProviderRequirements,
  isVersionAtLeast,
  type RequirementCheck,
} from '../requirement.ts';

/**
 * The first kernel in which KVM claims hardware virtualisation when its module loads, rather than
 * when its first guest starts.
 */
const VIRT_AT_LOAD_KERNEL = '6.12';

/**
 * Warns about a conflict between KVM and VirtualBox, which cannot use hardware virtualisation at
 * the same time.
 */
export const checkHypervisorConflict: RequirementCheck = ({ options, facts }) => {
  const { virtualBoxRuns, kvmHoldsProcessor } = facts.environment;
  // VMware has not been tested alongside either of them.
  if (getProviderRequirements(options).hypervisor === 'vmware') return null;
  if (getProviderRequirements(options).hypervisor === 'virtualbox') {
    if (!kvmHoldsProcessor || !isVersionAtLeast(facts.kernelRelease, VIRT_AT_LOAD_KERNEL))
      return null;
    return {
      id: 'kvm-and-virtualbox',
      title: 'KVM conflicts with VirtualBox',
      status: 'warning',
      found: `the KVM kernel module is loaded. On Linux ${facts.kernelRelease}, this module can block VirtualBox from using hardware virtualisation, even when no KVM guest is running`,
      needed:
        'hardware virtualisation that VirtualBox can use (relevant only if VirtualBox VMs fail to start with VERR_VMX_IN_VMX_ROOT_MODE)',
      fix: {
        explanation: 'Stop all KVM guests, then unload the KVM kernel module.',
        packages: [],
        commands: ['sudo modprobe -r kvm_intel || sudo modprobe -r kvm_amd'],
      },
    };
  }
  if (!virtualBoxRuns || facts.kvm === 'absent') return null;
  return {
    id: 'kvm-and-virtualbox',
    title: 'VirtualBox conflicts with KVM',
    status: 'warning',
    found: 'a VirtualBox VM is running and may prevent KVM from using hardware virtualisation',
    needed: 'hardware virtualisation for KVM (optional, for speed)',
    fix: {
      explanation:
        'Power off your VirtualBox VMs while you use the lab. The following command lists the running ones.',
      packages: [],
      commands: ['VBoxManage list runningvms'],
    },
  };
};
