import { ExitCode, HalabError } from './errors.ts';
import type { Emit } from './events.ts';
import { getHostSlowdown } from './host-speed.ts';

export interface Step<Value> {
  /** The identifier that all events of this step share. */
  readonly step: string;
  readonly title: string;
  /** The typical duration of the step on an idle reference host. */
  readonly estimateSeconds?: number;
  /** Summarizes the step's result for the `step-done` event. */
  readonly outcome?: (value: Value) => string;
  /**
   * Returns a failure message if the result counts as a failure although nothing was thrown,
   * otherwise null.
   */
  readonly failure?: (value: Value) => string | null;
}

/** Converts a duration on an idle reference host into whole seconds on this host as it is now. */
export const scaleEstimate = (seconds: number): number => Math.round(seconds * getHostSlowdown());

/** Reports a step's progress. `fraction` is the completed share, from 0 to 1. */
export type ReportProgress = (text: string, fraction?: number) => void;

/**
 * Calls the function `work` as one step of a long operation. Emits an event when the step starts,
 * when it reports progress, and when it succeeds or fails. Returns the function's result and
 * rethrows its errors.
 */
export async function runStep<Value>(
  emit: Emit,
  { step, title, estimateSeconds, outcome, failure }: Step<Value>,
  work: (reportProgress: ReportProgress) => Promise<Value>,
): Promise<Value> {
  const started = performance.now();
  emit({
    type: 'step-started',
    step,
    title,
    ...(estimateSeconds === undefined ? {} : { estimateSeconds: scaleEstimate(estimateSeconds) }),
  });
  try {
    const value = await work((text, fraction) =>
      emit({ type: 'step-progress', step, text, ...(fraction === undefined ? {} : { fraction }) }),
    );
    const failureText = failure?.(value) ?? null;
    if (failureText !== null) emit({ type: 'step-failed', step, text: failureText });
    else
      emit({
        type: 'step-done',
        step,
        seconds: (performance.now() - started) / 1000,
        ...(outcome === undefined ? {} : { text: outcome(value) }),
      });
    return value;
  } catch (error) {
    const wasInterrupted = error instanceof HalabError && error.exitCode === ExitCode.interrupted;
    emit({ type: 'step-failed', step, text: wasInterrupted ? 'interrupted' : 'failed' });
    throw error;
  }
}
