import { type Context, createContext, runInContext } from 'node:vm';

/** Whether a text is a regular expression of JavaScript. */
export function isPattern(pattern: string): boolean {
  try {
    return new RegExp(pattern, 'm') instanceof RegExp;
  } catch {
    return false;
  }
}

/** Milliseconds for one pattern and one output. An honest one takes less than one. */
const usualLimit = 1000;

/** Made when it is first needed: most commands judge nothing. */
let scope: Context | null = null;
const script = 'new RegExp(pattern, "m").test(text)';

/** Whether a pattern says neither that anything is repeated nor what stands in another's place: no search for one takes long. */
const isPlain = (pattern: string): boolean => !/[*+?{|(]/.test(pattern);

/**
 * Whether a lesson's pattern is found in a text; null when the search does not come to an end: `(a+)+$` takes twice
 * the time for each letter more. Whether a pattern can run away depends on the text too, and what proves that of a
 * pattern (recheck, safe-regex2) refuses honest ones or misses some; the limit of node:vm ends any, since V8 looks for
 * an interruption whenever the search goes back a step.
 * @param limit milliseconds that the search may take
 */
export function isFound(pattern: string, text: string, limit = usualLimit): boolean | null {
  if (isPlain(pattern)) return new RegExp(pattern, 'm').test(text);
  scope ??= createContext({});
  Object.assign(scope, { pattern, text });
  const before = process.cpuUsage();
  for (;;) {
    try {
      return runInContext(script, scope, { timeout: limit }) === true;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
      // The limit goes by the clock: on a computer with much else to do the search may hardly have begun.
      const { user, system } = process.cpuUsage(before);
      if (user + system > (limit * 1000) / 2) return null;
    }
  }
}
