/**
 * A `node` is a cluster member and can be fenced. A `storage` machine serves disks or files to the
 * nodes, a `server` runs any other service, and a `client` uses the cluster's services.
 */
export const machineRoles = ['node', 'storage', 'server', 'client'] as const;
export type MachineRole = (typeof machineRoles)[number];

/** A virtual machine of a lab. */
export interface Machine {
  /** The Vagrant machine name, which is also the host name. */
  readonly name: string;
  readonly role: MachineRole;
  /** The machine's fixed address on its first network. The lessons call it the physical address. */
  readonly ip: string;
  readonly memoryMiB: number;
  /** The size of each data disk, starting with /dev/vdb. */
  readonly disksMiB: readonly number[];
  readonly links: readonly Link[];
}

/** A connection between a machine and one of the lab's networks. */
export interface Link {
  /** The interface in the guest, such as "eth1". eth0 is not a link: it only carries SSH. */
  readonly device: string;
  readonly network: string;
  /** Null for an additional interface on the same network, which is meant for bonding. */
  readonly ip: string | null;
}

/** Runs scripts on the machines of a lab. */
export interface Shell {
  /**
   * Runs a bash script as root. The script is sent on standard input, so secrets in it never appear
   * in a process list.
   */
  runAsRoot(machine: string, script: string, options?: ShellOptions): Promise<ShellResult>;
}

export interface ShellOptions {
  readonly timeoutMs?: number;
  /**
   * Receives each output line of a long-running script. With this option there is no timeout, and
   * the result contains no output.
   */
  readonly onLine?: (line: string) => void;
  /** Stops waiting for the script. The script exits the next time it writes output. */
  readonly signal?: AbortSignal | undefined;
}

export interface ShellResult {
  /** False if the machine was unreachable or stopped responding. `stderr` then gives the reason. */
  readonly reached: boolean;
  /** True if the machine was unreachable because sshd rejected the lab's key. */
  readonly isKeyRejected?: boolean;
  /** True if the command exceeded its timeout. `reached` is then false. */
  readonly timedOut?: boolean;
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
  readonly durationMs: number;
}
