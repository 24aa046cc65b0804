import { describe, expect, it } from 'vitest';
import { type Activity, applyLoggedEvent, noActivity } from '../../../src/app/live/activity.ts';
import {
  addGap,
  addSample,
  getCurrentOutageSeconds,
  getVirtualIpStatus,
  type Samples,
} from '../../../src/app/live/samples.ts';
import {
  createEmptyProgress,
  markLessonEntered,
  type Progress,
} from '../../../src/course/progress/progress.ts';
import type { LoggedEvent } from '../../../src/lab/state/event-log.ts';
import type { WorkEvent } from '../../../src/util/events.ts';
import { ago, buildTestView, labWithFault } from './view-builder.ts';

const activityAfter = (events: readonly WorkEvent[], process = 1): Activity =>
  events
    .map((event): LoggedEvent => ({ ...event, at: '2026-12-20T14:00:00.000Z', process }))
    .reduce(applyLoggedEvent, noActivity);

describe('applyLoggedEvent', () => {
  const started: WorkEvent = { type: 'step-started', step: 'node1', title: 'Making node1' };

  it('tracks unfinished steps and their progress', () => {
    const progressed: WorkEvent = { type: 'step-progress', step: 'node1', text: 'waiting' };
    expect(Object.values(activityAfter([started, progressed]).steps)).toMatchObject([
      { title: 'Making node1', text: 'waiting', pid: 1 },
    ]);
    expect(
      activityAfter([started, { type: 'step-done', step: 'node1', seconds: 3 }]).steps,
    ).toEqual({});
    expect(
      activityAfter([started, { type: 'step-failed', step: 'node1', text: '' }]).steps,
    ).toEqual({});
    // The step's start event is in a log file that has been rotated.
    expect(activityAfter([progressed])).toEqual(noActivity);
  });

  it.each([
    [['passed', 'unknown', 'passed'], 'unknown'],
    [['unknown', 'failed', 'unknown'], 'failed'],
  ] as const)('summarises a drill with the verdicts %j as %s', (statuses, worst) => {
    const events = statuses.map(
      (status): WorkEvent => ({
        ...{ type: 'evaluated', of: { drill: 'cut' }, expectation: '', evidence: status },
        ...{ status, code: 'a-test', data: {} },
      }),
    );
    expect(activityAfter(events).lastDrill).toMatchObject({ status: worst, failure: worst });
  });

  it('keeps the last drill result until the next drill or restore starts', () => {
    const evaluated = (passed: boolean, evidence: string): WorkEvent => ({
      ...{ type: 'evaluated', of: { drill: 'cut' }, expectation: '', evidence },
      ...{ status: passed ? 'passed' : 'failed', code: 'a-test', data: {} },
    });
    const events = [
      evaluated(true, 'a'),
      evaluated(false, 'b'),
      evaluated(false, 'c'),
      evaluated(true, 'd'),
    ];
    expect(activityAfter(events).lastDrill).toMatchObject({ failure: 'b', outageSeconds: null });
    expect(activityAfter(events.slice(0, 1)).lastDrill).toMatchObject({ failure: null });
    const next: WorkEvent = { type: 'step-started', step: 'drill', title: '' };
    expect(activityAfter([...events, next]).lastDrill).toBeNull();
    const restored: WorkEvent = { type: 'step-started', step: 'restore', title: '' };
    expect(activityAfter([...events, restored]).lastDrill).toBeNull();
    const task: WorkEvent = {
      ...{ type: 'evaluated', of: { lesson: 'l', task: 't' }, expectation: '' },
      ...{ status: 'failed', code: 'a-test', data: {}, evidence: '' },
    };
    expect(activityAfter([task])).toEqual(noActivity);
  });
});

it("takes a drill's title from the lesson that was entered last before the drill", () => {
  const entered = (lesson: string, seconds: number) => (progress: Progress) =>
    markLessonEntered(progress, lesson, new Date(ago(seconds)));
  const progress = [entered('virtual-ip', 900), entered('nfs-on-drbd', 600), entered('drbd', 10)];
  const view = buildTestView(
    { observedAt: 0, machines: {} },
    {
      lab: labWithFault('power-off', 'power-cut', 60),
      progress: progress.reduce((current, enter) => enter(current), createEmptyProgress()),
    },
  );
  expect(view.drill?.title).toBe('Cut the power to the NFS server');
});

describe('the last drill in the lab view', () => {
  const getLastDrill = (drill: string, enteredSecondsAgo: number) => {
    const entered = new Date(ago(enteredSecondsAgo));
    const result = { outageSeconds: 42, breakdown: null, status: 'passed', failure: null } as const;
    return buildTestView(
      { observedAt: 0, machines: {} },
      {
        activity: { steps: {}, lastDrill: { ...result, drill, at: ago(60) } },
        progress: markLessonEntered(createEmptyProgress(), 'failover-policy', entered),
      },
    ).lastDrill;
  };

  it('disappears when the learner starts another lesson', () => {
    expect(getLastDrill('by-itself', 600)).toMatchObject({ outageSeconds: 42 });
    expect(getLastDrill('by-itself', 10)).toBeNull();
  });

  it('has no outage duration if the service is expected to stay down', () => {
    expect(getLastDrill('by-hand', 600)).toMatchObject({ status: 'passed', outageSeconds: null });
  });
});

describe('ping samples', () => {
  const lost = (sequence: number) => ({ sequence, result: 'lost' as const });
  const answered = (sequence: number) => ({ sequence, result: 'answered' as const });
  const getResults = (given: Samples) =>
    given.reduce(addSample, [] as Samples).map(({ result }) => result);

  it('count a late reply as answered', () => {
    expect(getResults([answered(1), lost(2), lost(3), answered(2)])).toEqual([
      'answered',
      'answered',
      'lost',
    ]);
    // ping can print "no answer yet" for a packet whose reply it has just received.
    expect(getResults([answered(1), lost(1)])).toEqual(['answered']);
  });

  it('do not match the sequence numbers of an earlier ping process', () => {
    const withGap = addGap(addSample([], answered(1)));
    expect(addSample(withGap, lost(1)).map(({ result }) => result)).toEqual([
      'answered',
      'skipped',
      'lost',
    ]);
  });

  it('give the duration of the current outage', () => {
    expect(getCurrentOutageSeconds(['lost', 'lost', 'answered', 'lost'])).toBe(1);
    expect(getCurrentOutageSeconds(['lost', 'skipped', 'lost'])).toBe(2);
    expect(getCurrentOutageSeconds([])).toBe(0);
  });

  it('show an outage from the second loss on, and an unknown status while no machine can ping', () => {
    expect(getVirtualIpStatus(['answered', 'lost'])).toBe('reachable');
    expect(getVirtualIpStatus(['answered', 'lost', 'lost'])).toBe('unreachable');
    expect(getVirtualIpStatus(['lost', 'lost', 'skipped'])).toBe('unknown');
  });
});
