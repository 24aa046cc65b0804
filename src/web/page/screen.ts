import { FitAddon } from '@xterm/addon-fit';
import { Terminal } from '@xterm/xterm';
import '@xterm/xterm/css/xterm.css';
import { text } from '../../app/live/text.ts';
import type { TerminalAsks, TerminalTold } from '../protocol.ts';
import { keepConnected } from './connection.ts';
import { darkColors, lightColors } from './terminal-colors.ts';

/** Bytes after which the server is told that they are on the screen. */
const toldEvery = 16 * 1024;

/**
 * Takes back what a program has set that went with its machine: the other screen (entered first, or leaving it would move the cursor),
 * reports of the mouse, and by a soft reset the cursor, keys and colours. What was printed stays.
 */
const asAtFirst = '\u001b[?1049h\u001b[?1049l\u001b[?1000;1006l\u001b[!p';

export interface Screen {
  /** Says what is printed to a screen reader; it costs time, so only who needs it has it. */
  readAloud(isWanted: boolean): void;
  close(): void;
}

/** Opens a terminal on a machine in an element. `onAway` is told why there is no shell in it; null: there is one. */
export function openScreen(
  element: HTMLElement,
  machine: string,
  onAway: (why: string | null) => void,
): Screen {
  const dark = matchMedia('(prefers-color-scheme: dark)');
  const colors = () => (dark.matches ? darkColors : lightColors);
  const letters = getComputedStyle(element);
  const terminal = new Terminal({
    fontFamily: letters.fontFamily,
    lineHeight: 1.15,
    minimumContrastRatio: 4.5,
    scrollback: 5000,
    theme: colors(),
  });
  const fit = new FitAddon();
  terminal.loadAddon(fit);
  terminal.open(element);
  terminal.textarea?.setAttribute('aria-label', `${text.terminalOf(machine)}. ${text.keys}`);
  // One that is hidden has no size.
  const fitIfSeen = (): void => {
    if (element.clientWidth === 0) return;
    // The page's letters grow with it.
    terminal.options.fontSize = Number.parseFloat(letters.fontSize);
    fit.fit();
  };
  fitIfSeen();

  let socket: WebSocket | null = null;
  const say = (asks: TerminalAsks): void => socket?.send(JSON.stringify(asks));
  let shown = 0;
  const disconnect = keepConnected(
    () => `terminal/${machine}?columns=${terminal.cols}&rows=${terminal.rows}`,
    {
      onOpen(opened) {
        socket = opened;
        shown = 0;
      },
      onLost() {
        socket = null;
        onAway(text.terminalLost);
      },
      onMessage(data) {
        if (typeof data === 'string') {
          const told = JSON.parse(data) as TerminalTold;
          onAway(told.state === 'away' ? text.noShell(told.why) : null);
          // Its prompt is not to stand behind that of the shell before.
          if (told.state === 'shell')
            terminal.write(terminal.buffer.normal.cursorX > 0 ? `${asAtFirst}\r\n` : asAtFirst);
          return;
        }
        const from = socket;
        terminal.write(new Uint8Array(data), () => {
          // Of another connection, which knows nothing of these.
          if (from !== socket) return;
          shown += data.byteLength;
          if (shown < toldEvery) return;
          say({ shown });
          shown = 0;
        });
      },
    },
  );
  const bytes = new TextEncoder();
  terminal.onData((typed) => socket?.send(bytes.encode(typed)));
  terminal.onBinary((typed) => socket?.send(Uint8Array.from(typed, (one) => one.charCodeAt(0))));
  terminal.onResize(({ cols, rows }) => say({ resize: { columns: cols, rows } }));
  terminal.attachCustomKeyEventHandler((event) => {
    if (event.key === 'F6') return false;
    const isCopying = event.ctrlKey && event.shiftKey && event.code === 'KeyC';
    if (!isCopying) return true;
    event.preventDefault();
    if (event.type === 'keydown') void navigator.clipboard.writeText(terminal.getSelection());
    return false;
  });

  const observer = new ResizeObserver(fitIfSeen);
  observer.observe(element);
  const recolor = (): void => {
    terminal.options.theme = colors();
  };
  dark.addEventListener('change', recolor);
  return {
    readAloud(isWanted) {
      terminal.options.screenReaderMode = isWanted;
    },
    close() {
      observer.disconnect();
      dark.removeEventListener('change', recolor);
      disconnect();
      terminal.dispose();
    },
  };
}
