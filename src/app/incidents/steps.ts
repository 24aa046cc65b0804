import type { CheckSpec } from '../../checks/index.ts';
import { resolveMachineNames } from '../../checks/machines.ts';
import { isPassed } from '../../checks/verdict.ts';
import type { IncidentStep } from '../../course/model/incident.ts';
import { abortOn } from '../../trial/cluster-handle.ts';
import { powerOff, powerOn } from '../../trial/power.ts';
import { evaluateTask, type SettleResult } from '../../trial/settle.ts';
import { HalabError } from '../../util/errors.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import type { Session } from '../course/session.ts';
import { runSteps } from '../tasks/solve.ts';

/** How long a cluster may take to reach a state, which may involve fencing and a reboot. */
const SETTLE_TIMEOUT_SECONDS = 240;

/**
 * Polls until the checks pass, for at most four minutes. Nothing is reported meanwhile, because a
 * verdict could reveal the cause of an incident.
 * @throws HalabError (exit 130) if the signal aborts.
 */
export async function waitForChecks(
  session: Session,
  checks: readonly CheckSpec[],
  signal: AbortSignal | undefined,
): Promise<SettleResult> {
  const task = { checks, timeoutSeconds: SETTLE_TIMEOUT_SECONDS };
  const result = await evaluateTask(abortOn(session, signal), task, {
    policy: 'expect-pass',
    signal,
  });
  throwIfAborted(signal);
  return result;
}

/**
 * Runs the steps of an incident or an exam, in order.
 * @param description The subject of the error message, such as "The repair".
 * @throws HalabError if a script fails, a wait times out or the signal aborts.
 */
export async function runIncidentSteps(
  session: Session,
  steps: readonly IncidentStep[],
  description: string,
  signal: AbortSignal | undefined,
): Promise<void> {
  for (const { on, run, 'power-off': off, 'power-on': toStart, 'wait-for': checks } of steps) {
    throwIfAborted(signal);
    if (on !== undefined && run !== undefined) {
      const step = { on: resolveMachineNames(on, session.lab.machines), run };
      await runSteps(abortOn(session, signal), [step], description);
    }
    if (off !== undefined) await powerOff(session, off);
    if (toStart !== undefined) await powerOn(abortOn(session, signal), toStart, signal);
    if (checks === undefined) continue;
    const { passed, verdicts } = await waitForChecks(session, checks, signal);
    if (!passed)
      throw new HalabError(`${description} timed out while waiting for the cluster.`, {
        reason: verdicts.find((verdict) => !isPassed(verdict))?.evidence ?? '',
      });
  }
}
