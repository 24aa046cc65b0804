import type { RawObservation, RawResponse } from '../../src/cluster/collect.ts';
import { parseObservation as parse } from '../../src/cluster/parse-observation.ts';
import type { ClusterState, MachineState } from '../../src/cluster/state.ts';

// vitest.config.ts makes `observe` import this module. The in-memory lab answers thousands of polls
// with the same few recordings, and parsing them again took a third of those tests' time.

const TOKEN = '0123456789abcdef';
const NO_TIME = { sentAt: 0, receivedAt: 0 };
const states = new Map<string, ClusterState>();

const mapValues = <From, To>(
  record: Readonly<Record<string, From>>,
  map: (value: From, key: string) => To,
): Record<string, To> =>
  Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value, key)]));

/** Returns the same state as the real `parseObservation`, but parses equal output only once. */
export function parseObservation(raw: RawObservation): ClusterState {
  // Only the token and the times differ between two polls with the same output.
  const responses = mapValues(raw.responses, (response) =>
    response.reached
      ? { ...response, output: response.output.replaceAll(raw.token, TOKEN), ...NO_TIME }
      : response,
  );
  const timeless = { ...raw, token: TOKEN, observedAt: 0, responses };
  const key = JSON.stringify(timeless);
  const state = states.get(key) ?? parse(timeless);
  states.set(key, state);
  const machines = mapValues(state.machines, (machine, name) =>
    restoreClockOffset(machine, raw.responses[name]),
  );
  return Object.freeze({ ...state, observedAt: raw.observedAt, machines: Object.freeze(machines) });
}

function restoreClockOffset(machine: MachineState, response?: RawResponse): MachineState {
  if (!machine.reachable || !response?.reached) return machine;
  const hostTimeMs = (response.sentAt + response.receivedAt) / 2;
  return Object.freeze({
    ...machine,
    clockOffsetMs: Math.round(machine.clockOffsetMs - hostTimeMs),
  });
}
