/**
 * Settings that differ between hardware-accelerated and emulated machines. vagrant/Vagrantfile
 * repeats them so that it works without halab; test/lab/state/accelerator.test.ts keeps the two in sync.
 */
export const accelerators = {
  kvm: {
    title: 'KVM',
    /**
     * In libvirt, kvm64 is qemu64 without svm (AMD's nested virtualisation). libvirt rejects a
     * guest CPU with features that the host lacks, and no Intel CPU has svm; every x86-64 CPU has
     * the other features. Disabling svm on qemu64 does not work, because vagrant-libvirt removes
     * that line when it starts the machine.
     */
    cpuModel: 'kvm64',
    /** How long Vagrant typically takes to create and provision a machine. */
    createSeconds: 40,
    /** The largest share of a machine's time that halab may spend querying the cluster's state. */
    pollBudgetPercent: 2,
    note: null,
  },
  /** Hypervisor.framework, used by the qemu provider on macOS. */
  hvf: {
    title: 'macOS Hypervisor.framework',
    cpuModel: 'host',
    createSeconds: 40,
    pollBudgetPercent: 2,
    note: null,
  },
  qemu: {
    title: 'software emulation',
    cpuModel: 'qemu64',
    createSeconds: 90,
    pollBudgetPercent: 10,
    note: 'No hardware acceleration (such as KVM) is available, so the machines are emulated. Everything works, but 3 to 5 times slower.',
  },
} as const satisfies Record<string, AcceleratorSettings>;

interface AcceleratorSettings {
  readonly title: string;
  /** The CPU model name, which is the same in QEMU and libvirt. */
  readonly cpuModel: string;
  readonly createSeconds: number;
  readonly pollBudgetPercent: number;
  /** A notice to show during bring-up, or null for none. */
  readonly note: string | null;
}

/**
 * Returns the `<cpu>` XML element that selects a CPU model in a libvirt domain definition. It has
 * the same form as the element that Vagrant writes.
 */
export const formatLibvirtCpuXml = (model: string): string =>
  `<cpu mode='custom' match='exact'><model fallback='allow'>${model}</model></cpu>\n`;
