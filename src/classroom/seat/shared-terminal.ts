import { SerializeAddon } from '@xterm/addon-serialize';
import headless from '@xterm/headless';
import type { WebSocket } from 'ws';
import { sleepUnlessAborted } from '../../util/wait.ts';
import type { TerminalServerMessage, TerminalSize } from '../../web/protocol.ts';
import type { TokenBucket } from '../../web/rate-limit.ts';
import { ShellSession, type TerminalTarget } from '../../web/shell-session.ts';
import { TerminalSocket } from '../../web/terminal.ts';
import { formatTerminalReset, limitRepeatCounts } from '../../web/terminal-sequences.ts';
import type { Role } from './protocol.ts';

const SCROLLBACK_LINES = 1000;
/** Limits what a program that floods its terminal costs the seat and the hub. */
const MAX_OUTPUT_BYTES_PER_MS = 512;
/** RIS, "reset to initial state". It also clears the scrollback. */
const FULL_RESET = '\u001bc';

interface Viewer {
  readonly page: TerminalSocket;
  readonly role: Role;
  /** True while the page gets no output because it is behind. It then gets the whole screen. */
  isSkipping: boolean;
}

/**
 * One shell on a VM that any number of pages show. The shell outlives the pages. An xterm.js without
 * a display keeps its screen, so that a page that connects later starts with the same screen.
 */
export class SharedTerminal {
  private readonly screen: headless.Terminal;
  private readonly serializer = new SerializeAddon();
  private readonly session: ShellSession;
  private readonly viewers = new Set<Viewer>();
  private readonly signal: AbortSignal;
  private state: TerminalServerMessage | null = null;

  /** Starts the shell. It runs until the signal aborts. */
  constructor(target: TerminalTarget, size: TerminalSize, signal: AbortSignal) {
    this.signal = signal;
    this.screen = new headless.Terminal({
      cols: size.columns,
      rows: size.rows,
      scrollback: SCROLLBACK_LINES,
      allowProposedApi: true,
    });
    limitRepeatCounts(this.screen.parser);
    this.screen.loadAddon(this.serializer);
    this.session = new ShellSession(target, size, {
      sendMessage: (message) => this.publishState(message),
      sendOutput: (bytes) => this.publishOutput(bytes),
    });
    void this.session.serve(signal);
  }

  /** Shows the terminal on a page. Only the learner's pages determine the terminal's size. */
  attach(socket: WebSocket, role: Role, size: TerminalSize, bucket: TokenBucket): void {
    const resize = (newSize: TerminalSize): void => {
      if (role === 'learner') this.resize(newSize);
    };
    const page = new TerminalSocket(socket, bucket, {
      write: (bytes) => this.session.write(bytes),
      resize,
    });
    resize(size);
    const viewer = { page, role, isSkipping: false };
    if (this.state !== null) page.sendMessage(this.state);
    this.sendSize(viewer);
    this.sendScreen(viewer);
    this.viewers.add(viewer);
    socket.once('close', () => this.viewers.delete(viewer));
  }

  private resize(size: TerminalSize): void {
    if (size.columns === this.screen.cols && size.rows === this.screen.rows) return;
    this.screen.resize(size.columns, size.rows);
    this.session.resize(size);
    for (const viewer of this.viewers) this.sendSize(viewer);
  }

  private sendSize({ page, role }: Viewer): void {
    if (role !== 'learner')
      page.sendMessage({ size: { columns: this.screen.cols, rows: this.screen.rows } });
  }

  private sendScreen({ page }: Viewer): void {
    page.sendOutput(Buffer.from(FULL_RESET + this.serializer.serialize()));
  }

  private publishState(message: TerminalServerMessage): void {
    this.state = message;
    if ('state' in message && message.state === 'connected')
      this.screen.write(formatTerminalReset(this.screen.buffer.normal.cursorX));
    for (const { page } of this.viewers) page.sendMessage(message);
  }

  private async publishOutput(bytes: Buffer): Promise<void> {
    await new Promise<void>((resolve) =>
      // Forward the output at the moment when the screen has it, so that a page that attaches
      // neither misses it nor gets it twice.
      this.screen.write(bytes, () => {
        for (const viewer of this.viewers) void this.forward(viewer, bytes);
        resolve();
      }),
    );
    const pauseMs = Math.floor(bytes.length / MAX_OUTPUT_BYTES_PER_MS);
    if (pauseMs > 0) await sleepUnlessAborted(pauseMs, this.signal);
  }

  /** A slow page skips output, because pausing the shell would hold up the other pages. */
  private async forward(viewer: Viewer, bytes: Buffer): Promise<void> {
    const { page } = viewer;
    if (viewer.isSkipping) return;
    if (!page.isBehind) return page.sendOutput(bytes);
    viewer.isSkipping = true;
    await page.waitUntilCaughtUp();
    viewer.isSkipping = false;
    this.sendScreen(viewer);
  }
}
