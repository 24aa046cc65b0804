import '../../support/shop-mocks.ts';
import { pino } from 'pino';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { createIncidentActions } from '../../../src/app/actions/incident-actions.ts';
import { getDiscardQuestion } from '../../../src/app/attempts/discard-question.ts';
import {
  chooseExam,
  giveUpExam,
  readExamAttempt,
  startExam,
} from '../../../src/app/exams/exams.ts';
import { inspectPart } from '../../../src/app/exams/review.ts';
import { listReachedParts } from '../../../src/app/exams/submitted-work.ts';
import {
  giveBackOutage,
  gradeSavedWork,
  handInPart,
  saveSubmittedWork,
  setExtraTime,
  stopClock,
} from '../../../src/app/exams/supervised.ts';
import { listActions } from '../../../src/classroom/page/board-actions.ts';
import { defaultSeatLabs, runLabWork } from '../../../src/classroom/seat/labs.ts';
import { buildExamStatus } from '../../../src/classroom/seat/report.ts';
import { Seat } from '../../../src/classroom/seat/seat.ts';
import { superviseIncidents } from '../../../src/classroom/seat/supervision.ts';
import { levels } from '../../../src/course/model/levels.ts';
import { listStashNames } from '../../../src/lab/state/stashes.ts';
import * as freeSpace from '../../../src/util/free-space.ts';
import { HANGS } from '../../support/shop-cluster.ts';
import { world } from '../../support/shop-mocks.ts';
import { emit, failing, listScripts, memory } from '../../support/simulated-shop.ts';
import { until } from '../../support/wait.ts';

const options = { emit, signal: new AbortController().signal, installMissing: false };
const labNames = { course: 'course', incidents: 'test' };
const seatSettings = { ...defaultSeatLabs, labNames, course: 'shop', accelerator: 'tcg' } as const;
const passMinutes = (minutes: number) => vi.setSystemTime(Date.now() + minutes * 60_000);
const readStatus = () => buildExamStatus(readExamAttempt('test', emit));
const grade = (skippedPart?: number) => gradeSavedWork('test', skippedPart, options);

async function submit(isFinal: boolean, at = new Date().toISOString()): Promise<void> {
  stopClock('test', { at, isFinal }, emit);
  await saveSubmittedWork('test', emit);
}

beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: new Date('2026-01-01T10:00:00Z') });
  await startExam('test', await chooseExam('test', { course: 'shop', seed: 1 }), options);
});
afterEach(() => vi.useRealTimers());

it('grades the work as it was first saved, and only once', async () => {
  await submit(false);
  memory.executedScripts.node1 = ['late-work'];
  await submit(false);
  const graded: string[][] = [];
  memory.beforeCall = (call) => call === 'start node2' && graded.push(listScripts());
  await grade();
  await grade();
  expect(graded).toEqual([expect.not.arrayContaining(['late-work'])]);
  expect(readStatus()).toMatchObject({ phase: 'working', result: { score: 80 } });
});

it('counts a late collection as punctual, even if a VM is off', async () => {
  memory.power.storage = 'off';
  await expect(handInPart('test', 1, emit)).rejects.toThrow('storage is not running');
  passMinutes(600);
  await submit(false);
  await grade();
  expect(readStatus().result).toMatchObject({ score: 80, outcome: 'passed', seconds: 1800 });
});

it('waits for a cluster that is still starting before it grades an incident', {
  tags: 'slow',
}, async () => {
  await submit(false);
  await grade();
  memory.executedScripts.node1 = [...(memory.executedScripts.node1 ?? []), 'pcs-clear'];
  await submit(true);
  const { simulate, sleptMs } = world;
  world.simulate = (state, commands) => {
    failing.splice(0, failing.length, ...(world.sleptMs < sleptMs + 40_000 ? commands : []));
    return simulate(state, commands);
  };
  await grade();
  expect(readExamAttempt('test', emit).parts[1]?.results?.repair?.status).toBe('passed');
});

