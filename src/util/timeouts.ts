import { usageError } from './errors.ts';

// Constants, options and arguments hold unscaled timeouts. Only the code that enforces a timeout,
// or quotes it in a message, calls `scaleTimeout`. `runLocally`, `waitFor` and `Shell.runAsRoot`
// enforce their `timeoutMs`, so their callers pass an unscaled value.

const MAX_SCALE = 100;

/**
 * Returns the factor in the environment variable HALAB_TIMEOUT_SCALE, or 1 if the variable is unset
 * or empty.
 * @throws HalabError (exit code 2) if the value is not a decimal number from 1 to 100.
 */
export function getTimeoutScale(): number {
  const text = process.env.HALAB_TIMEOUT_SCALE || '1';
  const scale = Number(text);
  if (/^\d+(\.\d+)?$/.test(text) && scale >= 1 && scale <= MAX_SCALE) return scale;
  throw usageError(
    `HALAB_TIMEOUT_SCALE must be a number from 1 to ${MAX_SCALE}, not ${JSON.stringify(text)}.`,
    'Unset the variable, or set a valid factor: export HALAB_TIMEOUT_SCALE=3',
  );
}

/**
 * Multiplies a timeout in any unit by HALAB_TIMEOUT_SCALE. The result for an integer is rounded to
 * an integer, because shell arithmetic and the options of ssh and virsh accept no fractions.
 */
export function scaleTimeout(value: number): number {
  const scaled = value * getTimeoutScale();
  return Number.isInteger(value) ? Math.round(scaled) : scaled;
}

/**
 * Returns what remains of an unscaled timeout after `elapsed` real time in the same unit. The
 * result is unscaled too, and is negative if the timeout has expired.
 */
export const getRemainingTimeout = (timeout: number, elapsed: number): number =>
  timeout - elapsed / getTimeoutScale();
