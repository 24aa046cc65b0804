import { describe, expect, it } from 'vitest';
import { createFailoverResult } from '../../../src/app/diagnosis/failover.ts';
import { FAILOVER_FIXTURES } from '../../fixtures/failover-states.ts';
import { machines, recordedState } from '../../fixtures/load.ts';

const diagnose = (name: string) =>
  createFailoverResult(recordedState(name, FAILOVER_FIXTURES), machines, 'default');

describe('the failover result of halab doctor', () => {
  it('finds no obstacle in a fenced cluster', () => {
    const { status, found } = diagnose('as-taught');
    expect(status).toBe('ok');
    expect(found).toMatch(/^no obstacle to a failover was found\. /);
  });

  it('mentions the risk of a split brain if fencing is disabled', () => {
    const { status, found } = diagnose('fencing-disabled');
    expect(status).toBe('ok');
    expect(found).toContain('fencing is disabled, so a network failure may cause a split brain');
  });

  it('warns about a cluster that could not fail over', () => {
    expect(diagnose('swapped-plugs')).toMatchObject({
      status: 'warning',
      found: expect.stringContaining('that plug belongs to'),
    });
  });
});
