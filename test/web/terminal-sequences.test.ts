import headless from '@xterm/headless';
import browser from '@xterm/xterm';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { limitRepeatCounts } from '../../src/web/terminal-sequences.ts';

const CSI = '\u001b[';
const ACCENT = '\u0301';

// The limits use a private API, so an upgrade of either package could break them.
describe.each([
  ['@xterm/headless', headless.Terminal],
  ['@xterm/xterm', browser.Terminal],
])('%s', (_, Terminal) => {
  function createTerminal() {
    const terminal = new Terminal({ cols: 80, rows: 24, allowProposedApi: true });
    onTestFinished(() => terminal.dispose());
    return {
      terminal,
      write: (text: string) => new Promise<void>((resolve) => terminal.write(text, resolve)),
      readLine: (row: number) => terminal.buffer.active.getLine(row)?.translateToString(true),
    };
  }

  it.each(Object.entries({ S: 30, T: 30, L: 30, M: 30, b: 100, I: 100, Z: 100 }))(
    'clamps the count of CSI %s to the current size of the screen',
    async (final, maxCount) => {
      const { terminal, write } = createTerminal();
      // Handlers run in reverse order, so this one gets what the built-in handler gets.
      const handle = vi.fn(() => false);
      terminal.parser.registerCsiHandler({ final }, handle);
      limitRepeatCounts(terminal.parser);
      terminal.resize(100, 30);
      await write([3, 1000, 2_000_000_000].map((count) => `a${CSI}${count}${final}`).join(''));
      expect(handle.mock.calls.flat(2)).toEqual([3, maxCount, maxCount]);
    },
  );

  it.each(['a', '漢'])('repeats %s with one combining mark, but not with 3,500', async (letter) => {
    const { terminal, write, readLine } = createTerminal();
    limitRepeatCounts(terminal.parser);
    await write(`${letter}${ACCENT}${CSI}2b\r\n${letter}${ACCENT.repeat(3500)}${CSI}20b`);
    expect(readLine(0)).toBe(`${letter}${ACCENT}`.repeat(3));
    expect(readLine(1)?.length).toBe(3501);
  });
});
