import * as z from 'zod';
import type { GuestCommand } from '../cluster/collect.ts';
import {
  listMissingEvidence,
  type MissingEvidence,
  trackMissingEvidence,
} from '../cluster/missing-evidence.ts';
import type { ClusterState } from '../cluster/state.ts';
import type { Machine } from '../lab/state/machine.ts';
import { absentCheck } from './absent.ts';
import { addressCheck } from './address.ts';
import { authkeysCheck } from './authkeys.ts';
import type { CheckKind } from './check.ts';
import { colocatedCheck } from './colocated.ts';
import { commandCheck } from './command.ts';
import { corosyncConfCheck } from './corosync-conf.ts';
import { drbdCheck } from './drbd.ts';
import { explainEarlyRejoin } from './early-rejoin.ts';
import { exportedCheck } from './exported.ts';
import { failoverCheck } from './failover/index.ts';
import { fencingCheck } from './fencing.ts';
import { haCfCheck } from './ha-cf.ts';
import { haproxyCheck } from './haproxy.ts';
import { haresourcesCheck } from './haresources.ts';
import { heartbeatMembersCheck } from './heartbeat-members.ts';
import { hostsCheck } from './hosts.ts';
import { httpCheck } from './http.ts';
import { machineCountSchema } from './machine-selector.ts';
import { managedCheck } from './managed.ts';
import { membershipCheck } from './membership.ts';
import { mountCheck } from './mount.ts';
import { noLeftoversCheck } from './no-leftovers.ts';
import { nodeAttributeCheck } from './node-attribute.ts';
import { onlineCheck } from './online.ts';
import { operationCheck } from './operation.ts';
import { orderedCheck } from './ordered.ts';
import { placementCheck } from './placement.ts';
import { promotedCheck } from './promoted.ts';
import { propertyCheck } from './property.ts';
import { quorumCheck } from './quorum.ts';
import { resourceCheck } from './resource.ts';
import { resourceDefaultCheck } from './resource-default.ts';
import { standbyCheck } from './standby.ts';
import { unitCheck } from './unit.ts';
import { addRetryAdvice, reportUnreadable } from './unknown.ts';
import type { Verdict } from './verdict.ts';
import { vrrpCheck } from './vrrp.ts';
import { watchdogCheck } from './watchdog.ts';

export { activeNodeSchema, findActiveNode } from './active-node.ts';
export { selectorSchema } from './selector.ts';

/** Every kind of check, by its key in lesson.yaml. */
const kinds = {
  hosts: hostsCheck,
  address: addressCheck,
  unit: unitCheck,
  'corosync-conf': corosyncConfCheck,
  membership: membershipCheck,
  online: onlineCheck,
  standby: standbyCheck,
  property: propertyCheck,
  'resource-default': resourceDefaultCheck,
  resource: resourceCheck,
  promoted: promotedCheck,
  absent: absentCheck,
  colocated: colocatedCheck,
  ordered: orderedCheck,
  managed: managedCheck,
  operation: operationCheck,
  quorum: quorumCheck,
  fencing: fencingCheck,
  failover: failoverCheck,
  watchdog: watchdogCheck,
  drbd: drbdCheck,
  mount: mountCheck,
  exported: exportedCheck,
  command: commandCheck,
  'no-leftovers': noLeftoversCheck,
  'ha-cf': haCfCheck,
  authkeys: authkeysCheck,
  'heartbeat-members': heartbeatMembersCheck,
  haresources: haresourcesCheck,
  placement: placementCheck,
  'node-attribute': nodeAttributeCheck,
  http: httpCheck,
  vrrp: vrrpCheck,
  haproxy: haproxyCheck,
} satisfies Record<string, CheckKind<never>>;

export type KindName = keyof typeof kinds;
export const kindNames = Object.keys(kinds) as KindName[];

const optionalKindSchemas = Object.fromEntries(
  kindNames.map((name) => [name, kinds[name].schema.optional()]),
) as {
  [Name in KindName]: z.ZodOptional<(typeof kinds)[Name]['schema']>;
};

/** One check in lesson.yaml. With `machines: N`, it only applies to labs with at least N VMs. */
export const checkSchema = z
  .strictObject({
    ...optionalKindSchemas,
    machines: machineCountSchema.optional(),
    /** In a drill, the answer to "Is data lost?" if this check passes. */
    proves: z.enum(['data-kept', 'data-lost']).optional(),
  })
  .refine(
    (check) => kindNames.filter((name) => check[name] !== undefined).length === 1,
    `a check must have exactly one of these keys: ${kindNames.join(', ')}`,
  );

