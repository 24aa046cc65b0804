import * as z from 'zod';
import type { Question } from '../../cluster/collect.ts';
import type { ClusterState } from '../../cluster/state.ts';
import type { Machine } from '../../lab/machine.ts';
import { judgeAbsent } from './absent.ts';
import { addressSchema, judgeAddress } from './address.ts';
import { answerSchema, judgeAnswer, questionOf } from './answer.ts';
import { authkeysSchema, judgeAuthkeys } from './authkeys.ts';
import { colocatedSchema, judgeColocated } from './colocated.ts';
import { corosyncConfSchema, judgeCorosyncConf } from './corosync-conf.ts';
import { drbdSchema, judgeDrbd } from './drbd.ts';
import { exportedSchema, judgeExported } from './exported.ts';
import { fencingSchema, judgeFencing } from './fencing.ts';
import { haCfSchema, judgeHaCf } from './ha-cf.ts';
import { haresourcesSchema, judgeHaresources } from './haresources.ts';
import { hostsSchema, judgeHosts } from './hosts.ts';
import { judgeManaged, managedSchema } from './managed.ts';
import { judgeMembership, membershipSchema } from './membership.ts';
import { judgeMount, mountSchema, questionOfMount } from './mount.ts';
import { judgeNoLeftovers } from './no-leftovers.ts';
import { judgeOnline, onlineSchema } from './online.ts';
import { judgeOperation, operationSchema } from './operation.ts';
import { judgeOrdered, orderedSchema } from './ordered.ts';
import { judgePair, pairSchema } from './pair.ts';
import { ipSchema } from './places.ts';
import { judgePromoted, promotedSchema } from './promoted.ts';
import { judgeProperty, propertySchema } from './property.ts';
import { judgeQuorum, questionOfQuorum, quorumSchema } from './quorum.ts';
import { judgeResource, resourceSchema } from './resource.ts';
import { judgeResourceDefault, resourceDefaultSchema } from './resource-default.ts';
import {
  activeNodes,
  clusterView,
  namesOf,
  nodeNames,
  reachable,
  type Scene,
  searchedFor,
} from './select.ts';
import { describeSelector, matching, type Selector, selectorSchema } from './selector.ts';
import { judgeStandby, standbySchema } from './standby.ts';
import { judgeUnit, unitSchema } from './unit.ts';
import type { Verdict } from './verdict.ts';
import { judgeWatchdog, questionOfWatchdog, watchdogSchema } from './watchdog.ts';

/** A kind of check: what a lesson may write, how it is judged, and what it needs to know. */
interface Kind<Schema extends z.ZodType> extends Needs<z.infer<Schema>> {
  readonly schema: Schema;
  readonly judge: (expected: z.infer<Schema>, scene: Scene) => Verdict;
}

interface Needs<Expected> {
  /** The machines by whose state it is decided. */
  readonly about: (expected: Expected, machines: readonly Machine[]) => readonly string[];
  /** What must be asked of the machines, beyond what every observation tells. */
  readonly asks: (expected: Expected, machines: readonly Machine[]) => readonly Question[];
  /** Whether it looks at who is in Corosync's ring, which is dear to ask. */
  readonly ring: boolean;
  /** Whether it looks at what was fenced, which takes a program more. */
  readonly fencing: boolean;
}

interface AnyKind extends Needs<never> {
  readonly schema: z.ZodType;
  readonly judge: (expected: never, scene: Scene) => Verdict;
}

const kind = <Schema extends z.ZodType>(
  schema: Schema,
  judge: Kind<Schema>['judge'],
  needs: Partial<Needs<z.infer<Schema>>> = {},
): Kind<Schema> => ({
  schema,
  judge,
  about: (_, machines) => nodeNames(machines),
  asks: () => [],
  ring: false,
  fencing: false,
  ...needs,
});

const where = (
  { on }: { readonly on: string | readonly string[] },
  machines: readonly Machine[],
): readonly string[] => searchedFor(on, machines);

/** An address must be on no other machine besides. */
const everywhere = (_: unknown, machines: readonly Machine[]): readonly string[] =>
  namesOf('all', machines);

/** Every kind of check, by the name that lessons use. */
const kinds = {
  hosts: kind(hostsSchema, judgeHosts, { about: where }),
  address: kind(addressSchema, judgeAddress, { about: everywhere }),
  unit: kind(unitSchema, judgeUnit, { about: where }),
  'corosync-conf': kind(corosyncConfSchema, judgeCorosyncConf),
  membership: kind(membershipSchema, judgeMembership, { ring: true }),
  online: kind(onlineSchema, judgeOnline),
  standby: kind(standbySchema, judgeStandby),
  property: kind(propertySchema, judgeProperty),
  'resource-default': kind(resourceDefaultSchema, judgeResourceDefault),
  resource: kind(resourceSchema, judgeResource),
  promoted: kind(promotedSchema, judgePromoted),
  absent: kind(selectorSchema, judgeAbsent),
  colocated: kind(colocatedSchema, judgeColocated),
  ordered: kind(orderedSchema, judgeOrdered),
  managed: kind(managedSchema, judgeManaged),
  operation: kind(operationSchema, judgeOperation),
  quorum: kind(quorumSchema, judgeQuorum, {
    about: ({ witness }, machines) => [...nodeNames(machines), witness],
    asks: questionOfQuorum,
    ring: true,
  }),
  fencing: kind(fencingSchema, judgeFencing, { fencing: true }),
  watchdog: kind(watchdogSchema, judgeWatchdog, { asks: questionOfWatchdog }),
  drbd: kind(drbdSchema, judgeDrbd),
  mount: kind(mountSchema, judgeMount, { about: where, asks: questionOfMount }),
  exported: kind(exportedSchema, judgeExported, { about: where }),
  answer: kind(answerSchema, judgeAnswer, { about: where, asks: questionOf }),
  'no-leftovers': kind(selectorSchema, judgeNoLeftovers),
  'ha-cf': kind(haCfSchema, judgeHaCf),
  authkeys: kind(authkeysSchema, judgeAuthkeys),
  pair: kind(pairSchema, judgePair),
  haresources: kind(haresourcesSchema, judgeHaresources),
} satisfies Record<string, AnyKind>;

