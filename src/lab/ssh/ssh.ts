import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileDurably } from '../../util/durable-file.ts';
import { withFileLockSync } from '../../util/flock.ts';
import { getTimeoutScale } from '../../util/host-speed.ts';
import { makeRunDir } from '../../util/private-dir.ts';
import { tryReadText } from '../../util/read-file.ts';
import type { CommandResult, Runner } from '../../util/run.ts';
import { getRemainingTimeout, scaleTimeout } from '../../util/timeouts.ts';
import { withCommandLog } from '../state/command-log.ts';
import { type Lab, labFiles } from '../state/lab.ts';
import type { Shell, ShellResult } from '../state/machine.ts';
import { type SshAddress, waitForSshBanner } from './ssh-banner.ts';

/**
 * Runs commands on the machines with the system's ssh. Connections stay open between commands and
 * between halab runs (ControlMaster, ssh_config(5)), so only the first command pays for the
 * handshake. An unresponsive machine is detected after about 10 s (ServerAliveInterval x CountMax),
 * because a healthy emulated machine on a busy host can be silent for 5 s. Keepalives are
 * infrequent because each costs an emulated machine 15 ms.
 */

/** The time limit for opening a connection. */
const CONNECT_TIMEOUT_SECONDS = 10;
/** How many keepalives may go unanswered before ssh disconnects. */
const SERVER_ALIVE_COUNT_MAX = 3;

const getControlPath = (lab: Lab, user: string, machine: string): string =>
  join(lab.runDir, `ssh-${machine}-${user}`);

/**
 * Quotes a path for ssh_config(5). Each `%` is escaped, so that ssh does not expand sequences such
 * as `%h` in the path.
 */
const quoteConfigPath = (path: string): string =>
  `"${path.replaceAll(/["\\]/g, '\\$&').replaceAll('%', '%%')}"`;

/** Lists the lines of ssh_config(5) that authenticate the user and the lab's machines. */
export const listLoginOptions = (lab: Lab): string[] => [
  'User vagrant',
  `IdentityFile ${quoteConfigPath(labFiles.key(lab))}`,
  'IdentitiesOnly yes',
  'IdentityAgent none',
  'BatchMode yes',
  'PreferredAuthentications publickey',
  // Pin a machine's host key on the first connection and reject a changed key afterwards.
  'StrictHostKeyChecking accept-new',
  `UserKnownHostsFile ${quoteConfigPath(labFiles.knownHosts(lab))}`,
  'GlobalKnownHostsFile /dev/null',
];

/**
 * Writes the lab's ssh_config file and creates the directory for the control sockets.
 * @throws Error if a machine has no SSH port yet, or the file cannot be written.
 */
export function writeSshConfig(lab: Lab): void {
  makeRunDir(lab.runDir);
  const blocks = lab.machines.map(({ name }) => {
    const port = lab.state.ports[name];
    if (port === undefined) throw new Error(`Internal error: ${name} has no SSH port.`);
    return `Host ${name}\n  HostName 127.0.0.1\n  Port ${port}\n  HostKeyAlias ${name}\n`;
  });
  const common = [
    'Host *',
    ...listLoginOptions(lab).map((option) => `  ${option}`),
    // This also limits the handshake, which takes seconds on a busy emulated machine.
    `  ConnectTimeout ${CONNECT_TIMEOUT_SECONDS}`,
    '  ServerAliveInterval 3',
    `  ServerAliveCountMax ${SERVER_ALIVE_COUNT_MAX}`,
    '  ControlMaster auto',
    `  ControlPath "${getControlPath(lab, '%r', '%n')}"`,
    '  ControlPersist 900',
    '  LogLevel ERROR',
    '',
  ];
  writeFileDurably(labFiles.sshConfig(lab), [...blocks, common.join('\n')].join('\n'), {
    mode: 0o600,
  });
}

/**
 * Returns the ssh options for interactive shells. They tolerate 30 s of silence, because a busy
 * emulated machine can stall for longer than polling allows.
 */
export const getInteractiveSshOptions = (): string[] => [
  '-o',
  'ServerAliveInterval=5',
  '-o',
  `ServerAliveCountMax=${scaleTimeout(6)}`,
];

