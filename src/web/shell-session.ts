import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import type { Writable } from 'node:stream';
import { buildSshCommand, describeSshError, getInteractiveSshOptions } from '../lab/ssh/ssh.ts';
import type { Lab } from '../lab/state/lab.ts';
import type { Shell } from '../lab/state/machine.ts';
import { onAbort } from '../util/interruption.ts';
import { makeRunDir } from '../util/private-dir.ts';
import { shellQuote } from '../util/quote.ts';
import { loadShellScript } from '../util/shell-script.ts';
import { sleepUnlessAborted } from '../util/wait.ts';
import type { TerminalServerMessage, TerminalSize } from './protocol.ts';

/** How much input may wait for the VM to read it. */
const MAX_PENDING_INPUT_BYTES = 4 * 1024 * 1024;
const MAX_DEVICE_PATH_CHARS = 256;

export interface TerminalTarget {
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

/** The receiver of a shell's output. */
export interface ShellListener {
  sendMessage(message: TerminalServerMessage): void;
  /** The shell's next output is read when the promise resolves. */
  sendOutput(bytes: Buffer): Promise<void>;
}

/**
 * A shell on a VM. A new shell starts when the previous one exits or the VM comes back. sshd
 * allocates the pseudo-terminal on the VM, so the host needs only pipes.
 */
export class ShellSession {
  private readonly target: TerminalTarget;
  private readonly listener: ShellListener;
  private size: TerminalSize;
  private ssh: ChildProcess | null = null;
  /** The path of the pseudo-terminal on the VM, or null while no shell is running. */
  private device: string | null = null;
  private isResizing = false;

  constructor(target: TerminalTarget, size: TerminalSize, listener: ShellListener) {
    this.target = target;
    this.size = size;
    this.listener = listener;
  }

  /** Keeps a shell running until the signal aborts, and reports why if none can be started. */
  async serve(signal: AbortSignal): Promise<void> {
    for (
      let message: string | null = null;
      !signal.aborted;
      await sleepUnlessAborted(1000, signal)
    ) {
      const reason = this.target.getUnavailableReason() ?? (await this.runShell(signal));
      if (reason === '') continue;
      if (reason !== null && reason !== message)
        this.listener.sendMessage({ state: 'disconnected', reason });
      message = reason;
    }
  }

  /**
   * Opens a shell on the VM over SSH, and forwards the shell's output until the shell ends.
   * @returns An error message if the SSH connection failed, or null if the shell exited.
   */
  private async runShell(signal: AbortSignal): Promise<string | null> {
    try {
      // Another user may have created the directory of ssh's control socket.
      if (existsSync(this.target.lab.runDir)) makeRunDir(this.target.lab.runDir);
    } catch (error) {
      return (error as Error).message;
    }
    const initialSize = this.size;
    const ssh = startShell(this.target, initialSize);
    this.ssh = ssh;
    const removeAbortListener = onAbort(signal, () => ssh.kill('SIGHUP'));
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
        await this.listener.sendOutput(bytes);
        continue;
      }
      // A VM could send endless output without the line that names the pseudo-terminal.
      head = head.slice(0, MAX_DEVICE_PATH_CHARS) + bytes.toString('latin1');
      const end = head.indexOf('\n');
      if (end < 0) continue;
      this.device = head.slice(0, end).trim();
      this.listener.sendMessage({ state: 'connected' });
      if (this.size !== initialSize) void this.applySize();
      await this.listener.sendOutput(Buffer.from(head.slice(end + 1), 'latin1'));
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

  /**
   * Forwards keyboard input to the shell. Input is dropped while there is no shell.
   * @returns False if the input was dropped because the VM has not read the earlier input.
   */
  write(bytes: Buffer): boolean {
    const input = this.ssh?.stdin;
    if (!input?.writable) return true;
    if (input.writableLength > MAX_PENDING_INPUT_BYTES) return false;
    input.write(bytes);
    return true;
  }

  resize(size: TerminalSize): void {
    this.size = size;
    void this.applySize();
  }

  /**
   * Resizes the pseudo-terminal on the VM to match the terminal in the page. If several new sizes
   * arrive while a resize is in progress, only the last of them is applied afterwards.
   */
  private async applySize(): Promise<void> {
    if (this.isResizing) return;
    this.isResizing = true;
    const { shell, machine } = this.target;
    for (let applied: TerminalSize | null = null; this.device !== null && applied !== this.size;) {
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

const formatSttySize = ({ columns, rows }: TerminalSize): string =>
  `rows ${rows} columns ${columns}`;

/**
 * Starts an ssh process that runs a login shell on the VM. The first line of the output is the path
 * of the shell's pseudo-terminal, such as /dev/pts/0.
 */
function startShell({ lab, machine }: TerminalTarget, size: TerminalSize) {
  // Over a ControlMaster connection, ssh copies the modes of its local terminal. It has none here,
  // so even echo would be off without `stty sane`.
  const shell = `stty sane iutf8 38400 ${formatSttySize(size)}; tty; exec "$SHELL" -l`;
  // `-e none` disables ssh's escape commands, because "~C" could forward ports of the host. The
  // shared connection stays open while terminals use it. Whatever takes the VM away closes that
  // connection, which ends the shell at once.
  const options = ['-tt', '-e', 'none', '-o', 'ControlPersist=5', ...getInteractiveSshOptions()];
  const command = buildSshCommand(lab, machine, [shell], options);
  const wrapper = loadShellScript('util/scripts/exec-until-parent-exits.sh');
  const ssh = spawn('sh', ['-c', wrapper, 'sh', ...command], {
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
    env: { ...process.env, TERM: 'xterm-256color' },
  });
  const lifeline = ssh.stdio[3] as Writable;
  ssh.once('exit', () => lifeline.end('\n'));
  // Ignore errors from writing to a process that has just exited.
  for (const stream of [ssh.stdin, lifeline]) stream.on('error', () => {});
  return ssh;
}
