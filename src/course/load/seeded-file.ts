import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Topology } from '../../lab/state/topology.ts';
import type { LabVariables } from '../../lab/state/variables.ts';
import { isSeededFileName } from '../model/file-names.ts';
import { pickBySeed } from '../model/seed.ts';
import { ACTIVE_NODE, expandTemplate, HALAB_PLACEHOLDER } from '../model/template.ts';
import { valueLimits } from '../model/values-schema.ts';
import { createReporter, type Diagnostic, LessonError } from '../yaml/diagnostic.ts';
import { createCachingParser, type ReadContext, type YamlFile } from '../yaml/yaml-file.ts';
import { openCourseYaml } from './includes.ts';
import { getField, getStrings } from './lint/rules.ts';

// Incident and exam files declare template variables under the key `values`. A seed selects one
// value for each variable.

/** A course whose incidents or exams are loaded for a lab. */
export interface SeededSource {
  readonly courseDir: string;
  readonly topology: Topology;
  readonly lessonIds: readonly string[];
  readonly variables: LabVariables;
}

export interface LoadContext extends SeededSource, ReadContext {
  /** Selects one of the possible values of the named template variable. */
  readonly selectValue: (values: readonly string[], name: string) => string;
}

/**
 * Reads files with the values that a seed selects.
 * @throws LessonError if a file is invalid. The error lists every problem.
 */
export function readWithSeed<Result>(
  source: SeededSource,
  seed: number,
  read: (context: LoadContext) => Result,
): Result {
  const diagnostics: Diagnostic[] = [];
  const result = read({
    ...source,
    diagnostics,
    parse: createCachingParser(),
    selectValue: (values, name) => pickBySeed(values, seed, name),
  });
  if (diagnostics.length > 0) throw new LessonError(source.courseDir, diagnostics);
  return result;
}

/**
 * Reads files several times, so that each variable takes each of its values. Stops after the first
 * round that finds problems.
 */
export function readWithEachValue<Result>(
  source: SeededSource,
  read: (context: LoadContext) => Result,
): { results: Result[]; diagnostics: Diagnostic[] } {
  const diagnostics: Diagnostic[] = [];
  const parse = createCachingParser();
  const results: Result[] = [];
  let rounds = 1;
  for (let round = 0; round < rounds && diagnostics.length === 0; round += 1) {
    const selectValue = (values: readonly string[]): string => {
      rounds = Math.max(rounds, values.length);
      return values[round % values.length] ?? '';
    };
    results.push(read({ ...source, diagnostics, parse, selectValue }));
  }
  return { results, diagnostics };
}

/** Returns the sorted names of the YAML files in a directory, without ".yaml". */
export function listSeededFiles(dir: string, diagnostics: Diagnostic[]): string[] {
  let files: string[];
  try {
    files = readdirSync(dir).filter((file) => /^[^.].*\.ya?ml$/is.test(file));
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const report = createReporter(dir, diagnostics);
    if (code === 'ENOTDIR') report('expected a directory with YAML files');
    else if (code !== 'ENOENT') report(`the directory cannot be read: ${message}`);
    return [];
  }
  for (const file of files.filter((candidate) => !isSeededFileName(candidate))) {
    const report = createReporter(join(dir, file), diagnostics);
    report(
      'expected NAME.yaml, where NAME has up to 60 lowercase letters, digits and hyphens, and starts with a letter',
    );
  }
  return files
    .filter(isSeededFileName)
    .map((file) => basename(file, '.yaml'))
    .sort();
}

/** Opens a file, and expands the built-in variables and those that the file declares. */
export function openSeededFile(
  path: string,
  builtIn: LabVariables,
  context: LoadContext,
): YamlFile {
  const { selectValue } = context;
  let declared: DeclaredValues = [];
  const getVariables = (data: unknown): LabVariables => {
    declared = readDeclaredValues(data, builtIn);
    const selected = declared.map(([name, values]) => [name, selectValue(values, name)]);
    return { ...Object.fromEntries(selected), ...builtIn };
  };
  const yaml = openCourseYaml(path, getVariables, context);
  reportInvalidValues(yaml, declared, builtIn);
  return yaml;
}

/** The variables that a file declares, each with its possible values. */
type DeclaredValues = readonly (readonly [name: string, values: readonly string[]])[];

/**
 * Reads the key `values` of a file that has not been validated yet, and expands the built-in
 * variables in each value. The limits apply here already, because each use repeats a value.
 */
function readDeclaredValues(data: unknown, variables: LabVariables): DeclaredValues {
  const declared = getField(data, 'values');
  // YamlFile reports the errors, with their positions.
  const expand = (value: string): string =>
    expandTemplate(value.trim().slice(0, valueLimits.chars), variables, [], () => undefined);
  return Object.keys(typeof declared === 'object' ? (declared ?? {}) : {})
    .slice(0, valueLimits.variables)
    .map((name) => {
      const values = getStrings(declared, name).slice(0, valueLimits.values).map(expand);
      return [name.slice(0, valueLimits.chars), values.length === 0 ? [''] : values];
    });
}

/** Reports variables that have a built-in name, and values that use another declared variable. */
function reportInvalidValues(
  yaml: YamlFile,
  declared: DeclaredValues,
  builtIn: LabVariables,
): void {
  for (const [name, values] of declared) {
    if (Object.hasOwn(builtIn, name) || [ACTIVE_NODE, HALAB_PLACEHOLDER].includes(`{{${name}}}`))
      yaml.report(['values', name], `{{${name}}} is built in; expected another name`, true);
    for (const [index, value] of values.entries())
      if (value.includes('{{'))
        yaml.report(['values', name, index], 'a value can use only built-in variables');
  }
}
