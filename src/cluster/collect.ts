import { randomBytes } from 'node:crypto';
import type { FenceEvent } from '../lab/engine/engine.ts';
import type { Machine, Shell } from '../lab/state/machine.ts';
import { scaleTimeout } from '../util/timeouts.ts';
import { buildCollectorScript, type CollectorLimits, STANDARD_UNITS } from './collector-script.ts';

/** A machine's unparsed response to the collector script. Test fixtures store this form. */
export type RawResponse =
  | {
      readonly reached: true;
      readonly output: string;
      readonly stderr: string;
      readonly exitCode: number | null;
      /** Both times are in milliseconds since the epoch on the host's clock. */
      readonly sentAt: number;
      readonly receivedAt: number;
    }
  | { readonly reached: false; readonly reason: string };

/** An extra command that a check needs, and the machines that run it during an observation. */
export interface GuestCommand {
  readonly run: string;
  readonly on: readonly string[];
}

/** The unparsed responses of all machines to one run of the collector. */
export interface RawObservation {
  readonly token: string;
  /** The extra commands that ran. The output of `commands[N]` is in the section `command.N`. */
  readonly commands?: readonly string[];
  readonly observedAt: number;
  /** A copy of `ObserveOptions.fenceEvents`. */
  readonly fenceEvents?: readonly FenceEvent[] | undefined;
  readonly responses: Readonly<Record<string, RawResponse>>;
}

export interface ObserveOptions {
  /** Full names of systemd units to query in addition to `STANDARD_UNITS`. */
  readonly units?: readonly string[];
  /** Extra commands to run on the machines. */
  readonly commands?: readonly GuestCommand[];
  /** If true, only `commands` run, and all other parts of the resulting state are empty. */
  readonly commandsOnly?: boolean;
  /**
   * Set to false to skip the Corosync membership query. corosync-quorumtool opens four connections
   * with megabytes of shared memory each, which is a quarter of an observation's cost under
   * emulation.
   */
  readonly membership?: boolean;
  /**
   * If true, Pacemaker's fencing history is collected too, which costs one more process per node.
   */
  readonly fencing?: boolean;
  /**
   * The actions of the lab's fence device, which are copied into the state so that checks can
   * compare them with Pacemaker's history.
   */
  readonly fenceEvents?: readonly FenceEvent[];
  /**
   * The node that was the DC in the previous observation, or null if unknown. Other nodes that
   * report following a DC skip their own status and CIB queries and get the DC's results.
   */
  readonly dc?: string | null;
  /** Overrides `MACHINE_TIMEOUT_MS`. */
  readonly timeoutMs?: number;
  /**
   * If true, each guest clock is first set to the host's time. A paused VM's clock falls behind.
   */
  readonly setClocks?: boolean;
}

/**
 * How long to wait before a machine counts as unreachable. The value is generous because an
 * emulated VM is slow while its cluster starts, and ssh detects a dead machine sooner anyway.
 */
export const MACHINE_TIMEOUT_MS = 15_000;

/** The timeout for the commands of an expensive check, which take seconds each under emulation. */
export const FOLLOW_UP_TIMEOUT_MS = 180_000;

/**
 * Runs the state collection script on all machines in parallel, and returns each machine's unparsed
 * output. If a machine is unreachable or times out, its entry in the result has `reached: false`.
 */
export async function collect(
  shell: Shell,
  machines: readonly Machine[],
  options: ObserveOptions = {},
): Promise<RawObservation> {
  const timeoutMs = options.timeoutMs ?? MACHINE_TIMEOUT_MS;
  const token = randomBytes(8).toString('hex');
  const units = [...new Set([...STANDARD_UNITS, ...(options.units ?? [])])];
  const clock = options.setClocks === true ? new Date() : null;
  const { membership = true, fencing = false, commandsOnly = false, dc = null } = options;
  const requested = options.commands ?? [];
  const commands = [...new Set(requested.map(({ run }) => run))];
  const responses = await Promise.all(
    machines.map(async ({ name }) => {
      const machineCommands = commands.map((run) =>
        requested.some((command) => command.run === run && command.on.includes(name)) ? run : '',
      );
      const script = buildCollectorScript(
        token,
        {
          units,
          commands: machineCommands,
          membership,
          fencing,
          commandsOnly,
          follower: dc !== null && name !== dc,
        },
        getCollectorLimits(timeoutMs),
        clock,
      );
      return [name, await runCollector(shell, name, script, timeoutMs)] as const;
    }),
  );
  return {
    token,
    commands,
    observedAt: Date.now(),
    fenceEvents: options.fenceEvents,
    responses: Object.fromEntries(responses),
  };
}

/**
 * Returns the time limits for the script that collects a VM's state. Each command in the script
 * gets 30% of the SSH timeout, and the whole script gets 70%. A slow script therefore stops before
 * SSH times out, and the host still receives the partial output.
 */
function getCollectorLimits(timeoutMs: number): CollectorLimits {
  const seconds = scaleTimeout(timeoutMs) / 1000;
  return {
    commandSeconds: Math.max(1, Math.floor(seconds * 0.3)),
    totalSeconds: Math.max(1, Math.floor(seconds * 0.7)),
  };
}

async function runCollector(
  shell: Shell,
  machine: string,
  script: string,
  timeoutMs: number,
): Promise<RawResponse> {
  const sentAt = Date.now();
  const result = await withTimeout(timeoutMs, shell.runAsRoot(machine, script, { timeoutMs }));
  const receivedAt = Date.now();
  if (result === null)
    return { reached: false, reason: `no response within ${scaleTimeout(timeoutMs) / 1000} s` };
  const { reached, stdout: output, stderr, exitCode } = result;
  if (!reached) return { reached, reason: stderr.trim() || 'no response' };
  return { reached, output, stderr, exitCode, sentAt, receivedAt };
}

/**
 * Waits for a promise and returns its value. Returns null if the promise does not settle within the
 * timeout plus a short grace period.
 */
async function withTimeout<T>(timeoutMs: number, promise: Promise<T>): Promise<T | null> {
  let timer: NodeJS.Timeout | undefined;
  // Wait slightly longer than the shell's timeout, because the shell's result has more detail.
  const timedOut = new Promise<null>((resolve) => {
    timer = setTimeout(resolve, scaleTimeout(timeoutMs + 500), null);
  });
  try {
    return await Promise.race([promise, timedOut]);
  } finally {
    clearTimeout(timer);
  }
}
