import type { LabNow } from './now.ts';

// A picture of a lab as events, each with the part that has changed: a client's sample a second need not bring all resources along.

/** The event that tells each part of a picture. */
const eventOf = {
  seenAt: 'observed',
  noSwitch: 'observed',
  machines: 'observed',
  dcs: 'observed',
  resources: 'observed',
  drbd: 'observed',
  address: 'observed',
  place: 'judged',
  steps: 'worked',
  drill: 'worked',
  lastDrill: 'worked',
  faults: 'worked',
  switching: 'worked',
  client: 'sampled',
  lab: 'now',
  at: 'now',
  againAt: 'now',
  blind: 'now',
} as const satisfies Record<keyof LabNow, string>;

const parts = Object.keys(eventOf) as (keyof LabNow)[];
const types = [...new Set(Object.values(eventOf))];

export type LiveEvent = { readonly type: (typeof types)[number] } & Partial<LabNow>;

/** The parts of `from` that an event of that type tells. */
const toldBy = (type: LiveEvent['type'], from: Partial<LabNow>): Partial<LabNow> =>
  Object.fromEntries(
    parts.filter((part) => eventOf[part] === type).map((part) => [part, from[part]]),
  );

/** The events that make `now` of `before`; null: of nothing. The last is always "now", with which the picture is whole. */
export function eventsBetween(before: LabNow | null, now: LabNow): LiveEvent[] {
  const isSame = (type: LiveEvent['type']): boolean =>
    before !== null && JSON.stringify(toldBy(type, before)) === JSON.stringify(toldBy(type, now));
  return types
    .filter((type) => type === 'now' || !isSame(type))
    .map((type) => ({ type, ...toldBy(type, now) }));
}

/** What is known of a picture after one more event. */
export const afterLiveEvent = (known: Partial<LabNow>, event: LiveEvent): Partial<LabNow> => ({
  ...known,
  ...toldBy(event.type, event),
});

/** Whether each part of a picture is known. */
export const isWhole = (known: Partial<LabNow>): known is LabNow =>
  parts.every((part) => known[part] !== undefined);
