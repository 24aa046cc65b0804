import type { Flavour } from '../../course/model/flavours.ts';
import { destroyLab } from '../../lab/lifecycle/tear-down.ts';
import { labExists } from '../../lab/state/lab.ts';
import { ExitCode, HalabError } from '../../util/errors.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { runLocally } from '../../util/local-runner.ts';
import { withLock } from '../../util/lock.ts';
import { ensureIncidentLab, type PrepareOptions } from '../incidents/prepare.ts';
import { isIncidentLab } from '../session/incident-lab.ts';
import type { SmokeResult } from './results.ts';

// What the smoke tests of incidents and of exams have in common.

export interface SeededSmokeOptions extends PrepareOptions {
  readonly course: string;
  readonly flavour: Flavour;
  readonly seed: number;
  /** Keeps the lab afterwards, in the state that the last test case left. */
  readonly keep: boolean;
  readonly onResult: (result: SmokeResult) => void;
}

/** Runs tests in a lab for incidents. The lab is deleted afterwards unless `keep` is set. */
export async function withIncidentLab(
  labName: string,
  { keep, emit }: SeededSmokeOptions,
  runTests: () => Promise<void>,
): Promise<void> {
  const removeLab = () =>
    withLock(labName, 'deleting the lab', () => destroyLab(labName, { run: runLocally, emit }));
  if (labExists(labName) && !isIncidentLab(labName)) await removeLab();
  ensureIncidentLab(labName);
  try {
    await runTests();
  } finally {
    if (!keep) await removeLab();
  }
}

/**
 * Returns a function that runs one test case and reports its result. A case returns a value and its
 * evidence, or throws a HalabError. The function returns that value, or null if the case failed.
 * @param id The incident or exam that is being tested.
 */
export const createCaseRunner =
  (id: string, { onResult, signal }: SeededSmokeOptions) =>
  async <Value>(name: string, run: () => Promise<[Value, string]>): Promise<Value | null> => {
    const startedAt = performance.now();
    const report = (passed: boolean, detail: string): void =>
      onResult({
        lesson: id,
        name,
        passed,
        detail,
        seconds: (performance.now() - startedAt) / 1000,
      });
    try {
      const [value, evidence] = await run();
      report(true, evidence);
      return value;
    } catch (error) {
      if (!(error instanceof HalabError) || error.exitCode === ExitCode.interrupted) throw error;
      throwIfAborted(signal);
      report(false, `${error.message} ${error.reason ?? ''}`.trim());
      return null;
    }
  };
