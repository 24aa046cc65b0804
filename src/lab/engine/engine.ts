import type { CapturedMachines } from '../image/capture.ts';
import type { Image } from '../image/store.ts';
import type { Shell } from '../state/machine.ts';

/** The power state of a machine. `absent` means that the machine has not been created. */
export type PowerState = 'running' | 'paused' | 'off' | 'absent';

/** A power action that one node performed on a machine through the fence device. */
export interface FenceEvent {
  /** The time of the action on the host's clock, in ISO 8601. */
  readonly at: string;
  readonly by: string;
  readonly machine: string;
  /** `reboot` means power off followed by power on. */
  readonly action: 'off' | 'on' | 'reboot';
  /** Set if the ideal device has dropped a request of `machine` to fence `by`. */
  readonly isRace?: true;
}

/** Formats a fence event, for example "node1 turned node2 off and on". */
export const formatFenceEvent = (event: FenceEvent): string =>
  event.action === 'reboot'
    ? `${event.by} turned ${event.machine} off and on`
    : `${event.by} turned ${event.machine} ${event.action}`;

export interface RestoreResult {
  /** Why the machines boot from their saved disks, or null if they resumed with their memory. */
  readonly bootReason: string | null;
}

/** The operations that clone a lab's machines from an image, and that save them as one. */
export interface ImageOperations {
  /**
   * Puts all machines into the state of the lab's image, and creates those that are missing. The
   * lab's checkpoints are kept. If this host cannot use the image's memory, the machines boot from
   * its disks, and `bootReason` explains why. Idempotent.
   * @param bootReason A reason not to try the memory.
   */
  restore(image: Image, bootReason?: string | null): Promise<RestoreResult>;
  /**
   * Saves the running machines, all at the same instant. They must have started while the lab's
   * state had `isBuildingImage`, and can only be removed afterwards.
   */
  capture(): Promise<CapturedMachines>;
  /**
   * Hard-links the writable disks and the definitions of a clone's machines from the lab's
   * directory into a stash, or back. The disks contain the checkpoints.
   * @throws The file system error, such as EEXIST if `toDir` has machines already.
   */
  linkDisks(fromDir: string, toDir: string): void;
}

/** Runs the machines of one lab in QEMU. Unless noted, a failed operation throws a HalabError. */
export interface Engine {
  /** Runs scripts through the guest agent, without a network or an SSH handshake. */
  readonly agent: Shell;
  readonly images: ImageOperations;
  /** Returns the power state of every machine, by name. */
  getStates(): Promise<Readonly<Record<string, PowerState>>>;
  /** Returns whether the lab's daemon runs. It serves the virtual switch and the fence device. */
  isPrepared(): boolean;
  /** Starts the lab's daemon. Idempotent. */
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
  /** Resumes all paused machines. */
  resumePaused(): Promise<void>;
  /**
   * Returns the actions that the fence device has carried out, oldest first. Power actions by halab
   * itself are not included.
   */
  getFenceEvents(): readonly FenceEvent[];
  /**
   * Connects or disconnects the network links of a machine that is on.
   * @param devices The interfaces, such as "eth1". The default is all links of the machine.
   */
  setLink(machine: string, isUp: boolean, devices?: readonly string[]): Promise<void>;
  /** Makes every request to a disk fail until the machine is off. Disk 0 is /dev/vda. */
  failDisk(machine: string, disk: number): Promise<void>;
  /** Returns how many requests to its disks have failed since a running machine was powered on. */
  countDiskErrors(machine: string): Promise<number>;
  /**
   * Saves the disks and memory of all machines under a name, at the same instant. Running machines
   * resume afterwards, even if saving failed. If QEMU cannot save memory, only the disks are saved.
   */
  saveCheckpoint(name: string): Promise<void>;
  /**
   * Restores the power state, the disks and the memory of all machines. If the memory of any
   * machine is missing or does not load, all machines that were on boot instead. Idempotent.
   * @param bootReason A reason not to try the memory.
   */
  restoreCheckpoint(name: string, bootReason?: string | null): Promise<RestoreResult>;
  /** Deletes a checkpoint from every machine that has it. An unknown name is not an error. */
  deleteCheckpoint(name: string): Promise<void>;
  /** Returns the names of the checkpoints that exist on every machine. */
  listCheckpoints(): Promise<readonly string[]>;
  /** Returns the bytes of saved memory in all checkpoints. Saved disk contents are not counted. */
  getCheckpointBytes(): Promise<number>;
  /**
   * Powers off the machines that halab cannot control, because their sockets have been deleted.
   * A QEMU that SIGSTOP has suspended is continued instead.
   * @returns The names of the machines that were powered off.
   */
  stopUntrackedMachines(): Promise<string[]>;
  /**
   * Stops the lab's daemon and machines, and deletes their disks and sockets. This needs neither a
   * valid lab state nor free disk space.
   */
  dispose(): Promise<void>;
}
