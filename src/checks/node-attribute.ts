import * as z from 'zod';
import { formatList } from '../util/format-list.ts';
import { definePacemakerCheck } from './check.ts';
import { nodeSelectorSchema } from './machine-selector.ts';
import { checkEachName, resolveMachineNames } from './machines.ts';
import { defineMessages, type Strings } from './messages.ts';
import { settingSchema } from './settings.ts';
import { failed, misconfigured, passed } from './verdict.ts';

const schema = z
  .strictObject({
    name: z.string().min(1),
    on: nodeSelectorSchema,
    value: settingSchema.optional(),
    not: settingSchema.optional(),
    permanent: z.literal(true).optional(),
  })
  .refine(
    ({ value, not, permanent }) => (value === undefined ? not && !permanent : not === undefined),
    'expected either "value", with an optional "permanent", or "not"',
  );

type Summary = z.infer<typeof schema> & { nodes: string[] };

const summarize = ({ name, value, not, permanent, nodes }: Summary): string =>
  `The ${permanent ? 'permanent ' : ''}node attribute ${name} is ${value ?? `not ${not}`} on ${formatList(nodes)}`;

const message = defineMessages({
  'node-attribute.expected': summarize,
  'node-attribute.ok': (summary: Summary) => `${summarize(summary)}.`,
  'node-attribute.missing': ({ node, name }: Strings<'node' | 'name'>) =>
    `${node} has no attribute ${name}.`,
  'node-attribute.wrong-value': ({ node, name, actual }: Strings<'node' | 'name' | 'actual'>) =>
    `The attribute ${name} of ${node} is ${actual}.`,
  'node-attribute.transient': ({ node, name }: Strings<'node' | 'name'>) =>
    `The value of ${name} on ${node} is transient, so Pacemaker forgets it when the node leaves the cluster.`,
});

/** Rules compare strings without regard to case (Pacemaker Explained, "Node Attribute Expressions"). */
const isSame = (actual: string | undefined, wanted: string): boolean =>
  actual?.toLowerCase() === wanted.toLowerCase();

/** Checks the value of a Pacemaker node attribute on the selected nodes. */
export const nodeAttributeCheck = definePacemakerCheck(schema, {
  describe: (spec, machines) =>
    message('node-attribute.expected', { ...spec, nodes: resolveMachineNames(spec.on, machines) }),
  evaluate(spec, view, context) {
    const { name, value, not = '', permanent } = spec;
    const nodes = resolveMachineNames(spec.on, context.machines);
    const problem = checkEachName(context, nodes, (node) => {
      const actual = view.cib.nodeAttributes[node]?.[name];
      if (actual === undefined)
        return value === undefined
          ? null
          : failed(message('node-attribute.missing', { node, name }));
      if (value === undefined ? isSame(actual, not) : !isSame(actual, value))
        return failed(message('node-attribute.wrong-value', { node, name, actual }));
      if (permanent && !isSame(view.cib.permanentNodeAttributes[node]?.[name], actual))
        return misconfigured(message('node-attribute.transient', { node, name }));
      return null;
    });
    return problem ?? passed(message('node-attribute.ok', { ...spec, nodes }));
  },
});
