import { expect, it } from 'vitest';
import { getBanSeconds } from '../../../src/app/scenarios/health.ts';
import { recordedState } from '../../fixtures/load.ts';

it('returns the failure-timeout of a resource that has reached its migration threshold', () => {
  expect(getBanSeconds(recordedState('failover-policy-hands-off-without-1'))).toBe(600);
});

it('returns 0 if no resource has failed', () => {
  expect(getBanSeconds(recordedState('cups-clone'))).toBe(0);
});
