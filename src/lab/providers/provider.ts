import type { CommandResult, Runner } from '../../util/run.ts';
import type { Image } from '../image/store.ts';
import type { SshAddresses } from '../ssh/ssh.ts';
import type { Lab, LabState } from '../state/lab.ts';
import type { Shell } from '../state/machine.ts';
import type { runVagrant, VagrantInvocation } from './vagrant-cli.ts';

/**
 * The state of a machine according to its hypervisor. `absent` means that it has not been created.
 */
export type PowerState = 'running' | 'paused' | 'off' | 'absent';

/** A power action that one node performed on a machine through the fence device. */
export interface FenceEvent {
  /** The time of the action on the host's clock, in ISO 8601. */
  readonly at: string;
  readonly by: string;
  readonly machine: string;
  /** `reboot` means power off followed by power on. */
  readonly action: 'off' | 'on' | 'reboot';
}

/** Formats a fence event, for example "node1 turned node2 off and on". */
export const formatFenceEvent = (event: FenceEvent): string =>
  event.action === 'reboot'
    ? `${event.by} turned ${event.machine} off and on`
    : `${event.by} turned ${event.machine} ${event.action}`;

/**
 * The optional features of a provider. They are the same for all of its labs, unless the host lacks
 * a required program.
 */
export interface Capabilities {
  /** Whether the provider can disconnect a machine from the cluster network. */
  readonly canUnplug: boolean;
  /** Whether the provider can pause a machine. */
  readonly canPause: boolean;
  /** Whether a checkpoint includes the memory of all machines from the same instant. */
  readonly savesMemory: boolean;
  /**
   * Why the nodes have no fence device and what the user can do about it, or null if they have one.
   */
  readonly noFenceDeviceReason: string | null;
  /** A sentence that describes what this provider's checkpoints contain, for display. */
  readonly checkpointContents: string;
}

/** The paths of the files that hold the state of a lab's stopped machines. */
export interface CapturedMachines {
  readonly kernel: string;
  readonly initrd: string;
  /** The QEMU machine type that the saved memory needs, or null if no memory was saved. */
  readonly machineType: string | null;
  readonly machines: readonly {
    readonly name: string;
    readonly memoryMiB: number;
    /** For each disk, the qcow2 layers that are not part of an image yet, with the newest first. */
    readonly disks: readonly (readonly string[])[];
    readonly memory: { readonly ram: string; readonly devices: string } | null;
  }[];
}

/** The operations that clone a lab's machines from an image, and that save them as one. */
export interface ImageOperations {
  /**
   * Puts all machines into the state of the lab's image, and creates those that are missing. The
   * lab's checkpoints are kept. If this host cannot use the image's memory, the machines boot from
   * its disks, and `bootReason` explains why. Idempotent.
   */
  restore(image: Image): Promise<{ readonly bootReason: string | null }>;
  /**
   * Returns the disks of the machines that Vagrant created. The machines must be off, and can only
   * be removed afterwards.
   */
  captureDisks(): Promise<CapturedMachines>;
  /**
   * Saves the running clones of an image, all at the same instant. The machines can only be removed
   * afterwards.
   * @param workDir An existing directory for the saved memory.
   */
  captureClone(parent: Image, workDir: string): Promise<CapturedMachines>;
}

/** The hypervisor operations that an existing lab needs. */
export interface Provider extends Capabilities {
  /**
   * Runs scripts through the guest agent, without a network or an SSH handshake. Null if the
   * provider has no guest agent.
   */
  readonly agent: Shell | null;
  /** Null if the provider cannot clone machines from a lab image. */
  readonly images: ImageOperations | null;
  /** Returns the power state of every machine, by name. */
  getStates(): Promise<Readonly<Record<string, PowerState>>>;
  /**
   * Returns whether everything that the machines need on the host, such as the virtual switch, is
   * in place. If not, prepare() sets it up.
   */
  isPrepared(): boolean;
  /**
   * Sets up or repairs what the machines need on the host, such as the virtual switch. Idempotent.
   */
  prepare(): Promise<void>;
  /**
   * Starts or resumes an existing machine. Returns when the machine runs, which may be long before
   * it accepts SSH.
   */
  start(machine: string): Promise<void>;
  /** Cuts a machine's power. The guest does not shut down or flush its caches. */
  powerOff(machine: string): Promise<void>;
  /** Pauses a machine. `start` resumes it. */
  pause(machine: string): Promise<void>;
  /**
   * Returns the fence events that the hypervisor confirmed, oldest first. Power actions by halab
   * itself are not included.
   */
  getFenceEvents(): readonly FenceEvent[];
  /**
   * Connects or disconnects a machine's network links. Requires `canUnplug`.
   * @param devices The interfaces, such as "eth1". The default is all links of the machine.
   */
  setLink(machine: string, isUp: boolean, devices?: readonly string[]): Promise<void>;
  /**
   * Saves all machines under a name. If the hypervisor allows it, all machines are paused first, so
   * that they are saved at the same instant. Running machines resume afterwards, even if saving
   * failed.
   */
  saveCheckpoint(name: string): Promise<void>;
  /** Restores the power state, the disks and any saved memory of all machines. Idempotent. */
  restoreCheckpoint(name: string): Promise<void>;
  /** Deletes a checkpoint from every machine that has it. An unknown name is not an error. */
  deleteCheckpoint(name: string): Promise<void>;
  /** Returns the names of the checkpoints that exist on every machine. */
  listCheckpoints(): Promise<readonly string[]>;
  /**
   * Returns the bytes of saved memory in all checkpoints, or null if the hypervisor does not report
   * them. Saved disk contents are not counted.
   */
  getCheckpointBytes(): Promise<number | null>;
  /** Resumes all paused machines. */
  resumePaused(): Promise<void>;
  /**
   * Stops machines that are still running although the hypervisor has lost track of them, because
   * its runtime files were deleted. The hypervisor would otherwise start a second copy of each.
   * @returns The names of the stopped machines.
   */
  stopUntrackedMachines(): Promise<string[]>;
  /**
   * Removes machines that Vagrant no longer tracks, so that Vagrant can create them again. Returns
   * their names.
   */
  removeOrphans(): Promise<string[]>;
  /** Stops and removes everything that prepare() set up. Call it after destroying the machines. */
  dispose(): Promise<void>;
}

