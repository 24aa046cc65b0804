import type { Flavour } from '../../course/model/flavours.ts';
import { ExitCode, HalabError } from '../../util/errors.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { ensureIncidentLab } from '../incidents/prepare.ts';
import { saveFailureReport } from './failure-report.ts';
import type { SmokeContext, SmokeLab } from './orchestrate.ts';

// What the smoke tests of incidents and of exams have in common.

export interface SeededSmokeSettings {
  readonly course: string;
  readonly flavour: Flavour;
  readonly seed: number;
}

export interface SeededSmokeOptions extends SeededSmokeSettings, SmokeContext {
  /** Runs after each failed case. If a cause could not be planted, the VMs are already restored. */
  readonly onFailure: () => Promise<void>;
}

/** Plans a lab that tests incidents or exams one after another. */
export const planSeededLab = <Subject extends { readonly id: string }>(
  labName: string,
  subjects: readonly Subject[],
  settings: SeededSmokeSettings,
  test: (subject: Subject, options: SeededSmokeOptions) => Promise<void>,
): SmokeLab => ({
  labName,
  purpose: 'incident-smoke',
  create: () => ensureIncidentLab(labName, 'incident-smoke'),
  async runTests(context) {
    // Later failures may follow from the first, so they do not replace its report.
    let report: Promise<void> | undefined;
    const onFailure = () => (report ??= saveFailureReport(labName, context.emit));
    for (const subject of subjects) await test(subject, { ...settings, ...context, onFailure });
  },
  listSkipped: (results) =>
    subjects
      .filter(({ id }) => !results.some(({ lesson }) => lesson === id))
      .map(({ id }) => ({
        lesson: id,
        name: 'all test cases',
        passed: false,
        isSkipped: true,
        detail: 'skipped because its lab stopped early',
        seconds: 0,
      })),
});

/**
 * Returns a function that runs one test case and reports its result. A case returns a value and its
 * evidence, or throws a HalabError. The function returns that value, or null if the case failed.
 * @param id The incident or exam that is being tested.
 */
export const createCaseRunner =
  (id: string, { onResult, onFailure, signal }: SeededSmokeOptions) =>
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
      await onFailure();
      return null;
    }
  };
