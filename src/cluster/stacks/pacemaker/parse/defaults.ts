import type { Cib, CibOperation, CibResource } from '../state.ts';
import { timeoutIn } from './duration.ts';
import type { Subject } from './rules.ts';
import { type Find, values } from './values.ts';
import { childOf, childrenOf, type XmlElement } from './xml.ts';

type Pairs = Readonly<Record<string, string>>;

/**
 * A configuration's defaults for all resources and operations, and the resources with those filled in that hold for them alone,
 * by a rule.
 */
export function withDefaults(
  resources: readonly CibResource[],
  configuration: XmlElement | undefined,
  find: Find,
): Pick<Cib, 'resources' | 'resourceDefaults' | 'operationDefaults'> {
  const defaultsFor = (section: string, subject: Subject | null): Pairs =>
    values(childrenOf(childOf(configuration, section), 'meta_attributes'), find, { subject });
  const resourceDefaults = defaultsFor('rsc_defaults', null);
  const operationDefaults = defaultsFor('op_defaults', null);
  const filled = (operation: CibOperation, agent: string): CibOperation => {
    const own = beyond(operationDefaults, defaultsFor('op_defaults', { agent, operation }));
    return {
      ...operation,
      timeout: operation.timeout ?? timeoutIn(own.timeout),
      onFail: operation.onFail ?? own['on-fail'] ?? null,
    };
  };
  return {
    resourceDefaults,
    operationDefaults,
    resources: resources.map((resource) => {
      const { agent, kind, meta, operations } = resource;
      if (kind !== 'primitive') return resource;
      const own = beyond(resourceDefaults, defaultsFor('rsc_defaults', { agent }));
      const around = metaAround(resource, resources);
      return {
        ...resource,
        // What a group or clone says goes before any default.
        meta: {
          ...Object.fromEntries(Object.entries(own).filter(([name]) => !(name in around))),
          ...meta,
        },
        operations: operations.map((operation) => filled(operation, agent)),
      };
    }),
  };
}

/** Those of some values that are not the general ones. */
const beyond = (general: Pairs, some: Pairs): Pairs =>
  Object.fromEntries(Object.entries(some).filter(([name, value]) => general[name] !== value));

/** Meta attributes of the group and the clone around a resource. */
function metaAround({ parent }: CibResource, resources: readonly CibResource[]): Pairs {
  const around = resources.find(({ id }) => id === parent);
  return around === undefined ? {} : { ...metaAround(around, resources), ...around.meta };
}
