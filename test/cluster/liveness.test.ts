import { describe, expect, it } from 'vitest';
import {
  hasResumedCleanly,
  type Liveness,
  parseLiveness,
  readLiveness,
} from '../../src/cluster/liveness.ts';
import type { Machine, Shell } from '../../src/lab/state/machine.ts';
import { machines } from '../fixtures/load.ts';

/** Output of corosync-cmapctl 3.1.9 on a node, without most of the unused statistics. */
const recorded = `stats.srp.mtt_rx_token (u32) = 574
stats.srp.operational_entered (u64) = 4
stats.srp.operational_token_lost (u64) = 1
stats.srp.orf_token_rx (u64) = 1600
stats.srp.time_since_token_last_received (u64) = 391
stats.srp.token_hold_cancel_rx (u64) = 24
alive
`;

const machine = machines[0] as Machine;
const saved: Liveness = { membershipsFormed: 4, tokenAgeMs: 391, connections: ['0 Connected'] };

describe('parseLiveness', () => {
  it('parses the output of a node', () => {
    expect(parseLiveness(recorded)).toEqual({
      membershipsFormed: 4,
      tokenAgeMs: 391,
      connections: [],
    });
  });

  it('parses DRBD connections when Corosync is not running', () => {
    expect(parseLiveness('drbd 0 Connected\ndrbd 1 StandAlone\nalive\n')).toEqual({
      membershipsFormed: null,
      tokenAgeMs: null,
      connections: ['0 Connected', '1 StandAlone'],
    });
  });

  it('does not mistake truncated output for a machine without Corosync', () => {
    expect(parseLiveness('stats.srp.operational_entered (u64) = 4\n')).toBeNull();
    expect(parseLiveness('')).toBeNull();
  });
});

describe('readLiveness', () => {
  const shell = (reached: boolean, scripts: string[]): Shell => ({
    async runAsRoot(_machine, script) {
      scripts.push(script);
      return {
        reached,
        exitCode: reached ? 0 : null,
        stdout: recorded,
        stderr: '',
        durationMs: 1,
      };
    },
  });

  it('sets the clock only on request', async () => {
    const scripts: string[] = [];
    await readLiveness(shell(true, scripts), [machine]);
    await readLiveness(shell(true, scripts), [machine], { setClocks: true });
    expect(scripts[0]).toMatch(/^clock_time=''\n/);
    expect(scripts[1]).toMatch(/^clock_time='\d{10}\.\d{3}'\n/);
  });

  it('returns null for an unreachable machine', async () => {
    expect(await readLiveness(shell(false, []), [machine])).toEqual({ node1: null });
  });
});

describe('hasResumedCleanly', () => {
  it('requires the same membership and a token received since the resume', () => {
    expect(hasResumedCleanly(saved, { ...saved, tokenAgeMs: 900 }, 1000)).toBe(true);
    expect(hasResumedCleanly(saved, { ...saved, tokenAgeMs: 900 }, 800)).toBe(false);
    expect(hasResumedCleanly(saved, { ...saved, membershipsFormed: 5 }, 1000)).toBe(false);
    expect(
      hasResumedCleanly(saved, { ...saved, membershipsFormed: null, tokenAgeMs: null }, 1000),
    ).toBe(false);
  });

  it('requires the same DRBD connections', () => {
    expect(hasResumedCleanly(saved, { ...saved, connections: ['0 WFConnection'] }, 1000)).toBe(
      false,
    );
    expect(hasResumedCleanly(saved, { ...saved, connections: [] }, 1000)).toBe(false);
  });

  it('requires only a response from a machine without Corosync', () => {
    const plain: Liveness = { membershipsFormed: null, tokenAgeMs: null, connections: [] };
    expect(hasResumedCleanly(plain, plain, 0)).toBe(true);
    expect(hasResumedCleanly(plain, null, 1000)).toBe(false);
  });
});
