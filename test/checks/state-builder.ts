import { expect } from 'vitest';
import { checkSchema, evaluateCheck } from '../../src/checks/index.ts';
import { type FormattedVerdict, formatVerdict } from '../../src/checks/verdict.ts';
import type { Cib, PacemakerStatus } from '../../src/cluster/pacemaker-state.ts';
import type { ClusterState, ReachableMachine } from '../../src/cluster/state.ts';
import { machines, recordedState } from '../fixtures/load.ts';

export type Draft<Value> = { -readonly [Key in keyof Value]: Draft<Value[Key]> };

/** Returns an edited copy of a recorded state, for cases that have no recording. */
export function editState(
  name: string,
  edit: (draft: Draft<ClusterState>) => void,
  versions?: string,
): ClusterState {
  const draft = structuredClone(recordedState(name, versions)) as Draft<ClusterState>;
  edit(draft);
  return draft as ClusterState;
}

/** Returns a machine of a draft. Throws if the machine is unreachable. */
export function getMachine(draft: Draft<ClusterState>, name: string): Draft<ReachableMachine> {
  const machine = draft.machines[name];
  if (machine === undefined || !machine.reachable) throw new Error(`${name} is unreachable.`);
  return machine;
}

/** Returns a node's Pacemaker status and CIB in a draft. Throws if either is missing. */
export function getNodeView(
  draft: Draft<ClusterState>,
  name: string,
): { status: Draft<PacemakerStatus>; cib: Draft<Cib> } {
  const { pacemaker, cib } = getMachine(draft, name);
  if (pacemaker === null || cib === null) throw new Error(`${name} has no view`);
  return { status: pacemaker, cib };
}

/** Applies the same edit to the Pacemaker status and CIB of both nodes. */
export function editBothViews(
  draft: Draft<ClusterState>,
  edit: (status: Draft<PacemakerStatus>, cib: Draft<Cib>) => void,
): void {
  for (const name of ['node1', 'node2']) {
    const { status, cib } = getNodeView(draft, name);
    edit(status, cib);
  }
}

/** Makes a machine unreachable, as on a busy host. */
export function makeUnreachable(draft: Draft<ClusterState>, name: string): void {
  draft.machines[name] = { name, reachable: false, reason: 'no answer within 10 s' };
}

/** Powers a machine off. The others have not detected that yet. */
export function powerOff(draft: Draft<ClusterState>, name: string): void {
  draft.machines[name] = { name, reachable: false, reason: 'connection refused', down: 'off' };
}

/** Evaluates a check and asserts that the verdict survives JSON and has well-formed text. */
export function evaluate(state: ClusterState, check: object): FormattedVerdict {
  const verdict = formatVerdict(
    evaluateCheck(checkSchema.parse(check), state, machines),
    'default',
  );
  expect(verdict.code).toMatch(/^[a-z-]+\.[a-z-]+$/);
  expect(JSON.parse(JSON.stringify(verdict))).toEqual(verdict);
  expect(verdict.evidence).toMatch(/^\S.*[.?]"?$/s);
  expect(verdict.expectation).not.toMatch(/undefined|\.$/);
  expect(verdict.evidence).not.toMatch(/undefined|\bnull\b|\."?\./);
  return verdict;
}
