import { basename, join, resolve } from 'node:path';
import { getNodeNames } from '../../checks/machines.ts';
import { createLayout, findClientMachine, getMachines } from '../../lab/state/topology.ts';
import type { LabVariables } from '../../lab/state/variables.ts';
import { INCIDENTS_DIR } from '../model/file-names.ts';
import {
  builtInStages,
  CLIENT_STAGE,
  clustersFileSchema,
  type Incident,
  type IncidentCluster,
  type IncidentFile,
  incidentFileSchema,
  resolveReferenceSteps,
  ticketsFileSchema,
} from '../model/incident.ts';
import { createReporter } from '../yaml/diagnostic.ts';
import type { YamlFile } from '../yaml/yaml-file.ts';
import { openCourseYaml } from './includes.ts';
import {
  reportExpensiveChecks,
  reportInvalidStages,
  reportInvalidWaits,
  reportUnknown,
} from './lint/incidents.ts';
import {
  type LoadContext,
  listSeededFiles,
  openSeededFile,
  readWithSeed,
  type SeededSource,
} from './seeded-file.ts';

/**
 * Loads all incidents of a course, with the node and the values that a seed selects. Returns an
 * empty list if the course has none.
 * @throws LessonError if a file is invalid. The error lists every problem.
 */
export const loadIncidents = (source: SeededSource, seed: number): Incident[] =>
  readWithSeed(source, seed, readIncidents);

/** A larger number would slow down every `halab incident` command. */
const MAX_INCIDENTS = 100;

/** Reads the valid incidents of a course, and reports the problems of the others. */
export function readIncidents(context: LoadContext): Incident[] {
  const dir = join(context.courseDir, INCIDENTS_DIR);
  const names = listSeededFiles(dir, context.diagnostics);
  if (names.length === 0) return [];
  const { topology } = context;
  const nodes = getNodeNames(topology.machines);
  const primary = context.selectValue(nodes, 'primary');
  const secondary = nodes[(nodes.indexOf(primary) + 1) % nodes.length] ?? primary;
  const variables = { ...context.variables, primary, secondary };
  const open = (name: string, known: LabVariables): YamlFile =>
    openCourseYaml(join(dir, `${name}.yaml`), known, context);
  // The cluster is saved as an image, so it must not depend on the seed.
  const clusters = readClusters(open('clusters', context.variables), context);
  const ticketsFile = open('tickets', variables);
  const tickets = ticketsFile.read(ticketsFileSchema, topology)?.tickets;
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
    const yaml = openSeededFile(join(dir, `${id}.yaml`), variables, context);
    const file = yaml.read(incidentFileSchema, topology);
    if (file === null) return [];
    lintIncidentFile(yaml, file, context.lessonIds);
    if (tickets === undefined) return [];
    const ticket = Object.hasOwn(tickets, file.ticket) ? tickets[file.ticket] : undefined;
    if (ticket === undefined) reportUnknown(yaml, ['ticket'], file.ticket, Object.keys(tickets));
    const cluster = clusters?.get(ticket?.cluster ?? '');
    if (ticket === undefined || cluster === undefined) return [];
    reportInvalidStages(yaml, file, cluster);
    return {
      ...file,
      id,
      course: basename(resolve(context.courseDir)),
      ticket: { ...ticket, id: file.ticket },
      cluster,
      primary,
      repair: resolveReferenceSteps(file.repair),
    };
  });
}

function lintIncidentFile(yaml: YamlFile, file: IncidentFile, lessonIds: readonly string[]): void {
  if (!lessonIds.includes(file.lesson)) reportUnknown(yaml, ['lesson'], file.lesson, lessonIds);
  reportInvalidWaits(yaml, ['plant'], file.plant);
  for (const [key, steps] of Object.entries(file.repair))
    reportInvalidWaits(yaml, ['repair', key], steps);
  for (const key of ['otherRepairs', 'wrongFixes'] as const)
    for (const [index, { steps }] of file[key].entries())
      reportInvalidWaits(yaml, [key, index, 'steps'], steps);
}

function readClusters(
  yaml: YamlFile,
  { lessonIds, topology }: SeededSource,
): Map<string, IncidentCluster> | null {
  const file = yaml.read(clustersFileSchema, topology);
  if (file === null) return null;
  const clientMachine = findClientMachine(getMachines(createLayout(topology)))?.name;
  if (clientMachine === undefined || getNodeNames(topology.machines).length < 2) {
    yaml.report(
      ['clusters'],
      'incidents need a topology with at least two nodes, and another machine for the client; that machine must have the role "client" or be on the first network',
      true,
    );
    return null;
  }
  const clusters = Object.entries(file.clusters).map(([id, cluster]) => ({
    ...cluster,
    id,
    clientMachine,
  }));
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
