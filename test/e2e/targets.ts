import { openSession } from '../../src/app/saved-work/open.ts';
import { resolveTargets } from '../../src/app/tasks/run-lesson-commands.ts';

/** Returns the machines on which a learner would type a step of a solution now. */
export const findStepMachines = async (lab: string, on: readonly string[]): Promise<string[]> =>
  resolveTargets(await openSession(lab, () => {}), on);
