import * as z from 'zod';
import { definePacemakerCheck } from './check.ts';
import { defineMessages, type Strings } from './messages.ts';
import { isSameSetting, settingSchema, tryParseScore } from './settings.ts';
import { misconfigured, passed } from './verdict.ts';

const schema = z
  .strictObject({
    name: z.string(),
    is: settingSchema.optional(),
    'at-least': z.number().optional(),
  })
  .refine(
    (spec) => (spec.is === undefined) !== (spec['at-least'] === undefined),
    'expected exactly one of the keys "is" and "at-least"',
  );

type Spec = z.infer<typeof schema>;

const formatWanted = (spec: Spec): string => spec.is ?? `at least ${spec['at-least']}`;

const message = defineMessages({
  'resource-default.expected': (spec: Spec) =>
    `The resource default ${spec.name} is ${formatWanted(spec)}`,
  'resource-default.ok': ({ name, value }: Strings<'name' | 'value'>) =>
    `The resource default ${name} is ${value}.`,
  'resource-default.not-set': (spec: Spec) =>
    `The resource default ${spec.name} is not set; it should be ${formatWanted(spec)}.`,
  'resource-default.wrong-value': (data: Spec & Strings<'value'>) =>
    `The resource default ${data.name} is ${data.value}; it should be ${formatWanted(data)}.`,
});

/** Checks that a resource default (rsc_defaults) has an exact value or a minimum score. */
export const resourceDefaultCheck = definePacemakerCheck(schema, {
  describe: (spec) => message('resource-default.expected', spec),
  evaluate(spec, view) {
    const { name } = spec;
    const value = view.cib.resourceDefaults[name];
    if (value === undefined) return misconfigured(message('resource-default.not-set', spec));
    if (isAccepted(value, spec)) return passed(message('resource-default.ok', { name, value }));
    return misconfigured(message('resource-default.wrong-value', { ...spec, value }));
  },
});

function isAccepted(value: string, { is: wanted, 'at-least': minScore }: Spec): boolean {
  if (wanted !== undefined) return isSameSetting(wanted, value);
  const actualScore = tryParseScore(value);
  return actualScore !== null && minScore !== undefined && actualScore >= minScore;
}
