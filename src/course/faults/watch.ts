import type { Emit } from '../../util/events.ts';
import { inStep } from '../../util/step.ts';
import { waitFor } from '../../util/wait.ts';
import type { BegunFault } from './begin.ts';
import {
  type Aftermath,
  type ForeseenOutcome,
  judgeForeseen,
  whatIsSeen,
  whoWasFenced,
} from './foreseen.ts';
import type { LabAtHand } from './kind.ts';
import { faultKind } from './kinds/index.ts';

interface WatchOptions {
  readonly emit: Emit;
  readonly signal?: AbortSignal | undefined;
  /** Seconds for which it may come true. Pacemaker takes a minute under emulation, a monitor its interval besides. */
  readonly within?: number;
  /** Milliseconds between two looks. */
  readonly pause?: number;
}

/**
 * Looks at the cluster until what a fault has announced has come true, at most for a time, and while the fault lasts.
 * Holds no lock: it only looks.
 * @returns null when the kind announces nothing that shows by itself, or when the signal has aborted.
 */
export async function watchForeseen(
  session: LabAtHand,
  { fault, before }: BegunFault,
  { emit, signal, within = 120, pause = 1000 }: WatchOptions,
): Promise<ForeseenOutcome | null> {
  const { foresees, lasts } = faultKind(fault.kind);
  if (foresees.length === 0) return null;
  const { machine, parameters, until } = fault;
  const hit = Date.now();
  const left = until === null ? within : (Date.parse(until) - hit) / 1000;
  const limit = lasts === null ? within : Math.max(1, Math.min(within, left));
  const look = async (): Promise<Aftermath> => {
    const now = await session.observe({ fencing: true });
    return { machine, parameters, before, now, seconds: (Date.now() - hit) / 1000 };
  };
  const title = `Watching what comes of it (at most ${Math.round(limit)} s)`;
  return inStep(emit, { step: 'foreseen', title }, async () => {
    let last: Aftermath | null = null;
    const outcome = await waitFor(
      async () => {
        last = await look();
        const judged = judgeForeseen(foresees, last);
        return judged && { ...judged, sentence: `${judged.sentence}${whoWasFenced(last)}` };
      },
      { timeoutMs: limit * 1000, intervalMs: pause, signal },
    );
    if (outcome !== null || signal?.aborted === true || last === null) return outcome;
    if (limit < within)
      return {
        cameTrue: null,
        sentence: `The fault stood for ${Math.round(limit)} s, too short for what it announces. ${whatIsSeen(last)}${whoWasFenced(last)}`,
      };
    return {
      cameTrue: false,
      sentence: `What the fault announces did not come true within ${Math.round(limit)} s. ${whatIsSeen(last)}${whoWasFenced(last)}`,
    };
  });
}
