import * as z from 'zod';
import type { Cib, CibOperation } from '../cluster/pacemaker-state.ts';
import {
  DEFAULT_OPERATION_TIMEOUT_SECONDS,
  parseDurationSeconds,
} from '../cluster/stacks/pacemaker/parse/duration.ts';
import { formatList } from '../util/format-list.ts';
import { definePacemakerCheck } from './check.ts';
import { isPromotable } from './cluster-view.ts';
import {
  appliesWhileActive,
  createDefaultOperation,
  getEffectiveOnFail,
  getRecurringOperations,
  onFailValues,
} from './effective-operations.ts';
import { defineMessages, type Message, type Strings, withRelated } from './messages.ts';
import { formatSelector, requireResource, selectorSchema } from './selector.ts';
import { isCheckResult, misconfigured, passed } from './verdict.ts';

const secondsSchema = z.number().positive();

const schema = selectorSchema
  .extend({
    name: z.enum(['start', 'stop', 'monitor', 'promote', 'demote', 'notify', 'reload']),
    'interval-at-most': secondsSchema.optional(),
    'timeout-at-least': secondsSchema.optional(),
    'timeout-at-most': secondsSchema.optional(),
    'on-fail': z.enum(onFailValues).optional(),
    'check-level': z.number().int().positive().optional(),
  })
  .refine(
    ({ agent, with: parameters, name, ...limits }) =>
      Object.values(limits).some((value) => value !== undefined),
    'expected at least one of "interval-at-most", "timeout-at-least", "timeout-at-most", "on-fail" and "check-level"',
  );

type Spec = z.infer<typeof schema>;

/** Identifies an operation by its resource's ID and its name. */
type OperationId = Strings<'id' | 'name'>;
type LimitCode = `operation.${'interval-too-long' | 'timeout-too-short' | 'timeout-too-long'}`;
type LimitViolation = OperationId & { actualSeconds: number; limitSeconds: number };

const formatOperationName = ({ id, name }: OperationId): string => `The ${name} operation of ${id}`;

function formatExpectation(spec: Spec): string {
  const limits = [
    spec['interval-at-most'] && `an interval of at most ${spec['interval-at-most']} s`,
    spec['timeout-at-least'] && `a timeout of at least ${spec['timeout-at-least']} s`,
    spec['timeout-at-most'] && `a timeout of at most ${spec['timeout-at-most']} s`,
    spec['on-fail'] && `on-fail=${spec['on-fail']}`,
    spec['check-level'] && `OCF_CHECK_LEVEL=${spec['check-level']}`,
  ].filter((limit) => typeof limit === 'string');
  return `The ${spec.name} operation of ${formatSelector(spec)} must have ${formatList(limits)}`;
}

const message = defineMessages({
  'operation.expected': formatExpectation,
  'operation.ok': (data: OperationId & { timeoutSeconds: number; intervalSeconds: number }) =>
    `${formatOperationName(data)} has a timeout of ${data.timeoutSeconds} s${data.intervalSeconds > 0 ? ` and runs every ${data.intervalSeconds} s` : ''}.`,
  'operation.not-recurring': ({ id: resourceId, name: operationName }: OperationId) =>
    `${resourceId} has no recurring ${operationName} operation, but it needs one.`,
  'operation.interval-too-long': (data: LimitViolation) =>
    `${formatOperationName(data)} runs every ${data.actualSeconds} s; the interval must be at most ${data.limitSeconds} s.`,
  'operation.timeout-too-short': (data: LimitViolation) =>
    `${formatOperationName(data)} has a timeout of ${data.actualSeconds} s; it needs at least ${data.limitSeconds} s.`,
  'operation.timeout-too-long': (data: LimitViolation) =>
    `${formatOperationName(data)} has a timeout of ${data.actualSeconds} s; it must be at most ${data.limitSeconds} s.`,
  'operation.wrong-on-fail': (
    data: OperationId & Strings<'action' | 'wanted'> & { isConfigured: boolean },
  ) =>
    `${formatOperationName(data)} has ${data.isConfigured ? `on-fail=${data.action}` : `no on-fail setting, so it defaults to ${data.action}`}; it should be ${data.wanted}.`,
  'operation.wrong-check-level': (data: OperationId & Strings<'actual'> & { wanted: number }) =>
    `${formatOperationName(data)} runs with OCF_CHECK_LEVEL=${data.actual}; it should be ${data.wanted}.`,
  'operation.interval-ignored': ({
    name: operationName,
    intervalSeconds,
  }: {
    name: string;
    intervalSeconds: number;
  }) =>
    `Pacemaker ignores the ${operationName} operation with interval=${intervalSeconds}s, because a ${operationName} operation must have interval 0.`,
});

