import type { Cib, CibConstraint, CibOperation, CibResource } from '../../../pacemaker-state.ts';
import {
  createReferenceResolver,
  mergeAttributeSets,
  type ResolveReference,
} from './attribute-sets.ts';
import { applyDefaults } from './defaults.ts';
import { parseIntervalSeconds, parseTimeoutSeconds } from './duration.ts';
import { normalizeRole } from './role.ts';
import { findChild, findChildren, flattenElements, parseXml, type XmlElement } from './xml.ts';

/**
 * Parses the output of `cibadmin --query` (cibadmin(8)). Templates and id-ref references are
 * resolved. Members of a group or clone inherit the parameters of that group or clone. A rule can
 * restrict a default value to certain resources or operations, and the parser respects such rules.
 * Values that depend on the time or on the node are left out.
 * @throws If the text is not a CIB.
 */
export function parseCib(text: string): Cib {
  const cib = parseXml(text);
  if (cib.name !== 'cib')
    throw new Error(`cibadmin: expected a <cib> element, but got <${cib.name}>`);
  const resolve = createReferenceResolver(cib);
  const configuration = findChild(cib, 'configuration');
  const section = (name: string): XmlElement | undefined => findChild(configuration, name);
  const templates = findChildren(section('resources'), 'template');
  const resources = parseResources(section('resources'), templates, resolve);
  const { admin_epoch = '0', epoch = '0', num_updates = '0' } = cib.attributes;
  return {
    version: `${admin_epoch}.${epoch}.${num_updates}`,
    properties: mergeAttributeSets(
      findChildren(section('crm_config'), 'cluster_property_set'),
      resolve,
      {
        first: 'cib-bootstrap-options',
      },
    ),
    ...applyDefaults(resources, configuration, resolve),
    constraints: (section('constraints')?.children ?? []).flatMap((item) =>
      parseConstraint(item, resolve),
    ),
    tags: Object.fromEntries(
      findChildren(section('tags'), 'tag').map((tag) => [
        tag.attributes.id ?? '',
        findChildren(tag, 'obj_ref').map(({ attributes }) => attributes.id ?? ''),
      ]),
    ),
    nodeAttributes: parseNodeAttributes(section('nodes'), findChild(cib, 'status'), resolve),
    permanentNodeAttributes: parseNodeAttributes(section('nodes'), undefined, resolve),
  };
}

const resourceKinds = ['primitive', 'group', 'clone', 'bundle'] as const;

/** Returns the resources inside an element. Each group or clone is followed by its members. */
function parseResources(
  element: XmlElement | undefined,
  templates: readonly XmlElement[],
  resolve: ResolveReference,
  parent?: CibResource,
): CibResource[] {
  return (element?.children ?? []).flatMap((child): CibResource[] => {
    const kind = resourceKinds.find((name) => name === child.name);
    if (kind === undefined) return [];
    const template = templates.find(
      ({ attributes }) => attributes.id === child.attributes.template,
    );
    const own = parseResource(child, template, resolve);
    // A resource inherits unset parameters from its parents (get_rsc_attributes).
    const parameters = { ...parent?.parameters, ...own.parameters };
    const resource = { ...own, kind, parameters, parent: parent?.id ?? null };
    return [resource, ...parseResources(child, templates, resolve, resource)];
  });
}

/**
 * Parses a resource from the CIB and merges it with its resource template, if it has one. Only a
 * primitive has an agent, operations or a template. If the primitive and the template both define
 * an operation with the same name and role, the primitive's operation wins, even if the intervals
 * differ (Pacemaker 3.0.0, unpack_template in lib/pengine/complex.c).
 */
