import type { CommandResult, Runner } from '../../util/run.ts';
import type { Lab, LabState } from '../lab.ts';
import type { Shell } from '../machine.ts';
import type { SshAddresses } from '../ssh.ts';
import type { runVagrant, VagrantWay } from '../vagrant.ts';

/** A machine as its hypervisor sees it. */
export type PowerState = 'running' | 'paused' | 'off' | 'absent';

/** What a node had done to another's power. */
export interface Switching {
  /** When it was done, by this computer's clock: ISO 8601. */
  readonly at: string;
  readonly by: string;
  readonly machine: string;
  /** reboot: off, and on again. */
  readonly did: 'off' | 'on' | 'reboot';
}

const did = { off: 'off', on: 'on', reboot: 'off and on' } as const;

/** "node1 turned node2 off and on" */
export const switchedInWords = (switching: Switching): string =>
  `${switching.by} turned ${switching.machine} ${did[switching.did]}`;

/** What a provider can do with its machines; the same for all labs of the kind, but for what one lab or computer lacks. */
export interface Capabilities {
  /** Whether it can pull a machine's cable. */
  readonly canUnplug: boolean;
  /** Whether it can stop a machine in the middle of what it does. */
  readonly canPause: boolean;
  /** Whether a checkpoint holds the machines' memory, all of one moment. */
  readonly savesMemory: boolean;
  /** Why the nodes have no switch for each other's power, and what to type if that can be changed; null where they have one. */
  readonly noPowerSwitch: string | null;
  /** What a checkpoint of this provider holds, in words for a person. */
  readonly checkpointHolds: string;
}

/** What a lab at work asks of the hypervisor. */
export interface Provider extends Capabilities {
  /** A way into the machines that needs no network and no handshake; null where there is none. */
  readonly agent: Shell | null;
  /** The power state of every machine of the lab. */
  states(): Promise<Readonly<Record<string, PowerState>>>;
  /** Whether all that prepare() makes is there: then it has nothing to do. */
  isPrepared(): boolean;
  /** Makes ready whatever the machines need around them (the switch, say), and mends it when it is gone. Idempotent. */
  prepare(): Promise<void>;
  /** Turns an existing machine on; returns when it runs, which may be long before it answers. */
  start(machine: string): Promise<void>;
  /** Cuts the power: no shutdown, nothing is flushed. */
  powerOff(machine: string): Promise<void>;
  /** Stops a machine in the middle of what it does; `start` lets it run on. */
  pause(machine: string): Promise<void>;
  /** What the nodes' power switch has done, as the hypervisor confirmed it, the oldest first. What halab turns off and on is not among it. */
  switchings(): readonly Switching[];
  /** Plugs a machine's cable of the cluster network in or pulls it out. Only where it can. */
  plug(machine: string, isIn: boolean): Promise<void>;
  /**
   * Saves all machines under a name, at one moment where the hypervisor can: none runs while another
   * is being saved. Machines that ran run on afterwards, also when saving failed.
   */
  saveCheckpoint(name: string): Promise<void>;
  /** Brings all machines back to what was saved under a name: power, memory where it was saved, disks. Idempotent. */
  restoreCheckpoint(name: string): Promise<void>;
  /** Removes what was saved under a name, wherever it is; nothing happens when it is nowhere. */
  deleteCheckpoint(name: string): Promise<void>;
  /** Names under which every machine of the lab was saved. */
  checkpoints(): Promise<readonly string[]>;
  /** Bytes of memory that all checkpoints hold; null when the hypervisor does not say. What disks hold is in the disks. */
  checkpointBytes(): Promise<number | null>;
  /** Lets machines run on that were paused. */
  resumePaused(): Promise<void>;
  /**
   * Ends machines that run and cannot be reached through the hypervisor any more, since its files
   * about them are gone: it would start each a second time. @returns their names.
   */
  endStrays(): Promise<string[]>;
  /** Removes machines that Vagrant has lost sight of, so that it can make them again. */
  removeOrphans(): Promise<string[]>;
  /** Ends and removes all that prepare() made, once the machines are destroyed. */
  dispose(): Promise<void>;
}

/** The part of a provider that keeps checkpoints. */
export type Snapshots = Pick<
  Provider,
  'saveCheckpoint' | 'restoreCheckpoint' | 'deleteCheckpoint' | 'checkpoints' | 'checkpointBytes'
>;

/** The making of a lab's machines: the half of a provider that a bring-up and a tear-down ask besides. */
export interface Maker {
  /** Runs Vagrant to its end, so that it works on this lab's machines and no other's. */
  vagrant(
    args: readonly string[],
    options: Parameters<typeof runVagrant>[3],
  ): ReturnType<typeof runVagrant>;
  /** Where ssh finds each machine. @throws HalabError when nobody says. */
  addresses(): Promise<SshAddresses>;
  /** Gives a machine that is off another loopback port for ssh; null where Vagrant chooses the ports itself. */
  readonly changePort:
    | ((machine: string, ports: { readonly from: number; readonly to: number }) => Promise<void>)
    | null;
}

/** A provider whole: it owns its machines, from making them to removing the last trace. */
export interface MachineProvider extends Provider, Maker {}

/** Through what a provider reaches the world; tests put what is in memory in its place. */
export interface Hands {
  readonly run: Runner;
  readonly vagrant: typeof runVagrant;
}

/** What a kind of machines needs of the computer; the doctor looks at it. */
export interface Needs {
  /** What runs the machines: the system's own, or a libvirt that a lab has for itself. */
  readonly hypervisor: 'lab-libvirt' | 'system-libvirt' | 'virtualbox' | 'vmware' | 'qemu';
  /** Where it can be had. */
  readonly platform: 'linux' | 'any';
  /** Whether halab keeps a home of Vagrant's for them, with its box, apart from the user's own. */
  readonly ownVagrant: boolean;
}

/** A kind of machines: all that is known of it before a lab is asked anything. One folder each, and a line in the list. */
export interface ProviderKind {
  readonly needs: Needs;
  readonly capabilities: Capabilities;
  /** Whether a lab's cluster network is a switch of its own, which neither the computer nor another lab sees. */
  readonly ownNetwork: boolean;
  /** Whether dispose() removes the machines too when Vagrant is at a loss: their disks are in the lab's folder. */
  readonly removesAlone: boolean;
  /** Whether QEMU runs the machines, with the processor's help or without: a bring-up finds out which, and the lab's record keeps it. */
  readonly byQemu: boolean;
  /** What else is found out before the first machine is made, for the lab's record to keep. */
  choices?(lab: Lab, run: Runner): Promise<Partial<LabState>>;
  /** How Vagrant is called for a lab. */
  vagrantWay(lab: Lab): VagrantWay;
  /** What the Vagrantfile is told of a lab beside what every kind tells it. */
  configuration(lab: Lab): { readonly prefix: string } & Readonly<Record<string, unknown>>;
  of(lab: Lab, hands: Hands): MachineProvider;
}

/** Runs a command of the hypervisor's. */
export type Ask = (...args: string[]) => Promise<CommandResult>;
