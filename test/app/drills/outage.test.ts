import { describe, expect, it } from 'vitest';
import { evaluateOutage } from '../../../src/app/drills/client.ts';
import type { Outage } from '../../../src/app/drills/outage.ts';
import { buildPingCommand, parseCommandLog, parsePingLog } from '../../../src/app/drills/outage.ts';
import { formatVerdict } from '../../../src/course/checks/verdict.ts';
import type { OutageSpec } from '../../../src/course/model/lesson.ts';
import { recordedPings } from '../../fixtures/outage.ts';

const evaluate = (outage: Outage, spec: OutageSpec) =>
  formatVerdict(evaluateOutage(outage, spec, 'storage'), 'test');

it('quotes the address in the ping command', () => {
  expect(buildPingCommand('192.168.56.100', 1)).toBe('ping -n -D -O -i 1 192.168.56.100');
  expect(buildPingCommand('192.168.56.100; reboot', 1)).toBe(
    "ping -n -D -O -i 1 '192.168.56.100; reboot'",
  );
});

describe('parsePingLog', () => {
  it('does not count the time that a slow machine needs to stop the sampler', () => {
    const slow = recordedPings('link-back').replace(
      /^now (.*)$/m,
      (_, at) => `requested ${at}\nnow ${Number(at) + 2}`,
    );
    expect(parsePingLog(slow)).toMatchObject({
      seconds: 4.6,
      endedSecondsAgo: 6.1,
      recovered: true,
    });
  });

  it('reports no outage if every request gets a reply', () => {
    expect(parsePingLog(recordedPings('steady'))).toMatchObject({
      seconds: 0,
      endedSecondsAgo: 0,
      recovered: true,
      samples: 11,
      lost: 0,
    });
  });

  it('counts an ongoing outage up to the present', () => {
    expect(parsePingLog(recordedPings('link-down'))).toMatchObject({
      seconds: 4.5,
      endedSecondsAgo: 0,
      recovered: false,
      samples: 53,
      lost: 38,
    });
  });

  it('measures the gap between the last reply before and the first reply after', () => {
    expect(parsePingLog(recordedPings('link-back'))).toMatchObject({
      seconds: 4.6,
      endedSecondsAgo: 4.1,
      recovered: true,
      samples: 95,
      lost: 42,
    });
  });

  it('does not treat an empty log as recovered', () => {
    expect(parsePingLog('now 1795389525.9')).toMatchObject({
      seconds: 0,
      endedSecondsAgo: 0,
      recovered: false,
      samples: 0,
      lost: 0,
    });
  });
});

describe('parseCommandLog', () => {
  const samples = (...lines: string[]): string => `${lines.join('\n')}\nnow 109.5\n`;

  it('reports no outage if every command succeeds quickly', () => {
    const text = samples('yes 107.0 107.1', 'yes 107.3 107.4', 'yes 109.2 109.3');
    expect(parseCommandLog(text)).toMatchObject({
      seconds: 0,
      endedSecondsAgo: 0,
      recovered: true,
      samples: 3,
      lost: 0,
    });
  });

  it('measures the gap between two successes with failures in between', () => {
    const text = samples('yes 100.0 100.1', 'no 100.3 101.3', 'no 101.5 102.5', 'yes 109.0 109.1');
    expect(parseCommandLog(text)).toMatchObject({
      seconds: 8,
      endedSecondsAgo: 0.4,
      recovered: true,
      samples: 4,
      lost: 2,
    });
  });

  it('counts a slow success as an outage', () => {
    const text = samples('yes 100.0 100.1', 'yes 100.3 108.3', 'yes 109.0 109.1');
    expect(parseCommandLog(text)).toMatchObject({
      seconds: 7.2,
      endedSecondsAgo: 1.2,
      recovered: true,
      samples: 3,
      lost: 1,
    });
  });

  it('is not recovered if the newest command failed or is still running', () => {
    expect(parseCommandLog(samples('yes 108.0 108.1', 'no 109.0 109.1')).recovered).toBe(false);
    expect(parseCommandLog(samples('yes 100.0 100.1'))).toMatchObject({
      seconds: 9.4,
      endedSecondsAgo: 0,
      recovered: false,
      samples: 1,
      lost: 0,
    });
  });
});

describe('evaluateOutage', () => {
  const limits = { ping: '192.168.56.100', from: 'storage', maxSeconds: 60, minSeconds: 0 };
  const outage = {
    seconds: 12.3,
    longestSeconds: 12.3,
    endedSecondsAgo: 0,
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

  /** Simulates a minute of pings. `getDelay` gives a request's round trip, or null to lose it. */
  function simulatePings(getDelay: (sentAt: number) => number | null): Outage {
    const lines = Array.from({ length: 600 }, (_, index) => {
      const [sequence, sentAt] = [index + 1, index / 10];
      const delay = getDelay(sentAt);
      if (delay === null) return `[${sentAt + 0.1}] no answer yet for icmp_seq=${sequence}`;
      const time = (delay * 1000).toFixed(1);
      return `[${sentAt + delay}] 64 bytes from 10.0.0.1: icmp_seq=${sequence} time=${time} ms`;
    });
    return parsePingLog([...lines, 'now 60'].join('\n'));
  }

  /** Simulates commands with a second's pause between them. Each is a result and a duration. */
  function simulateCommands(samples: readonly (readonly ['yes' | 'no', number])[]): Outage {
    let now = 0;
    const lines = samples.map(([result, seconds]) => {
      const begin = now + 1;
      now = begin + seconds;
      return `${result} ${begin} ${now}`;
    });
    return parseCommandLog([...lines, `now ${now}`].join('\n'));
  }

  const isWithin = (at: number, from: number, until: number): boolean => at >= from && at < until;
  const flapping = simulatePings((at) => (isWithin(at, 5, 17) || isWithin(at, 30, 40) ? null : 0));
  const ok = ['yes', 0] as const;
  const timedOut = ['no', 1] as const;

  it('reports the total and the longest gap', () => {
    expect(flapping).toMatchObject({ seconds: 22, longestSeconds: 12, endedSecondsAgo: 43 });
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
    const outage = simulatePings((at) => (isWithin(at, 5, 17) || at >= 55 ? null : 0));
    expect(outage).toMatchObject({ seconds: 17.1, longestSeconds: 12, recovered: false });
  });

  it('counts a stall in which every ping is answered late', () => {
    const outage = simulatePings((at) => (isWithin(at, 10, 30) ? 30 - at : 0));
    expect(outage).toMatchObject({ seconds: 20, longestSeconds: 20, lost: 190, recovered: true });
  });

  it('does not count pings that are answered slowly but within a second', () => {
    expect(simulatePings(() => 0.9)).toMatchObject({ seconds: 0, lost: 0 });
  });

  it('does not add up short losses of pings', () => {
    const outage = simulatePings((at) => (isWithin(at, 10, 20) || at % 3 > 2.55 ? null : 0));
    expect(outage).toMatchObject({ seconds: 10, longestSeconds: 10 });
  });

  it('adds up repeated command failures and long stalls', () => {
    const outage = simulateCommands([ok, timedOut, timedOut, ok, ['yes', 9], ok, ['yes', 6], ok]);
    expect(outage).toMatchObject({ seconds: 19, longestSeconds: 9 });
  });

  it('does not add up single commands that fail or are slightly late', () => {
    const jitter = [ok, timedOut, ok, ['yes', 1.5], ['no', 2], ok] as const;
    const outage = simulateCommands([...jitter, ['yes', 8], ...jitter, ...jitter]);
    expect(outage).toMatchObject({ seconds: 8, longestSeconds: 8 });
  });
});
