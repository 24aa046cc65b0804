import { addressesOf, holdersOf } from '../../cluster/stacks/heartbeat/pair.ts';
import type { ResourceGroup } from '../../cluster/stacks/heartbeat/state.ts';
import type {
  Fencing,
  PacemakerStatus,
  RunningResource,
} from '../../cluster/stacks/pacemaker/state.ts';
import type { ClusterState, ReachableMachine } from '../../cluster/state.ts';
import { isUnitOf } from '../agents/index.ts';
import type { Foreseen, Parameters } from './kind.ts';

/** A fault that has hit, and the cluster before it and now. */
export interface Aftermath {
  readonly machine: string;
  readonly parameters: Parameters;
  readonly before: ClusterState;
  readonly now: ClusterState;
  /** Since it has hit. */
  readonly seconds: number;
}

/** cameTrue null: there was nothing that it could have come true of. */
export interface ForeseenOutcome {
  readonly cameTrue: boolean | null;
  readonly sentence: string;
}

/** Seconds for which nothing may be lost: a few of Corosync's token timeouts, under emulation too. */
const calm = 30;

/** Seconds before which nobody may have noticed that a daemon is gone: what looks whole then proves nothing. */
const noticing = 10;

/**
 * Whether what a fault announced has come true. Pure.
 * @returns null while that is open. Where it announces several things, one is enough.
 */
export function judgeForeseen(
  foreseen: readonly Foreseen[],
  aftermath: Aftermath,
): ForeseenOutcome | null {
  const outcomes = foreseen.map((one) => judges[one](aftermath));
  return outcomes.find((outcome) => outcome !== null) ?? null;
}

/** What is seen when nothing of it has come true in time: who runs what the machine ran. */
export function whatIsSeen({ machine, before, now }: Aftermath): string {
  const view = viewFrom(now, machine) ?? viewOf(now, machine);
  if (view === null) return 'No node tells how the cluster is.';
  const states = wanted(before, machine).map(({ id, role }) => {
    const on = view.resources
      .filter((one) => one.id === id && one.active)
      .flatMap((one) => one.nodes);
    const word = role === 'Promoted' ? 'is active' : 'runs';
    return on.length === 0 ? `${id} ${word} nowhere` : `${id} ${word} on ${listed(on)}`;
  });
  const members = view.nodes.filter(({ online }) => online).map(({ name }) => name);
  return `Online are ${listed(members)}. ${states.length === 0 ? '' : `${listed(states)}.`}`.trim();
}

/** Who was fenced since the fault hit, in sentences behind what is said of it; "" when nobody was, or no node tells. */
export const whoWasFenced = (aftermath: Aftermath): string =>
  fencedSince(aftermath)
    .map(({ target, by }) => ` ${target} was fenced by ${by ?? 'an unknown node'}.`)
    .join('');

/**
 * The nodes that were fenced since the fault hit, as any node remembers: one that was fenced itself knows nothing yet. None when
 * nobody told what was fenced before: all of that would count as new.
 */
function fencedSince({ before, now }: Pick<Aftermath, 'before' | 'now'>): Fencing[] {
  const told = Object.keys(before.machines).some(
    (name) => (viewOf(before, name)?.fencings ?? null) !== null,
  );
  if (!told) return [];
  const known = fencingsIn(before);
  return [...fencingsIn(now)].filter(([key]) => !known.has(key)).map(([, fencing]) => fencing);
}

const fencingsIn = (state: ClusterState): Map<string, Fencing> =>
  new Map(
    Object.keys(state.machines)
      .flatMap((name) => viewOf(state, name)?.fencings ?? [])
      .filter(({ status, action }) => status === 'success' && action !== 'on')
      .map((fencing) => [`${fencing.target} ${fencing.at}`, fencing]),
  );

