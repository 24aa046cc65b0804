import { ExitCode, HalabError } from '../../util/errors.ts';
import { describeOverload, watchLoadPerCore } from '../../util/host-speed.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import type { Outcome, SmokeResult } from './results.ts';

export interface CaseOptions {
  readonly onResult: (result: SmokeResult) => void;
  /** Called after each failure, before anything changes the VMs again. */
  readonly onFailure: () => Promise<void>;
  readonly signal?: AbortSignal | undefined;
}

/** An outcome. A drill adds its own description of host overload while its fault was active. */
export type CaseOutcome = Outcome & { readonly overload?: string | null };

/** Runs one test case, reports its result, and returns whether it passed. */
export type RunCase = (name: string, work: () => Promise<CaseOutcome>) => Promise<boolean>;

/** @param lesson The id of the lesson, incident or exam that is being tested. */
export const createCaseRunner =
  (lesson: string, { signal, onResult, onFailure }: CaseOptions): RunCase =>
  async (name, work) => {
    throwIfAborted(signal, createInterruptedError);
    const startedAtMs = performance.now();
    const outcome = await captureOutcome(work);
    // An interrupted wait says nothing about the lesson.
    if (!outcome.passed) throwIfAborted(signal, createInterruptedError);
    onResult({ lesson, name, seconds: (performance.now() - startedAtMs) / 1000, ...outcome });
    if (!outcome.passed) await onFailure();
    return outcome.passed;
  };

const createInterruptedError = (): HalabError =>
  new HalabError('The smoke test was interrupted.', { exitCode: ExitCode.interrupted });

/**
 * Runs a test case and returns its outcome. A thrown HalabError becomes a failed outcome. If the
 * test case fails while the host is overloaded, the failure text also mentions the overload.
 */
async function captureOutcome(work: () => Promise<CaseOutcome>): Promise<Outcome> {
  const { value, loadPerCore } = await watchLoadPerCore(() =>
    work().catch((error: unknown): Outcome => {
      if (!(error instanceof HalabError) || error.exitCode === ExitCode.interrupted) throw error;
      return { passed: false, detail: [error.message, error.reason].filter(Boolean).join('\n') };
    }),
  );
  const { overload: drillOverload, ...outcome }: CaseOutcome = value;
  const overload = outcome.passed ? null : (drillOverload ?? describeOverload(loadPerCore));
  return overload === null ? outcome : { ...outcome, detail: `${outcome.detail}\n${overload}` };
}
