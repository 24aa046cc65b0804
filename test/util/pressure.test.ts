import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { pressureInWords, readPressure, watchPressure } from '../../src/util/pressure.ts';

test('reads what the kernel says of the last minute', () => {
  const folder = mkdtempSync(join(tmpdir(), 'halab-pressure-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  // As Linux 6.1 writes them; this one without a file for the disk.
  writeFileSync(
    join(folder, 'cpu'),
    'some avg10=95.07 avg60=93.41 avg300=83.68 total=2232247580\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=0\n',
  );
  writeFileSync(join(folder, 'memory'), 'some avg10=0.00 avg60=0.00 avg300=0.00 total=0\n');
  expect(readPressure(folder)).toEqual({ cpu: 93.41, memory: 0 });
});

test('where the kernel says nothing, nothing is read', () => {
  expect(readPressure(join(tmpdir(), 'there-is-none'))).toEqual({});
});

test('an overload that is over by the end is still told', () => {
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
  [{ cpu: 93.41, memory: 0, io: 0 }, 'programs waited 93 % for a processor.'],
  [
    { cpu: 50, memory: 41, io: 77.7 },
    'waited 50 % for a processor, 41 % for memory, 78 % for the disk.',
  ],
])('%j in words', (shares, words) => {
  if (words === null) expect(pressureInWords(shares)).toBeNull();
  else expect(pressureInWords(shares)).toContain(words);
});
