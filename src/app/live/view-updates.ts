import type { LabView } from './lab-view.ts';

// Splits a lab view into updates that carry only the fields that changed, so that the ping sample
// of each second does not resend every resource.

/** The update type that carries each field of the view. */
const updateTypeByField = {
  polledAt: 'cluster',
  isLabDaemonDown: 'cluster',
  machines: 'cluster',
  networks: 'cluster',
  dcs: 'cluster',
  resources: 'cluster',
  drbd: 'cluster',
  address: 'cluster',
  otherAddresses: 'cluster',
  position: 'course',
  stateWarnings: 'course',
  failedColdStartLogs: 'activity',
  isInspecting: 'activity',
  steps: 'activity',
  drill: 'activity',
  lastDrill: 'activity',
  faults: 'activity',
  lastFenceEvent: 'activity',
  client: 'client',
  lab: 'tick',
  at: 'tick',
  nextPollAt: 'tick',
  pausedReason: 'tick',
} as const satisfies Record<keyof LabView, string>;

const fields = Object.keys(updateTypeByField) as (keyof LabView)[];
const types = [...new Set(Object.values(updateTypeByField))];

export type ViewUpdate = { readonly type: (typeof types)[number] } & Partial<LabView>;

/**
 * Returns the fields of a `LabView` (the lab's live status) that belong to one update type. The
 * view is sent to subscribers in parts, called updates. For example, an update of type "client"
 * contains only the `client` field.
 */
const pickFields = (type: ViewUpdate['type'], view: Partial<LabView>): Partial<LabView> =>
  Object.fromEntries(
    fields
      .filter((field) => updateTypeByField[field] === type)
      .map((field) => [field, view[field]]),
  );

/**
 * Compares two lab views and returns one update for each group of fields that changed. If
 * `previous` is null, every group is included. The last update always has the type "tick", which
 * tells the receiver that the view is complete.
 */
export function diffViews(previous: LabView | null, current: LabView): ViewUpdate[] {
  const isSame = (type: ViewUpdate['type']): boolean =>
    previous !== null &&
    JSON.stringify(pickFields(type, previous)) === JSON.stringify(pickFields(type, current));
  return types
    .filter((type) => type === 'tick' || !isSame(type))
    .map((type) => ({ type, ...pickFields(type, current) }));
}

/**
 * Returns a copy of `view` with the fields from `update` merged in. A subscriber calls this for
 * each update that it receives, to rebuild the lab's live status.
 */
export const applyUpdate = (view: Partial<LabView>, update: ViewUpdate): Partial<LabView> => ({
  ...view,
  ...pickFields(update.type, update),
});

/**
 * Returns true if the received updates have filled in every field of the lab view, so that it can
 * be displayed.
 */
export const isCompleteView = (view: Partial<LabView>): view is LabView =>
  fields.every((field) => view[field] !== undefined);
