import type { Machine } from '../../lab/state/machine.ts';
import { usageError } from '../../util/errors.ts';
import { formatSuggestion } from '../model/suggest.ts';
import type { ScenarioFile, ScenarioStep, ScenarioTrial } from './schema.ts';

/** The facts of a scenario from which its default plan derives. */
interface PlanInputs
  extends Pick<ScenarioFile, 'services' | 'data' | 'switchover' | 'fenceDevice'> {
  readonly machines: readonly Machine[];
  readonly clientMachine: string;
  /** Whether the client stores records, so that a stale copy of the data can be noticed. */
  readonly hasData: boolean;
  /** Every VRRP pair has two masters in a partition, which harms only a service that stores data. */
  readonly mayOverlap: boolean;
}

const inject = (fault: ScenarioStep['fault'], on: string, others: object = {}): ScenarioStep => ({
  fault,
  on,
  ...others,
});
const recover: ScenarioStep = { revert: 'all' };
const loseActive = inject('power-off', 'active');

const defineTrial = (id: string, title: string, ...steps: ScenarioStep[]): ScenarioTrial => ({
  id,
  title,
  steps,
});

const defineLinkTrial = (on: string, subject: string, link: string): ScenarioTrial =>
  defineTrial(`unplug-${on}-${link}`, `${subject} loses ${link}`, inject('unplug', on, { link }));

const allowStop = (step: ScenarioStep): ScenarioStep => ({ ...step, mayStop: true });

/** Derives the default trials. Single faults come first, so that a failing pair is minimal. */
export const deriveDefaultPlan = (inputs: PlanInputs): ScenarioTrial[] => [
  defineTrial('control', 'No fault'),
  ...listNodeTrials(inputs, 'active', 'The active node'),
  ...listNodeTrials(inputs, 'standby', 'A standby node'),
  ...listThirdNodeTrials(inputs),
  ...listExtraLinkTrials(inputs),
  ...listPartitions(inputs),
  ...inputs.services.flatMap(listServiceTrials),
  ...listDiskTrials(inputs),
  ...listServerTrials(inputs),
  ...listMaintenanceTrials(inputs),
  ...listPairs(inputs),
  ...listPowerFailures(inputs),
];

const listNodes = (machines: readonly Machine[]): Machine[] =>
  machines.filter(({ role }) => role === 'node');

/** Counts the links that every node has. Only these can be named for a role, which may move. */
const countCommonLinks = (machines: readonly Machine[]): number =>
  Math.min(...listNodes(machines).map(({ links }) => links.length));

function listNodeTrials({ machines }: PlanInputs, role: string, subject: string): ScenarioTrial[] {
  // With one link, the isolation covers the loss of that link.
  const links = listNodes(machines).find((node) => node.links.length > 1)?.links ?? [];
  return [
    defineTrial(`power-off-${role}`, `${subject} loses power`, inject('power-off', role)),
    defineTrial(`reboot-${role}`, `${subject} reboots`, inject('reboot', role)),
    defineTrial(`isolate-${role}`, `${subject} loses all links`, inject('unplug', role)),
    defineTrial(`pause-${role}`, `${subject} is paused`, inject('hang', role)),
    ...links
      .slice(0, countCommonLinks(machines))
      .map(({ device }) => defineLinkTrial(role, subject, device)),
  ];
}

const hasTwoStandbys = (machines: PlanInputs['machines']): boolean =>
  listNodes(machines).length > 2;

/** A cluster may depend on its last node, for example as its only synchronous standby. */
function listThirdNodeTrials({ machines }: PlanInputs): ScenarioTrial[] {
  if (!hasTwoStandbys(machines)) return [];
  const step = inject('power-off', 'last-standby');
  return [defineTrial('power-off-last-standby', 'Another standby node loses power', step)];
}

/** Covers the links that only some nodes have. A witness may lack the replication link. */
const listExtraLinkTrials = ({ machines }: PlanInputs): ScenarioTrial[] =>
  listNodes(machines).flatMap(({ name, links }) =>
    links
      .slice(countCommonLinks(machines))
      .map(({ device }) => defineLinkTrial(name, name, device)),
  );

/** Two nodes have only one partition. With BMCs, it is a race, which deserves a second run. */
function listPartitions({ machines, fenceDevice, mayOverlap }: PlanInputs): ScenarioTrial[] {
  const define = (id: string, title: string, role: string): ScenarioTrial => ({
    ...defineTrial(id, title, inject('partition', role)),
    mayOverlap,
  });
  const suffix = 'loses the other nodes, but not the client';
  const race = define('fence-race', 'The nodes lose contact, and may fence each other', 'standby');
  const active = define('partition-active', `The active node ${suffix}`, 'active');
  if (hasTwoStandbys(machines))
    return [active, define('partition-standby', `A standby node ${suffix}`, 'standby')];
  return fenceDevice.type === 'bmc' ? [active, race] : [active];
}

