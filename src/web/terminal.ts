import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { WebSocket } from 'ws';
import * as z from 'zod/mini';
import type { Lab } from '../lab/lab.ts';
import type { Shell } from '../lab/machine.ts';
import { patiently, sshCommand, sshReason } from '../lab/ssh.ts';
import { onAbort } from '../util/interruption.ts';
import { shellQuote } from '../util/quote.ts';
import { jsonIn } from '../util/read-file.ts';
import { sleepUnlessAborted } from '../util/wait.ts';
import type { TerminalTold } from './protocol.ts';
import { type Allowance, holdTo } from './rate.ts';

/** Bytes that may be on their way to the screen: with more, the machine waits. */
const mostAhead = 256 * 1024;
/** Bytes that may wait for the machine to read them. */
const mostTyped = 4 * 1024 * 1024;

const side = z.int().check(z.minimum(2), z.maximum(1000));
const sizeSchema = z.object({ columns: side, rows: side });
const askedSchema = z.union([
  z.strictObject({ resize: sizeSchema }),
  z.strictObject({ shown: z.int().check(z.nonnegative()) }),
]);

type Size = z.infer<typeof sizeSchema>;

/** A terminal's size as the page gives it in its address, or the usual one. */
export const sizeIn = (columns: string | undefined, rows: string | undefined): Size =>
  sizeSchema.safeParse({ columns: Number(columns), rows: Number(rows) }).data ?? {
    columns: 80,
    rows: 24,
  };

interface Place {
  readonly lab: Lab;
  /** One of the lab's. */
  readonly machine: string;
  /** By which root sets the size of a terminal there. */
  readonly shell: Shell;
  /** Why no shell can be begun on it now, in a sentence; "": that is not known yet; null: one can. */
  whyNone(): string | null;
}

/**
 * A terminal in a page, with a shell on a machine of the lab for as long as the page has it open: when the machine was away, or the
 * shell has ended, another begins. The terminal itself is sshd's, on the machine; what is here are pipes.
 */
export class Terminal {
  private readonly socket: WebSocket;
  private readonly place: Place;
  /** Of the page's messages. */
  private readonly allowance: Allowance;
  private readonly closed = new AbortController();
  private size: Size;
  private ssh: ChildProcess | null = null;
  /** Its device on the machine; null: no shell has begun. */
  private device: string | null = null;
  private isFitting = false;
  /** Bytes that were sent and are not on the screen yet. */
  private ahead = 0;
  private onShown: () => void = () => {};

  constructor(socket: WebSocket, place: Place, size: Size, allowance: Allowance) {
    this.socket = socket;
    this.place = place;
    this.size = size;
    this.allowance = allowance;
    holdTo(allowance, socket);
    socket.on('close', () => {
      this.closed.abort();
      this.onShown();
    });
    socket.on('message', (data: Buffer, isBinary: boolean) =>
      isBinary ? this.type(data) : this.hear(data.toString()),
    );
  }

  /** Keeps a shell in it until the page closes it. */
  async serve(): Promise<void> {
    const { signal } = this.closed;
    for (let told: string | null = null; !signal.aborted; await sleepUnlessAborted(1000, signal)) {
      const why = this.place.whyNone() ?? (await this.runShell());
      if (why === '') continue;
      if (why !== null && why !== told) this.tell({ state: 'away', why });
      told = why;
    }
  }

  /** @returns why there is no shell any more, or was none; null when it has ended by itself. */
  private async runShell(): Promise<string | null> {
    const begun = this.size;
    const ssh = startShell(this.place, begun);
    this.ssh = ssh;
    const forget = onAbort(this.closed.signal, () => ssh.kill('SIGHUP'));
    let complaint = '';
    ssh.stderr.on('data', (text) => {
      complaint = `${complaint}${text}`.slice(-1000);
    });
    // When not even a process can be started, that is told as ssh's own failures are.
    const ended = once(ssh, 'exit').catch(({ message }: Error) => {
      complaint = message;
      return [255];
    });
    let head = '';
    for await (const bytes of ssh.stdout as AsyncIterable<Buffer>) {
      if (this.device !== null) {
        await this.show(bytes);
        continue;
      }
      head += bytes.toString('latin1');
      const end = head.indexOf('\n');
      if (end < 0) continue;
      this.device = head.slice(0, end).trim();
      this.tell({ state: 'shell' });
      if (this.size !== begun) void this.fit();
      await this.show(Buffer.from(head.slice(end + 1), 'latin1'));
    }
    const [code] = await ended;
    forget();
    this.ssh = null;
    this.device = null;
    // ssh(1): 255 is its own failure.
    if (code !== 255) return null;
    const why = complaint.trim() === '' ? 'the connection broke off' : sshReason(complaint);
    return `${this.place.machine}: ${why}.`;
  }

