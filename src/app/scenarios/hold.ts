import type { Scenario } from '../../course/scenario/load.ts';
import type { ScenarioStep, ScenarioTrial } from '../../course/scenario/schema.ts';
import { type ClientView, STABLE_SECONDS } from '../../trial/client/view.ts';
import type { ClientWait, NodeView } from '../../trial/steps.ts';
import { FAILBACK_WATCH_SECONDS, REPORT_DELAY_SECONDS } from './results.ts';

// Decides how long each step of a scenario's trial lasts. All functions are pure.

type Timing = Pick<Scenario, 'holdSeconds' | 'expect' | 'active'>;

/** Returns when a node became active that had not been at the last action, or undefined. */
function findTakeover({ periods, actionAt }: NodeView): number | undefined {
  const earlier = periods.filter(({ from }) => from <= actionAt);
  const lastActiveAt = Math.min(actionAt, Math.max(...earlier.map(({ until }) => until)));
  const former = earlier.filter(({ until }) => until > lastActiveAt - REPORT_DELAY_SECONDS);
  return periods.find(
    ({ node, from }) => from > actionAt && former.every((period) => period.node !== node),
  )?.from;
}

/** These faults end by themselves, so there is nothing to hold. */
const isMomentary = ({ fault }: ScenarioStep): boolean => fault === 'reboot' || fault === 'crash';

/**
 * Returns whether a step has lasted long enough. A cluster that serves its client may only not have
 * noticed the fault yet, so it must also have reacted, or have used up its time for an outage.
 */
function hasLasted(
  { holdSeconds, expect, active }: Timing,
  step: ScenarioStep,
  { now, outages }: ClientView,
  seconds: number,
  nodes: NodeView,
): boolean {
  const takeoverAt = findTakeover(nodes);
  const hasMoved = takeoverAt !== undefined && now - takeoverAt >= FAILBACK_WATCH_SECONDS;
  // A former active node that never steps down must get the time to exceed its limit.
  const mayStepDown = now - (takeoverAt ?? 0) <= expect.maxOverlapSeconds + REPORT_DELAY_SECONDS;
  if (mayStepDown && nodes.activeNodes.length > (active.count ?? 1)) return false;
  if (step.movesService) return hasMoved || seconds >= expect.maxOutageSeconds;
  if (seconds < holdSeconds) return false;
  if (step.fault === undefined || isMomentary(step)) return true;
  // A fenced node boots into the same fault, and may start the next fencing.
  const rebooted = nodes.fenceEvents.filter(({ action }) => action === 'reboot');
  const hasReturned = ({ machine, at }: (typeof rebooted)[number]): boolean => {
    const upSince = nodes.upSince.get(machine) ?? 0;
    return upSince > Date.parse(at) / 1000 && now - upSince >= holdSeconds;
  };
  const isTimeUp = seconds >= expect.maxOutageSeconds;
  if (rebooted.length > 0) return isTimeUp && rebooted.every(hasReturned);
  const hasRestarted =
    step.fault === 'kill-service' && outages.some(({ until }) => until > nodes.actionAt);
  return (takeoverAt === undefined ? isTimeUp : hasMoved) || hasRestarted;
}

function describeMissingEffect(step: ScenarioStep, view: ClientView, nodes: NodeView) {
  if (view.servedSeconds < STABLE_SECONDS) return null;
  if (step.movesService && findTakeover(nodes) === undefined)
    return 'The switchover has not moved the service.';
  if (step.fault === 'power-off' && nodes.activeNodes.length === 0)
    return 'The client is served, although no node is active. Correct the test under "active".';
  return null;
}

/**
 * Waits until a step has lasted long enough and the client is served, or until the outage has
 * exceeded its limit. The step's `seconds` replace that condition.
 */
export function holdStep(timing: Timing, step: ScenarioStep): ClientWait {
  const { holdSeconds, expect } = timing;
  const { seconds: fixedSeconds, revert } = step;
  // A node that boots alone may wait long for its peers before it starts the service.
  const limitSeconds =
    revert === undefined ? expect.maxOutageSeconds + STABLE_SECONDS : expect.maxRecoverySeconds;
  return {
    type: 'wait-for-client',
    isOver(view, seconds, nodes) {
      if (fixedSeconds !== undefined) return seconds >= fixedSeconds;
      const { now, servedSeconds, outages } = view;
      const downSeconds =
        servedSeconds > 0 ? 0 : Math.min(seconds, now - (outages.at(-1)?.from ?? now));
      const isServed = Math.min(seconds, servedSeconds) >= STABLE_SECONDS;
      // A service that flaps is never down or served for long, and a fenced node may not boot.
      const bootSeconds = nodes.fenceEvents.length > 0 ? expect.maxRecoverySeconds : 0;
      return (
        (isServed && hasLasted(timing, step, view, seconds, nodes)) ||
        (seconds >= holdSeconds && downSeconds > limitSeconds) ||
        seconds > 2 * holdSeconds + 3 * limitSeconds + bootSeconds + expect.maxOverlapSeconds
      );
    },
    // A shorter step may end before any packet is sent.
    ...((fixedSeconds ?? STABLE_SECONDS) >= STABLE_SECONDS && {
      findMissingEffect: (view, nodes) =>
        fixedSeconds === undefined ? describeMissingEffect(step, view, nodes) : null,
    }),
  };
}

/** The times of a restore and of a recovery with a boot, on emulated VMs. */
const [RESTORE_SECONDS, RECOVERY_SECONDS] = [15, 60];

/** Estimates how long some trials take without hardware acceleration. */
export function estimateTrialSeconds(timing: Timing, trials: readonly ScenarioTrial[]): number {
  const { holdSeconds, expect } = timing;
  const estimateStep = (step: ScenarioStep): number => {
    if (step.revert !== undefined) return RECOVERY_SECONDS;
    if (step.fault === undefined || isMomentary(step)) return holdSeconds;
    const expectsTakeover = step.on === 'active' && (timing.active.count ?? 1) === 1;
    return Math.max(holdSeconds, expect.maxOutageSeconds / (expectsTakeover ? 2 : 1));
  };
  return trials
    .flatMap(({ steps }) => steps.map((step) => step.seconds ?? estimateStep(step)))
    .reduce((sum, seconds) => sum + seconds, trials.length * (RESTORE_SECONDS + RECOVERY_SECONDS));
}
