import { existsSync, realpathSync } from 'node:fs';
import { sep } from 'node:path';
import { getNodeNames } from '../../checks/machines.ts';
import type { Machine } from '../../lab/state/machine.ts';
import { listLinkNames } from '../../trial/faults/links.ts';
import { getHalabHome, lessonsDir, scenariosDir } from '../../util/paths.ts';
import { reportUnknown } from '../load/lint/incidents.ts';
import type { YamlFile } from '../yaml/yaml-file.ts';
import { getFaultParameters, roles, type ScenarioFile, type ScenarioTrial } from './schema.ts';

/** These faults would stop the client, and with it the measurement. */
const FATAL_FAULTS: readonly unknown[] = ['power-off', 'crash', 'hang', 'reboot'];

/** Reports a topology that cannot fail over, or on which no client can measure a failover. */
export function lintMachines(yaml: YamlFile, machines: readonly Machine[], client: string): void {
  const nodes = getNodeNames(machines);
  if (nodes.length < 2)
    yaml.report(['topology', 'machines'], 'expected at least two machines with the role "node"');
  if (client === '')
    yaml.report(['topology', 'machines'], 'expected a machine with the role "client"');
  if (nodes.includes(client))
    yaml.report(
      ['client', 'on'],
      'the client cannot run on a node, because the trials power the nodes off',
    );
  for (const [index, { name }] of machines.entries())
    if ([...roles, 'twice'].includes(name))
      yaml.report(
        ['topology', 'machines', index, 'name'],
        `the name "${name}" is reserved; expected another name`,
      );
}

const isInside = (path: string, dir: string): boolean =>
  [path, dir].every(existsSync) && realpathSync(path).startsWith(realpathSync(dir) + sep);

/** Reports access to the host or the internet in a built-in or installed scenario. */
export function lintTrust(yaml: YamlFile, { setup, outsideAccess }: ScenarioFile): void {
  if (![getHalabHome(), lessonsDir, scenariosDir].some((dir) => isInside(yaml.path, dir))) return;
  const advice = 'Review the file, and copy it to a directory of your own';
  if (outsideAccess.length > 0)
    yaml.report(
      ['outsideAccess'],
      `an installed scenario cannot ask for outside access. ${advice}`,
    );
  for (const [index, { host }] of setup.entries())
    if (host !== undefined)
      yaml.report(
        ['setup', index, 'host'],
        `an installed scenario cannot run a command on the host. ${advice}`,
      );
}

/** Reports duplicate and unknown trial ids. `plan` includes the file's own trials. */
export function lintTrialIds(
  yaml: YamlFile,
  { trials, limits }: ScenarioFile,
  plan: readonly ScenarioTrial[],
): void {
  const ids = plan.map(({ id }) => id);
  if (ids.length === 0)
    yaml.report(['defaultPlan'], 'without the default plan, the file needs "trials"');
  for (const [index, trial] of trials.entries())
    if (ids.indexOf(trial.id) !== plan.indexOf(trial))
      yaml.report(['trials', index, 'id'], `the plan already has a trial "${trial.id}"`);
  for (const [index, limit] of limits.entries())
    for (const [position, id] of limit.trials.entries())
      if (!ids.includes(id)) reportUnknown(yaml, ['limits', index, 'trials', position], id, ids);
}

/** Reports faults that cannot be injected on their machines. */
export function lintSteps(
  yaml: YamlFile,
  { trials }: ScenarioFile,
  machines: readonly Machine[],
  client: string,
): void {
  for (const [index, { steps }] of trials.entries())
    for (const [position, step] of steps.entries()) {
      const path = ['trials', index, 'steps', position];
      const { on = '' } = step;
      if (on === client && FATAL_FAULTS.includes(step.fault))
        yaml.report([...path, 'on'], `this fault would stop the client, which runs on ${client}`);
      const { link } = getFaultParameters(step);
      if (link === undefined) continue;
      const targets = machines.some(({ name }) => name === on) ? [on] : getNodeNames(machines);
      const links = targets
        .map((name) => listLinkNames(machines, name))
        .find((names) => !names.includes(link));
      if (links !== undefined) reportUnknown(yaml, [...path, 'link'], link, links);
    }
}