/** Checks the effective settings of one of a resource's operations. */
export const operationCheck = definePacemakerCheck(schema, {
  describe: (spec) => message('operation.expected', spec),
  evaluate(spec, view) {
    const resource = requireResource(view, spec);
    if (isCheckResult(resource)) return misconfigured(resource);
    const { id } = resource;
    const { name } = spec;
    const configured = resource.operations.filter((operation) => operation.name === name);
    const effective = getEffectiveOperations(name, configured, isPromotable(view.cib, id));
    if (
      (spec['interval-at-most'] ?? spec['check-level']) !== undefined &&
      !effective.some(({ intervalSeconds }) => intervalSeconds > 0)
    ) {
      return misconfigured(message('operation.not-recurring', { id, name }));
    }
    const violations: Message[] = [];
    for (const operation of effective) {
      // A parameter of the resource applies to all its operations.
      const checkLevel = operation.checkLevel ?? resource.parameters.OCF_CHECK_LEVEL;
      const violation = findViolation(id, { ...operation, checkLevel }, spec, view.cib);
      if (violation === null) {
        const timeoutSeconds = getTimeoutSeconds(operation, view.cib);
        return passed(
          message('operation.ok', {
            id,
            name,
            timeoutSeconds,
            intervalSeconds: operation.intervalSeconds,
          }),
        );
      }
      violations.push(violation);
    }
    const ignored = configured.find(
      ({ intervalSeconds }) => intervalSeconds > 0 && nonRecurring.includes(name),
    );
    return withRelated(
      // getEffectiveOperations never returns an empty list.
      misconfigured(violations[0] as Message),
      ignored === undefined
        ? null
        : message('operation.interval-ignored', { name, intervalSeconds: ignored.intervalSeconds }),
    );
  },
});

/**
 * Operations that Pacemaker never repeats, so it only reads their entries with interval 0 (3.0.0:
 * pcmk_sched_recurring.c, op_cannot_recur). A notification is not a separate operation at all.
 */
const nonRecurring: readonly string[] = ['start', 'stop', 'promote', 'demote', 'reload', 'notify'];

/**
 * Selects the definitions that Pacemaker actually uses for an operation, such as "monitor". A
 * resource can define the same operation several times, with different intervals.
 * - If recurring definitions apply while the resource runs, returns all of them.
 * - Otherwise, returns the first definition with interval 0, even if that definition is disabled
 *   (see find_exact_action_config in Pacemaker).
 * - If there is no such definition either, returns Pacemaker's default settings.
 */
function getEffectiveOperations(
  name: string,
  configured: readonly CibOperation[],
  canBePromoted: boolean,
): readonly CibOperation[] {
  const recurring = getRecurringOperations(configured).filter((operation) =>
    appliesWhileActive(operation, canBePromoted),
  );
  if (recurring.length > 0 && !nonRecurring.includes(name)) return recurring;
  return [
    configured.find(({ intervalSeconds }) => intervalSeconds === 0) ?? createDefaultOperation(name),
  ];
}

const getTimeoutSeconds = ({ timeoutSeconds }: CibOperation, { operationDefaults }: Cib): number =>
  timeoutSeconds ??
  (parseDurationSeconds(operationDefaults.timeout ?? '') || DEFAULT_OPERATION_TIMEOUT_SECONDS);

/**
 * Compares an operation's settings with the limits in `spec`. Returns a message about the first
 * limit that is violated, or null.
 */
function findViolation(id: string, operation: CibOperation, spec: Spec, cib: Cib): Message | null {
  const { name, intervalSeconds, checkLevel = '0' } = operation;
  const timeout = getTimeoutSeconds(operation, cib);
  const {
    'interval-at-most': maxInterval,
    'timeout-at-least': minTimeout,
    'timeout-at-most': maxTimeout,
    'on-fail': wanted,
    'check-level': wantedLevel,
  } = spec;
  const describeLimit = (code: LimitCode, actualSeconds: number, limitSeconds: number): Message =>
    message(code, { id, name, actualSeconds, limitSeconds });
  if (maxInterval !== undefined && (intervalSeconds === 0 || intervalSeconds > maxInterval))
    return describeLimit('operation.interval-too-long', intervalSeconds, maxInterval);
  if (minTimeout !== undefined && timeout < minTimeout)
    return describeLimit('operation.timeout-too-short', timeout, minTimeout);
  if (maxTimeout !== undefined && timeout > maxTimeout)
    return describeLimit('operation.timeout-too-long', timeout, maxTimeout);
  if (wantedLevel !== undefined && checkLevel !== String(wantedLevel)) {
    return message('operation.wrong-check-level', {
      id,
      name,
      actual: checkLevel,
      wanted: wantedLevel,
    });
  }
  const onFail = getEffectiveOnFail(operation, cib);
  if (wanted === undefined || onFail.action === wanted) return null;
  return message('operation.wrong-on-fail', { id, name, ...onFail, wanted });
}