/**
 * Returns the ssh options that override the timeouts in the lab's ssh_config file according to
 * the host's speed. The file holds unscaled values, because it outlives the command that wrote it.
 */
const getScaledSshOptions = (): string[] =>
  getTimeoutScale() === 1
    ? []
    : [
        '-o',
        `ConnectTimeout=${scaleTimeout(CONNECT_TIMEOUT_SECONDS)}`,
        '-o',
        `ServerAliveCountMax=${scaleTimeout(SERVER_ALIVE_COUNT_MAX)}`,
      ];

/** Builds the ssh command line that runs a command on a machine. The default user is vagrant. */
export const buildSshCommand = (
  lab: Lab,
  machine: string,
  remoteCommand: readonly string[],
  options: readonly string[] = [],
): string[] => [
  'ssh',
  '-F',
  labFiles.sshConfig(lab),
  // ssh uses the first value of an option, so the options of the caller take precedence.
  ...options,
  ...getScaledSshOptions(),
  machine,
  ...remoteCommand,
];

/**
 * Creates a Shell that runs scripts over SSH. If the connection fails, the Shell returns a result
 * with `reached: false` instead of throwing. When a script times out, the Shell closes the shared
 * SSH connection (ControlMaster). Set `keepConnectionOnTimeout` to leave that connection open for
 * other halab processes.
 */
export function createSshShell(
  lab: Lab,
  runner: Runner,
  { keepConnectionOnTimeout = false } = {},
): Shell {
  const run = withCommandLog(lab, runner);
  return {
    async runAsRoot(machine, script, { timeoutMs = 15_000, onLine, signal } = {}) {
      const started = performance.now();
      const getElapsedMs = (): number => performance.now() - started;
      const unreachableReason = await getUnreachableReason(
        lab,
        machine,
        Math.min(timeoutMs, CONNECT_TIMEOUT_SECONDS * 1000),
      );
      if (unreachableReason !== null) {
        const unreached = { reached: false, exitCode: null, stdout: '' };
        return { ...unreached, stderr: unreachableReason, durationMs: getElapsedMs() };
      }
      // ssh fails if the control socket's directory is missing, and /tmp cleanup may have removed
      // it from an idle lab (macOS does so after three days). An existing socket proves nothing,
      // because another user may have created the directory since.
      if (existsSync(labFiles.sshConfig(lab))) makeRunDir(lab.runDir);
      const remainingMs = Math.max(1, getRemainingTimeout(timeoutMs, getElapsedMs()));
      // Log in as root, because sudo alone takes a second under emulation. The login shell reads
      // the script with a single cat: a second bash would double the startup time and read the
      // script byte by byte.
      const result = await run(buildSshCommand(lab, machine, ['eval "$(cat)"'], ['-l', 'root']), {
        input: script,
        ...(onLine === undefined ? { timeoutMs: remainingMs } : { onLine }),
        ...(signal === undefined ? {} : { signal }),
      });
      // A shared connection to a machine that died silently would stall the next command too.
      if (result.timedOut && !keepConnectionOnTimeout) await dropConnection(lab, machine, run);
      return toShellResult(result, timeoutMs);
    },
  };
}

/**
 * Returns true if halab has a shared SSH connection (ControlMaster) to a machine's root account.
 * Checks only that the control socket exists, not that the connection works.
 */
export const isConnected = (lab: Lab, machine: string): boolean =>
  existsSync(getControlPath(lab, 'root', machine));

/**
 * Waits for a machine's SSH server to respond. Returns null if the server responds, or otherwise a
 * short reason such as "the connection was refused". The function returns null without waiting if a
 * connection is already open or if the machine's address is unknown.
 */
async function getUnreachableReason(
  lab: Lab,
  machine: string,
  timeoutMs: number,
): Promise<string | null> {
  if (isConnected(lab, machine)) return null;
  const address = readSshAddress(lab, machine);
  return address === null ? null : waitForSshBanner(address, timeoutMs);
}

/**
 * Reads a machine's host and port from the lab's ssh_config file. Returns null if the file or the
 * machine's entry is missing.
 */
