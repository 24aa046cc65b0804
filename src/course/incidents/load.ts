import { readdirSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import type { LabVariables } from '../../lab/variables.ts';
import { createReporter, type Diagnostic, LessonError } from '../lint/diagnostic.ts';
import { getField, getStrings } from '../lint/rules.ts';
import { readText } from '../read-text.ts';
import { expandTemplate } from '../template.ts';
import { createCachingParser, type ParseYaml, YamlFile } from '../yaml-file.ts';
import {
  builtInStages,
  CLIENT_STAGE,
  clustersFileSchema,
  type Incident,
  type IncidentCluster,
  incidentFileSchema,
  ticketsFileSchema,
  valueLimits,
} from './incident.ts';
import { INCIDENTS_DIR, isIncidentFileName } from './names.ts';
import {
  type DeclaredValues,
  reportExpensiveChecks,
  reportInvalidStages,
  reportInvalidValues,
  reportInvalidWaits,
  reportUnknown,
} from './rules.ts';
import { pickBySeed } from './seed.ts';

/** A course whose incidents are loaded for a lab. */
export interface IncidentSource {
  readonly courseDir: string;
  readonly lessonIds: readonly string[];
  readonly variables: LabVariables;
}

/** Selects one of the possible values of the named template variable. */
type SelectValue = (values: readonly string[], name: string) => string;

interface LoadContext extends IncidentSource {
  readonly diagnostics: Diagnostic[];
  readonly parse: ParseYaml;
}

/**
 * Loads all incidents of a course, with the node and the values that a seed selects. Returns an
 * empty list if the course has none.
 * @throws LessonError if a file is invalid. The error lists every problem.
 */
export function loadIncidents(source: IncidentSource, seed: number): Incident[] {
  const context: LoadContext = { ...source, diagnostics: [], parse: createCachingParser() };
  const incidents = readIncidents(context, (values, name) => pickBySeed(values, seed, name));
  if (context.diagnostics.length > 0) throw new LessonError(source.courseDir, context.diagnostics);
  return incidents;
}

/**
 * Loads the incidents of a course several times, so that each variable takes each of its values.
 * Stops after the first round that finds problems.
 */
export function readAllVariants(source: IncidentSource): {
  incidents: Incident[];
  diagnostics: Diagnostic[];
} {
  const context: LoadContext = { ...source, diagnostics: [], parse: createCachingParser() };
  const incidents: Incident[] = [];
  let rounds = 1;
  for (let round = 0; round < rounds && context.diagnostics.length === 0; round += 1)
    incidents.push(
      ...readIncidents(context, (values) => {
        rounds = Math.max(rounds, values.length);
        return values[round % values.length] ?? '';
      }),
    );
  return { incidents, diagnostics: context.diagnostics };
}

/** A larger number would slow down every `halab incident` command. */
const MAX_INCIDENTS = 100;

function readIncidents(context: LoadContext, selectValue: SelectValue): Incident[] {
  const dir = join(context.courseDir, INCIDENTS_DIR);
  const names = listYamlFiles(dir, context.diagnostics);
  if (names.length === 0) return [];
  const primary = selectValue(['node1', 'node2'], 'primary');
  const secondary = primary === 'node1' ? 'node2' : 'node1';
  const variables = { ...context.variables, primary, secondary };
  const open = (name: string, known: ConstructorParameters<typeof YamlFile>[1]): YamlFile =>
    new YamlFile(join(dir, `${name}.yaml`), known, context.diagnostics, readText, context.parse);
  // The cluster is saved as an image, so it must not depend on the seed.
  const clusters = readClusters(open('clusters', context.variables), context.lessonIds);
  const ticketsFile = open('tickets', variables);
  const tickets = ticketsFile.read(ticketsFileSchema)?.tickets;
  for (const [id, { cluster, symptom }] of Object.entries(tickets ?? {})) {
    if (clusters !== null && !clusters.has(cluster))
      reportUnknown(ticketsFile, ['tickets', id, 'cluster'], cluster, [...clusters.keys()]);
    reportExpensiveChecks(ticketsFile, ['tickets', id, 'symptom'], symptom);
  }

  const ids = names.filter((name) => name !== 'clusters' && name !== 'tickets');
  if (ids.length > MAX_INCIDENTS) {
    const report = createReporter(dir, context.diagnostics);
    report(`found ${ids.length} incidents; expected at most ${MAX_INCIDENTS}`);
    return [];
  }
  return ids.flatMap((id) => {
    let declared: DeclaredValues = [];
    const yaml = open(id, (data) => {
      declared = readDeclaredValues(data, variables);
      const selected = declared.map(([name, values]) => [name, selectValue(values, name)]);
      return { ...Object.fromEntries(selected), ...variables };
    });
    reportInvalidValues(yaml, declared, variables);
    const file = yaml.read(incidentFileSchema);
    if (file === null) return [];
    reportInvalidWaits(yaml, file);
    if (tickets === undefined) return [];
    const ticket = Object.hasOwn(tickets, file.ticket) ? tickets[file.ticket] : undefined;
    if (ticket === undefined) reportUnknown(yaml, ['ticket'], file.ticket, Object.keys(tickets));
    const cluster = clusters?.get(ticket?.cluster ?? '');
    if (ticket === undefined || cluster === undefined) return [];
    reportInvalidStages(yaml, file, cluster);
    const { common, pcs, crmsh } = file.repair;
    return {
      ...file,
      id,
      course: basename(resolve(context.courseDir)),
      ticket: { ...ticket, id: file.ticket },
      cluster,
      primary,
      repair: { pcs: common ?? pcs ?? [], crmsh: common ?? crmsh ?? [] },
    };
  });
}

/** Returns the sorted names of the YAML files in a directory, without ".yaml". */
function listYamlFiles(dir: string, diagnostics: Diagnostic[]): string[] {
  let files: string[];
  try {
    files = readdirSync(dir).filter((file) => /^[^.].*\.ya?ml$/is.test(file));
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const report = createReporter(dir, diagnostics);
    if (code === 'ENOTDIR') report('expected a directory with incident files');
    else if (code !== 'ENOENT') report(`the directory cannot be read: ${message}`);
    return [];
  }
  for (const file of files.filter((candidate) => !isIncidentFileName(candidate))) {
    const report = createReporter(join(dir, file), diagnostics);
    report(
      'expected NAME.yaml, where NAME has up to 60 lowercase letters, digits and hyphens, and starts with a letter',
    );
  }
  return files
    .filter(isIncidentFileName)
    .map((file) => basename(file, '.yaml'))
    .sort();
}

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

function readClusters(
  yaml: YamlFile,
  lessonIds: readonly string[],
): Map<string, IncidentCluster> | null {
  const file = yaml.read(clustersFileSchema);
  if (file === null) return null;
  const clusters = Object.entries(file.clusters).map(([id, cluster]) => ({ ...cluster, id }));
  for (const { id, requires, requirements } of clusters) {
    for (const [index, lesson] of requires.entries())
      if (!lessonIds.includes(lesson))
        reportUnknown(yaml, ['clusters', id, 'requires', index], lesson, lessonIds);
    const stages: string[] = [CLIENT_STAGE, ...builtInStages];
    for (const [index, requirement] of requirements.entries()) {
      if (stages.includes(requirement.id))
        yaml.report(
          ['clusters', id, 'requirements', index, 'id'],
          `the id "${requirement.id}" is already in use; expected none of ${stages.join(', ')}`,
        );
      stages.push(requirement.id);
    }
  }
  return new Map(clusters.map((cluster) => [cluster.id, cluster]));
}
