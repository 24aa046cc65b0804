import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, extname, join, resolve } from 'node:path';
import * as z from 'zod';
import { resolveMachineNames } from '../../checks/machines.ts';
import { createStubLab } from '../../lab/state/lab.ts';
import type { Machine } from '../../lab/state/machine.ts';
import { defaultLayout, findClientMachine, type Topology } from '../../lab/state/topology.ts';
import { topologySchema } from '../../lab/state/topology-schema.ts';
import { getLabVariables } from '../../lab/state/variables.ts';
import {
  type ClientSpec,
  type Connection,
  clientKinds,
  storesRecords,
} from '../../trial/client/spec.ts';
import { ExitCode, HalabError, usageError } from '../../util/errors.ts';
import { DEFAULT_LAB_NAME, halabCommand } from '../../util/halab-command.ts';
import { scenariosDir } from '../../util/paths.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { createCourseStubLab } from '../load/course-topology.ts';
import { reportUnknown } from '../load/lint/incidents.ts';
import { readValidTopology } from '../load/lint/topology.ts';
import { loadCourse } from '../load/load.ts';
import { getCourseDir, listCourses } from '../model/courses.ts';
import type { Course } from '../model/lesson.ts';
import { type Diagnostic, sortDiagnostics, summarizeDiagnostics } from '../yaml/diagnostic.ts';
import { YamlFile } from '../yaml/yaml-file.ts';
import { type GuestFile, hashHostInputs, machineVariables, readGuestFiles } from './files.ts';
import { lintMachines, lintScripts, lintSteps, lintTrialIds, lintTrust } from './lint.ts';
import { deriveDefaultPlan, matchesTrial } from './plan.ts';
import { fromSchema, type ScenarioFile, scenarioFileSchema } from './schema.ts';

/** A cluster, a client and a plan of faults. `trials` includes the default plan. */
export interface Scenario
  extends Omit<ScenarioFile, 'topology' | 'from' | 'files' | 'client' | 'holdSeconds' | 'expect'> {
  /** The path or built-in name that the user gave. */
  readonly source: string;
  /** A name for images and reports, from the name of the file. */
  readonly name: string;
  /** The absolute directory of the file, in which host commands run. */
  readonly dir: string;
  readonly topology: Topology;
  /** The lessons whose solutions build the cluster, or null if it starts from new VMs. */
  readonly from: { readonly course: Course; readonly lessons: readonly string[] } | null;
  readonly files: readonly GuestFile[];
  /** The paths that `files` were read from, relative to `dir` and with links resolved. */
  readonly sourceFiles: readonly string[];
  readonly hostInputsHash: string;
  readonly client: ClientSpec;
  readonly clientMachine: string;
  readonly expect: ScenarioFile['expect'] & { readonly maxOverlapSeconds: number };
  /** How long a fault lasts at least, so that the cluster has time to react to it. */
  readonly holdSeconds: number;
}

const DEFAULT_HOLD_SECONDS = 30;
/** A VRRP master that resumes from a pause keeps its address until the next advertisement. */
const STATELESS_OVERLAP_SECONDS = 3;
const DEFAULT_TIMEOUT_SECONDS = 5;

/** Lists the names of the scenarios that ship with halab. */
export const listBuiltInScenarios = (): string[] =>
  readdirSync(scenariosDir)
    .filter((name) => name.endsWith('.yaml'))
    .map((name) => basename(name, '.yaml'))
    .sort();

function findFile(source: string): string {
  // A file in the current directory must not pass for a built-in scenario.
  if (listBuiltInScenarios().includes(source)) return join(scenariosDir, `${source}.yaml`);
  if (statSync(source, { throwIfNoEntry: false })?.isDirectory() === false) return source;
  throw usageError(
    existsSync(source)
      ? `${source} is a directory, not a scenario file.`
      : `The file ${source} does not exist.`,
    `Name a YAML file or a built-in scenario (${listBuiltInScenarios().join(', ')}), or create a file: ${halabCommand(null, 'scenario new FILE.yaml')}`,
  );
}

/**
 * Loads and validates a scenario, together with the files that it names.
 * @param source The path of a YAML file, or the name of a built-in scenario.
 * @throws HalabError (exit 2) that lists the problems with their lines and columns.
 */
export function loadScenario(source: string): Scenario {
  const diagnostics: Diagnostic[] = [];
  const path = findFile(source);
  const start = readStart(path, diagnostics);
  const scenario = start && readScenario(path, start, diagnostics);
  if (scenario !== null && diagnostics.length === 0) return { ...scenario, source };
  const count = diagnostics.length === 1 ? '1 error' : `${diagnostics.length} errors`;
  throw new HalabError(`The scenario ${source} has ${count}.`, {
    reason: summarizeDiagnostics(sortDiagnostics(diagnostics)),
    next: `Fix the file, then check it with: ${halabCommand(null, formatShellCommand(['scenario', 'lint', source]))}`,
    exitCode: ExitCode.usage,
  });
}

