import type { Machine, Shell } from '../../../lab/state/machine.ts';
import { loadShellScript } from '../../../util/shell-script.ts';
import { scaleTimeout } from '../../../util/timeouts.ts';

/** How long a script on a guest waits for one answer from a cluster daemon. */
export const QUERY_TIMEOUT_SECONDS = 2;

/** The exit code of `wait-idle.sh` on a node where Pacemaker is not running. */
const NOT_RUNNING_EXIT_CODE = 33;
/** How long a node may take to join the cluster. */
const JOIN_TIMEOUT_SECONDS = 45;

/**
 * Returns a shell script that waits until the local Pacemaker node has joined the cluster. The wait
 * is needed because `systemctl start pacemaker` returns long before the node has joined. Status
 * queries are slow during that time.
 */
export const buildWaitForJoinScript = (): string =>
  loadShellScript('cluster/stacks/pacemaker/scripts/wait-for-join.sh', {
    timeout_seconds: scaleTimeout(JOIN_TIMEOUT_SECONDS),
    query_timeout_seconds: scaleTimeout(QUERY_TIMEOUT_SECONDS),
  });

/**
 * Waits until Pacemaker's designated controller (DC) is idle or the timeout expires. Returns
 * immediately if no node runs Pacemaker. The function does not report whether the DC became idle,
 * so the caller must query the cluster afterwards.
 * @param dc The name of the last known DC. If it is given, the function does not have to look up
 * the DC first.
 */
export async function waitForIdle(
  shell: Shell,
  machines: readonly Machine[],
  timeoutSeconds: number,
  dc: string | null = null,
): Promise<void> {
  const knownDc = machines.find(({ name }) => name === dc)?.name ?? '';
  const limitSeconds = Math.max(1, Math.ceil(timeoutSeconds));
  const script = loadShellScript('cluster/stacks/pacemaker/scripts/wait-idle.sh', {
    timeout_seconds: scaleTimeout(limitSeconds),
    query_timeout_seconds: scaleTimeout(QUERY_TIMEOUT_SECONDS),
    dc: knownDc,
    not_running_exit_code: NOT_RUNNING_EXIT_CODE,
  });
  for (const { name } of machines.filter(({ role }) => role === 'node')) {
    const { reached, exitCode } = await shell.runAsRoot(name, script, {
      timeoutMs: (limitSeconds + 10) * 1000,
    });
    if (reached && exitCode !== NOT_RUNNING_EXIT_CODE) return;
  }
}
