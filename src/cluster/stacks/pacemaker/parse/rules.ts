import type { CibOperation } from '../state.ts';
import { seconds } from './duration.ts';
import { childrenOf, type XmlElement } from './xml.ts';

/** What a rule may ask about: a resource, by its agent, and one of its operations. */
export interface Subject {
  /** "ocf:heartbeat:IPaddr2" */
  readonly agent: string;
  readonly operation?: Pick<CibOperation, 'name' | 'interval'>;
}

/**
 * Whether a set of values holds for a subject (3.0.0: lib/common/rules.c, pcmk__evaluate_rules). A rule about the time or about a
 * node's attributes does not: neither is known here.
 */
export function holdsFor(set: XmlElement, subject: Subject | null): boolean {
  const rules = childrenOf(set, 'rule');
  return rules.length === 0 || rules.some((rule) => passes(rule, subject) === true);
}

/** null: it cannot be told. */
function passes(condition: XmlElement, subject: Subject | null): boolean | null {
  const { name, attributes, children } = condition;
  if (name === 'rule') {
    const isOr = attributes['boolean-op']?.toLowerCase() === 'or';
    const all = children.map((child) => passes(child, subject));
    if (all.includes(isOr)) return isOr;
    return all.length === 0 || all.includes(null) ? null : !isOr;
  }
  if (subject === null) return null;
  const { agent, operation } = subject;
  if (name === 'rsc_expression') {
    const [kind = '', ...rest] = agent.split(':');
    const own = { class: kind, provider: rest.length > 1 ? rest[0] : '', type: rest.at(-1) };
    return (['class', 'provider', 'type'] as const).every(
      (key) => attributes[key] === undefined || attributes[key] === own[key],
    );
  }
  if (name !== 'op_expression') return null;
  const { interval } = attributes;
  return (
    operation?.name === attributes.name &&
    (interval === undefined || seconds(interval) === operation?.interval)
  );
}
