import { ExitCode, HalabError } from './errors.ts';
import type { Emit } from './events.ts';

export interface Step<Value> {
  /** Its name, the same for all that is said of it. */
  readonly step: string;
  readonly title: string;
  /** Seconds that it takes as a rule. */
  readonly estimateSeconds?: number;
  /** What is to be said of what came of it. */
  readonly outcome?: (value: Value) => string;
  /** Why a step has failed whose work came to its end; null when it has not. */
  readonly failure?: (value: Value) => string | null;
}

/** Says how a step gets on; `fraction`: of the whole, from 0 to 1. */
export type Say = (text: string, fraction?: number) => void;

/**
 * Does one step of long work, and tells that it has begun, how it gets on, and that it is done or has failed.
 * @returns what the work returns.
 * @throws what the work throws.
 */
export async function inStep<Value>(
  emit: Emit,
  { step, title, estimateSeconds, outcome, failure }: Step<Value>,
  work: (say: Say) => Promise<Value>,
): Promise<Value> {
  const started = performance.now();
  emit({
    type: 'step-started',
    step,
    title,
    ...(estimateSeconds === undefined ? {} : { estimateSeconds }),
  });
  try {
    const value = await work((text, fraction) =>
      emit({ type: 'step-progress', step, text, ...(fraction === undefined ? {} : { fraction }) }),
    );
    const failed = failure?.(value) ?? null;
    if (failed !== null) emit({ type: 'step-failed', step, text: failed });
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
