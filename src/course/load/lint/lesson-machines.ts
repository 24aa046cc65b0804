import { type CheckSpec, checkSchema, getCheckKind } from '../../../checks/index.ts';
import { getNodeNames } from '../../../checks/machines.ts';
import {
  createLayout,
  getMachines,
  getMinMachineCount,
  type Topology,
} from '../../../lab/state/topology.ts';
import { listLinkNames } from '../../../trial/faults/links.ts';
import { validateMachineCount } from '../../model/lab-sizes.ts';
import { type LessonFile, listCheckLists } from '../../model/lesson.ts';
import { formatSuggestion } from '../../model/suggest.ts';
import { ACTIVE_NODE } from '../../model/template.ts';
import { findUnknownMachines } from '../../yaml/machine-names.ts';
import type { YamlFile } from '../../yaml/yaml-file.ts';
import { getField } from './rules.ts';

// Lint rules that compare a lesson with the topology of its course.

type Path = readonly PropertyKey[];

/** Reports each `machines` key whose value is not a possible size of the lab. */
export function reportInvalidSizes(yaml: YamlFile, file: LessonFile, topology: Topology): void {
  const lint = (path: Path, count: number | undefined): void => {
    const error = count === undefined ? null : validateMachineCount(count, topology);
    if (error !== null) yaml.report([...path, 'machines'], error);
  };
  lint([], file.machines);
  for (const { path, checks } of listCheckLists(file))
    for (const [index, { machines }] of checks.entries()) lint([...path, index], machines);
  for (const [index, { outage }] of file.drills.entries())
    lint(['drills', index, 'outage'], outage?.machines);
}

/**
 * Reports checks and drills that apply to a lab of `machineCount` VMs, but use an optional machine
 * that such a lab does not have.
 */
export function reportMissingMachines(
  yaml: YamlFile,
  file: LessonFile,
  topology: Topology,
  machineCount: number,
): void {
  if (machineCount < (file.machines ?? getMinMachineCount(topology))) return;
  const missing = topology.machines.slice(machineCount).map(({ name }) => name);
  const lab = `a lab of ${machineCount} VMs`;
  const choices = missing.map(
    (name, index) =>
      `"machines: ${machineCount + index + 1}"${missing.length > 1 ? ` for ${name}` : ''}`,
  );
  const report = (path: Path, owner: string): void =>
    yaml.report(
      path,
      missing.length === 0
        ? 'expected an address; found ""'
        : `${lab} has no ${missing.join(' or ')} VM: add ${choices.join(' or ')} to ${owner}`,
    );
  const applies = ({ machines = 0 }: Pick<CheckSpec, 'machines'>): boolean =>
    machines <= machineCount;
  for (const { path, checks } of listCheckLists(file)) {
    for (const [index, check] of checks.entries())
      for (const inner of applies(check) ? findMissingMachines(check, topology, machineCount) : [])
        report([...path, index, ...inner], 'the check or to the lesson');
    // A cold-start trial also has the checks of its tasks.
    if (path[0] !== 'coldStart' && missing.length > 0 && checks.length > 0 && !checks.some(applies))
      yaml.report(path, `all of these checks need more VMs, so nothing would be checked in ${lab}`);
  }
  for (const [index, { fault, active, outage }] of file.drills.entries()) {
    for (const key of ['power-off', 'on'] as const)
      if (missing.includes(fault[key] ?? '')) report(['drills', index, 'fault', key], 'the lesson');
    if (getField(active, 'address') === '')
      report(['drills', index, 'active', 'address'], 'the lesson');
    if (outage?.ping === '' && applies(outage))
      report(['drills', index, 'outage', 'ping'], 'the outage or to the lesson');
  }
}

/** Returns the paths of the values in a check that refer to a machine which the lab leaves out. */
function findMissingMachines(check: CheckSpec, topology: Topology, machineCount: number): Path[] {
  const kind = getCheckKind(check);
  const present = { ...topology, machines: topology.machines.slice(0, machineCount) };
  // The names were already validated against the full topology when the file was read.
  const paths =
    machineCount < topology.machines.length
      ? findUnknownMachines(checkSchema, check, present).map(({ path }) => path)
      : [];
  // The address variables of a missing machine are empty.
  return getField(check[kind], 'ip') === '' ? [...paths, [kind, 'ip']] : paths;
}

/** Reports a lesson that needs more memory than a node declares. No lab could run that lesson. */
export function reportTooLittleMemory(yaml: YamlFile, file: LessonFile, topology: Topology): void {
  const node = topology.machines.find(
    ({ role, memory = Infinity }) => role === 'node' && memory < (file.memory ?? 0),
  );
  if (node !== undefined)
    yaml.report(
      ['memory'],
      `the lesson needs ${file.memory} MiB per node, but course.yaml gives ${node.name} only ${node.memory} MiB`,
    );
}

/** Reports a fault whose `link` is missing on its target. Any node can be the active node. */
export function reportUnknownLinks(yaml: YamlFile, file: LessonFile, topology: Topology): void {
  const machines = getMachines(createLayout(topology));
  for (const [index, { fault }] of file.drills.entries()) {
    const link = getField(fault, 'link');
    if (typeof link !== 'string' || fault.on === undefined) continue;
    const targets = fault.on === ACTIVE_NODE ? getNodeNames(machines) : [fault.on];
    const target = targets.find((name) => !listLinkNames(machines, name).includes(link));
    if (target === undefined) continue;
    const names = listLinkNames(machines, target);
    yaml.report(
      ['drills', index, 'fault', 'link'],
      `${target} has no link "${link}"; expected one of ${names.join(', ')}${formatSuggestion(link, names)}`,
    );
  }
}
