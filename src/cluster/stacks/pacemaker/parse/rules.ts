import type { CibOperation } from '../../../pacemaker-state.ts';
import { parseIntervalSeconds } from './duration.ts';
import { findChildren, type XmlElement } from './xml.ts';

/**
 * What a CIB rule is evaluated against: a resource's agent and, optionally, one of its operations.
 */
export interface RuleSubject {
  /** The full agent name, such as "ocf:heartbeat:IPaddr2". */
  readonly agent: string;
  readonly operation?: Pick<CibOperation, 'name' | 'intervalSeconds'>;
}

/**
 * Returns true if a CIB attribute set, such as `<meta_attributes>`, applies to the given resource
 * agent or operation. A set applies if it contains no `<rule>`, or if one of its rules matches
 * (Pacemaker 3.0.0, pcmk__evaluate_rules in lib/common/rules.c). Rules that depend on the time or
 * on node attributes never match, because the parser does not have that data.
 */
export function isSetApplicable(set: XmlElement, subject: RuleSubject | null): boolean {
  const rules = findChildren(set, 'rule');
  return rules.length === 0 || rules.some((rule) => evaluateCondition(rule, subject) === true);
}

/**
 * Evaluates a CIB `<rule>`, or one expression of a rule, for the given resource agent or operation.
 * Returns true if the condition matches. Returns null if the result depends on data that the parser
 * does not have, such as the time or node attributes.
 */
function evaluateCondition(condition: XmlElement, subject: RuleSubject | null): boolean | null {
  const { name, attributes, children } = condition;
  if (name === 'rule') {
    const isOr = attributes['boolean-op']?.toLowerCase() === 'or';
    const results = children.map((child) => evaluateCondition(child, subject));
    if (results.includes(isOr)) return isOr;
    return results.length === 0 || results.includes(null) ? null : !isOr;
  }
  if (subject === null) return null;
  const { agent, operation } = subject;
  if (name === 'rsc_expression') {
    const [kind = '', ...rest] = agent.split(':');
    const agentParts = { class: kind, provider: rest.length > 1 ? rest[0] : '', type: rest.at(-1) };
    return (['class', 'provider', 'type'] as const).every(
      (key) => attributes[key] === undefined || attributes[key] === agentParts[key],
    );
  }
  if (name !== 'op_expression') return null;
  const { interval } = attributes;
  return (
    operation?.name === attributes.name &&
    (interval === undefined || parseIntervalSeconds(interval) === operation?.intervalSeconds)
  );
}