const judges: Readonly<Record<Foreseen, (aftermath: Aftermath) => ForeseenOutcome | null>> = {
  moved({ machine, before, now, seconds }) {
    const groups = groupsOn(before, machine);
    if (groups.length > 0) return takenOver(groups, { machine, now, seconds });
    const ran = wanted(before, machine);
    if (ran.length === 0) return nothing(`No resource ran on ${machine}, so nothing had to move.`);
    const others = viewFrom(before, machine)?.nodes.some(
      ({ name, online, standby }) => name !== machine && online && !standby,
    );
    if (others !== true)
      return nothing(`No other node was there to take over what ${machine} ran.`);
    const view = viewFrom(now, machine);
    if (view === null) return null;
    const takers = ran.map(({ id, role }) => elsewhere(view, id, role, machine));
    if (takers.some((node) => node === null)) return null;
    return came(
      `${listed([...new Set(takers.filter((node) => node !== null))])} took over what ${machine} ran (${listed(ran.map(({ id }) => id))}) within ${Math.round(seconds)} s.`,
    );
  },
  outlived({ machine, before, now, seconds }) {
    const others = fencedSince({ before, now }).filter(({ target }) => target !== machine);
    if (others.length === 0 || viewOf(now, machine) === null) return null;
    return came(`${machine} goes on alone, within ${Math.round(seconds)} s.`);
  },
  rejoined({ machine, before, now, seconds }) {
    const earlier = viewOf(before, machine);
    if (earlier === null) return nothing(`No cluster ran on ${machine}.`);
    if (seconds < noticing) return null;
    const views = [viewOf(now, machine), viewFrom(now, machine)];
    const isIn = (view: PacemakerStatus | null): boolean =>
      view?.nodes.some(
        ({ name, online, pending, unclean }) => name === machine && online && !pending && !unclean,
      ) === true && lost(before, view).length === 0;
    if (!views.every(isIn) || viewOf(now, machine)?.dcState === 'S_STARTING') return null;
    return came(
      `${machine} was in the cluster with all that ran there again within ${Math.round(seconds)} s.`,
    );
  },
  noticed({ machine, parameters: { unit = '' }, before, now, seconds }) {
    const resource = viewOf(before, machine)?.resources.find(({ agent }) => isUnitOf(agent, unit));
    if (resource === undefined)
      return nothing(`The cluster does not manage ${unit}, so nobody misses it.`);
    const view = viewOf(now, machine) ?? viewFrom(now, machine);
    if (
      view === null ||
      failuresOf(view, resource.id) <= failuresOf(viewOf(before, machine), resource.id)
    )
      return null;
    const [running] = view.resources.filter(
      ({ id, active, pending, failed }) =>
        id === resource.id && active && pending === null && !failed,
    );
    if (running === undefined) return null;
    return came(
      `A monitor missed ${resource.id}, and it runs again on ${listed(running.nodes)}, within ${Math.round(seconds)} s.`,
    );
  },
  unharmed({ machine, before, now, seconds }) {
    const earlier = viewOf(before, machine) ?? viewFrom(before, machine);
    if (earlier === null) return nothing('No cluster ran, so none could be harmed.');
    const view = viewFrom(now, machine) ?? viewOf(now, machine);
    if (view === null) return null;
    const gone = earlier.nodes
      .filter(({ online }) => online)
      .filter(({ name }) => view.nodes.find((node) => node.name === name)?.online !== true)
      .map(({ name }) => name);
    const stopped = lost(before, view);
    if (gone.length > 0 || stopped.length > 0)
      return {
        cameTrue: false,
        sentence: `After ${Math.round(seconds)} s the cluster had lost ${listed([...gone, ...stopped])}.`,
      };
    return seconds < calm
      ? null
      : came(`For ${Math.round(seconds)} s no node and no resource was lost.`);
  },
  diskless({ machine, before, now, seconds }) {
    if (disksOf(before, machine).length === 0) return nothing(`${machine} has no DRBD.`);
    const view = viewOf(now, machine) ?? viewFrom(now, machine);
    const disks = disksOf(now, machine);
    if (disks.length === 0 || disks.some((disk) => disk !== 'Diskless')) return null;
    if (viewOf(before, machine) !== null && (view === null || lost(before, view).length > 0))
      return null;
    return came(`${machine} was diskless, and all that ran runs, within ${Math.round(seconds)} s.`);
  },
};