export type CheckSpec = z.infer<typeof checkSchema>;

/**
 * Returns the kind of a check, which is its key in lesson.yaml, such as "address" or "mount". The
 * schema guarantees that a check has exactly one such key.
 */
export function getCheckKind(check: CheckSpec): KindName {
  const name = kindNames.find((candidate) => check[candidate] !== undefined);
  if (name === undefined)
    throw new Error(
      'Internal error: halab cannot evaluate a check, because the check has no key that names its kind, such as "address" or "mount".',
    );
  return name;
}

/**
 * Looks up the code that implements a check from lesson.yaml. Returns that implementation (`kind`)
 * and the check's settings from the file (`spec`).
 */
function resolveCheck(check: CheckSpec): { kind: CheckKind<unknown>; spec: unknown } {
  const name = getCheckKind(check);
  return { kind: kinds[name] as CheckKind<unknown>, spec: check[name] };
}

/**
 * Returns the shell commands whose output the given checks need. halab runs these commands on the
 * VMs when it collects the cluster state.
 */
export const getRequiredCommands = (
  checks: readonly CheckSpec[],
  machines: readonly Machine[],
): GuestCommand[] =>
  checks.map(resolveCheck).flatMap(({ kind, spec }) => kind.getCommands?.(spec, machines) ?? []);

/** Returns true if a check takes seconds, so that it runs only after the other checks pass. */
export const isExpensiveCheck = (check: CheckSpec): boolean =>
  resolveCheck(check).kind.getFollowUpCommands !== undefined;

/** Returns the shell commands that expensive checks need for a cluster in the given state. */
export const getFollowUpCommands = (
  checks: readonly CheckSpec[],
  state: ClusterState,
  machines: readonly Machine[],
): GuestCommand[] =>
  checks
    .map(resolveCheck)
    .flatMap(({ kind, spec }) => kind.getFollowUpCommands?.(spec, { state, machines }) ?? []);

/**
 * Returns true if any of the checks needs the list of Corosync members. That list is slow to read,
 * so halab only reads it on request.
 */
export const needsMembership = (checks: readonly CheckSpec[]): boolean =>
  checks.some((check) => resolveCheck(check).kind.needsMembership);

/** Returns true if any check reads the fencing history, which is only collected on request. */
export const needsFencingHistory = (checks: readonly CheckSpec[]): boolean =>
  checks.some((check) => resolveCheck(check).kind.needsFencingHistory);

/**
 * Returns the machines whose state must be collected to evaluate the checks. The cluster nodes are
 * always included, because their state shows whether the cluster is idle.
 */
export function getRelevantMachines(
  checks: readonly CheckSpec[],
  machines: readonly Machine[],
): Machine[] {
  const names = checks
    .map(resolveCheck)
    .flatMap(({ kind, spec }) => kind.getMachines?.(spec, machines) ?? []);
  return machines.filter(({ name, role }) => role === 'node' || names.includes(name));
}

/**
 * Evaluates one lesson check against a snapshot of the cluster state, without contacting any
 * machine. The verdict says whether the check passed, and why. It is unknown if the check has read
 * a part of the state that the poll did not get in time.
 */
export function evaluateCheck(
  check: CheckSpec,
  state: ClusterState,
  machines: readonly Machine[],
): Verdict {
  const { kind, spec } = resolveCheck(check);
  const missingReads = new Set<MissingEvidence>();
  const trackedState = kind.handlesMissingEvidence
    ? state
    : trackMissingEvidence(state, (missing) => missingReads.add(missing));
  const incompleteMachines = Object.values(state.machines)
    .flatMap(listMissingEvidence)
    .map(({ machine }) => machine);
  const checkResult = kind.evaluate(spec, { state: trackedState, machines, incompleteMachines });
  const missing = [...missingReads].find(({ machine }) =>
    getRelevantMachines([check], machines).some(({ name }) => name === machine),
  );
  // A check that has noticed the timeout of its own command explains it best.
  const isExplained =
    checkResult.status === 'unknown' &&
    missing?.part === 'command' &&
    (checkResult.data.machine ?? checkResult.data.node) === missing.machine;
  const result = missing === undefined || isExplained ? checkResult : reportUnreadable(missing);
  const explained = explainEarlyRejoin(addRetryAdvice(result), state);
  return { ...explained, expected: kind.describe(spec, machines) };
}