type Start = Pick<Scenario, 'topology' | 'from'>;

/** Reads the keys that determine the machines, and with them the variables of the other keys. */
function readStart(path: string, diagnostics: Diagnostic[]): Start | null {
  const yaml = new YamlFile(path, getLabVariables(defaultLayout), { diagnostics });
  // The second reading reports the unknown variables, once the right ones are known.
  if (yaml.data !== undefined) diagnostics.length = 0;
  const file = yaml.read(
    z.looseObject({ topology: z.optional(topologySchema), from: fromSchema.optional() }),
  );
  if (file === null) return null;
  if (file.from === undefined) {
    const topology = readValidTopology(yaml);
    return topology && { topology, from: null };
  }
  const { course: name, lessons } = file.from;
  if (!listCourses().includes(name)) {
    reportUnknown(yaml, ['from', 'course'], name, listCourses());
    return null;
  }
  const lab = createCourseStubLab(DEFAULT_LAB_NAME, name);
  const course = loadCourse(getCourseDir(name), lab);
  const ids = course.lessons.map(({ id }) => id);
  for (const [index, id] of lessons.entries())
    if (!ids.includes(id)) reportUnknown(yaml, ['from', 'lessons', index], id, ids);
  return { topology: lab.state.topology, from: { course, lessons } };
}

function readScenario(
  path: string,
  start: Start,
  diagnostics: Diagnostic[],
): Omit<Scenario, 'source'> | null {
  const lab = createStubLab(DEFAULT_LAB_NAME, { topology: start.topology });
  const { machines } = lab;
  const yaml = new YamlFile(path, { ...lab.variables, ...machineVariables }, { diagnostics });
  const file = yaml.read(scenarioFileSchema, start.topology);
  if (file === null) return null;
  const client = resolveClient(file.client, machines);
  const clientMachine = file.client.on ?? findClientMachine(machines)?.name ?? '';
  const hasData = storesRecords(client);
  // Two writers can corrupt data even if halab cannot read it back.
  const isStateful = hasData || file.data || /\$\{?record/.test(`${client.target} ${client.body}`);
  const strictSeconds = file.expect.maxOverlapSeconds ?? (isStateful ? 0 : undefined);
  const facts = { machines, clientMachine, hasData, mayOverlap: strictSeconds === undefined };
  const plan = file.defaultPlan ? deriveDefaultPlan({ ...file, ...facts }) : [];
  const trials = [...plan, ...file.trials].filter(
    ({ id }) => !file.skip.some((pattern) => matchesTrial(pattern, id)),
  );
  lintMachines(yaml, file, machines, clientMachine);
  lintTrust(yaml, file);
  lintTrialIds(yaml, file, [...plan, ...file.trials], trials);
  lintScripts(yaml, file);
  lintSteps(yaml, file, machines, clientMachine);
  const lacksLibpq = client.kind === 'postgresql' && !start.topology.addons?.includes('postgresql');
  return {
    ...file,
    ...start,
    name: basename(path, extname(path))
      .toLowerCase()
      .replaceAll(/[^a-z0-9]+/g, '-')
      .slice(0, 60),
    dir: resolve(dirname(path)),
    packages: [
      ...file.packages,
      ...(lacksLibpq ? [{ on: clientMachine, install: ['libpq5'] }] : []),
    ],
    ...readGuestFiles(yaml, file, lab, diagnostics),
    hostInputsHash: hashHostInputs(yaml, file),
    client,
    clientMachine,
    expect: { ...file.expect, maxOverlapSeconds: strictSeconds ?? STATELESS_OVERLAP_SECONDS },
    holdSeconds: file.holdSeconds ?? Math.min(DEFAULT_HOLD_SECONDS, file.expect.maxOutageSeconds),
    trials,
  };
}

function resolveClient(client: ScenarioFile['client'], machines: readonly Machine[]): ClientSpec {
  const kind = clientKinds.find((key) => key in client) ?? 'write';
  const { connect, read, servers, method, body, contains, mountOptions } = client;
  const {
    timeoutSeconds = DEFAULT_TIMEOUT_SECONDS,
    intervalSeconds = kind === 'ping' ? 0.1 : 0.25,
  } = client;
  const connections: Connection[] =
    kind === 'ping' || kind === 'write' ? [connect ? 'long-lived' : 'new'] : ['new', 'long-lived'];
  return {
    kind,
    // A failed write that went unnoticed would count as acknowledged, and then as lost.
    target: kind === 'write' ? `set -eo pipefail\n${client.write}` : (client[kind] ?? ''),
    connections,
    pauseSeconds: intervalSeconds * connections.length,
    lateSeconds: kind === 'ping' ? 1 : 3,
    // A failed read that went unnoticed would make every record count as lost.
    read: read && `set -eo pipefail\n${read}`,
    servers: servers ? resolveMachineNames(servers, machines) : undefined,
    connect,
    timeoutSeconds,
    method,
    body,
    contains,
    mountOptions,
  };
}