function readSshAddress(lab: Lab, machine: string): SshAddress | null {
  const [, host, port] =
    new RegExp(`^Host ${machine}\\n  HostName (\\S+)\\n  Port (\\d+)$`, 'm').exec(
      tryReadText(labFiles.sshConfig(lab)) ?? '',
    ) ?? [];
  return host === undefined ? null : { host, port: Number(port) };
}

function toShellResult(result: CommandResult, timeoutMs: number): ShellResult {
  // Exit status 255 means that ssh itself failed (ssh(1)).
  const reached = result.exitCode !== null && result.exitCode !== 255;
  const reason = result.timedOut
    ? `the machine did not respond within ${Math.round(scaleTimeout(timeoutMs) / 1000)} s`
    : describeSshError(result.stderr);
  return {
    reached,
    exitCode: reached ? result.exitCode : null,
    stdout: result.stdout,
    stderr: reached ? result.stderr : reason,
    ...(!reached && keyRejectedPattern.test(result.stderr) ? { isKeyRejected: true } : {}),
    ...(!reached && result.timedOut ? { timedOut: true } : {}),
    durationMs: result.durationMs,
  };
}

const keyRejectedPattern = /Permission denied/;

/** Turns ssh's error output into a short reason. Unrecognised output is returned as it is. */
export function describeSshError(stderr: string): string {
  const knownErrors: [RegExp, string][] = [
    [/Connection refused/, 'the connection was refused'],
    [/timed out|not responding/i, 'the machine does not respond'],
    [/Connection reset|closed by|Broken pipe|mux_client|kex_exchange/, 'the connection was lost'],
    [keyRejectedPattern, "the machine rejected the lab's SSH key"],
    [
      /HOST IDENTIFICATION|Host key verification failed/,
      "the machine's SSH host key has changed since halab first connected",
    ],
  ];
  return (
    knownErrors.find(([pattern]) => pattern.test(stderr))?.[1] ??
    (stderr.trim() || 'ssh failed without an error message')
  );
}

/**
 * Opens the shared SSH connection (ControlMaster) to a machine in the background, without waiting.
 * If the connection is not ready when the next SSH command runs, that command opens the connection
 * itself.
 */
export function openConnection(lab: Lab, machine: string): void {
  const [program = '', ...args] = buildSshCommand(lab, machine, ['true'], ['-l', 'root']);
  const child = spawn(program, args, { stdio: 'ignore', detached: true });
  // If ssh is missing, the next command fails and reports it.
  child.on('error', () => undefined);
  child.unref();
}

/**
 * Opens the shared SSH connection (ControlMaster) to a machine if necessary, and waits until it is
 * ready. Connection errors are ignored here, because the next SSH command will report them.
 */
export async function ensureConnection(shell: Shell, lab: Lab, machine: string): Promise<void> {
  if (!isConnected(lab, machine)) await shell.runAsRoot(machine, 'true');
}

/** Closes the shared SSH connection (ControlMaster) to a machine's root account, if one is open. */
export async function dropConnection(lab: Lab, machine: string, run: Runner): Promise<void> {
  await closeMaster(lab, 'root', machine, run);
}

/**
 * Closes all connections to a machine, including those of `halab shell`. Call it after the machine
 * was stopped, restored or replaced.
 */
export async function closeAllConnections(lab: Lab, machine: string, run: Runner): Promise<void> {
  await Promise.all(['root', 'vagrant'].map((user) => closeMaster(lab, user, machine, run)));
}

/** Forgets the connections and host keys of a machine that is about to be created again. */
export async function forgetMachine(lab: Lab, machine: string, run: Runner): Promise<void> {
  await closeAllConnections(lab, machine, run);
  const file = labFiles.knownHosts(lab);
  // Vagrant creates the machines in parallel processes.
  withFileLockSync(`${file}.lock`, () => {
    const lines = (tryReadText(file) ?? '').split('\n');
    writeFileDurably(file, lines.filter((line) => !line.startsWith(`${machine} `)).join('\n'));
  });
}

async function closeMaster(lab: Lab, user: string, machine: string, run: Runner): Promise<void> {
  if (!existsSync(getControlPath(lab, user, machine))) return;
  // The command fails only if the master process has just exited.
  await run(['ssh', '-F', labFiles.sshConfig(lab), '-l', user, '-O', 'exit', machine], {
    timeoutMs: 5000,
  });
}
