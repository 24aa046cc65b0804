import * as z from 'zod';
import type { Mount, ReachableMachine } from '../cluster/state.ts';
import { formatList } from '../util/format-list.ts';
import { defineCheck } from './check.ts';
import { getActiveNodes, getClusterView, getInstances } from './cluster-view.ts';
import { checkHeartbeatMount } from './haresources.ts';
import { buildHostMap, normalizeMountSource } from './host-names.ts';
import { placementSchema } from './machine-selector.ts';
import {
  type CheckContext,
  checkEachMachine,
  checkStateWasRead,
  getCheckedMachines,
  getReachableMachines,
  resolveMachineNames,
} from './machines.ts';
import { defineMessages, type Strings } from './messages.ts';
import { loadScriptCommand } from './script-command.ts';
import { findResources } from './selector.ts';
import { type CheckResult, failed, isCheckResult, passed, unknown } from './verdict.ts';

const schema = z
  .strictObject({
    target: z.string().startsWith('/'),
    source: z.string().optional(),
    type: z.string().optional(),
    options: z.array(z.string()).optional(),
    on: placementSchema,
    managed: z.literal(true).optional(),
  })
  .refine(
    ({ managed, on }) => managed === undefined || on !== 'nowhere',
    '"managed" cannot be combined with "on: nowhere"',
  );

type Spec = z.infer<typeof schema>;

/** Identifies a mount point on one machine. */
type MountPoint = Strings<'machine' | 'target'>;
type NfsMount = MountPoint & Strings<'source'>;

const formatNfsMount = ({ machine, target, source }: NfsMount): string =>
  `On ${machine}, ${target} is mounted from ${source}`;

function formatExpectation({
  target,
  source,
  type,
  options,
  on,
  managed,
  machines,
}: Spec & { machines: string[] }): string {
  const location = on === 'one-node' ? 'exactly one node' : formatList(machines);
  return [
    on === 'nowhere' ? `${target} is not mounted anywhere` : `${target} is mounted on ${location}`,
    source === undefined ? '' : ` from ${source}`,
    type === undefined ? '' : ` (${type})`,
    options === undefined ? '' : ` with ${formatList(options)}`,
    managed ? ', by the cluster' : '',
  ].join('');
}

const message = defineMessages({
  'mount.expected': formatExpectation,
  'mount.ok': ({
    target: mountPoint,
    machines,
    managed,
  }: {
    target: string;
    machines: string[];
    managed: boolean;
  }) => `${mountPoint} is mounted on ${formatList(machines)}${managed ? ', by the cluster' : ''}.`,
  'mount.nowhere': ({ target: mountPoint }: Strings<'target'>) =>
    `${mountPoint} is not mounted anywhere.`,
  'mount.wrong-machines': ({
    target: mountPoint,
    machines,
    wanted,
  }: {
    target: string;
    machines: string[];
    wanted: 'nowhere' | 'one-node';
  }) =>
    `${mountPoint} is ${machines.length === 0 ? 'not mounted anywhere' : `mounted on ${formatList(machines)}`}, but it should be ${wanted === 'nowhere' ? 'unmounted' : 'mounted on exactly one node'}.`,
  'mount.missing': ({ machine, target: mountPoint }: MountPoint) =>
    `${mountPoint} should be mounted on ${machine}, but is not.`,
  'mount.wrong-source': (mount: NfsMount & Strings<'wanted'>) =>
    `${formatNfsMount(mount)}, not from ${mount.wanted}.`,
  'mount.wrong-type': ({
    machine,
    target: mountPoint,
    actual,
    wanted,
  }: MountPoint & Strings<'actual' | 'wanted'>) =>
    `On ${machine}, ${mountPoint} is a mount of type ${actual}, not ${wanted}.`,
  'mount.options-missing': ({
    machine,
    target: mountPoint,
    missing,
    actual,
  }: MountPoint & { missing: string[]; actual: readonly string[] }) =>
    `On ${machine}, ${mountPoint} should be mounted with ${formatList(missing)}, but is not (its options: ${actual.join(',')}).`,
  'mount.server-timed-out': (mount: NfsMount & Strings<'server'>, { halab }) =>
    `${formatNfsMount(mount)}, but ${mount.server} is not responding, so reads will hang. Check that ${mount.server} is powered on ("${halab('status')}") and that its NFS server is running.`,
  'mount.unreadable': (mount: NfsMount & { output: string; exitCode: number }) =>
    `${formatNfsMount(mount)}, but cannot be read: ${mount.output || `exit code ${mount.exitCode}`}.`,
  'mount.not-managed': ({ machine, target: mountPoint }: MountPoint) =>
    `${mountPoint} is mounted on ${machine}, but not by a cluster resource with the Filesystem agent, which this task requires.`,
  'mount.resource-unmanaged': ({ id, target: mountPoint }: Strings<'id' | 'target'>) =>
    `The resource ${id} mounted ${mountPoint}, but the resource is unmanaged, so it would not fail over.`,
});

