import { OUTAGE_PHASES, type OutageBreakdown, type OutagePhase } from '../../util/events.ts';

/** One phase of an outage. `from` is in seconds since the start of the outage. */
export interface PhaseSegment {
  readonly phase: OutagePhase | 'unknown';
  readonly from: number;
  readonly seconds: number;
}

/**
 * Converts an outage's phase durations into consecutive segments for a stacked bar, each with its
 * start time. If the phases are unknown, the result is one "unknown" segment for the entire outage.
 */
export function getPhaseSegments({
  seconds,
  parts,
}: {
  readonly seconds: number;
  readonly parts: OutageBreakdown | null;
}): readonly PhaseSegment[] {
  if (parts === null) return [{ phase: 'unknown', from: 0, seconds }];
  let from = 0;
  return OUTAGE_PHASES.flatMap((phase) => {
    const phaseSeconds = parts[phase] ?? 0;
    if (phaseSeconds === 0) return [];
    const segment = { phase, from, seconds: phaseSeconds };
    from += phaseSeconds;
    return [segment];
  });
}