export type KindName = keyof typeof kinds;
export const kindNames = Object.keys(kinds) as KindName[];

/** A check's expectation by its kind's name; `machines: 3` beside it: only in a lab of three. */
const shape = Object.fromEntries(
  kindNames.map((name) => [name, kinds[name].schema.optional()]),
) as {
  [Name in KindName]: z.ZodOptional<(typeof kinds)[Name]['schema']>;
};

export const checkSchema = z
  .strictObject({ ...shape, machines: z.literal([2, 3]).optional() })
  .refine(
    (check) => kindNames.filter((name) => check[name] !== undefined).length === 1,
    `a check is exactly one of ${kindNames.join(', ')}`,
  );

export type CheckSpec = z.infer<typeof checkSchema>;

/** The kind of a check. */
export function kindOf(spec: CheckSpec): KindName {
  const name = kindNames.find((candidate) => spec[candidate] !== undefined);
  if (name === undefined) throw new Error('a check without a kind');
  return name;
}

/** A check's kind, and what is expected of that. */
function partsOf(check: CheckSpec): { kind: Kind<z.ZodType>; expected: unknown } {
  const name = kindOf(check);
  return { kind: kinds[name] as Kind<z.ZodType>, expected: check[name] };
}

/** What must be asked of the machines for these checks to be judged, beyond what every observation tells. */
export const questionsOf = (
  checks: readonly CheckSpec[],
  machines: readonly Machine[],
): Question[] =>
  checks.map(partsOf).flatMap(({ kind: { asks }, expected }) => asks(expected, machines));

/** Whether any of these checks looks at who is in Corosync's ring. */
export const lookAtRing = (checks: readonly CheckSpec[]): boolean =>
  checks.some((check) => partsOf(check).kind.ring);

/** Whether any of these checks looks at what was fenced. */
export const lookAtFencing = (checks: readonly CheckSpec[]): boolean =>
  checks.some((check) => partsOf(check).kind.fencing);

/** The machines by whose state these checks are decided. The nodes are always among them: they tell whether the cluster is at rest. */
export const machinesAbout = (
  checks: readonly CheckSpec[],
  machines: readonly Machine[],
): Machine[] => {
  const names = checks
    .map(partsOf)
    .flatMap(({ kind: { about }, expected }) => about(expected, machines));
  return machines.filter(({ name, role }) => role === 'node' || names.includes(name));
};

/** Judges one check against a state. Pure: the same state gives the same verdict. */
export function judge(spec: CheckSpec, state: ClusterState, machines: readonly Machine[]): Verdict {
  const { kind: found, expected } = partsOf(spec);
  return found.judge(expected, { state, machines });
}

/** What makes a node "the active one": the resource that runs on it, or the address that it has. */
export const activeSchema = z.union([selectorSchema, z.strictObject({ address: ipSchema })]);

/** The node on which the one resource of that kind runs, or that has the address; or why there is none to name, in a sentence. */
export function findActiveNode(
  mark: z.infer<typeof activeSchema>,
  state: ClusterState,
  machines: readonly Machine[],
): { readonly node: string } | { readonly node: null; readonly why: string } {
  const nodes =
    'address' in mark ? havingAddress(mark.address, state) : runnersOf(mark, state, machines);
  if (typeof nodes === 'string') return { node: null, why: nodes };
  const what = 'address' in mark ? `has ${mark.address}` : `runs ${describeSelector(mark)}`;
  const [node, ...others] = nodes;
  if (node === undefined) return { node: null, why: `No node ${what}.` };
  if (others.length === 0) return { node };
  return { node: null, why: `More than one node ${what}: ${nodes.join(', ')}.` };
}

const havingAddress = (address: string, state: ClusterState): string[] =>
  reachable(state)
    .filter(({ addresses }) => addresses.some(({ ip }) => ip === address))
    .map(({ name }) => name);

/** The nodes on which a resource of that kind is active, or why that is not known. */
function runnersOf(
  selector: Selector,
  state: ClusterState,
  machines: readonly Machine[],
): string[] | string {
  const view = clusterView({ state, machines });
  if (typeof view === 'string') return view;
  return [...new Set(matching(view, selector).flatMap(({ id }) => activeNodes(view.status, id)))];
}

export { selectorSchema };
