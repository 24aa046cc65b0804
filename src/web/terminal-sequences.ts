import type { IParser } from '@xterm/headless';

/**
 * Resets the modes that a program may have left on when its VM went away: the alternate screen
 * (entered first, or leaving it would move the cursor), mouse reporting, and through a soft reset
 * the cursor, keys and colours. The scrollback is preserved.
 */
const RESET_SEQUENCE = '\u001b[?1049h\u001b[?1049l\u001b[?1000;1006l\u001b[!p';

/** Returns the output that prepares a terminal for a new shell, whose prompt needs a fresh line. */
export const formatTerminalReset = (cursorColumn: number): string =>
  cursorColumn > 0 ? `${RESET_SEQUENCE}\r\n` : RESET_SEQUENCE;

/** SU, SD, IL, DL, REP, CHT and CBT. xterm.js repeats each of them as often as its parameter says. */
const REPEATED_FUNCTIONS = ['S', 'T', 'L', 'M', 'b', 'I', 'Z'];
/** No terminal has more rows or columns than this. */
const MAX_REPEAT_COUNT = 1000;

/** Makes xterm.js ignore a repeat count so large that one sequence would block it for hours. */
export function limitRepeatCounts(parser: IParser): void {
  for (const final of REPEATED_FUNCTIONS)
    parser.registerCsiHandler({ final }, ([count]) => Number(count) > MAX_REPEAT_COUNT);
}
