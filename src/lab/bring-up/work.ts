import { ExitCode, HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { interrupted } from '../../util/interruption.ts';
import type { Runner } from '../../util/run.ts';
import type { Lab, LabState } from '../lab.ts';
import type { Shell } from '../machine.ts';
import { providerOf } from '../providers/index.ts';
import type { MachineProvider } from '../providers/provider.ts';
import { sshShell } from '../ssh.ts';

/** How a lab's machines are made and reached: through their provider and ssh, or in a test otherwise. */
export interface Reach {
  providerOf(lab: Lab, run: Runner): MachineProvider;
  shellOf(lab: Lab, run: Runner): Shell;
}

export const usualReach: Reach = { providerOf, shellOf: sshShell };

/** What a bring-up works with. */
export interface BringUpOptions {
  readonly run: Runner;
  readonly emit: Emit;
  readonly signal?: AbortSignal | undefined;
  /** Finds out how QEMU can run a lab's machines, once Vagrant has their box. */
  readonly findAccelerator: (lab: Lab) => Promise<LabState['accelerator']>;
  readonly reach?: Reach;
  /** Milliseconds in which a machine that runs must answer. */
  readonly patience?: number;
}

/** A step of a bring-up: does its part, or finds it done. @returns the lab with its record as it is then. */
export type BringUpStep = (lab: Lab, options: BringUpOptions) => Promise<Lab>;

export const providerIn = (
  lab: Lab,
  { run, reach = usualReach }: BringUpOptions,
): MachineProvider => reach.providerOf(lab, run);

export const shellIn = (lab: Lab, { run, reach = usualReach }: BringUpOptions): Shell =>
  reach.shellOf(lab, run);

/** The error, or that of a bring-up that was asked to end: what fails then fails because of that. */
export function interruptedOr({ signal }: BringUpOptions, error: unknown): unknown {
  const said = error instanceof HalabError && error.exitCode === ExitCode.interrupted;
  return signal?.aborted === true && !said ? interrupted(error) : error;
}
