/** A virtual machine of a lab. */
export interface Machine {
  /** "node1", "node2" or "storage". It is both the Vagrant machine name and the host name. */
  readonly name: string;
  /** A `node` is a cluster member; `storage` is the optional third machine. */
  readonly role: 'node' | 'storage';
  /**
   * The machine's fixed address on the cluster network. The lessons call it the physical address.
   */
  readonly ip: string;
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
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
  readonly durationMs: number;
}
