import { expect, it } from 'vitest';
import { formatBytes } from '../../src/util/format-size.ts';

it.each([
  [0, '0 MB'],
  [412_400_000, '412 MB'],
  [999_600_000, '1 GB'],
  [1_254_000_000, '1.25 GB'],
  [20e9, '20 GB'],
])('formats %i bytes as %s', (bytes, text) => {
  expect(formatBytes(bytes)).toBe(text);
});