/** The checkpoint operations of a provider. */
export type Snapshots = Pick<
  Provider,
  | 'saveCheckpoint'
  | 'restoreCheckpoint'
  | 'deleteCheckpoint'
  | 'listCheckpoints'
  | 'getCheckpointBytes'
>;

/** The additional provider operations that are needed to create and destroy machines. */
export interface MachineLifecycle {
  /** Runs Vagrant on this lab's machines and waits for it to exit. */
  vagrant(
    args: readonly string[],
    options: Parameters<typeof runVagrant>[3],
  ): ReturnType<typeof runVagrant>;
  /**
   * Returns the SSH address of every machine.
   * @throws HalabError if an address cannot be determined.
   */
  getAddresses(): Promise<SshAddresses>;
  /** Changes the loopback SSH port of a stopped machine. Null if Vagrant chooses the ports. */
  readonly changePort:
    | ((machine: string, ports: { readonly from: number; readonly to: number }) => Promise<void>)
    | null;
}

/** A complete provider, which manages its machines from creation to removal. */
export interface MachineProvider extends Provider, MachineLifecycle {}

/** External dependencies of a provider. Tests replace them with fakes. */
export interface ProviderDeps {
  readonly run: Runner;
  readonly vagrant: typeof runVagrant;
}

/** What a provider requires of the host. `halab doctor` checks these requirements. */
export interface ProviderRequirements {
  /**
   * The hypervisor that runs the machines. `lab-libvirt` is a private libvirt session daemon for
   * each lab.
   */
  readonly hypervisor: 'lab-libvirt' | 'system-libvirt' | 'virtualbox' | 'vmware' | 'qemu';
  /** The host platforms that the provider supports. */
  readonly platform: 'linux' | 'any';
  /** Whether halab uses a private VAGRANT_HOME for the box, instead of the user's. */
  readonly usesPrivateVagrantHome: boolean;
}

/**
 * The static description of a provider, and its factory. A new provider needs a directory and an
 * entry in `providers` (index.ts).
 */
export interface ProviderDefinition {
  readonly requirements: ProviderRequirements;
  readonly capabilities: Capabilities;
  /** Whether each lab has a private virtual switch, which the host and other labs cannot see. */
  readonly hasPrivateNetwork: boolean;
  /** Whether the provider can clone machines from a lab image. */
  readonly supportsImages: boolean;
  /** Whether a topology can choose the number and size of a machine's data disks. */
  readonly supportsCustomDisks: boolean;
  /**
   * Whether dispose() removes the machines even if `vagrant destroy` fails. This is possible when
   * the disks are in the lab directory.
   */
  readonly canRemoveWithoutVagrant: boolean;
  /**
   * Whether QEMU runs the machines. If so, the bring-up detects the accelerator and saves it in the
   * lab state.
   */
  readonly usesQemu: boolean;
  /**
   * Detects provider-specific settings, such as the QEMU version, before the first machine is
   * created. The caller saves them in the lab state.
   */
  detectSettings?(lab: Lab, run: Runner): Promise<Partial<LabState>>;
  /**
   * Returns the provider name, environment variables and command wrapper with which to run Vagrant
   * for a lab.
   */
  getVagrantInvocation(lab: Lab): VagrantInvocation;
  /** Returns the provider-specific part of the configuration that the Vagrantfile reads. */
  getVagrantConfig(lab: Lab): { readonly prefix: string } & Readonly<Record<string, unknown>>;
  create(lab: Lab, deps: ProviderDeps): MachineProvider;
}

/** Runs a hypervisor command with the given arguments. */
export type HypervisorCommand = (...args: string[]) => Promise<CommandResult>;