type Service = ScenarioFile['services'][number];

const signalService = (fault: ScenarioStep['fault'], on: string, { unit, process }: Service) =>
  inject(fault, on, unit ? { unit } : { process });

/** The first service has the same trial ids in every scenario, so that reports can be compared. */
function listServiceTrials(service: Service, index: number): ScenarioTrial[] {
  const { unit, process = '', on, port } = service;
  const name = unit ?? process;
  const id =
    index === 0
      ? 'service'
      : name
          .toLowerCase()
          .replaceAll(/[^a-z0-9]+/g, '-')
          .slice(0, 20);
  const define = (verb: 'kill' | 'stop' | 'freeze', done: string, role = 'active') =>
    defineTrial(
      role === 'active' ? `${verb}-${id}` : `${verb}-standby-${id}`,
      `${name} is ${done}${role === 'active' ? '' : ' on a standby node'}`,
      signalService(`${verb}-service`, role, service),
    );
  const block = inject('block-port', 'active', { port });
  return [
    define('kill', 'killed'),
    // systemd may restart a killed unit before the cluster notices, but not a stopped one.
    ...(unit ? [define('stop', 'stopped')] : []),
    define('freeze', 'frozen'),
    ...(on === 'nodes'
      ? [define('kill', 'killed', 'standby'), define('freeze', 'frozen', 'standby')]
      : []),
    ...(port
      ? [defineTrial(`block-port-${port}`, `Port ${port} of the active node is blocked`, block)]
      : []),
  ];
}

/** No failover can help if the nodes share one file system and that is full. */
function listDiskTrials({ data }: PlanInputs): ScenarioTrial[] {
  if (data === undefined) return [];
  const { path, shared } = data;
  const fill = (role: string) =>
    inject('fill-disk', role, { path, ...(shared && { mayStop: true }) });
  const standby = defineTrial(
    'fill-disk-standby',
    "A standby node's disk is full",
    fill('standby'),
  );
  const fail = inject('fail-disk', 'active', { path });
  return [
    defineTrial('fill-disk-active', "The active node's disk is full", fill('active')),
    ...(shared ? [] : [standby]),
    defineTrial('fail-disk-active', "The active node's disk returns errors", fail),
  ];
}

/** The nodes cannot replace a storage machine, so the service may stop without it. */
const listServerTrials = ({ machines, clientMachine }: PlanInputs): ScenarioTrial[] =>
  machines
    .filter(({ name, role }) => name !== clientMachine && role !== 'node' && role !== 'client')
    .map(({ name, role }) =>
      defineTrial(
        `power-off-${name}`,
        `${name} loses power`,
        inject('power-off', name, role === 'server' ? {} : { mayStop: true }),
      ),
    );

function listMaintenanceTrials({ machines, switchover }: PlanInputs): ScenarioTrial[] {
  const reboots = listNodes(machines).flatMap(({ name }) => [
    recover,
    inject('reboot', name, { seconds: 0 }),
  ]);
  const rolling = defineTrial('rolling-reboot', 'The nodes reboot in turn', ...reboots.slice(1));
  if (switchover === undefined) return [rolling];
  const move: ScenarioStep = { run: switchover, on: 'active', movesService: true };
  // If each move leaves a ban, the last one has nowhere to go.
  const moves = listNodes(machines).flatMap(() => [recover, move]);
  return [
    rolling,
    defineTrial('switchover-per-node', 'One switchover for each node', ...moves.slice(1)),
    defineTrial(
      'switchover-then-power-off',
      'After a switchover, the active node loses power',
      ...[move, recover, loseActive],
    ),
  ];
}

