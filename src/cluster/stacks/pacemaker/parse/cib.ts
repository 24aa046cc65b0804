import type { Cib, CibConstraint, CibOperation, CibResource } from '../state.ts';
import { withDefaults } from './defaults.ts';
import { seconds, timeoutIn } from './duration.ts';
import { role } from './role.ts';
import { type Find, referencesOf, values } from './values.ts';
import { childOf, childrenOf, everyElement, parseXml, type XmlElement } from './xml.ts';

/**
 * Reads `cibadmin --query` (cibadmin(8)). Templates and references (id-ref) are filled in, and parameters of a group or clone are
 * those of what is in it. Defaults for some resources or operations alone, by a rule, are filled in there; what holds at some
 * times or on some nodes is left out.
 * @throws Error when it is not a CIB.
 */
export function parseCib(text: string): Cib {
  const cib = parseXml(text);
  if (cib.name !== 'cib') throw new Error(`cibadmin: <${cib.name}> is not a CIB`);
  const find = referencesOf(cib);
  const configuration = childOf(cib, 'configuration');
  const section = (name: string): XmlElement | undefined => childOf(configuration, name);
  const { admin_epoch = '0', epoch = '0', num_updates = '0' } = cib.attributes;
  return {
    version: `${admin_epoch}.${epoch}.${num_updates}`,
    properties: values(childrenOf(section('crm_config'), 'cluster_property_set'), find, {
      first: 'cib-bootstrap-options',
    }),
    ...withDefaults(resourcesIn(section('resources'), null, find), configuration, find),
    constraints: (section('constraints')?.children ?? []).flatMap((one) => constraintOf(one, find)),
    tags: Object.fromEntries(
      childrenOf(section('tags'), 'tag').map((tag) => [
        tag.attributes.id ?? '',
        childrenOf(tag, 'obj_ref').map(({ attributes }) => attributes.id ?? ''),
      ]),
    ),
    nodeAttributes: nodeAttributesOf(cib, find),
  };
}

function resourcesIn(
  element: XmlElement | undefined,
  parent: string | null,
  find: Find,
  around: Readonly<Record<string, string>> = {},
): CibResource[] {
  const templates = childrenOf(element, 'template');
  return (element?.children ?? []).flatMap((child): CibResource[] => {
    const id = child.attributes.id ?? '';
    switch (child.name) {
      case 'primitive': {
        const template = templates.find(
          (candidate) => candidate.attributes.id === child.attributes.template,
        );
        const primitive = primitiveOf(child, template, parent, find);
        // What is not set is looked for in what is around it (get_rsc_attributes).
        return [{ ...primitive, parameters: { ...around, ...primitive.parameters } }];
      }
      case 'group':
      case 'clone':
      case 'bundle': {
        const parameters = {
          ...around,
          ...values(childrenOf(child, 'instance_attributes'), find),
        };
        const collective: CibResource = {
          id,
          kind: child.name,
          agent: '',
          parameters,
          meta: values(childrenOf(child, 'meta_attributes'), find),
          operations: [],
          parent,
        };
        // Templates stand at the top alone.
        return [
          collective,
          ...resourcesIn(
            { ...child, children: [...child.children, ...templates] },
            id,
            find,
            parameters,
          ),
        ];
      }
      default:
        return [];
    }
  });
}

/**
 * A template is copied, and what the primitive has comes after it: its sets of values among the template's, and its operations
 * in place of those of the same name and role, whatever their interval (3.0.0: lib/pengine/complex.c, unpack_template).
 */
function primitiveOf(
  primitive: XmlElement,
  template: XmlElement | undefined,
  parent: string | null,
  find: Find,
): CibResource {
  const both = template === undefined ? [primitive] : [template, primitive];
  const merged = (name: string): Record<string, string> =>
    values(
      both.flatMap((part) => childrenOf(part, name)),
      find,
    );
  const {
    class: kind = '',
    provider,
    type = '',
  } = { ...primitive.attributes, ...template?.attributes };
  const operationsOf = (part: XmlElement | undefined): CibOperation[] =>
    childrenOf(part, 'operations').flatMap((list) =>
      childrenOf(find(list), 'op').map((op) => operationOf(find(op), find)),
    );
  const own = operationsOf(primitive);
  const inherited = operationsOf(template).filter(
    (one) => !own.some((other) => keyOf(other) === keyOf(one)),
  );
  return {
    id: primitive.attributes.id ?? '',
    kind: 'primitive',
    agent: [kind, provider, type].filter((word) => word !== undefined && word !== '').join(':'),
    parameters: merged('instance_attributes'),
    meta: merged('meta_attributes'),
    operations: [...own, ...inherited],
    ...(template?.attributes.id === undefined ? {} : { template: template.attributes.id }),
    parent,
  };
}

/** Started and Unpromoted are the role that an operation has without one (template_op_key). */
const keyOf = ({ name, role: of }: CibOperation): string =>
  `${name} ${of === null || /^(Started|Unpromoted)$/.test(of) ? '' : of}`;

/**
 * What stands in the element itself wins over a set of meta attributes within it (lib/pengine/pe_actions.c,
 * pcmk__unpack_action_meta); name, interval, role and enabled are looked for nowhere else (find_exact_action_config).
 */
function operationOf(op: XmlElement, find: Find): CibOperation {
  const { name = '', interval = '0', role: of } = op.attributes;
  const set = { ...values(childrenOf(op, 'meta_attributes'), find), ...op.attributes };
  return {
    name,
    interval: seconds(interval) ?? 0,
    timeout: timeoutIn(set.timeout),
    onFail: set['on-fail'] ?? null,
    role: of === undefined ? null : role(of),
    // A word that is no truth value disables nothing.
    enabled: !/^(false|off|no|n|0)$/i.test(op.attributes.enabled ?? ''),
  };
}

const constraintKinds: Readonly<Record<string, CibConstraint['kind']>> = {
  rsc_location: 'location',
  rsc_colocation: 'colocation',
  rsc_order: 'order',
  rsc_ticket: 'ticket',
};

function constraintOf(constraint: XmlElement, find: Find): CibConstraint[] {
  const kind = constraintKinds[constraint.name];
  if (kind === undefined) return [];
  return [
    {
      id: constraint.attributes.id ?? '',
      kind,
      attributes: constraint.attributes,
      sets: childrenOf(constraint, 'resource_set')
        .map(find)
        .map((set) => ({
          attributes: set.attributes,
          resources: childrenOf(set, 'resource_ref').map((member) => member.attributes.id ?? ''),
        })),
      hasRules: everyElement(constraint).some(({ name }) => name === 'rule'),
    },
  ];
}

/** Permanent attributes, and those until the node's next reboot, which win. */
function nodeAttributesOf(cib: XmlElement, find: Find): Record<string, Record<string, string>> {
  const found: Record<string, Record<string, string>> = {};
  const add = (node: XmlElement, holder: XmlElement | undefined): void => {
    const { uname } = node.attributes;
    if (uname === undefined) return;
    found[uname] = { ...found[uname], ...values(childrenOf(holder, 'instance_attributes'), find) };
  };
  for (const node of childrenOf(childOf(childOf(cib, 'configuration'), 'nodes'), 'node'))
    add(node, node);
  for (const state of childrenOf(childOf(cib, 'status'), 'node_state')) {
    add(state, childOf(state, 'transient_attributes'));
  }
  return found;
}
