import { buildWaitForJoinScript } from '../../cluster/stacks/pacemaker/wait-idle.ts';
import type { Shell } from '../../lab/state/machine.ts';
import { HalabError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { scaleTimeout } from '../../util/timeouts.ts';
import { waitFor } from '../../util/wait.ts';

/**
 * The time limits of `waitForRecovery`: for the whole recovery including a boot, for retrying a
 * script that keeps failing, and between two attempts.
 */
interface RecoveryLimits {
  readonly timeoutSeconds: number;
  readonly retrySeconds: number;
  readonly intervalSeconds: number;
}
const DEFAULT_LIMITS: RecoveryLimits = {
  timeoutSeconds: 300,
  retrySeconds: 60,
  intervalSeconds: 1,
};

interface RecoveryRequest {
  readonly labName: string;
  /** The systemd units to start. */
  readonly units: readonly string[];
  /** A script that must succeed before the units are started. */
  readonly revertScript?: string | null;
}

/** The recovery script's exit code when reverting the fault or starting a unit fails. */
const SCRIPT_FAILED_EXIT_CODE = 91;

/**
 * Restores a machine after a fault. Waits until the machine is reachable, runs the optional revert
 * script, and starts the given systemd units. If Pacemaker is one of the units, it also gives the
 * node time to join the cluster.
 * @throws HalabError if the machine does not recover within five minutes, or if the script or a
 * unit keeps failing for one minute.
 */
export async function waitForRecovery(
  shell: Shell,
  machine: string,
  { labName, units, revertScript = null }: RecoveryRequest,
  onWait: (reason: string) => void,
  limits: RecoveryLimits = DEFAULT_LIMITS,
): Promise<void> {
  const start = units.length === 0 ? 'true' : `systemctl start ${units.join(' ')}`;
  const join = units.includes('pacemaker.service') ? buildWaitForJoinScript() : '';
  const script = `(\n${revertScript ?? 'true'}\n) && ${start} || exit ${SCRIPT_FAILED_EXIT_CODE}\n${join}`;
  /** When the current series of script failures began. */
  let failingSince: number | null = null;
  let reason = '';
  const hasRecovered = await waitFor(
    async () => {
      const result = await shell.runAsRoot(machine, script, { timeoutMs: 90_000 });
      if (result.reached && result.exitCode === 0) return true;
      reason = result.stderr.trim();
      if (result.reached) onWait(`not recovered yet: ${reason || units.join(', ')}`);
      const now = performance.now();
      const hasFailed = result.reached && result.exitCode === SCRIPT_FAILED_EXIT_CODE;
      failingSince = hasFailed ? (failingSince ?? now) : null;
      if (failingSince === null || now - failingSince < scaleTimeout(limits.retrySeconds * 1000))
        return null;
      throw new HalabError(`${machine} is running, but its services could not be restored.`, {
        reason,
        next: `To find the cause, run "${buildDiagnosticCommand(labName, machine, units)}". Fix the problem and repeat the command that failed, or restart your lesson: ${halabCommand(labName, 'reset')}`,
      });
    },
    { timeoutMs: limits.timeoutSeconds * 1000, intervalMs: limits.intervalSeconds * 1000 },
  );
  if (hasRecovered === null)
    throw new HalabError(`${machine} did not come back up.`, {
      reason,
      next: `If the machine hangs, power-cycle it with "${halabCommand(labName, 'up')}" and then repeat the command that failed. Or restart your lesson: ${halabCommand(labName, 'reset')}`,
    });
}

/**
 * Returns a halab command that the user can run to see why a machine did not recover. The command
 * shows the status of the given systemd units or, if there are none, the latest journal lines.
 */
function buildDiagnosticCommand(
  labName: string,
  machine: string,
  units: readonly string[],
): string {
  const command =
    units.length === 0
      ? 'sudo journalctl --boot --no-pager --lines 50'
      : `systemctl status ${units.join(' ')}`;
  return halabCommand(labName, `shell ${machine} -- ${command}`);
}
