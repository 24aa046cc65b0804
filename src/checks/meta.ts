import type { Cib, CibResource } from '../cluster/pacemaker-state.ts';
import { formatList } from '../util/format-list.ts';
import { getAncestors } from './cluster-view.ts';
import { defineMessages, type Strings } from './messages.ts';
import { isSameSetting } from './settings.ts';
import { type CheckResult, misconfigured } from './verdict.ts';

const message = defineMessages({
  'meta.not-set': ({ id, name, wanted }: Strings<'id' | 'name' | 'wanted'>) =>
    `${id} does not set the meta attribute ${name}; it should be ${wanted}.`,
  'meta.wrong-value': ({
    id,
    name,
    actual,
    wanted,
  }: Strings<'id' | 'name' | 'actual' | 'wanted'>) =>
    `${id} has the meta attribute ${name}=${actual}, but the value should be ${wanted}.`,
});

/** Formats required meta attributes as the end of an expectation, or returns "" without any. */
export function formatMetaAttributes(attributes: Readonly<Record<string, string>> = {}): string {
  const settings = Object.entries(attributes).map(([name, value]) => `${name}=${value}`);
  return settings.length === 0 ? '' : `, and has ${formatList(settings)}`;
}

/**
 * Returns the value of a meta attribute that applies to a resource. The function looks first at the
 * resource, then at the resource's group or clone, and then at the resource defaults. Returns
 * undefined if none of them sets the attribute.
 */
export const getMetaAttribute = (
  resource: CibResource,
  name: string,
  cib: Cib,
): string | undefined =>
  [
    ...[resource, ...getAncestors(cib, resource)].map(({ meta }) => meta),
    cib.resourceDefaults,
  ].find((meta) => meta[name] !== undefined)?.[name];

/**
 * Checks that a resource's meta attributes have the expected values. Returns a permanent failure
 * for the first attribute that is unset or different, or null if all match.
 */
export function checkMetaAttributes(
  resource: CibResource,
  attributes: Readonly<Record<string, string>> | undefined,
  cib: Cib,
): CheckResult | null {
  const { id } = resource;
  for (const [name, wanted] of Object.entries(attributes ?? {})) {
    const actual = getMetaAttribute(resource, name, cib);
    if (actual === undefined) return misconfigured(message('meta.not-set', { id, name, wanted }));
    if (!isSameSetting(wanted, actual)) {
      return misconfigured(message('meta.wrong-value', { id, name, actual, wanted }));
    }
  }
  return null;
}
