import type { WebSocket } from 'ws';
import * as z from 'zod/mini';
import { tryParseJson } from '../util/read-file.ts';
import type { TerminalServerMessage, TerminalSize } from './protocol.ts';
import { enforceRateLimit, type TokenBucket } from './rate-limit.ts';
import { ShellSession, type TerminalTarget } from './shell-session.ts';

/** A page has fallen behind when it has not acknowledged this many bytes. */
const MAX_UNACKED_BYTES = 256 * 1024;

const dimensionSchema = z.int().check(z.minimum(2), z.maximum(1000));
const sizeSchema = z.object({ columns: dimensionSchema, rows: dimensionSchema });
const clientMessageSchema = z.union([
  z.strictObject({ resize: sizeSchema }),
  z.strictObject({ ackBytes: z.int().check(z.nonnegative()) }),
]);

/**
 * Parses a terminal size from query parameters. Returns 80x24 if the parameters are missing or
 * invalid.
 */
export const parseTerminalSize = (
  columns: string | undefined,
  rows: string | undefined,
): TerminalSize =>
  sizeSchema.safeParse({ columns: Number(columns), rows: Number(rows) }).data ?? {
    columns: 80,
    rows: 24,
  };

/** A page's request for a terminal. */
interface TerminalRequest {
  readonly target: TerminalTarget;
  readonly size: TerminalSize;
  /** The rate limiter for the page's messages. */
  readonly bucket: TokenBucket;
  /** The query parameters of the socket's URL. */
  readonly query: Readonly<Record<string, string | undefined>>;
}

/** Connects a page's terminal to a shell. The promise resolves after the socket has closed. */
export type ServeTerminal = (socket: WebSocket, request: TerminalRequest) => Promise<void>;

/** Gives a terminal a shell of its own, whose output pauses while the page is behind. */
export const servePrivateTerminal: ServeTerminal = (socket, { target, size, bucket }) => {
  const session = new ShellSession(target, size, {
    sendMessage: (message) => page.sendMessage(message),
    sendOutput(bytes) {
      page.sendOutput(bytes);
      return page.waitUntilCaughtUp();
    },
  });
  const page: TerminalSocket = new TerminalSocket(socket, bucket, session);
  return session.serve(page.closed);
};

/** The receiver of a page's input. */
export type TerminalInput = Pick<ShellSession, 'write' | 'resize'>;

/** The server's end of a terminal WebSocket. protocol.ts describes the messages. */
export class TerminalSocket {
  /** Aborts when the socket closes. */
  readonly closed: AbortSignal;
  private readonly socket: WebSocket;
  private readonly bucket: TokenBucket;
  private readonly input: TerminalInput;
  /** Bytes sent to the page that it has not acknowledged yet. */
  private unackedBytes = 0;
  private onAck: () => void = () => {};

  constructor(socket: WebSocket, bucket: TokenBucket, input: TerminalInput) {
    this.socket = socket;
    this.bucket = bucket;
    this.input = input;
    const closing = new AbortController();
    this.closed = closing.signal;
    enforceRateLimit(bucket, socket);
    socket.on('close', () => {
      closing.abort();
      this.onAck();
    });
    socket.on('message', (data: Buffer, isBinary: boolean) => {
      if (!isBinary) this.handleMessage(data.toString());
      else if (!input.write(data)) socket.close(1009, 'input buffer full');
    });
  }

  /** True if the page displays output more slowly than it is sent. */
  get isBehind(): boolean {
    // A hostile page may acknowledge output that it has not even received.
    return Math.max(this.unackedBytes, this.socket.bufferedAmount) > MAX_UNACKED_BYTES;
  }

  sendMessage(message: TerminalServerMessage): void {
    this.socket.send(JSON.stringify(message));
  }

  sendOutput(bytes: Buffer): void {
    if (bytes.length === 0) return;
    this.socket.send(bytes);
    this.unackedBytes += bytes.length;
  }

  /** Waits until the page is no longer behind, or has gone. Only one caller may wait at a time. */
  async waitUntilCaughtUp(): Promise<void> {
    while (this.isBehind && !this.closed.aborted)
      await new Promise<void>((resolve) => {
        this.onAck = resolve;
      });
  }

  private handleMessage(text: string): void {
    const message = clientMessageSchema.safeParse(tryParseJson(text)).data;
    if (message === undefined) this.socket.close(1008, 'invalid message');
    else if ('ackBytes' in message) {
      // The VM's output determines how many acknowledgements are needed, so they are not
      // rate-limited.
      if (message.ackBytes > 0 && message.ackBytes <= this.unackedBytes) this.bucket.refund();
      this.unackedBytes = Math.max(0, this.unackedBytes - message.ackBytes);
      this.onAck();
    } else this.input.resize(message.resize);
  }
}