function listPairs({ services: [service], hasData, fenceDevice }: PlanInputs): ScenarioTrial[] {
  const kill = service && signalService('kill-service', 'active', service);
  const staleStandby = defineTrial(
    'stale-standby',
    'Replication fails, then the node that was active loses power',
    inject('block-replication', 'active'),
    allowStop(inject('power-off', 'first-active')),
  );
  const deadBmc = defineTrial(
    'power-off-with-bmc',
    'The active node and its BMC lose power',
    inject('fail-bmc', 'active', { seconds: 0 }),
    loseActive,
  );
  return [
    ...(fenceDevice.type === 'bmc' && fenceDevice.sharesPower ? [deadBmc] : []),
    defineTrial(
      'power-off-twice',
      'The active node loses power twice, with a recovery in between',
      ...[loseActive, recover, loseActive],
    ),
    ...(kill
      ? [defineTrial('kill-service-twice', 'The service is killed twice', kill, recover, kill)]
      : []),
    defineTrial(
      'rebooted-standby',
      'A standby node reboots, then the active node loses power',
      ...[inject('reboot', 'standby', { seconds: 0 }), recover, loseActive],
    ),
    ...(hasData ? [staleStandby] : []),
  ];
}

function listPowerFailures({ machines, hasData }: PlanInputs): ScenarioTrial[] {
  const loseAll = allowStop(inject('power-off', 'nodes', { seconds: 0 }));
  const steps = [loseAll, { revert: 'standbys' }];
  const defineWithLag = (role: string, subject: string): ScenarioTrial =>
    defineTrial(
      `power-failure-stale-${role}`,
      `${subject} lags, all nodes lose power, and the active node returns last`,
      inject('block-replication', role),
      ...steps,
    );
  const oneByOne = defineTrial(
    'power-off-in-turn',
    'The nodes lose power one after another, and the first one returns alone',
    loseActive,
    ...(hasTwoStandbys(machines) ? [allowStop({ ...loseActive, seconds: 25 })] : []),
    loseAll,
    { revert: 'first-active' },
  );
  return [
    defineTrial(
      'power-failure',
      'All nodes lose power, and the active node returns last',
      ...steps,
    ),
    ...(hasData ? [oneByOne, defineWithLag('standby', 'A standby node')] : []),
    // If the cluster cannot tell which copy is newer, the order of the nodes decides.
    ...(hasData && hasTwoStandbys(machines)
      ? [defineWithLag('last-standby', 'Another standby node')]
      : []),
  ];
}

/** The trials that `--quick` chooses from. Those that reveal the most published mistakes are first. */
const QUICK_TRIALS = [
  ...['partition-active', 'freeze-service', 'power-off-with-bmc', 'switchover-then-power-off'],
  ...['power-off-in-turn', 'isolate-active', 'power-off-twice', 'rolling-reboot', 'stale-standby'],
  ...['pause-active', 'power-failure'],
];
const QUICK_COUNT = 6;

/** Returns whether a trial's id matches a pattern, in which "*" stands for any text. */
export const matchesTrial = (pattern: string, id: string): boolean =>
  /^[a-z0-9*-]+$/.test(pattern) && new RegExp(`^${pattern.replaceAll(/\*+/g, '.*')}$`).test(id);

/** The part of a plan that a user asks for. */
export interface TrialSelection {
  /** Trial ids, in which "*" stands for any text. An empty list selects all trials. */
  readonly trial: readonly string[];
  /** Limits the selection to a few trials of the default plan. */
  readonly quick?: boolean | undefined;
  /** One of `count` parts of the selected trials. `index` starts at 1. */
  readonly shard?: { readonly index: number; readonly count: number } | undefined;
}

/**
 * Selects trials, and keeps their order.
 * @throws HalabError (exit 2) if an id matches no trial, or the shard is empty.
 */
export function selectTrials(
  plan: readonly ScenarioTrial[],
  { trial: patterns, quick, shard = { index: 1, count: 1 } }: TrialSelection,
): ScenarioTrial[] {
  const ids = plan.map(({ id }) => id);
  const unknown = patterns.find((pattern) => !ids.some((id) => matchesTrial(pattern, id)));
  if (unknown !== undefined)
    throw usageError(
      `The scenario has no trial "${unknown}"${formatSuggestion(unknown, ids) || '.'}`,
      `Choose from: ${ids.join(', ')}.`,
    );
  const quickIds = QUICK_TRIALS.filter((id) => ids.includes(id)).slice(0, QUICK_COUNT);
  // Without the default plan, `--quick` selects the first trials.
  const wanted = quick ? (quickIds.length > 0 ? quickIds : ids.slice(0, QUICK_COUNT)) : patterns;
  const named = plan.filter(
    ({ id }) => wanted.length === 0 || wanted.some((pattern) => matchesTrial(pattern, id)),
  );
  if (shard.index > named.length)
    throw usageError(
      `Shard ${shard.index} has no trials.`,
      `Use a shard count of at most ${named.length}.`,
    );
  return named.filter((_, index) => index % shard.count === shard.index - 1);
}
