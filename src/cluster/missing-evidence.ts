import type { ClusterState, MachineState } from './state.ts';

/** Something that a poll should have read from a machine, but did not get in time. */
export type MissingEvidence = {
  readonly machine: string;
  /** "state" for the whole machine, "command" for an extra command, or else a `Problem.part`. */
  readonly part: string;
  /** A short reason for the user, such as "no response within 15 s". */
  readonly reason: string;
  /** The command line, if `part` is "command". */
  readonly command?: string;
};

/** Lists what a poll did not get from a machine. A machine that is known to be down lacks nothing. */
export function listMissingEvidence(state: MachineState): MissingEvidence[] {
  const machine = state.name;
  if (!state.reachable)
    return state.down === undefined ? [{ machine, part: 'state', reason: state.reason }] : [];
  return [
    ...state.problems
      .filter(({ isUnanswered }) => isUnanswered)
      .map(({ part, message }) => ({
        machine,
        part: part === 'collector' ? 'state' : part,
        reason: message,
      })),
    ...Object.entries(state.commandOutputs)
      .filter(([, { exitCode }]) => exitCode === null)
      .map(([command]) => ({ machine, part: 'command', reason: 'it timed out', command })),
  ];
}

/**
 * Returns a copy of a state that calls `onRead` whenever code reads a placeholder for missing
 * evidence, such as the empty list of DRBD resources after a timeout. A pure function that reads no
 * placeholder would return the same result for the complete state.
 * @param onRead Called for each read, so it can get the same entry several times.
 */
export function trackMissingEvidence(
  state: ClusterState,
  onRead: (missing: MissingEvidence) => void,
): ClusterState {
  const machines = { ...state.machines };
  for (const machine of Object.values(state.machines)) {
    let tracked = machine;
    for (const missing of listMissingEvidence(machine))
      for (const path of listPlaceholderPaths(missing))
        tracked = trackPath(tracked, path, () => onRead(missing));
    machines[machine.name] = tracked;
  }
  return { ...state, machines };
}

/** Returns the property paths in a `MachineState` whose values stand in for missing evidence. */
function listPlaceholderPaths({ part, command }: MissingEvidence): string[][] {
  if (command !== undefined) return [['commandOutputs', command]];
  // The types make code test `reachable` before it can read anything else from a machine.
  if (part === 'state') return [['reachable']];
  if (part === 'addresses') return [['addresses'], ['carrier'], ['masters']];
  return [part.split('.')];
}

/** Returns a copy of a value that calls `onRead` when the property at the given path is read. */
function trackPath<T>(value: T, [key, ...rest]: readonly string[], onRead: () => void): T {
  if (key === undefined || typeof value !== 'object' || value === null) return value;
  const get = (): unknown => {
    if (rest.length === 0) onRead();
    return trackPath(Reflect.get(value, key), rest, onRead);
  };
  // Spreading the value would call the getters that track its other properties.
  const descriptors = Object.getOwnPropertyDescriptors(value);
  return Object.defineProperties({} as T, { ...descriptors, [key]: { get, enumerable: true } });
}
