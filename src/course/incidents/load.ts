import { existsSync, readdirSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import type { LabVariables } from '../../lab/variables.ts';
import { isExpensiveCheck } from '../checks/index.ts';
import { createReporter, type Diagnostic, LessonError } from '../lint/diagnostic.ts';
import { getField, getStrings } from '../lint/rules.ts';
import { readText } from '../read-text.ts';
import { createCachingParser, type ParseYaml, YamlFile } from '../yaml-file.ts';
import {
  builtInStages,
  clustersFileSchema,
  type Incident,
  type IncidentCluster,
  type IncidentFile,
  incidentFileSchema,
  ticketsFileSchema,
} from './incident.ts';
import { pickBySeed } from './seed.ts';

/** The directory of a course that holds its incidents. */
export const INCIDENTS_DIR = 'incidents';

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

/** Lints the incidents of a course with each value of each variable. Problems may be repeated. */
export function lintIncidents(source: IncidentSource): Diagnostic[] {
  const context: LoadContext = { ...source, diagnostics: [], parse: createCachingParser() };
  let rounds = 1;
  for (let round = 0; round < rounds; round += 1)
    readIncidents(context, (values) => {
      rounds = Math.min(Math.max(rounds, values.length), MAX_LINTED_VALUES);
      return values[round % values.length] ?? '';
    });
  return context.diagnostics;
}

/** Each value costs one more pass over all files, which a hostile course could exploit. */
const MAX_LINTED_VALUES = 10;

function readIncidents(context: LoadContext, selectValue: SelectValue): Incident[] {
  const dir = join(context.courseDir, INCIDENTS_DIR);
  const ids = listIncidentIds(dir, context.diagnostics);
  if (ids.length === 0) return [];
  const primary = selectValue(['node1', 'node2'], 'primary');
  const nodes = { primary, secondary: primary === 'node1' ? 'node2' : 'node1' };
  const open = (name: string, variables: object, diagnostics = context.diagnostics): YamlFile => {
    const path = join(dir, `${name}.yaml`);
    const allVariables = { ...variables, ...context.variables };
    return new YamlFile(path, allVariables, diagnostics, readText, context.parse);
  };
  // The cluster is saved as an image, so it must not depend on the seed.
  const clusters = readClusters(open('clusters', {}), context.lessonIds);
  const ticketsFile = open('tickets', nodes);
  const tickets = ticketsFile.read(ticketsFileSchema)?.tickets;
  for (const [id, { cluster }] of Object.entries(tickets ?? {}))
    if (clusters !== null && !clusters.has(cluster))
      reportUnknown(ticketsFile, ['tickets', id, 'cluster'], cluster, [...clusters.keys()]);

  return ids.flatMap((id) => {
    // The file declares variables that it uses itself, so read the declarations first.
    const values = selectValues(getField(open(id, {}, []).data, 'values'), selectValue);
    const yaml = open(id, { ...values, ...nodes });
    const file = yaml.read(incidentFileSchema);
    if (file === null || tickets === undefined) return [];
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

function listIncidentIds(dir: string, diagnostics: Diagnostic[]): string[] {
  if (!existsSync(dir)) return [];
  const names = readdirSync(dir)
    .filter((file) => file.endsWith('.yaml'))
    .map((file) => basename(file, '.yaml'))
    .filter((name) => name !== 'clusters' && name !== 'tickets');
  const isValid = (name: string): boolean => /^[a-z][a-z0-9-]*$/.test(name);
  for (const name of names.filter((candidate) => !isValid(candidate)))
    createReporter(
      join(dir, `${name}.yaml`),
      diagnostics,
    )('expected a file name of lowercase letters, digits and hyphens, starting with a letter');
  return names.filter(isValid).sort();
}

/** Selects a value for each variable under the key `values`, which may still be invalid. */
const selectValues = (declared: unknown, selectValue: SelectValue): Record<string, string> =>
  Object.fromEntries(
    Object.keys(declared ?? {}).map((name) => {
      const values = getStrings(declared, name);
      return [name, values.length === 0 ? '' : selectValue(values, name)];
    }),
  );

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
    const stages: string[] = [...builtInStages];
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

/** Reports references to requirements and stages that the incident's grading does not have. */
function reportInvalidStages(yaml: YamlFile, file: IncidentFile, cluster: IncidentCluster): void {
  const requirements = cluster.requirements.map(({ id }) => id);
  for (const [index, id] of file.violates.entries())
    if (!requirements.includes(id)) reportUnknown(yaml, ['violates', index], id, requirements);
  const stages = [...builtInStages, ...requirements];
  for (const [index, { refusedBy }] of file.wrongFixes.entries())
    if (!stages.includes(refusedBy))
      reportUnknown(yaml, ['wrongFixes', index, 'refusedBy'], refusedBy, stages);
  for (const [index, step] of file.plant.entries())
    if (step['wait-for']?.some(isExpensiveCheck))
      yaml.report(['plant', index, 'wait-for'], 'a step cannot wait for a "failover" check');
}

function reportUnknown(
  yaml: YamlFile,
  path: readonly PropertyKey[],
  name: string,
  known: readonly string[],
): void {
  yaml.report(path, `unknown name "${name}"; expected one of ${known.join(', ')}`);
}
