import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { WebSocket } from 'ws';
import * as z from 'zod/mini';
import type { Lab } from '../lab/lab.ts';
import type { Shell } from '../lab/machine.ts';
import { buildSshCommand, describeSshError, getInteractiveSshOptions } from '../lab/ssh.ts';
import { onAbort } from '../util/interruption.ts';
import { shellQuote } from '../util/quote.ts';
import { tryParseJson } from '../util/read-file.ts';
import { loadShellScript } from '../util/shell-script.ts';
import { sleepUnlessAborted } from '../util/wait.ts';
import type { TerminalServerMessage } from './protocol.ts';
import { enforceRateLimit, type TokenBucket } from './rate-limit.ts';

/** Output is paused when this many bytes have been sent but not acknowledged by the page. */
const MAX_UNACKED_BYTES = 256 * 1024;
/** The socket is closed when this much input is waiting for the VM to read it. */
const MAX_PENDING_INPUT_BYTES = 4 * 1024 * 1024;

const dimensionSchema = z.int().check(z.minimum(2), z.maximum(1000));
const sizeSchema = z.object({ columns: dimensionSchema, rows: dimensionSchema });
const clientMessageSchema = z.union([
  z.strictObject({ resize: sizeSchema }),
  z.strictObject({ ackBytes: z.int().check(z.nonnegative()) }),
]);

type Size = z.infer<typeof sizeSchema>;

/**
 * Parses a terminal size from query parameters. Returns 80x24 if the parameters are missing or
 * invalid.
 */
export const parseTerminalSize = (columns: string | undefined, rows: string | undefined): Size =>
  sizeSchema.safeParse({ columns: Number(columns), rows: Number(rows) }).data ?? {
    columns: 80,
    rows: 24,
  };

interface TerminalTarget {
  readonly lab: Lab;
  /** The name of a VM in the lab. */
  readonly machine: string;
  /** Used to resize the terminal on the VM as root. */
  readonly shell: Shell;
  /**
   * Returns a message that explains why no shell can be opened on the VM now. Returns null if a
   * shell can be opened, and an empty string if the VM's state is not known yet.
   */
  getUnavailableReason(): string | null;
}

/**
 * Connects a terminal in the page to a shell on a VM for as long as the WebSocket is open. A new
 * shell starts when the previous one exits or the VM comes back. sshd allocates the pseudo-terminal
 * on the VM, so the host needs only pipes.
 */
export class Terminal {
  private readonly socket: WebSocket;
  private readonly target: TerminalTarget;
  /** Rate limiter for the page's messages. */
  private readonly bucket: TokenBucket;
  private readonly closed = new AbortController();
  private size: Size;
  private ssh: ChildProcess | null = null;
  /** The path of the pseudo-terminal on the VM, or null while no shell is running. */
  private device: string | null = null;
  private isResizing = false;
  /** Bytes sent to the page that it has not acknowledged yet. */
  private unackedBytes = 0;
  private onAck: () => void = () => {};

  constructor(socket: WebSocket, target: TerminalTarget, size: Size, bucket: TokenBucket) {
    this.socket = socket;
    this.target = target;
    this.size = size;
    this.bucket = bucket;
    enforceRateLimit(bucket, socket);
    socket.on('close', () => {
      this.closed.abort();
      this.onAck();
    });
    socket.on('message', (data: Buffer, isBinary: boolean) =>
      isBinary ? this.writeInput(data) : this.handleMessage(data.toString()),
    );
  }

  /**
   * Keeps a shell running on the VM until the page closes the WebSocket. When a shell ends, starts
   * a new one. If a shell cannot be started, sends the reason to the page.
   */
  async serve(): Promise<void> {
    const { signal } = this.closed;
    for (
      let message: string | null = null;
      !signal.aborted;
      await sleepUnlessAborted(1000, signal)
    ) {
      const reason = this.target.getUnavailableReason() ?? (await this.runShell());
      if (reason === '') continue;
      if (reason !== null && reason !== message)
        this.sendMessage({ state: 'disconnected', reason });
      message = reason;
    }
  }

