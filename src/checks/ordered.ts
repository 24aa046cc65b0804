import * as z from 'zod';
import { definePacemakerCheck } from './check.ts';
import { isPromotable } from './cluster-view.ts';
import { defineMessages, type Strings, withRelated } from './messages.ts';
import { getOrderings, type Relation } from './relations.ts';
import { formatSelector, requireResource, selectorSchema } from './selector.ts';
import { isCheckResult, misconfigured, passed } from './verdict.ts';

const schema = z.strictObject({
  first: selectorSchema,
  // biome-ignore lint/suspicious/noThenProperty: Pacemaker's attribute name; it is not a function.
  then: selectorSchema,
  action: z.enum(['start', 'promote']).default('start'),
  /** With `false`, the order of the stops does not matter, so symmetrical=false is accepted. */
  symmetrical: z.boolean().optional(),
});

/** The IDs of the two resources, and the action of the first that the second must wait for. */
type Order = Strings<'first' | 'second' | 'action'>;

const formatAction = (action: string): string => (action === 'promote' ? 'promoted' : 'started');

const message = defineMessages({
  'ordered.expected': ({ first, then, action }: z.infer<typeof schema>) =>
    `${formatSelector(first, 'A')} is ${formatAction(action)} before ${formatSelector(then)} is started`,
  'ordered.ok': ({ first, second, action }: Order) =>
    `${first} is ${formatAction(action)} before ${second} starts, and ${action === 'promote' ? 'demoted' : 'stopped'} after ${second} stops.`,
  'ordered.start-ok': ({ first, second, action }: Order) =>
    `${first} is ${formatAction(action)} before ${second} starts.`,
  'ordered.reversed': ({ first, second }: Order) =>
    `The order is reversed: ${second} is started before ${first}.`,
  'ordered.start-only': ({ first, second }: Order) =>
    `${second} only waits for ${first} to start, not for its promotion. Set "first-action=promote" in the order constraint.`,
  'ordered.not-mandatory': ({ constraint }: Strings<'constraint'>) =>
    `The order constraint ${constraint} does not enforce the order.`,
  'ordered.wrong-then-action': ({ constraint, second }: Strings<'constraint' | 'second'>) =>
    `The order constraint ${constraint} does not delay the start of ${second}. If "then-action" is not set, it takes the value of "first-action", which is "promote" here. The constraint therefore only delays the promotion of ${second}, which never happens. Set "then-action=start".`,
  'ordered.missing': ({ first, second }: Order) =>
    `No group or order constraint makes ${second} wait for ${first}.`,
});

/**
 * Checks that the configuration starts or promotes one resource before it starts another, and stops
 * them in the opposite order.
 */
export const orderedCheck = definePacemakerCheck(schema, {
  describe: (spec) => message('ordered.expected', spec),
  evaluate(spec, view) {
    const firstResource = requireResource(view, spec.first);
    if (isCheckResult(firstResource)) return misconfigured(firstResource);
    const secondResource = requireResource(view, spec.then);
    if (isCheckResult(secondResource)) return misconfigured(secondResource);
    const order = { first: firstResource.id, second: secondResource.id, action: spec.action };
    const { first, second, action } = order;
    const ignoresStop = spec.symmetrical === false;
    const relations = getOrderings(view.cib).map((relation) =>
      ignoresStop && relation.notMandatoryReason?.code === 'constraint.asymmetrical'
        ? { ...relation, notMandatoryReason: null }
        : relation,
    );
    const mandatory = relations.filter(({ notMandatoryReason }) => notMandatoryReason === null);
    if (hasOrderingChain(mandatory, order))
      return passed(message(ignoresStop ? 'ordered.start-ok' : 'ordered.ok', order));
    if (hasOrderingChain(mandatory, { first: second, second: first, action: 'start' })) {
      return misconfigured(message('ordered.reversed', order));
    }
    if (action === 'promote' && hasOrderingChain(mandatory, { ...order, action: 'start' })) {
      return misconfigured(message('ordered.start-only', order));
    }
    const direct = relations.find(
      ({ from, to }) =>
        from.id === first && to.id === second && !(ignoresStop && to.qualifier === 'stop'),
    );
    if (direct?.notMandatoryReason != null) {
      const { constraint, notMandatoryReason } = direct;
      return withRelated(
        misconfigured(message('ordered.not-mandatory', { constraint })),
        notMandatoryReason,
      );
    }
    if (direct?.to.qualifier === 'promote' && !isPromotable(view.cib, second)) {
      return misconfigured(
        message('ordered.wrong-then-action', { constraint: direct.constraint, second }),
      );
    }
    return misconfigured(message('ordered.missing', order));
  },
});

/**
 * Returns true if the orderings make the second resource wait until the first resource has
 * completed the given action ("start" or "promote"). The wait may be indirect: if C waits for B and
 * B waits for A, then C waits for A.
 */
function hasOrderingChain(
  relations: readonly Relation[],
  { first, second, action }: Order,
): boolean {
  const reached = new Set<string>();
  const pending = [{ id: first, action }];
  for (let current = pending.pop(); current !== undefined; current = pending.pop()) {
    for (const { from, to } of relations) {
      if (from.id !== current.id || from.qualifier !== current.action || to.qualifier !== 'start')
        continue;
      if (to.id === second) return true;
      if (reached.has(to.id)) continue;
      reached.add(to.id);
      pending.push({ id: to.id, action: 'start' });
    }
  }
  return false;
}
