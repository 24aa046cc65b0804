import type { Machine } from '../../lab/state/machine.ts';
import { usageError } from '../../util/errors.ts';
import { formatSuggestion } from '../model/suggest.ts';
import type { ScenarioFile, ScenarioStep, ScenarioTrial } from './schema.ts';

/** The facts of a scenario from which its default plan derives. */
interface PlanInputs {
  readonly machines: readonly Machine[];
  readonly clientMachine: string;
  readonly service: ScenarioFile['service'];
  /** Whether the client stores records, so that a stale copy of the data can be noticed. */
  readonly hasData: boolean;
}

/** Long enough for DRBD to give up on its peer (ping-int, drbd.conf(5)) and to write alone. */
const LAG_SECONDS = 25;

const inject = (fault: ScenarioStep['fault'], on: string, others: object = {}): ScenarioStep => ({
  fault,
  on,
  ...others,
});
const recover: ScenarioStep = { revert: 'all' };
const loseActive = inject('power-off', 'active');

/** Defines a trial throughout which the service must keep working. */
const defineTrial = (id: string, title: string, ...steps: ScenarioStep[]): ScenarioTrial => ({
  id,
  title,
  mayStop: false,
  steps,
});

const defineLinkTrial = (on: string, subject: string, link: string): ScenarioTrial =>
  defineTrial(`unplug-${on}-${link}`, `${subject} loses ${link}`, inject('unplug', on, { link }));

const allowStop = (trial: ScenarioTrial): ScenarioTrial => ({ ...trial, mayStop: true });

/** Derives the default trials. Single faults come first, so that a failing pair is minimal. */
export const deriveDefaultPlan = (inputs: PlanInputs): ScenarioTrial[] => [
  defineTrial('control', 'No fault'),
  ...listNodeTrials(inputs, 'active', 'The active node'),
  ...listNodeTrials(inputs, 'standby', 'A standby node'),
  ...listThirdNodeTrials(inputs),
  ...listExtraLinkTrials(inputs),
  ...listServiceTrials(inputs),
  ...listServerTrials(inputs),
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

function listServiceTrials({ service }: PlanInputs): ScenarioTrial[] {
  if (service === undefined) return [];
  // systemd may restart a killed unit before the cluster notices, but not a stopped one.
  const stop = defineTrial(
    'stop-service',
    'The service is stopped',
    inject('stop-service', 'active', service),
  );
  return [
    defineTrial('kill-service', 'The service is killed', inject('kill-service', 'active', service)),
    ...(service.unit === undefined ? [] : [stop]),
    defineTrial(
      'freeze-service',
      'The service is frozen',
      inject('freeze-service', 'active', service),
    ),
  ];
}

/** The nodes cannot replace a storage machine, so the service may stop without it. */
const listServerTrials = ({ machines, clientMachine }: PlanInputs): ScenarioTrial[] =>
  machines
    .filter(({ name, role }) => name !== clientMachine && role !== 'node' && role !== 'client')
    .map(({ name, role }) => ({
      ...defineTrial(`power-off-${name}`, `${name} loses power`, inject('power-off', name)),
      mayStop: role !== 'server',
    }));

function listPairs({ service, hasData }: PlanInputs): ScenarioTrial[] {
  const kill = inject('kill-service', 'active', service);
  const killTwice = defineTrial(
    'kill-service-twice',
    'The service is killed twice',
    kill,
    recover,
    kill,
  );
  const staleStandby = defineTrial(
    'stale-standby',
    'Replication fails, then the active node loses power',
    inject('block-replication', 'active'),
    loseActive,
  );
  return [
    defineTrial(
      'power-off-twice',
      'The active node loses power twice, with a recovery in between',
      loseActive,
      recover,
      loseActive,
    ),
    ...(service === undefined ? [] : [killTwice]),
    defineTrial(
      'rebooted-standby',
      'A standby node reboots, then the active node loses power',
      inject('reboot', 'standby', { seconds: 0 }),
      recover,
      loseActive,
    ),
    ...(hasData ? [allowStop(staleStandby)] : []),
  ];
}

function listPowerFailures({ machines, hasData }: PlanInputs): ScenarioTrial[] {
  const steps = [inject('power-off', 'nodes', { seconds: 0 }), { revert: 'standbys' }];
  const defineWithLag = (role: string, subject: string): ScenarioTrial =>
    defineTrial(
      `power-failure-stale-${role}`,
      `${subject} lags, all nodes lose power, and the active node returns last`,
      inject('block-replication', role, { seconds: LAG_SECONDS }),
      ...steps,
    );
  return [
    defineTrial(
      'power-failure',
      'All nodes lose power, and the active node returns last',
      ...steps,
    ),
    ...(hasData ? [defineWithLag('standby', 'A standby node')] : []),
    // If the cluster cannot tell which copy is newer, the order of the nodes decides.
    ...(hasData && hasTwoStandbys(machines)
      ? [defineWithLag('last-standby', 'Another standby node')]
      : []),
  ].map(allowStop);
}

/** The part of a plan that a user asks for. */
export interface TrialSelection {
  /** Trial ids, in which "*" stands for any text. An empty list selects all trials. */
  readonly trial: readonly string[];
  /** One of `count` parts of the selected trials. `index` starts at 1. */
  readonly shard?: { readonly index: number; readonly count: number } | undefined;
}

/**
 * Selects trials, and keeps their order.
 * @throws HalabError (exit 2) if an id matches no trial, or the shard is empty.
 */
export function selectTrials(
  plan: readonly ScenarioTrial[],
  { trial: patterns, shard = { index: 1, count: 1 } }: TrialSelection,
): ScenarioTrial[] {
  const ids = plan.map(({ id }) => id);
  const matches = (pattern: string, id: string): boolean =>
    /^[a-z0-9*-]+$/.test(pattern) && new RegExp(`^${pattern.replaceAll(/\*+/g, '.*')}$`).test(id);
  const unknown = patterns.find((pattern) => !ids.some((id) => matches(pattern, id)));
  if (unknown !== undefined)
    throw usageError(
      `The scenario has no trial "${unknown}"${formatSuggestion(unknown, ids) || '.'}`,
      `Choose from: ${ids.join(', ')}.`,
    );
  const named = plan.filter(
    ({ id }) => patterns.length === 0 || patterns.some((pattern) => matches(pattern, id)),
  );
  if (shard.index > named.length)
    throw usageError(
      `Shard ${shard.index} has no trials.`,
      `Use a shard count of at most ${named.length}.`,
    );
  return named.filter((_, index) => index % shard.count === shard.index - 1);
}
