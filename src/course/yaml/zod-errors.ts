import type * as z from 'zod';
import { findNearest, formatSuggestion } from '../model/suggest.ts';

/** A schema violation, with a message that states what was found and what was expected. */
export interface SchemaError {
  readonly path: readonly PropertyKey[];
  /** True if the key is wrong, false if its value is. */
  readonly isKey: boolean;
  readonly message: string;
}

/**
 * Translates zod validation issues into error messages for lesson authors. An issue is omitted if
 * it merely results from a misspelt YAML key or an unknown `{{name}}` variable, because those
 * mistakes get their own messages.
 */
export function describeIssues(
  issues: readonly z.core.$ZodIssue[],
  schema: z.ZodType,
  data: unknown,
): SchemaError[] {
  const misspelt = new Set(
    issues.filter(({ code }) => code === 'unrecognized_keys').map(({ path }) => path.join('.')),
  );
  const suggested = new Set(issues.flatMap((issue) => listSuggestedPaths(issue, schema)));
  return issues
    .filter((issue) => !isSideEffect(issue, misspelt, data))
    .filter(({ path }) => !suggested.has(path.join('.')) || getValueAt(data, path) !== undefined)
    .flatMap((issue) => describeIssue(issue, schema, data));
}

/** Lists the keys that the messages about unknown keys suggest, as paths joined with dots. */
function listSuggestedPaths(issue: z.core.$ZodIssue, schema: z.ZodType): string[] {
  if (issue.code !== 'unrecognized_keys') return [];
  const allowedKeys = getAllowedKeys(schema, issue.path);
  return issue.keys
    .slice(0, MAX_REPORTED_KEYS)
    .flatMap((key) => findNearest(key, allowedKeys) ?? [])
    .map((key) => [...issue.path, key].join('.'));
}

/**
 * Returns whether a zod validation issue merely follows from another mistake, which is reported
 * separately. Such a mistake is a misspelt YAML key or an unknown `{{name}}` variable.
 */
function isSideEffect(
  issue: z.core.$ZodIssue,
  misspelt: ReadonlySet<string>,
  data: unknown,
): boolean {
  if (issue.code !== 'custom') return false;
  const actual = getValueAt(data, issue.path);
  if (typeof actual === 'string' && actual.includes('{{')) return true;
  return misspelt.has(issue.path.join('.'));
}

/** The number of unknown keys in one mapping that are reported individually. */
const MAX_REPORTED_KEYS = 20;

function describeIssue(issue: z.core.$ZodIssue, schema: z.ZodType, data: unknown): SchemaError[] {
  const { path } = issue;
  const actual = getValueAt(data, path);
  const name = formatPath(path);
  const toErrors = (message: string): SchemaError[] => [{ path, isKey: false, message }];
  switch (issue.code) {
    case 'unrecognized_keys': {
      const keys = getAllowedKeys(schema, path);
      const reported = issue.keys.slice(0, MAX_REPORTED_KEYS).map((key) => ({
        path: [...path, key],
        isKey: true,
        message: `unknown key "${key}"; expected one of ${keys.join(', ')}${formatSuggestion(key, keys)}`,
      }));
      const omittedCount = issue.keys.length - reported.length;
      return omittedCount === 0
        ? reported
        : [
            ...reported,
            ...toErrors(`${name}: ${omittedCount} more unknown keys are not listed here`),
          ];
    }
    case 'invalid_key': {
      const expected = issue.issues[0]?.message ?? issue.message;
      return [
        { path, isKey: true, message: `invalid key ${formatValue(path.at(-1))}; ${expected}` },
      ];
    }
    case 'invalid_type':
      if (actual === undefined)
        return toErrors(`${name} is missing; expected ${describeType(issue.expected)}`);
      return toErrors(
        `${name}: found ${formatValue(actual)}; expected ${describeType(issue.expected)}`,
      );
    case 'invalid_value': {
      const values = issue.values.map(String);
      const expected = values.length === 1 ? values[0] : `one of ${values.join(', ')}`;
      if (actual === undefined) return toErrors(`${name} is missing; expected ${expected}`);
      const suggestion = typeof actual === 'string' ? formatSuggestion(actual, values) : '';
      return toErrors(`${name}: found ${formatValue(actual)}; expected ${expected}${suggestion}`);
    }
    case 'invalid_union': {
      if (actual === undefined) return toErrors(`${name} is missing`);
      const branches = issue.errors.filter((errors) => errors.length > 0);
      const best = branches.toSorted((a, b) => scoreMismatch(a) - scoreMismatch(b))[0] ?? [];
      return best.flatMap((inner) =>
        describeIssue({ ...inner, path: [...path, ...inner.path] }, schema, data),
      );
    }
    default:
      return toErrors(`${name}: ${describeConstraint(issue)}; found ${formatValue(actual)}`);
  }
}