it('keeps a verdict of the first grading when it grades again', { tags: 'slow' }, async () => {
  await submit(false);
  await grade();
  memory.executedScripts.node1 = [...(memory.executedScripts.node1 ?? []), 'pcs-clear'];
  await submit(true);
  failing.push(`${HANGS}rejoin-node`);
  await expect(grade()).rejects.toThrow('could not check');
  failing.splice(0, 1, 'test-placement');
  await expect(grade()).rejects.toThrow('could not check');
  await grade(2);
  expect(readStatus().result).toMatchObject({ score: 86, uncheckedScore: 5 });
});

it("only stops the clock on the learner's submission, and leaves the grading to the queue", async () => {
  const { exams } = superviseIncidents(createIncidentActions('test', false, 'shop'), () => false);
  await exams.submit(1, emit, options.signal);
  expect(readStatus()).toMatchObject({ phase: 'submitted', result: { score: 0 } });
});

it('powers off every VM once a seat has saved the work', async () => {
  await runLabWork(
    seatSettings,
    { kind: 'submit', at: new Date().toISOString(), isFinal: false },
    { ...options, mode: 'incidents', firstLesson: 'base', setMode: () => {} },
  );
  expect(Object.values(memory.power)).toEqual(['off', 'off', 'off']);
});

it('opens no desk when a seat restarts while the clock is stopped', async () => {
  await submit(false);
  const seat = new Seat(seatSettings, pino({ enabled: false }));
  const job = { id: crypto.randomUUID(), work: { kind: 'start' }, firstLesson: 'base' } as const;
  seat.followOrders({ job, isReleased: false });
  await until(async () => expect((await seat.readStatus()).job?.state).toBe('done'));
  const { deskId } = await seat.readStatus();
  await seat.desk?.close();
  expect(deskId).toBeNull();
});

it('adds the extra time once, and never takes it away', () => {
  setExtraTime('test', 10, emit);
  setExtraTime('test', 10, emit);
  setExtraTime('test', 5, emit);
  expect(readStatus().deadline).toBe('2026-01-01T10:40:00.000Z');
});

it('does not grade an incident that was prepared after the collection', {
  tags: 'slow',
}, async () => {
  const collectedAt = new Date().toISOString();
  await submit(false);
  passMinutes(5);
  await grade();
  await submit(true, collectedAt);
  await grade();
  expect(readStatus().phase).toBe('finished');
  expect(readExamAttempt('test', emit).parts[1]).toMatchObject({ startedAt: null, results: null });
});

it.each([
  [false, { score: 91, uncheckedScore: 0 }],
  [true, { score: 86, uncheckedScore: 5 }],
])('never turns an unchecked criterion into a zero (skipped: %s)', async (isSkipped, expected) => {
  await submit(false);
  await grade();
  memory.executedScripts.node1 = [...(memory.executedScripts.node1 ?? []), 'pcs-clear'];
  await submit(true);
  failing.push(`${HANGS}rejoin-node`);
  for (let count = 0; count < 3; count += 1)
    await expect(grade()).rejects.toThrow('could not check');
  expect(readStatus().phase).toBe('submitted');
  failing.length = 0;
  await grade(isSkipped ? 2 : undefined);
  expect(readStatus()).toMatchObject({ phase: 'finished', result: expected });
});

it('skips only the named incident if it cannot be prepared, and takes no points', {
  tags: 'slow',
}, async () => {
  await submit(false);
  failing.push('test-symptom');
  await expect(grade()).rejects.toThrow('could not be prepared');
  const { part } = readStatus();
  for (let count = 0; count < 2; count += 1)
    await expect(grade(part)).rejects.toThrow('could not be prepared');
  failing.length = 0;
  await grade(part);
  expect(readStatus()).toMatchObject({ phase: 'working', part: 3, result: { uncheckedScore: 11 } });
  const reached = listReachedParts(memory.lab, readExamAttempt('test', emit));
  expect(reached).toMatchObject([{ part: 1 }, { part: 3 }]);
});

