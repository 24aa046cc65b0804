import { setTimeout as sleep } from 'node:timers/promises';
import type { Runner } from '../../util/run.ts';
import { closeAllConnections, dropConnection, isConnected, openConnection } from '../ssh/ssh.ts';
import type { Lab } from '../state/lab.ts';

/**
 * Controls the shared SSH connections (ControlMaster) to a lab's machines. The next command reopens
 * a closed connection.
 */
export interface Connections {
  /** Closes halab's connection to a machine and waits for sshd to end the session. */
  drop(machine: string): Promise<void>;
  /**
   * Closes all connections to a machine that was stopped or restored, including those of `halab
   * shell`.
   */
  closeAll(machine: string): Promise<void>;
  /** Returns whether halab's connection to a machine is open. */
  isOpen(machine: string): boolean;
  /** Starts opening halab's connection to a machine in the background. */
  open(machine: string): void;
  /**
   * Assigns a new SSH port to each stopped machine whose port another program has taken. The
   * machine could not start otherwise.
   */
  ensureFreePorts(): Promise<void>;
}

/** How long sshd takes to end a session, even under emulation. */
const SESSION_END_MS = 1500;

/**
 * Creates the object that opens, closes and checks the shared SSH connections to a lab's machines.
 */
export const createSshConnections = (lab: Lab, run: Runner): Connections => ({
  async drop(machine) {
    await dropConnection(lab, machine, run);
    await sleep(SESSION_END_MS);
  },
  closeAll: (machine) => closeAllConnections(lab, machine, run),
  isOpen: (machine) => isConnected(lab, machine),
  open: (machine) => openConnection(lab, machine),
  // Imported lazily because it loads the YAML library, which `halab check` does not need.
  ensureFreePorts: async () => (await import('./ports.ts')).ensureFreePorts(lab, run),
});