  /**
   * Opens a shell on the VM over SSH, and forwards the shell's output to the page until the shell
   * ends.
   * @returns An error message if the SSH connection failed, or null if the shell exited.
   */
  private async runShell(): Promise<string | null> {
    const initialSize = this.size;
    const ssh = startShell(this.target, initialSize);
    this.ssh = ssh;
    const removeAbortListener = onAbort(this.closed.signal, () => ssh.kill('SIGHUP'));
    let stderrTail = '';
    ssh.stderr.on('data', (text) => {
      stderrTail = `${stderrTail}${text}`.slice(-1000);
    });
    // Report a failure to spawn like a failure of ssh itself.
    const ended = once(ssh, 'exit').catch(({ message }: Error) => {
      stderrTail = message;
      return [255];
    });
    let head = '';
    for await (const bytes of ssh.stdout as AsyncIterable<Buffer>) {
      if (this.device !== null) {
        await this.sendOutput(bytes);
        continue;
      }
      head += bytes.toString('latin1');
      const end = head.indexOf('\n');
      if (end < 0) continue;
      this.device = head.slice(0, end).trim();
      this.sendMessage({ state: 'connected' });
      if (this.size !== initialSize) void this.resize();
      await this.sendOutput(Buffer.from(head.slice(end + 1), 'latin1'));
    }
    const [code] = await ended;
    removeAbortListener();
    this.ssh = null;
    this.device = null;
    // ssh exits with 255 when ssh itself fails; see ssh(1).
    if (code !== 255) return null;
    const reason =
      stderrTail.trim() === '' ? 'the connection was lost' : describeSshError(stderrTail);
    return `${this.target.machine}: ${reason}.`;
  }

  private sendMessage(message: TerminalServerMessage): void {
    this.socket.send(JSON.stringify(message));
  }

  /**
   * Sends the VM's output to the page. The page acknowledges the bytes that it has displayed. If
   * too many bytes are unacknowledged, this method waits for the page to catch up.
   */
  private async sendOutput(bytes: Buffer): Promise<void> {
    if (bytes.length === 0) return;
    this.socket.send(bytes);
    this.unackedBytes += bytes.length;
    while (this.unackedBytes > MAX_UNACKED_BYTES && !this.closed.signal.aborted)
      await new Promise<void>((resolve) => {
        this.onAck = resolve;
      });
  }

  /** Forwards keyboard input to the shell. Input is dropped while there is no shell. */
  private writeInput(bytes: Buffer): void {
    const input = this.ssh?.stdin;
    if (!input?.writable) return;
    input.write(bytes);
    if (input.writableLength > MAX_PENDING_INPUT_BYTES)
      this.socket.close(1009, 'input buffer full');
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
    } else {
      this.size = message.resize;
      void this.resize();
    }
  }

  /**
   * Resizes the pseudo-terminal on the VM to match the terminal in the page. If several new sizes
   * arrive while a resize is in progress, only the last of them is applied afterwards.
   */
  private async resize(): Promise<void> {
    if (this.isResizing) return;
    this.isResizing = true;
    const { shell, machine } = this.target;
    for (let applied: Size | null = null; this.device !== null && applied !== this.size; ) {
      applied = this.size;
      // The kernel then sends SIGWINCH to the foreground process.
      await shell.runAsRoot(
        machine,
        `stty -F ${shellQuote(this.device)} ${formatSttySize(applied)}`,
      );
    }
    this.isResizing = false;
  }
}

const formatSttySize = ({ columns, rows }: Size): string => `rows ${rows} columns ${columns}`;

/**
 * Starts an ssh process that runs a login shell on the VM. The first line of the output is the path
 * of the shell's pseudo-terminal, such as /dev/pts/0.
 */
function startShell({ lab, machine }: TerminalTarget, size: Size) {
  // Over a ControlMaster connection, ssh copies the modes of its local terminal. It has none here,
  // so even echo would be off without `stty sane`.
  const shell = `stty sane iutf8 38400 ${formatSttySize(size)}; tty; exec "$SHELL" -l`;
  // `-e none` disables ssh's escape commands, because "~C" could forward ports of the host. The
  // shared connection stays open while terminals use it. Whatever takes the VM away closes that
  // connection, which ends the shell at once.
  const options = ['-tt', '-e', 'none', '-o', 'ControlPersist=5', ...getInteractiveSshOptions()];
  const command = buildSshCommand(lab, machine, [shell], options);
  const wrapper = loadShellScript('web/scripts/exec-until-parent-exits.sh');
  const ssh = spawn('sh', ['-c', wrapper, 'sh', ...command], {
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
    env: { ...process.env, TERM: 'xterm-256color' },
  });
  const lifeline = ssh.stdio[3] as NodeJS.WritableStream;
  ssh.once('exit', () => lifeline.end('\n'));
  // Ignore errors from writing to a process that has just exited.
  for (const stream of [ssh.stdin, lifeline]) stream.on('error', () => {});
  return ssh;
}
