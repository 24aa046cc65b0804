import type { Cib, CibOperation, CibResource } from '../../../pacemaker-state.ts';
import { mergeAttributeSets, type ResolveReference } from './attribute-sets.ts';
import { parseTimeoutSeconds } from './duration.ts';
import type { RuleSubject } from './rules.ts';
import { findChild, findChildren, type XmlElement } from './xml.ts';

type Pairs = Readonly<Record<string, string>>;

/**
 * Reads `rsc_defaults` and `op_defaults` from the CIB. Defaults that apply to everything are
 * returned as `resourceDefaults` and `operationDefaults`. A rule can restrict a default to certain
 * agents or operations. Such a default is instead merged into each matching resource in the
 * returned `resources` list.
 */
export function applyDefaults(
  resources: readonly CibResource[],
  configuration: XmlElement | undefined,
  resolve: ResolveReference,
): Pick<Cib, 'resources' | 'resourceDefaults' | 'operationDefaults'> {
  const getDefaults = (section: string, subject: RuleSubject | null): Pairs =>
    mergeAttributeSets(
      findChildren(findChild(configuration, section), 'meta_attributes'),
      resolve,
      { subject },
    );
  const resourceDefaults = getDefaults('rsc_defaults', null);
  const operationDefaults = getDefaults('op_defaults', null);
  const applyOperationDefaults = (operation: CibOperation, agent: string): CibOperation => {
    const specific = getChangedPairs(
      operationDefaults,
      getDefaults('op_defaults', { agent, operation }),
    );
    return {
      ...operation,
      timeoutSeconds: operation.timeoutSeconds ?? parseTimeoutSeconds(specific.timeout),
      onFail: operation.onFail ?? specific['on-fail'] ?? null,
    };
  };
  return {
    resourceDefaults,
    operationDefaults,
    resources: resources.map((resource) => {
      const { agent, kind, meta, operations } = resource;
      if (kind !== 'primitive') return resource;
      const specific = getChangedPairs(resourceDefaults, getDefaults('rsc_defaults', { agent }));
      const inherited = getInheritedMeta(resource, resources);
      return {
        ...resource,
        // A meta attribute of an enclosing group or clone overrides any default.
        meta: {
          ...Object.fromEntries(Object.entries(specific).filter(([name]) => !(name in inherited))),
          ...meta,
        },
        operations: operations.map((operation) => applyOperationDefaults(operation, agent)),
      };
    }),
  };
}

/**
 * Compares two name-value maps. Returns the entries of the second map that are missing from the
 * first map or have a different value there.
 */
const getChangedPairs = (general: Pairs, specific: Pairs): Pairs =>
  Object.fromEntries(Object.entries(specific).filter(([name, value]) => general[name] !== value));

/** Returns the meta attributes that a resource inherits from its enclosing group and clone. */
export function getInheritedMeta(
  { parent }: CibResource,
  resources: readonly CibResource[],
): Pairs {
  const inherited = resources.find(({ id }) => id === parent);
  return inherited === undefined
    ? {}
    : { ...getInheritedMeta(inherited, resources), ...inherited.meta };
}
