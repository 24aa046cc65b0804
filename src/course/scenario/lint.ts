import { spawnSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { sep } from 'node:path';
import { getNodeNames } from '../../checks/machines.ts';
import type { Machine } from '../../lab/state/machine.ts';
import { listLinkNames } from '../../trial/faults/links.ts';
import { getHalabHome, lessonsDir, scenariosDir } from '../../util/paths.ts';
import { reportUnknown } from '../load/lint/incidents.ts';
import type { YamlFile } from '../yaml/yaml-file.ts';
import { matchesTrial } from './plan.ts';
import { getFaultParameters, roles, type ScenarioFile, type ScenarioTrial } from './schema.ts';

/** These faults would stop the client, and with it the measurement. */
const FATAL_FAULTS: readonly unknown[] = ['power-off', 'crash', 'hang', 'reboot', 'fail-disk'];

/** Reports a topology that cannot fail over, or on which no client can measure a failover. */
export function lintMachines(
  yaml: YamlFile,
  { active, switchover }: ScenarioFile,
  machines: readonly Machine[],
  client: string,
): void {
  const nodes = getNodeNames(machines);
  const { count = 1, command } = active;
  if (count > 1 && (command ? count > nodes.length : count !== nodes.length))
    yaml.report(['active', 'count'], `expected ${nodes.length}, or fewer and the key "command"`);
  if (switchover && count === nodes.length)
    yaml.report(['switchover'], 'the service cannot move, because all nodes are active');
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

/**
 * Reports duplicate and unknown trial ids.
 * @param plan The default trials and the file's own.
 * @param remaining The trials that the file does not skip.
 */
export function lintTrialIds(
  yaml: YamlFile,
  { trials, limits, skip }: ScenarioFile,
  plan: readonly ScenarioTrial[],
  remaining: readonly ScenarioTrial[],
): void {
  const ids = plan.map(({ id }) => id);
  if (remaining.length === 0)
    yaml.report([ids.length > 0 ? 'skip' : 'defaultPlan'], 'the file leaves no trial to run');
  for (const [index, pattern] of skip.entries())
    if (!ids.some((id) => matchesTrial(pattern, id)))
      reportUnknown(yaml, ['skip', index], pattern, ids);
  const defaultIds = ids.slice(0, ids.length - trials.length);
  if (new Set(defaultIds).size < defaultIds.length)
    yaml.report(
      ['services'],
      'expected different ports, and names that differ within 20 characters',
    );
  for (const [index, trial] of trials.entries())
    if (ids.indexOf(trial.id) !== plan.indexOf(trial))
      yaml.report(['trials', index, 'id'], `the plan already has a trial "${trial.id}"`);
  for (const [index, limit] of limits.entries())
    for (const [position, id] of limit.trials.entries())
      if (!ids.includes(id)) reportUnknown(yaml, ['limits', index, 'trials', position], id, ids);
}

/** Reports syntax errors in the commands. With -n, bash reads a script but runs none of it. */
export function lintScripts(yaml: YamlFile, file: ScenarioFile): void {
  const check = (path: readonly (string | number)[], script: string | undefined): void => {
    // The bash of macOS is too old for the syntax of the VMs' bash.
    if (script === undefined || process.platform === 'darwin') return;
    const options = { input: script, encoding: 'utf8', env: { PATH: process.env.PATH } } as const;
    const { status, stderr } = spawnSync('bash', ['-n', '-O', 'extglob'], options);
    if (status === 2) yaml.report(path, `invalid shell script: ${stderr.split('\n')[0]}`);
  };
  for (const key of ['connect', 'write', 'read'] as const) check(['client', key], file.client[key]);
  for (const key of ['switchover', 'healthy'] as const) check([key], file[key]);
  check(['active', 'command'], file.active.command);
  for (const [index, { run, host }] of file.setup.entries()) {
    check(['setup', index, host ? 'host' : 'run'], run ?? host);
    if (host && /\{\{(ip|hostname)\}\}/.test(host))
      yaml.report(['setup', index, 'host'], 'only a VM has an {{ip}} and a {{hostname}}');
  }
  for (const [index, { run }] of file.repair.entries()) check(['repair', index, 'run'], run);
  for (const [index, { steps }] of file.trials.entries())
    for (const [position, { run }] of steps.entries())
      check(['trials', index, 'steps', position, 'run'], run);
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
