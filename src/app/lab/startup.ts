import { type Lab, runsIncidents, runsScenario } from '../../lab/state/lab.ts';
import { HalabError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { getLockHolder } from '../../util/lock.ts';
import { formatTimeOfDay } from '../../util/time-format.ts';
import { incidentCommand } from './incident-lab.ts';

/** Explains why a lab's VMs cannot be used yet. */
export interface PendingStartup {
  /**
   * `starting`: a halab process is creating the VMs. `incomplete`: no process is working on them.
   */
  readonly phase: 'starting' | 'incomplete';
  readonly summary: string;
  readonly reason: string;
  /** What the user should do next. */
  readonly next: string;
}

/**
 * Returns the reason why a lab's VMs are not ready, or null if the VMs have been created and
 * provisioned. Call this before using ssh: a lab that is not ready may have no SSH configuration,
 * so ssh would fail with a cryptic error.
 */
export function findPendingStartup({ state }: Lab): PendingStartup | null {
  if (state.complete) return null;
  const holder = getLockHolder(state.name);
  if (holder === null && runsIncidents(state)) return describeMissingIncident(state.name);
  if (holder === null && runsScenario(state)) return describeMissingScenario(state.name);
  if (holder === null)
    return {
      phase: 'incomplete',
      summary: `The lab "${state.name}" is not ready.`,
      reason: "The lab's VMs have not been created yet, or their creation was interrupted.",
      next: `Start the lab: ${halabCommand(state.name, 'up')}`,
    };
  return {
    phase: 'starting',
    summary: `The lab "${state.name}" is starting.`,
    reason: `Another halab process (PID ${holder.pid}) has been working on the lab since ${formatTimeOfDay(holder.since)}.`,
    next: `Wait until the VMs are up. To follow the progress, run: ${halabCommand(state.name, 'watch')}`,
  };
}

/** Explains that a lab for incidents has no usable VMs. Only starting an incident creates them. */
export const describeMissingIncident = (labName: string): PendingStartup => ({
  phase: 'incomplete',
  summary: `The lab "${labName}" is not ready.`,
  reason: 'No incident or exam has been started, or its preparation was interrupted.',
  next: `Run the interrupted command again, or start an incident: ${incidentCommand(labName, 'start')}`,
});

/** Explains that the lab of a scenario has no usable VMs. */
export const describeMissingScenario = (labName: string): PendingStartup => ({
  phase: 'incomplete',
  summary: `The lab "${labName}" is not ready.`,
  reason: 'The set-up of its scenario was interrupted.',
  next: `Run the interrupted command again, or delete the lab: ${halabCommand(labName, 'destroy')}`,
});

/**
 * Formats one paragraph that says why a lab is not ready and what to do next. Commands such as
 * `halab status` print this paragraph instead of throwing an error.
 */
export const formatPendingStartup = ({ summary, reason, next }: PendingStartup): string =>
  `${summary} ${reason} ${next}`;

/**
 * Throws an error unless the lab's VMs have been created and provisioned.
 * @throws HalabError (exit 3) if halab is still creating the VMs, or if the creation was
 * interrupted.
 */
export function assertStartupComplete(lab: Lab): void {
  const pending = findPendingStartup(lab);
  if (pending !== null)
    throw new HalabError(pending.summary, { reason: pending.reason, next: pending.next });
}
