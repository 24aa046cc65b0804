import { expect, it } from 'vitest';
import { estimateTrialSeconds, holdStep } from '../../../src/app/scenarios/hold.ts';
import { loadScenario } from '../../../src/course/scenario/load.ts';
import type { ScenarioStep } from '../../../src/course/scenario/schema.ts';
import type { ClientView } from '../../../src/trial/client/view.ts';
import type { NodeView } from '../../../src/trial/steps.ts';

const example = loadScenario('keepalived');
const timing = { ...example, holdSeconds: 30, expect: { ...example.expect, maxOutageSeconds: 75 } };

/** What happens around a step. Times are in seconds from its action. */
interface History {
  readonly down?: readonly [number, number];
  /** By default, only "a" is active. */
  readonly active?: readonly (readonly [string, number, number])[];
  /** When "a" is fenced, and when it reports again. */
  readonly fenced?: readonly [number, number];
}

const FOREVER = Number.POSITIVE_INFINITY;
const ACTION_AT = 1000;

function observe({ down, active = [['a', -99, FOREVER]], fenced }: History, seconds: number) {
  const toPeriod = (from: number, until: number) =>
    from > seconds ? [] : [{ from: ACTION_AT + from, until: ACTION_AT + Math.min(until, seconds) }];
  const now = ACTION_AT + seconds;
  const outages = (down ? toPeriod(...down) : []).map((period) => ({
    ...{ ...period, isOpen: period.until === now, lost: [] },
  }));
  const servedSeconds = now - (outages[0]?.until ?? 0);
  const view: ClientView = { now, samples: [], gaps: [outages], outages, servedSeconds };
  const periods = active.flatMap(([node, from, until]) =>
    toPeriod(from, until).map((period) => ({ ...period, node })),
  );
  const [fencedAt = FOREVER, upAt = FOREVER] = fenced?.map((at) => ACTION_AT + at) ?? [];
  const nodes: NodeView = {
    actionAt: ACTION_AT,
    periods,
    activeNodes: periods.filter(({ until }) => until === now).map(({ node }) => node),
    upSince: new Map(upAt <= now ? [['a', upAt]] : []),
    fenceEvents:
      fencedAt <= now
        ? [{ at: new Date(fencedAt * 1000).toISOString(), by: 'b', machine: 'a', action: 'reboot' }]
        : [],
  };
  return { view, nodes };
}

/** Returns how long a step lasts, and what effect it has not had. */
function hold(step: ScenarioStep, history: History, limits = timing): [number, string | null] {
  const { isOver, findMissingEffect } = holdStep(limits, step);
  for (let seconds = 0; seconds < 1000; seconds++) {
    const { view, nodes } = observe(history, seconds);
    if (isOver(view, seconds, nodes)) return [seconds, findMissingEffect?.(view, nodes) ?? null];
  }
  throw new Error('The step does not end.');
}

const moveAt = (seconds: number): History => ({
  active: [
    ['a', -99, 0],
    ['b', seconds, FOREVER],
  ],
});
const partition: ScenarioStep = { fault: 'partition', on: 'active' };
const switchover: ScenarioStep = { run: 'move', on: 'active', movesService: true };

it.each<[string, ScenarioStep, History, number]>([
  ['no fault', {}, {}, 30],
  ['a fault that the cluster ignores', partition, {}, 75],
  ['a quick failover', partition, { ...moveAt(4), down: [0, 4] }, 30],
  ['a takeover after holdSeconds', partition, moveAt(32), 42],
  ['an outage that ends late', partition, { ...moveAt(4), down: [0, 60] }, 66],
  ['an outage that does not end', partition, { down: [0, FOREVER] }, 82],
  ['an outage that begins late', partition, { down: [70, FOREVER] }, 152],
  ['a fenced node that boots', partition, { ...moveAt(9), fenced: [8, 60] }, 90],
  ['a fenced node that does not boot', partition, { ...moveAt(9), fenced: [8, FOREVER] }, 487],
  ['a fenced node that boots slowly', partition, { ...moveAt(9), fenced: [8, 320] }, 350],
  ['a service that restarts in place', { fault: 'kill-service' }, { down: [0, 2] }, 30],
  ['a killed service that nobody misses', { fault: 'kill-service' }, {}, 75],
  ['a reboot', { fault: 'reboot' }, {}, 30],
  ['a node that boots alone', { revert: 'standbys' }, { down: [-9, FOREVER] }, 181],
  ['a fixed time', { ...partition, seconds: 25 }, { down: [0, FOREVER] }, 25],
  ['a switchover', switchover, moveAt(2), 12],
  [
    'a switchover to a node that was briefly active long before',
    switchover,
    {
      active: [
        ['a', -99, 0],
        ['b', -50, -49],
        ['b', 2, FOREVER],
      ],
    },
    12,
  ],
])('holds a step with %s', (_, step, history, seconds) => {
  expect(hold(step, history)).toEqual([seconds, null]);
});

it.each<[ScenarioStep, History, string]>([
  [switchover, {}, 'The switchover has not moved the service.'],
  [
    switchover,
    {
      active: [
        ['a', -99, 0],
        ['a', 5, FOREVER],
      ],
    },
    'The switchover has not moved the service.',
  ],
  [{ fault: 'power-off' }, { active: [['a', -99, 0]] }, 'although no node is active'],
])('says that the step %j has tested nothing', (step, history, text) => {
  expect(hold(step, history)).toEqual([75, expect.stringContaining(text)]);
});

it.each([
  [20, 30],
  [50, 51],
  [FOREVER, 79],
])('waits for a former active node that steps down at %d s', (until, seconds) => {
  const limits = { ...timing, expect: { ...timing.expect, maxOverlapSeconds: 60 } };
  const active = [
    ['a', -99, until],
    ['b', 15, FOREVER],
  ] as const;
  expect(hold(partition, { active }, limits)).toEqual([seconds, null]);
});

it('asks for the effect of a fault only if the step lasts long enough for one', () => {
  const isChecked = (seconds: number) =>
    'findMissingEffect' in holdStep(timing, { ...partition, seconds });
  expect([0, 25].map(isChecked)).toEqual([false, true]);
});

it('estimates more time for a fault to which the cluster need not react', () => {
  const estimate = (on: string) =>
    estimateTrialSeconds(timing, [{ id: 'a', title: 'A', steps: [{ ...partition, on }] }]);
  expect(['active', 'standby'].map(estimate)).toEqual([112.5, 150]);
});
