import { setTimeout as sleep } from 'node:timers/promises';
import type { Runner } from '../util/run.ts';
import type { Lab } from './lab.ts';
import { dropConnection, endConnections, isConnected, openConnection } from './ssh.ts';

/** The connections to a lab's machines that are kept open between commands. What is lost is opened anew by the next command. */
export interface Connections {
  /** Closes halab's own connection to a machine, and gives the machine the time to end the session of it. */
  drop(machine: string): Promise<void>;
  /** Closes all connections to a machine that has gone or was changed under them: those of `halab shell` end, too. */
  end(machine: string): Promise<void>;
  /** Whether halab's own connection to a machine is open. */
  isOpen(machine: string): boolean;
  /** Begins to open halab's own connection to a machine and does not wait for it. */
  open(machine: string): void;
  /** Gives machines that are off other ports for ssh where theirs were taken meanwhile: they could not be started. */
  assurePorts(): Promise<void>;
}

/** Milliseconds that sshd takes to end its sessions, under emulation too. */
const sessionsEndWithin = 1500;

/** The connections of the system's ssh. */
export const sshConnections = (lab: Lab, run: Runner): Connections => ({
  async drop(machine) {
    await dropConnection(lab, machine, run);
    await sleep(sessionsEndWithin);
  },
  end: (machine) => endConnections(lab, machine, run),
  isOpen: (machine) => isConnected(lab, machine),
  open: (machine) => openConnection(lab, machine),
  // It brings a whole library for YAML along, which a check would load for nothing.
  assurePorts: async () => (await import('./bring-up/ports.ts')).assurePorts(lab, run),
});