/** Checks where a directory is mounted, from what, whether it is readable, and who mounted it. */
export const mountCheck = defineCheck(schema, {
  describe: (spec, machines) =>
    message('mount.expected', { ...spec, machines: getCheckedMachines(spec, machines) }),
  getMachines: getCheckedMachines,
  getCommands(spec, machines) {
    const { target, source, type, on } = spec;
    const isLocal =
      (type !== undefined && !isNfs(type)) || (source !== undefined && !source.includes(':'));
    if (on === 'nowhere' || isLocal) return [];
    return [{ run: buildStatfsCommand(target), on: getCheckedMachines(spec, machines) }];
  },
  evaluate(spec, context) {
    const { state } = context;
    const { target, on } = spec;
    const checked = getCheckedMachines(spec, context.machines);
    const unread = checkStateWasRead(state, checked, 'mounts');
    if (unread !== null) return unread;
    const mountedOn = getReachableMachines(state)
      .filter((machine) => findMount(machine, target) !== undefined)
      .map(({ name }) => name);
    if (on === 'nowhere') {
      return mountedOn.length === 0
        ? passed(message('mount.nowhere', { target }))
        : failed(message('mount.wrong-machines', { target, machines: mountedOn, wanted: on }));
    }
    const machines =
      on === 'one-node'
        ? mountedOn.filter((name) => checked.includes(name))
        : resolveMachineNames(on, context.machines);
    if (on === 'one-node' && machines.length !== 1)
      return failed(
        message('mount.wrong-machines', { target, machines: mountedOn, wanted: 'one-node' }),
      );
    const problem = checkEachMachine(context, machines, (machine) =>
      checkMountOnMachine(machine, spec, context),
    );
    if (problem !== null) return problem;
    return passed(message('mount.ok', { target, machines, managed: spec.managed === true }));
  },
});

const isNfs = (type: string): boolean => type.startsWith('nfs');

/** Returns the command that tests whether the server of an NFS mount still responds. */
function buildStatfsCommand(target: string): string {
  const escaped = target.replaceAll(
    /[ \t\n\\]/g,
    (character) => `\\${character.charCodeAt(0).toString(8).padStart(3, '0')}`,
  );
  return loadScriptCommand('statfs-nfs-mount.sh', { target, escaped_target: escaped });
}

/**
 * Returns the file system that is mounted at a directory, or undefined if there is none. If several
 * are mounted at the same directory, returns the last one, because it hides the others.
 */
const findMount = ({ mounts }: ReachableMachine, target: string): Mount | undefined =>
  mounts.findLast((mount) => mount.target === target);

/**
 * Checks that a directory is mounted on one machine, has the required settings and is readable. If
 * `spec.managed` is set, the cluster must also manage the mount. Returns the first problem, or null
 * if there is none.
 */
function checkMountOnMachine(
  machine: ReachableMachine,
  spec: Spec,
  context: CheckContext,
): CheckResult | null {
  const point = { machine: machine.name, target: spec.target };
  const mount = findMount(machine, spec.target);
  if (mount === undefined) return failed(message('mount.missing', point));
  return (
    checkMountSettings(point, mount, spec, context) ??
    checkNfsMountIsReadable(machine, mount) ??
    (spec.managed === true ? checkMountedByCluster(point, context) : null)
  );
}

/**
 * Compares a mount's source, file system type and options with the values that the lesson requires.
 * Returns a failure for the first difference, or null if there is none.
 */
function checkMountSettings(
  point: MountPoint,
  mount: Mount,
  { source, type, options = [] }: Spec,
  context: CheckContext,
): CheckResult | null {
  const hostMap = buildHostMap(context);
  if (
    source !== undefined &&
    normalizeMountSource(mount.source, hostMap) !== normalizeMountSource(source, hostMap)
  ) {
    return failed(
      message('mount.wrong-source', { ...point, source: mount.source, wanted: source }),
    );
  }
  // The kernel includes the NFS version in the type.
  if (type !== undefined && mount.type !== type && !(type === 'nfs' && mount.type === 'nfs4')) {
    return failed(message('mount.wrong-type', { ...point, actual: mount.type, wanted: type }));
  }
  const missing = options.filter((option) => !mount.options.includes(option));
  if (missing.length === 0) return null;
  return failed(message('mount.options-missing', { ...point, missing, actual: mount.options }));
}

/**
 * Checks that an NFS mount is readable. While halab collects a machine's state, it calls statfs on
 * the mount. This function evaluates the result of that call.
 * @returns A failed or unknown result if the call failed or timed out.
 * Null if the call succeeded or was not requested, or if the mount is not NFS.
 */
function checkNfsMountIsReadable(
  machine: ReachableMachine,
  { type, source, target }: Mount,
): CheckResult | null {
  if (!isNfs(type)) return null;
  const mount = { machine: machine.name, target, source };
  const result = machine.commandOutputs[buildStatfsCommand(target)];
  if (result === undefined) return null;
  const { exitCode } = result;
  if (exitCode === 0) return null;
  if (exitCode === null) {
    return unknown(
      message('mount.server-timed-out', { ...mount, server: source.replace(/:.*$/, '') }),
    );
  }
  const output = result.output.trim().replaceAll(/\s*\n\s*/g, ' | ');
  return failed(message('mount.unreadable', { ...mount, output, exitCode }));
}

/**
 * Checks that a directory was mounted by the cluster rather than by hand. Either Heartbeat or a
 * managed Pacemaker Filesystem resource must control the mount. Returns null if so, or a check
 * result that describes the problem.
 */
function checkMountedByCluster(point: MountPoint, context: CheckContext): CheckResult | null {
  const { machine, target } = point;
  const heartbeatFailure = checkHeartbeatMount(target, machine, context);
  if (heartbeatFailure !== undefined) return heartbeatFailure;
  const notManaged = failed(message('mount.not-managed', point));
  const view = getClusterView(context);
  if (isCheckResult(view)) {
    const usesHeartbeat = getReachableMachines(context.state).some(
      ({ heartbeat }) => heartbeat !== null,
    );
    return usesHeartbeat ? notManaged : view;
  }
  const selector = { agent: 'ocf:heartbeat:Filesystem', with: { directory: target } };
  const resource = findResources(view, selector).find(({ id }) =>
    getActiveNodes(view.status, id).includes(machine),
  );
  if (resource === undefined) return notManaged;
  if (getInstances(view.status, resource.id).every(({ managed }) => managed)) return null;
  return failed(message('mount.resource-unmanaged', { id: resource.id, target }));
}