  private tell(told: TerminalTold): void {
    this.socket.send(JSON.stringify(told));
  }

  /** Sends what the machine has printed, and waits while the screen is far behind. */
  private async show(bytes: Buffer): Promise<void> {
    if (bytes.length === 0) return;
    this.socket.send(bytes);
    this.ahead += bytes.length;
    while (this.ahead > mostAhead && !this.closed.signal.aborted)
      await new Promise<void>((resolve) => {
        this.onShown = resolve;
      });
  }

  /** Hands on what was typed. What is typed while there is no shell is lost, as with a machine that is off. */
  private type(bytes: Buffer): void {
    const input = this.ssh?.stdin;
    if (!input?.writable) return;
    input.write(bytes);
    if (input.writableLength > mostTyped) this.socket.close(1009, 'more than the machine reads');
  }

  private hear(text: string): void {
    const asked = askedSchema.safeParse(jsonIn(text)).data;
    if (asked === undefined) this.socket.close(1008, 'not understood');
    else if ('shown' in asked) {
      // How often the page must say so is the machine's doing.
      if (asked.shown > 0 && asked.shown <= this.ahead) this.allowance.giveBack();
      this.ahead = Math.max(0, this.ahead - asked.shown);
      this.onShown();
    } else {
      this.size = asked.resize;
      void this.fit();
    }
  }

  /** Gives the terminal on the machine the size of the page's; of many changes at once, the last. */
  private async fit(): Promise<void> {
    if (this.isFitting) return;
    this.isFitting = true;
    const { shell, machine } = this.place;
    for (let done: Size | null = null; this.device !== null && done !== this.size; ) {
      done = this.size;
      // The kernel tells whatever runs there (SIGWINCH).
      await shell.runAsRoot(machine, `stty -F ${shellQuote(this.device)} ${sttySize(done)}`);
    }
    this.isFitting = false;
  }
}

const sttySize = ({ columns, rows }: Size): string => `rows ${rows} columns ${columns}`;

/**
 * Becomes the program that it is given, and leaves one behind that ends it when halab has gone without a word: ssh itself does not mind
 * that nobody hears it, and would keep the shell on the machine for ever.
 */
export const untilHalabEnds =
  '(exec <&3 3<&- >/dev/null 2>&1; read -r _ || kill -HUP $$) & exec 3<&-; exec "$@"';

/** ssh with a login shell on the machine, in a terminal whose device it prints first. */
function startShell({ lab, machine }: Place, size: Size) {
  // Over a kept connection ssh hands on the settings of a terminal of its own, and it has none: not even an echo is on.
  const shell = `stty sane iutf8 38400 ${sttySize(size)}; tty; exec "$SHELL" -l`;
  // "-e none": without ssh's own commands ("~C" forwards ports of this computer). The connection is kept as long as there are terminals:
  // who takes the machine away closes it, and the shell ends at once.
  const options = ['-tt', '-e', 'none', '-o', 'ControlPersist=5', ...patiently];
  const command = sshCommand(lab, machine, [shell], options);
  const ssh = spawn('sh', ['-c', untilHalabEnds, 'sh', ...command], {
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
    env: { ...process.env, TERM: 'xterm-256color' },
  });
  const alive = ssh.stdio[3] as NodeJS.WritableStream;
  ssh.once('exit', () => alive.end('\n'));
  // What is written to one that has just ended is lost with it.
  for (const stream of [ssh.stdin, alive]) stream.on('error', () => {});
  return ssh;
}
