import { describe, expect, it } from 'vitest';
import {
  fareIn,
  type Samples,
  silenceIn,
  withGap,
  withSample,
} from '../../../src/app/live/samples.ts';
import { afterEvent, noWork, type Work } from '../../../src/app/live/work.ts';
import { emptyProgress, lessonEntered, type Progress } from '../../../src/course/progress.ts';
import type { LoggedEvent } from '../../../src/lab/event-log.ts';
import type { WorkEvent } from '../../../src/util/events.ts';
import { ago, pictureOf, standing } from './scene.ts';

const workAfter = (events: readonly WorkEvent[], process = 1): Work =>
  events
    .map((event): LoggedEvent => ({ ...event, at: '2026-12-20T14:00:00.000Z', process }))
    .reduce(afterEvent, noWork);

describe('what halab does, out of its events', () => {
  const begun: WorkEvent = { type: 'step-started', step: 'node1', title: 'Making node1' };

  it('are the steps that have not ended, and how they get on', () => {
    const told: WorkEvent = { type: 'step-progress', step: 'node1', text: 'waiting' };
    expect(Object.values(workAfter([begun, told]).steps)).toMatchObject([
      { title: 'Making node1', text: 'waiting', process: 1 },
    ]);
    expect(workAfter([begun, { type: 'step-done', step: 'node1', seconds: 3 }]).steps).toEqual({});
    expect(workAfter([begun, { type: 'step-failed', step: 'node1', text: '' }]).steps).toEqual({});
    // Of a step whose beginning was put aside with an older file.
    expect(workAfter([told])).toEqual(noWork);
  });

  it('tells how the last drill ended, until the next one begins', () => {
    const judged = (passed: boolean, evidence: string): WorkEvent => ({
      ...{ type: 'judged', of: { drill: 'cut' }, expectation: '', passed, evidence },
    });
    const events = [judged(true, 'a'), judged(false, 'b'), judged(false, 'c'), judged(true, 'd')];
    expect(workAfter(events).lastDrill).toMatchObject({ failure: 'b', seconds: null });
    expect(workAfter(events.slice(0, 1)).lastDrill).toMatchObject({ failure: null });
    const next: WorkEvent = { type: 'step-started', step: 'drill', title: '' };
    expect(workAfter([...events, next]).lastDrill).toBeNull();
    const restored: WorkEvent = { type: 'step-started', step: 'restore', title: '' };
    expect(workAfter([...events, restored]).lastDrill).toBeNull();
    const task: WorkEvent = {
      ...{ type: 'judged', of: { lesson: 'l', task: 't' }, expectation: '' },
      ...{ passed: false, evidence: '' },
    };
    expect(workAfter([task])).toEqual(noWork);
  });
});

it('calls a drill as the lesson does that was entered last before it', () => {
  const entered = (lesson: string, seconds: number) => (progress: Progress) =>
    lessonEntered(progress, lesson, new Date(ago(seconds)));
  const progress = [entered('virtual-ip', 900), entered('nfs-export', 600), entered('drbd', 10)];
  const picture = pictureOf(
    { observedAt: 0, machines: {} },
    {
      lab: standing('power-off', 'power-cut', 60),
      progress: progress.reduce((now, enter) => enter(now), emptyProgress()),
    },
  );
  expect(picture.drill?.title).toBe('Pull the plug on the active server');
});

describe("a client's samples", () => {
  const lost = (sequence: number) => ({ sequence, answeredAt: null });
  const answered = (sequence: number) => ({ sequence, answeredAt: 1 });
  const marksOf = (given: readonly { sequence: number; answeredAt: number | null }[]) =>
    given.reduce(withSample, [] as Samples).map(({ mark }) => mark);

  it('are answered or lost, and one that is answered late is answered', () => {
    expect(marksOf([answered(1), lost(2), lost(3), answered(2)])).toEqual([
      'answered',
      'answered',
      'lost',
    ]);
    // ping says "no answer yet" also of what it has just heard.
    expect(marksOf([answered(1), lost(1)])).toEqual(['answered']);
  });

  it('begin anew with each ping, whose numbers are the same', () => {
    const between = withGap(withSample([], answered(1)));
    expect(withSample(between, lost(1)).map(({ mark }) => mark)).toEqual([
      'answered',
      'unseen',
      'lost',
    ]);
  });

  it('tell how long there was no answer', () => {
    expect(silenceIn(['lost', 'lost', 'answered', 'lost'])).toBe(1);
    expect(silenceIn(['lost', 'unseen', 'lost'])).toBe(2);
    expect(silenceIn([])).toBe(0);
  });

  it('are a silence from the second lost one on, and none while nobody could ask', () => {
    expect(fareIn(['answered', 'lost'])).toBe('answered');
    expect(fareIn(['answered', 'lost', 'lost'])).toBe('silent');
    expect(fareIn(['lost', 'lost', 'unseen'])).toBe('unseen');
  });
});
