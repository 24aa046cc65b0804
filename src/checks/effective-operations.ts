// Works out how Pacemaker interprets a resource's configured operations.

import type { Cib, CibOperation } from '../cluster/pacemaker-state.ts';
import { parseBoolean } from './settings.ts';

/** The valid values of an operation's on-fail attribute. */
export const onFailValues = [
  'ignore',
  'block',
  'stop',
  'restart',
  'standby',
  'fence',
  'demote',
] as const;

/**
 * Returns Pacemaker's default settings for an operation, such as "stop". The defaults apply when a
 * resource does not configure that operation. The default operation is enabled, does not repeat,
 * and sets neither a timeout nor on-fail.
 */
export const createDefaultOperation = (name: string): CibOperation => ({
  name,
  intervalSeconds: 0,
  timeoutSeconds: null,
  onFail: null,
  role: null,
  enabled: true,
});

/**
 * Returns the operations that Pacemaker runs repeatedly. An operation repeats if it is enabled and
 * has a nonzero interval. If several operations have the same name and interval, Pacemaker runs
 * none of them, so the result omits them all (Pacemaker 3.0.0: pcmk_sched_recurring.c).
 */
export const getRecurringOperations = (operations: readonly CibOperation[]): CibOperation[] =>
  operations.filter(
    (operation) =>
      operation.intervalSeconds > 0 && operation.enabled && !hasDuplicate(operation, operations),
  );

/**
 * Returns whether an operation applies to a resource while it runs. The operation's role must be
 * the resource's current role (Pacemaker 3.0.0: pcmk_sched_recurring.c, recurring_op_for_active).
 */
export const appliesWhileActive = ({ role }: CibOperation, isPromotable: boolean): boolean =>
  isPromotable ? role !== 'Stopped' : role === null || role === 'Started';

/**
 * Returns true if the list contains a second operation with the same name and interval as the given
 * operation. Pacemaker runs neither of the two duplicates (see is_op_dup in its source).
 */
export const hasDuplicate = (
  operation: CibOperation,
  operations: readonly CibOperation[],
): boolean =>
  operations.some(
    (other) =>
      other !== operation &&
      other.name === operation.name &&
      other.intervalSeconds === operation.intervalSeconds,
  );

/**
 * Returns the action, such as "restart" or "fence", that Pacemaker takes when the operation fails.
 * `isConfigured` is true if the action comes from a valid on-fail setting, and false if it is
 * Pacemaker's default (pe_actions.c, validate_on_fail and pcmk__parse_on_fail).
 */
export function getEffectiveOnFail(
  { name, onFail }: CibOperation,
  { operationDefaults, properties }: Pick<Cib, 'operationDefaults' | 'properties'>,
): { readonly action: string; readonly isConfigured: boolean } {
  const canFence = parseBoolean(properties['stonith-enabled'] ?? 'true') !== false;
  const configured = (onFail ?? operationDefaults['on-fail'])?.toLowerCase();
  const action =
    configured === 'nothing' ? 'ignore' : onFailValues.find((value) => value === configured);
  const isInvalidForStop = name === 'stop' && ['standby', 'demote', 'stop'].includes(action ?? '');
  if (action !== undefined && !isInvalidForStop) {
    return { action: action === 'fence' && !canFence ? 'stop' : action, isConfigured: true };
  }
  if (name === 'stop') return { action: canFence ? 'fence' : 'block', isConfigured: false };
  return { action: 'restart', isConfigured: false };
}
