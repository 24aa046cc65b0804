import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { describeOverload, readPressure, watchPressure } from '../../src/util/pressure.ts';

test('reads the one-minute average of each resource', () => {
  const dir = mkdtempSync(join(tmpdir(), 'halab-pressure-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  // The format is that of Linux 6.1. The io file is left out on purpose.
  writeFileSync(
    join(dir, 'cpu'),
    'some avg10=95.07 avg60=93.41 avg300=83.68 total=2232247580\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=0\n',
  );
  writeFileSync(join(dir, 'memory'), 'some avg10=0.00 avg60=0.00 avg300=0.00 total=0\n');
  expect(readPressure(dir)).toEqual({ cpu: 93.41, memory: 0 });
});

test('returns nothing if the kernel provides no pressure files', () => {
  expect(readPressure(join(tmpdir(), 'there-is-none'))).toEqual({});
});

test('remembers an overload that has ended by the last reading', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const read = vi.fn(() => ({ cpu: 5, io: 20 })).mockReturnValueOnce({ cpu: 90, io: 1 });
  const worst = watchPressure(read);
  vi.advanceTimersByTime(300_000);
  expect(worst()).toEqual({ cpu: 90, io: 20 });
  expect(vi.getTimerCount()).toBe(0);
});

test.each([
  [{}, null],
  [{ cpu: 39.9, memory: 0, io: 12 }, null],
  [{ cpu: 93.41, memory: 0, io: 0 }, 'processes were waiting for a CPU 93% of the time.'],
  [
    { cpu: 50, memory: 41, io: 77.7 },
    'waiting for a CPU 50% of the time, for memory 41% of the time, for disk I/O 78% of the time.',
  ],
])('describes the pressure %j', (pressure, expected) => {
  if (expected === null) expect(describeOverload(pressure)).toBeNull();
  else expect(describeOverload(pressure)).toContain(expected);
});
