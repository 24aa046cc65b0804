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

/** The part of xterm.js's private API that the limits need. Public handlers cannot change a count. */
interface TerminalCore {
  readonly rows: number;
  readonly cols: number;
  readonly buffer: {
    readonly x: number;
    readonly y: number;
    readonly ybase: number;
    readonly lines: { get(row: number): { getString(column: number): string } };
  };
  registerCsiHandler(id: { final: string }, handle: (csi: { params: Int32Array }) => boolean): void;
}

/** SU, SD, IL and DL count rows. REP, CHT and CBT count columns or tab stops. */
const REPEATED_FUNCTIONS = { rows: ['S', 'T', 'L', 'M'], cols: ['b', 'I', 'Z'] };
/** The longest grapheme cluster (a character with its combining marks) that REP may repeat. */
const MAX_CLUSTER_CODE_UNITS = 16;

/**
 * Clamps repeat counts to the size of the screen, and ignores REP after a long grapheme cluster.
 * xterm.js repeats as often as a sequence says, so a few bytes could block it or fill its memory.
 */
export function limitRepeatCounts(parser: IParser): void {
  const core = (parser as IParser & { _core: TerminalCore })._core;
  for (const dimension of ['rows', 'cols'] as const)
    for (const final of REPEATED_FUNCTIONS[dimension])
      core.registerCsiHandler({ final }, ({ params }) => {
        params[0] = Math.min(params[0] ?? 0, core[dimension]);
        // The built-in handler runs next, unless this handler returns true.
        return final === 'b' && isAfterLongCluster(core);
      });
}

function isAfterLongCluster({ buffer }: TerminalCore): boolean {
  const line = buffer.lines.get(buffer.ybase + buffer.y);
  return [0, 1, 2].some(
    (widthCells) => line.getString(buffer.x - widthCells).length > MAX_CLUSTER_CODE_UNITS,
  );
}