const came = (sentence: string): ForeseenOutcome => ({ cameTrue: true, sentence });
const nothing = (sentence: string): ForeseenOutcome => ({ cameTrue: null, sentence });

/** The groups of resources that Heartbeat has on a machine. */
export function groupsOn({ machines }: ClusterState, name: string): readonly ResourceGroup[] {
  const machine = machines[name];
  if (machine?.reachable !== true) return [];
  const groups = machine.heartbeat?.haresources?.groups ?? [];
  return groups.filter((group) => holdersOf(group, [machine]).length > 0);
}

/** Whether other machines have those groups by now, with the addresses up. */
function takenOver(
  groups: readonly ResourceGroup[],
  { machine, now, seconds }: Pick<Aftermath, 'machine' | 'now' | 'seconds'>,
): ForeseenOutcome | null {
  const others = Object.values(now.machines).filter(
    (one): one is ReachableMachine => one.reachable && one.name !== machine,
  );
  const takers = groups.map((group) =>
    holdersOf(group, others).find(({ addresses }) =>
      addressesOf(group).every((wanted) => addresses.some(({ ip }) => ip === wanted)),
    ),
  );
  if (takers.includes(undefined)) return null;
  const names = [...new Set(takers.map((taker) => taker?.name ?? ''))];
  const what = groups.flatMap(({ resources }) =>
    resources.map(({ script, args }) => [script, ...args].join('::')),
  );
  return came(
    `${listed(names)} took over what ${machine} ran (${listed(what)}) within ${Math.round(seconds)} s.`,
  );
}

/** How a machine sees the cluster; null: it does not. */
function viewOf({ machines }: ClusterState, name: string): PacemakerStatus | null {
  const machine = machines[name];
  return machine?.reachable === true ? machine.pacemaker : null;
}

/** How another machine sees the cluster; null: none does. */
function viewFrom(state: ClusterState, except: string): PacemakerStatus | null {
  const names = Object.keys(state.machines).filter((name) => name !== except);
  return names.map((name) => viewOf(state, name)).find((view) => view !== null) ?? null;
}

/** What another node should run when a machine is lost: its resources, of clones the promoted instance alone. */
const wanted = (before: ClusterState, machine: string): readonly RunningResource[] =>
  (viewOf(before, machine) ?? viewFrom(before, machine))?.resources.filter(
    ({ active, role, nodes, parents }) =>
      active &&
      nodes.includes(machine) &&
      (role === 'Promoted' || !parents.some(({ kind }) => kind === 'clone')),
  ) ?? [];

/** The node other than a machine on which a resource has a role and is at rest; null: none. */
const elsewhere = (
  { resources }: PacemakerStatus,
  wanted: string,
  had: string,
  machine: string,
): string | null =>
  resources
    .filter(
      ({ id, active, role, pending, failed }) =>
        id === wanted && active && role === had && pending === null && !failed,
    )
    .flatMap(({ nodes }) => nodes)
    .find((name) => name !== machine) ?? null;

/** The resources that ran and, by a view, run nowhere or have failed. */
function lost(before: ClusterState, view: PacemakerStatus): string[] {
  const ran = Object.keys(before.machines).flatMap((name) => wanted(before, name));
  return [...new Set(ran.map(({ id }) => id))].filter(
    (id) => !view.resources.some((one) => one.id === id && one.active && !one.failed),
  );
}

const failuresOf = (view: PacemakerStatus | null, resource: string): number =>
  view?.failCounts
    .filter((one) => one.resource === resource)
    .reduce((sum, { count }) => sum + count, 0) ?? 0;

const disksOf = ({ machines }: ClusterState, name: string): string[] => {
  const machine = machines[name];
  return machine?.reachable === true
    ? machine.drbd.flatMap(({ volumes }) => volumes.map(({ disk }) => disk))
    : [];
};

const listed = (words: readonly string[]): string =>
  words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