it('reveals neither the report nor a cause to a learner who gives up before the release', async () => {
  let isReleased = false;
  const incidents = superviseIncidents(
    createIncidentActions('test', false, 'shop'),
    () => isReleased,
  );
  await incidents.exams.giveUp();
  expect(await incidents.exams.read()).toBeNull();
  isReleased = true;
  expect(await incidents.exams.read()).toMatchObject({ phase: 'finished' });
  isReleased = false;
  await incidents.start({ name: 'ban' }, emit, options.signal);
  await incidents.giveUp();
  const readPage = async () =>
    JSON.stringify([await incidents.exams.read(), await incidents.readAttempt()]);
  expect(await readPage()).not.toMatch(/\bban\b|survives a crash/);
  isReleased = true;
  expect(await readPage()).toMatch(/^\[null,.*forgotten ban/);
});

it('gives back each minute of an outage once, and none from before the part began', () => {
  const { key } = readStatus().result;
  for (const until of ['10:45', '10:45', '10:50'])
    giveBackOutage(
      'test',
      { from: '2026-01-01T09:00:00Z', until: `2026-01-01T${until}:00Z` },
      emit,
    );
  for (let count = 0; count < 2; count += 1)
    giveBackOutage('test', { from: '2026-01-01T11:00:00Z', until: '2026-01-01T11:05:00Z' }, emit);
  expect(readStatus()).toMatchObject({ deadline: '2026-01-01T11:25:00.000Z', result: { key } });
});

it('takes no points for a failure on an overloaded host, and grades that work again', async () => {
  onTestFinished(() => {
    world.getLoad = () => 0;
  });
  world.getLoad = () => 10_000;
  await submit(false);
  await grade();
  memory.executedScripts.node1 = [...(memory.executedScripts.node1 ?? []), 'pcs-clear'];
  await submit(true);
  failing.push('rejoin-node');
  await expect(grade()).rejects.toMatchObject({ reason: expect.stringContaining('overloaded') });
  expect(readExamAttempt('test', emit).parts[1]?.provisionalResults).toMatchObject({
    repair: { status: 'passed' },
    failover: { status: 'unknown' },
  });
  world.getLoad = () => 1;
  await grade();
  expect(readStatus().result).toMatchObject({ score: 86, uncheckedScore: 0 });
});

describe('work that could not be graded', () => {
  it('is kept if the instructor skips a submission that does not fit on the disk', async () => {
    memory.executedScripts.node1 = ['exam-work'];
    const spy = vi.spyOn(freeSpace, 'getFreeBytes').mockReturnValue(1e6);
    onTestFinished(() => spy.mockRestore());
    await expect(submit(false)).rejects.toThrow('disk space');
    await expect(grade(1)).rejects.toThrow('disk space');
    expect(listStashNames(memory.lab)).toEqual(['part-1']);
    spy.mockRestore();
    stopClock('test', { at: new Date().toISOString(), isFinal: true }, emit);
    await grade();
    await inspectPart('test', 1, options);
    expect(memory.executedScripts.node1).toEqual(['exam-work']);
  });

  it('survives the return to the course, and is named before an incident deletes it', async () => {
    await submit(false);
    await grade();
    await submit(true);
    await grade(2);
    // The test ends where the seat reads its course, to start the lab of the course.
    const stop = new Error('The course starts.');
    const context = { ...options, mode: 'incidents', firstLesson: 'base', setMode() {} } as const;
    const settings = {
      ...seatSettings,
      get course(): string {
        throw stop;
      },
    };
    await expect(runLabWork(settings, { kind: 'return-to-course' }, context)).rejects.toBe(stop);
    expect(listStashNames(memory.lab)).toEqual(['part-2']);
    expect(getDiscardQuestion('test', emit)).toContain('has not graded');
  });

  it('is named before a new start replaces the VMs of an exam that was given up', async () => {
    await giveUpExam('test', emit);
    expect(getDiscardQuestion('test', emit)).toBe('Discard your ungraded work in the last exam?');
  });

  it.each(['Start an incident', 'Start an exam'])('is named in the dialog "%s"', (title) => {
    const entry = { id: 'a', title: 'A', hasImages: true };
    const incidents = [{ ...entry, level: levels[0], ticket: entry }];
    const actions = listActions({ courseTitle: '', lessons: [], incidents, exams: [entry] }, null);
    expect(actions.find((action) => action.title === title)?.effect).toMatch(/deleted.*not graded/);
  });
});
