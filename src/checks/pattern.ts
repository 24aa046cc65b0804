import { type Context, createContext, runInContext } from 'node:vm';
import { scaleTimeout } from '../util/timeouts.ts';

/** Returns true if the text compiles as a JavaScript regular expression. */
export function isValidPattern(pattern: string): boolean {
  try {
    return new RegExp(pattern, 'm') instanceof RegExp;
  } catch {
    return false;
  }
}

/** The time limit for one search. A well-behaved pattern takes less than a millisecond. */
const DEFAULT_TIMEOUT_MS = 1000;

/** Created on first use, because most halab commands evaluate no checks. */
let sandbox: Context | null = null;
const searchScript = 'new RegExp(pattern, "m").test(text)';

/**
 * Returns true if a regular expression contains a quantifier, an alternation or a group. These
 * constructs can cause backtracking, which can make a search slow.
 */
const canBacktrack = (pattern: string): boolean => /[*+?{|(]/.test(pattern);

/**
 * Tests a lesson's regular expression against a text. Returns null if the search times out.
 * The timeout is needed because a pattern such as `(a+)+$` takes exponential time on some inputs.
 * Tools that detect such patterns in advance (recheck, safe-regex2) reject harmless patterns or
 * miss harmful ones. A node:vm timeout can stop any search, because V8 checks for interrupts each
 * time it backtracks.
 */
export function testPattern(
  pattern: string,
  text: string,
  timeoutMs = scaleTimeout(DEFAULT_TIMEOUT_MS),
): boolean | null {
  if (!canBacktrack(pattern)) return new RegExp(pattern, 'm').test(text);
  sandbox ??= createContext({});
  Object.assign(sandbox, { pattern, text });
  const cpuAtStart = process.cpuUsage();
  for (;;) {
    try {
      return runInContext(searchScript, sandbox, { timeout: timeoutMs }) === true;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
      // The timeout uses wall-clock time. On a busy host the search may have had almost no CPU
      // time, so retry until it has had half of the limit.
      const { user, system } = process.cpuUsage(cpuAtStart);
      if (user + system > (timeoutMs * 1000) / 2) return null;
    }
  }
}
