import type { Cib, CibResource } from '../cluster/pacemaker-state.ts';
import { isPromotable } from './cluster-view.ts';
import {
  appliesWhileActive,
  getEffectiveOnFail,
  getRecurringOperations,
} from './effective-operations.ts';
import { defineMessages, type Strings } from './messages.ts';
import { type CheckResult, misconfigured } from './verdict.ts';

type Interval = { id: string; intervalSeconds: number };

const message = defineMessages({
  'monitor.missing': ({ id }: Strings<'id'>) =>
    `${id} has no monitor operation, so a failure would go undetected.`,
  'monitor.wrong-role': ({ id, role }: { id: string; role: string | null }) =>
    `The monitor of ${id} never runs: it is configured for the role ${role}, and ${id} is never in that role.`,
  'monitor.zero-interval': ({ id }: Strings<'id'>) =>
    `The monitor of ${id} never runs: its interval is 0.`,
  'monitor.disabled': ({ id }: Strings<'id'>) =>
    `The monitor of ${id} never runs: it is disabled (enabled=false).`,
  'monitor.duplicate': ({ id, intervalSeconds }: Interval) =>
    `${id} has two monitors with the interval ${intervalSeconds} s, and Pacemaker runs neither of them.`,
  'monitor.ignored': ({ id }: Strings<'id'>) =>
    `The monitor of ${id} runs, but the cluster ignores its failures (on-fail=ignore).`,
  'monitor.too-slow': ({
    id,
    intervalSeconds,
    maxIntervalSeconds,
  }: Interval & { maxIntervalSeconds: number }) =>
    `The monitor of ${id} runs every ${intervalSeconds} s; it should run at least every ${maxIntervalSeconds} s.`,
});

/**
 * Checks that Pacemaker monitors a resource at least every `maxIntervalSeconds` and reacts when the
 * monitor fails. Returns null if so, or a permanent failure that says what is wrong.
 */
export function checkMonitor(
  { id, operations }: CibResource,
  cib: Cib,
  maxIntervalSeconds = Number.POSITIVE_INFINITY,
): CheckResult | null {
  // A monitor for the role Stopped only detects unwanted instances (Pacemaker Explained).
  const monitors = operations.filter(({ name, role }) => name === 'monitor' && role !== 'Stopped');
  const [firstMonitor] = monitors;
  if (firstMonitor === undefined) return misconfigured(message('monitor.missing', { id }));
  const applicable = monitors.filter((monitor) =>
    appliesWhileActive(monitor, isPromotable(cib, id)),
  );
  if (applicable.length === 0)
    return misconfigured(message('monitor.wrong-role', { id, role: firstMonitor.role }));
  const withInterval = applicable.filter(({ intervalSeconds }) => intervalSeconds > 0);
  if (withInterval.length === 0) return misconfigured(message('monitor.zero-interval', { id }));
  const enabled = withInterval.filter((monitor) => monitor.enabled);
  const [firstEnabled] = enabled;
  if (firstEnabled === undefined) return misconfigured(message('monitor.disabled', { id }));
  const scheduled = getRecurringOperations(operations).filter((monitor) =>
    enabled.includes(monitor),
  );
  if (scheduled.length === 0)
    return misconfigured(
      message('monitor.duplicate', { id, intervalSeconds: firstEnabled.intervalSeconds }),
    );
  const effective = scheduled.filter(
    (monitor) => getEffectiveOnFail(monitor, cib).action !== 'ignore',
  );
  if (effective.length === 0) return misconfigured(message('monitor.ignored', { id }));
  const intervalSeconds = Math.min(...effective.map(({ intervalSeconds }) => intervalSeconds));
  if (intervalSeconds <= maxIntervalSeconds) return null;
  return misconfigured(message('monitor.too-slow', { id, intervalSeconds, maxIntervalSeconds }));
}
