import * as z from 'zod';
import { definePacemakerCheck } from './check.ts';
import { findNewName, toLegacyName } from './cluster-options.ts';
import { defineMessages, type Strings, withRelated } from './messages.ts';
import { isSameSetting, parseBoolean, settingSchema } from './settings.ts';
import { failed, misconfigured, passed } from './verdict.ts';

type Property = Strings<'name' | 'value'>;

const message = defineMessages({
  'property.expected': ({ name, value }: Property) => `The cluster property ${name} is ${value}`,
  'property.ok': ({ name, value }: Property) => `${name} is ${value}.`,
  'property.not-set': ({ name, wanted: expectedValue }: Strings<'name' | 'wanted'>) =>
    `The cluster property ${name} is not set, so its default applies. Set it to ${expectedValue}.`,
  'property.unsupported-name': ({
    name,
    newName,
    value,
    version,
  }: Property & Strings<'newName' | 'version'>) =>
    `The cluster property ${newName} is ${value}, but Pacemaker ${version} does not support that property name. The name was added in Pacemaker 3.0.2. Set ${name} instead.`,
  'property.wrong-value': ({ name, value, wanted: expectedValue }: Property & Strings<'wanted'>) =>
    `The cluster property ${name} is ${value}, but it should be ${expectedValue}.`,
  'property.not-in-effect': ({ name, value }: Property) =>
    `The cluster property ${name} is set to ${value}, but that value is not in effect.`,
  'property.effective-value': ({ name, value }: Property) =>
    `According to crm_mon, the value in effect is ${name}=${value}.`,
});

/** Checks that a cluster property is set under a name that Pacemaker supports, and is in effect. */
export const propertyCheck = definePacemakerCheck(
  z.strictObject({ name: z.string(), is: settingSchema }),
  {
    describe: ({ name, is }) => message('property.expected', { name, value: is }),
    evaluate(spec, view) {
      const { properties } = view.cib;
      const { options, version } = view.status;
      const name = toLegacyName(spec.name);
      const effective = options[name];
      const effectiveNote =
        effective === undefined
          ? null
          : message('property.effective-value', { name, value: effective });
      const value = properties[name];
      if (value === undefined) {
        const newName = findNewName(name);
        const ignoredValue = newName === undefined ? undefined : properties[newName];
        if (newName === undefined || ignoredValue === undefined)
          return misconfigured(message('property.not-set', { name, wanted: spec.is }));
        return withRelated(
          misconfigured(
            message('property.unsupported-name', { name, newName, value: ignoredValue, version }),
          ),
          effectiveNote,
        );
      }
      if (!isSameSetting(spec.is, value))
        return misconfigured(message('property.wrong-value', { name, value, wanted: spec.is }));
      const wanted = parseBoolean(spec.is);
      if (wanted !== null && effective !== undefined && parseBoolean(effective) === !wanted) {
        return withRelated(
          failed(message('property.not-in-effect', { name, value })),
          effectiveNote,
        );
      }
      return passed(message('property.ok', { name, value }));
    },
  },
);
