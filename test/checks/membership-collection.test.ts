import { describe, expect, it } from 'vitest';
import { findCommonMistakes } from '../../src/checks/common-mistakes.ts';
import { evaluateCheck, needsMembership } from '../../src/checks/index.ts';
import { getBusyReason } from '../../src/cluster/idle.ts';
import { courseChecks as checks } from '../fixtures/course.ts';
import { machines, recordedNames, recordedState, sampleStates } from '../fixtures/load.ts';
import { editState } from './state-builder.ts';

const withoutMembership = (name: string) =>
  editState(name, (draft) => {
    for (const machine of Object.values(draft.machines))
      if (machine.reachable) machine.corosync = null;
  });

describe('collecting the Corosync membership', () => {
  it.each(['vip-started', 'split-membership', 'drbd-two-nodes', 'nfs-export-done'])(
    'does not affect checks that do not request it in %s',
    (name) => {
      const others = checks.filter((check) => !needsMembership([check]));
      expect(others.length).toBeGreaterThan(100);
      const [collected, omitted] = [recordedState(name), withoutMembership(name)];
      for (const check of others) {
        expect(evaluateCheck(check, omitted, machines)).toEqual(
          evaluateCheck(check, collected, machines),
        );
      }
    },
  );

  it.each(sampleStates(recordedNames()))(
    'does not affect the busy reason or the common mistakes in %s',
    (name) => {
      const [collected, omitted] = [recordedState(name), withoutMembership(name)];
      expect(getBusyReason(omitted)).toBe(getBusyReason(collected));
      expect(findCommonMistakes({ state: omitted, machines })).toEqual(
        findCommonMistakes({ state: collected, machines }),
      );
    },
  );

  it('is required by the membership check', () => {
    const membershipChecks = checks.filter(({ membership }) => membership !== undefined);
    expect(membershipChecks.length).toBeGreaterThan(0);
    const omitted = withoutMembership('vip-started');
    for (const check of membershipChecks) {
      expect(needsMembership([...checks.slice(0, 1), check])).toBe(true);
      expect(evaluateCheck(check, omitted, machines).status).toBe('unknown');
    }
    expect(needsMembership([])).toBe(false);
  });
});