/**
 * Rates how badly a value fits one alternative of a zod union, based on that alternative's
 * validation issues. Returns 2 if the value has the wrong type, 1 if it is not one of the allowed
 * literals, and 0 otherwise. The caller shows the errors of the alternative with the lowest score.
 */
function scoreMismatch(issues: readonly z.core.$ZodIssue[]): number {
  const atRoot = issues.filter(({ path }) => path.length === 0);
  const nested = atRoot.flatMap((issue) => (issue.code === 'invalid_union' ? issue.errors : []));
  if (nested.length > 0) return Math.min(...nested.map(scoreMismatch));
  if (atRoot.some(({ code }) => code === 'invalid_type')) return 2;
  return atRoot.some(({ code }) => code === 'invalid_value') ? 1 : 0;
}

function describeConstraint(issue: z.core.$ZodIssue): string {
  if (issue.code === 'too_small' && issue.message.startsWith('Too small')) {
    if (issue.origin === 'array')
      return `expected at least ${issue.minimum === 1 ? 'one entry' : `${issue.minimum} entries`}`;
    if (issue.origin === 'string') return 'expected a non-empty string';
    return `expected ${issue.inclusive === false ? 'more than' : 'at least'} ${issue.minimum}`;
  }
  return issue.message;
}

/** Returns the YAML term for a zod type, such as "a list" for "array". */
function describeType(type: string): string {
  const names: Readonly<Record<string, string>> = {
    object: 'a mapping',
    record: 'a mapping',
    array: 'a list',
    int: 'an integer',
    boolean: 'true or false',
  };
  return names[type] ?? `a ${type}`;
}

/** Formats a path within a YAML file, such as "tasks[0].hints". */
const formatPath = (path: readonly PropertyKey[]): string =>
  path.length === 0
    ? 'the file'
    : path
        .map((key) => (typeof key === 'number' ? `[${key}]` : `.${String(key)}`))
        .join('')
        .replace(/^\./, '');

function formatValue(value: unknown): string {
  if (value === undefined || value === null) return 'nothing';
  const text = JSON.stringify(value);
  return text.length > 60 ? `${text.slice(0, 57)}...` : text;
}

const getValueAt = (data: unknown, path: readonly PropertyKey[]): unknown =>
  path.reduce<unknown>(
    (value, key) =>
      typeof value === 'object' && value !== null
        ? (value as Record<PropertyKey, unknown>)[key]
        : undefined,
    data,
  );

/**
 * Lists the keys that the schema allows in the YAML mapping at the given path. Returns [] if the
 * schema does not expect a mapping there.
 */
function getAllowedKeys(schema: z.core.$ZodType, path: readonly PropertyKey[]): string[] {
  // The topology's schema uses zod/mini, which shares only these definitions with zod.
  const { def } = (schema as z.core.$ZodTypes)._zod;
  if ('innerType' in def) return getAllowedKeys(def.innerType, path);
  const [key, ...rest] = path;
  if (def.type === 'array' && key !== undefined) return getAllowedKeys(def.element, rest);
  if (def.type !== 'object') return [];
  if (key === undefined) return Object.keys(def.shape);
  const next = def.shape[key as string];
  return next === undefined ? [] : getAllowedKeys(next, rest);
}