function parseResource(
  element: XmlElement,
  template: XmlElement | undefined,
  resolve: ResolveReference,
): Omit<CibResource, 'kind' | 'parent'> {
  const sources = template === undefined ? [element] : [template, element];
  const findSets = (name: string): XmlElement[] =>
    sources.flatMap((source) => findChildren(source, name));
  const parameterSets = findSets('instance_attributes');
  const {
    class: kind = '',
    provider,
    type = '',
  } = { ...element.attributes, ...template?.attributes };
  const parseOperations = (part: XmlElement | undefined): CibOperation[] =>
    findChildren(part, 'operations').flatMap((list) =>
      findChildren(resolve(list), 'op').map((op) => parseOperation(resolve(op), resolve)),
    );
  const declared = parseOperations(element);
  const inherited = parseOperations(template).filter(
    (item) => !declared.some((other) => getOperationKey(other) === getOperationKey(item)),
  );
  return {
    id: element.attributes.id ?? '',
    agent: [kind, provider, type].filter((part) => part !== undefined && part !== '').join(':'),
    parameters: mergeAttributeSets(parameterSets, resolve),
    meta: mergeAttributeSets(findSets('meta_attributes'), resolve),
    operations: [...declared, ...inherited],
    hasParameterRules: parameterSets.some((set) => findChild(resolve(set), 'rule')),
    template: template?.attributes.id,
  };
}

/**
 * Builds a lookup key from the name and role of a Pacemaker operation. If a resource and its
 * template have operations with the same key, the resource's operation wins. As in Pacemaker's
 * template_op_key(), the roles Started and Unpromoted are treated as no role.
 */
const getOperationKey = ({ name, role: roleName }: CibOperation): string =>
  `${name} ${roleName === null || /^(Started|Unpromoted)$/.test(roleName) ? '' : roleName}`;

/**
 * Parses an `<op>` (resource operation) element of the CIB. The settings `timeout` and `on-fail`
 * can be given as XML attributes or as nested meta attributes. If both forms are present, the XML
 * attribute wins. The name, interval, role and `enabled` are always XML attributes. This follows
 * pcmk__unpack_action_meta and find_exact_action_config in Pacemaker's lib/pengine/pe_actions.c.
 */
function parseOperation(op: XmlElement, resolve: ResolveReference): CibOperation {
  const { name = '', interval = '0', role: roleName } = op.attributes;
  const settings = {
    ...mergeAttributeSets(findChildren(op, 'meta_attributes'), resolve),
    ...op.attributes,
  };
  return {
    name,
    intervalSeconds: parseIntervalSeconds(interval) ?? 0,
    timeoutSeconds: parseTimeoutSeconds(settings.timeout),
    onFail: settings['on-fail'] ?? null,
    role: roleName === undefined ? null : normalizeRole(roleName),
    // An invalid boolean leaves the operation enabled.
    enabled: !/^(false|off|no|n|0)$/i.test(op.attributes.enabled ?? ''),
    checkLevel: mergeAttributeSets(findChildren(op, 'instance_attributes'), resolve)
      .OCF_CHECK_LEVEL,
  };
}

const constraintKinds: Readonly<Record<string, CibConstraint['kind']>> = {
  rsc_location: 'location',
  rsc_colocation: 'colocation',
  rsc_order: 'order',
  rsc_ticket: 'ticket',
};

function parseConstraint(constraint: XmlElement, resolve: ResolveReference): CibConstraint[] {
  const kind = constraintKinds[constraint.name];
  if (kind === undefined) return [];
  return [
    {
      id: constraint.attributes.id ?? '',
      kind,
      attributes: constraint.attributes,
      sets: findChildren(constraint, 'resource_set')
        .map(resolve)
        .map((settings) => ({
          attributes: settings.attributes,
          resources: findChildren(settings, 'resource_ref').map(
            (member) => member.attributes.id ?? '',
          ),
        })),
      hasRules: flattenElements(constraint).some(({ name }) => name === 'rule'),
    },
  ];
}

/**
 * Returns a map from node name to that node's Pacemaker attributes. Transient attributes override
 * permanent ones.
 */
function parseNodeAttributes(
  nodes: XmlElement | undefined,
  status: XmlElement | undefined,
  resolve: ResolveReference,
): Record<string, Record<string, string>> {
  const byNode: Record<string, Record<string, string>> = {};
  const add = (node: XmlElement, holder: XmlElement | undefined): void => {
    const { uname } = node.attributes;
    if (uname === undefined) return;
    byNode[uname] = {
      ...byNode[uname],
      ...mergeAttributeSets(findChildren(holder, 'instance_attributes'), resolve),
    };
  };
  for (const node of findChildren(nodes, 'node')) add(node, node);
  for (const state of findChildren(status, 'node_state')) {
    add(state, findChild(state, 'transient_attributes'));
  }
  return byNode;
}
