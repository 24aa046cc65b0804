import { describe, expect, it } from 'vitest';
import { evaluateOutage } from '../../../src/app/drills/client.ts';
import { computeOutage, type Outage, toClientSpec } from '../../../src/app/drills/outage.ts';
import { buildPingCommand } from '../../../src/app/live/ping.ts';
import { formatVerdict } from '../../../src/checks/verdict.ts';
import type { OutageSpec } from '../../../src/course/model/lesson.ts';
import { parseSamples } from '../../../src/trial/client/samples.ts';
import { formatSample } from '../../fixtures/client-log.ts';
import { recordedOutage, simulateCommands } from '../../fixtures/outage.ts';

const evaluate = (outage: Outage, spec: OutageSpec) =>
  formatVerdict(evaluateOutage(outage, spec, 'storage'), 'test');

it('quotes the address in the ping command', () => {
  expect(buildPingCommand('192.168.56.100')).toBe('ping -n -D -O -i 1 192.168.56.100');
  expect(buildPingCommand('192.168.56.100; reboot')).toBe(
    "ping -n -D -O -i 1 '192.168.56.100; reboot'",
  );
});

const ok = [true, 0] as const;
const timedOut = [false, 1] as const;

describe('computeOutage', () => {
  it.each([
    ['steady', { seconds: 0, recovered: true, lost: 0 }],
    ['link-down', { seconds: 4.9, recovered: false }],
    ['link-back', { seconds: 5.1, recovered: true }],
  ] as const)('measures the recorded pings "%s"', (name, expected) => {
    expect(recordedOutage(name)).toMatchObject(expected);
  });

  it('does not treat a log without a response as recovered', () => {
    expect(simulateCommands([timedOut]).recovered).toBe(false);
  });

  it('does not count the start of the client as an outage', () => {
    expect(simulateCommands([ok, ok])).toMatchObject({ seconds: 0, recovered: true, lost: 0 });
  });

  it('measures from the first failed request to the next response', () => {
    expect(simulateCommands([ok, timedOut, timedOut, [true, 0.5]])).toMatchObject({
      seconds: 4.5,
      longestFrom: 8,
      samples: 4,
      lost: 2,
    });
  });

  it('counts a slow success as an outage', () => {
    expect(simulateCommands([ok, [true, 8], ok])).toMatchObject({
      seconds: 8,
      recovered: true,
      lost: 1,
    });
  });

  it('is not recovered if the newest command failed or is still running', () => {
    expect(simulateCommands([ok, timedOut]).recovered).toBe(false);
    expect(simulateCommands([ok], 10)).toMatchObject({ seconds: 9, recovered: false, lost: 0 });
  });
});

describe('evaluateOutage', () => {
  const limits = { ping: '192.168.56.100', from: 'storage', maxSeconds: 60, minSeconds: 0 };
  const outage = {
    seconds: 12.3,
    longestSeconds: 12.3,
    longestFrom: 0,
    recovered: true,
    samples: 300,
    lost: 120,
    intervals: [],
  };

  it('passes an outage within the limits and reports its duration', () => {
    const verdict = evaluate(outage, limits);
    expect(verdict.status).toBe('passed');
    expect(verdict.evidence).toContain('12.3 s (120 of 300 requests lost');
  });

  it.each([
    [{ ...outage, seconds: 60 }, 'longer than the drill allows'],
    [{ ...outage, seconds: 0, longestSeconds: 0, lost: 0 }, 'too short to count as an outage'],
    [{ ...outage, recovered: false }, 'still gets no response'],
  ])('fails %o', (measured, reason) => {
    const verdict = evaluate(measured, limits);
    expect(verdict.status).toBe('failed');
    expect(verdict.evidence).toContain(reason);
  });

  describe('for an outage that must persist', () => {
    const persisting = { ...limits, maxSeconds: null };

    it('passes if the service is still down at the end', () => {
      expect(evaluate({ ...outage, recovered: false }, persisting).status).toBe('passed');
    });

    it('fails if the service came back', () => {
      const verdict = evaluate(outage, persisting);
      expect(verdict.status).toBe('failed');
      expect(verdict.evidence).toContain(
        'the service should have stayed down while the fault was active',
      );
    });
  });
});

describe('an outage with several gaps', () => {
  const spec = { ping: '192.168.56.100', from: 'storage', maxSeconds: 15, minSeconds: 0 };

  /** Simulates a minute of pings. */
  function simulatePings(isLost: (sentAt: number) => boolean): Outage {
    const lines = Array.from({ length: 600 }, (_, index) =>
      formatSample(index / 10, !isLost(index / 10), 0.1),
    );
    return computeOutage({ samples: parseSamples(lines.join('')), now: 60 }, toClientSpec(spec));
  }

  const isWithin = (at: number, from: number, until: number): boolean => at >= from && at < until;
  const flapping = simulatePings((at) => isWithin(at, 5, 17) || isWithin(at, 30, 40));

  it('reports the total and the longest gap', () => {
    expect(flapping).toMatchObject({ seconds: 22, longestSeconds: 12, longestFrom: 5 });
  });

  it('fails a maximum that only the total exceeds, and shows both figures', () => {
    expect(evaluate(flapping, spec)).toMatchObject({
      status: 'failed',
      code: 'outage.too-long',
      evidence: expect.stringContaining('22.0 s in total, longest gap 12.0 s'),
    });
  });

  it('applies the minimum to the longest gap', () => {
    const limits = { ...spec, maxSeconds: 60 };
    expect(evaluate(flapping, { ...limits, minSeconds: 11 }).status).toBe('passed');
    expect(evaluate(flapping, { ...limits, minSeconds: 15 }).code).toBe('outage.too-short');
  });

  it('adds a gap that is still open to the total', () => {
    const outage = simulatePings((at) => isWithin(at, 5, 17) || at >= 55);
    expect(outage).toMatchObject({ seconds: 17, longestSeconds: 12, recovered: false });
  });

  it('does not add up short losses of pings', () => {
    const outage = simulatePings((at) => isWithin(at, 10, 20) || at % 3 > 2.55);
    expect(outage).toMatchObject({ seconds: 10, longestSeconds: 10 });
  });

  it('adds up repeated command failures and long stalls', () => {
    const outage = simulateCommands([ok, timedOut, timedOut, ok, [true, 9], ok, [true, 6], ok]);
    expect(outage).toMatchObject({ seconds: 19, longestSeconds: 9 });
  });

  it('does not add up single commands that fail or are slightly late', () => {
    const jitter = [ok, timedOut, ok, [true, 1.5], [false, 2], ok] as const;
    const outage = simulateCommands([...jitter, [true, 8], ...jitter, ...jitter]);
    expect(outage).toMatchObject({ seconds: 8, longestSeconds: 8 });
  });
});
