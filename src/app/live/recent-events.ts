import type { LabView } from './lab-view.ts';

/** How long the last fence event and the last drill result stay on the screen. */
const DISPLAY_SECONDS = { lastFenceEvent: 120, lastDrill: 1800 };

/**
 * Returns the most recent fencing event and the most recent drill result from the lab's live
 * status. Each value is null if it is too old to display.
 * @param nowMs The current Unix time in milliseconds.
 */
export function getRecentEvents(
  nowMs: number,
  { lastFenceEvent, lastDrill }: LabView,
): Pick<LabView, 'lastFenceEvent' | 'lastDrill'> {
  const isRecent = (timestamp: string, maxAgeSeconds: number): boolean =>
    nowMs - Date.parse(timestamp) < maxAgeSeconds * 1000;
  return {
    lastFenceEvent:
      lastFenceEvent && isRecent(lastFenceEvent.at, DISPLAY_SECONDS.lastFenceEvent)
        ? lastFenceEvent
        : null,
    lastDrill: lastDrill && isRecent(lastDrill.at, DISPLAY_SECONDS.lastDrill) ? lastDrill : null,
  };
}
