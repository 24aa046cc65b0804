import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readProgress, writeProgress } from '../../../src/app/course/progress-file.ts';
import type { Session } from '../../../src/app/course/session.ts';
import { findUnmetEntryChecks } from '../../../src/app/tasks/entry-checks.ts';
import { loadCourse } from '../../../src/course/load/load.ts';
import type { Course, Lesson } from '../../../src/course/model/lesson.ts';
import {
  countHintsShown,
  createEmptyProgress,
  getCurrentLesson,
  getCurrentTask,
  getLessonStatus,
  getPendingDrills,
  getPrerequisites,
  getStartedDependents,
  markDrillPassed,
  markHintShown,
  markLessonEntered,
  markTaskDone,
  type Progress,
  resetLessonProgress,
} from '../../../src/course/progress/progress.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import { HalabError } from '../../../src/util/errors.ts';
import { machines, recordedState } from '../../fixtures/load.ts';
import { recordedOutage } from '../../fixtures/outage.ts';

const course = loadCourse(
  fileURLToPath(new URL('../../fixtures/lessons/valid', import.meta.url)),
  createStubLab('test'),
);
const [names, service] = course.lessons as readonly [Lesson, Lesson];
const at = new Date('2026-11-22T10:00:00Z');
const later = new Date('2026-11-22T11:00:00Z');

const completeTasks = (progress: Progress, lesson: Lesson): Progress =>
  lesson.tasks.reduce(
    (updated, { id }) => markTaskDone(updated, lesson.id, id, 'seen', at),
    progress,
  );

const { client, parts, causes, lines, intervals, longestSeconds } = recordedOutage('link-back');
const outageLasting = (seconds: number) => ({ ...recordedOutage('link-back'), seconds });
const completeLesson = (progress: Progress, lesson: Lesson): Progress =>
  lesson.drills.reduce(
    (updated, { id }) => markDrillPassed(updated, lesson.id, id, outageLasting(3), at),
    completeTasks(progress, lesson),
  );

describe('lesson status', () => {
  it('unlocks a lesson when its prerequisites are done', () => {
    expect(getLessonStatus(course, createEmptyProgress(), 'names')).toBe('open');
    expect(getLessonStatus(course, createEmptyProgress(), 'service')).toBe('locked');
    const progress = completeLesson(createEmptyProgress(), names);
    expect(getLessonStatus(course, progress, 'names')).toBe('done');
    expect(getLessonStatus(course, progress, 'service')).toBe('open');
    expect(getCurrentLesson(course, progress)?.id).toBe('service');
  });

  it('is started once the lesson is entered or one of its tasks is done', () => {
    expect(
      getLessonStatus(course, markLessonEntered(createEmptyProgress(), 'names', at), 'names'),
    ).toBe('started');
    const progress = markTaskDone(
      completeLesson(createEmptyProgress(), names),
      'service',
      'vip',
      'seen',
      at,
    );
    expect(getLessonStatus(course, progress, 'service')).toBe('started');
  });

  it('stays locked even if the lesson was entered', () => {
    expect(
      getLessonStatus(course, markLessonEntered(createEmptyProgress(), 'service', at), 'service'),
    ).toBe('locked');
  });

  it('advances through the tasks in order until none is left', () => {
    expect(getCurrentTask(service, createEmptyProgress())?.id).toBe('vip');
    const progress = markTaskDone(createEmptyProgress(), 'service', 'vip', 'seen', at);
    expect(getCurrentTask(service, progress)?.id).toBe('stickiness');
    expect(getCurrentTask(service, completeTasks(progress, service))).toBeNull();
    const everything = course.lessons.reduce(completeLesson, createEmptyProgress());
    expect(getCurrentLesson(course, everything)).toBeNull();
  });

  it('returns to a task that was skipped', () => {
    const progress = markTaskDone(createEmptyProgress(), 'service', 'stickiness', 'seen', at);
    expect(getCurrentTask(service, progress)?.id).toBe('vip');
  });

  it('keeps a lesson open until its drills have passed', () => {
    const progress = completeTasks(completeLesson(createEmptyProgress(), names), service);
    expect(getLessonStatus(course, progress, 'service')).toBe('started');
    expect(getPendingDrills(service, progress).map(({ id }) => id)).toEqual(['power-cut', 'gone']);
    const afterFirst = markDrillPassed(progress, 'service', 'power-cut', outageLasting(28.5), at);
    expect(getPendingDrills(service, afterFirst).map(({ id }) => id)).toEqual(['gone']);
    expect(
      getLessonStatus(course, markDrillPassed(afterFirst, 'service', 'gone', null, at), 'service'),
    ).toBe('done');
  });

  it('keeps the selected lesson current while it is unlocked and not done', () => {
    const bothOpen: Course = { ...course, lessons: [names, { ...service, requires: [] }] };
    const chosen = markLessonEntered(createEmptyProgress(), 'service', at);
    expect(getCurrentLesson(bothOpen, chosen)?.id).toBe('service');
    expect(getCurrentLesson(course, chosen)?.id).toBe('names');
    expect(getCurrentLesson(bothOpen, completeLesson(chosen, service))?.id).toBe('names');
  });

  it('continues after the selected lesson, not at an earlier open one', () => {
    const independent = ['a', 'b', 'c'].map((id): Lesson => ({ ...names, id }));
    const [, second = names, third = names] = independent;
    const loose: Course = { ...course, lessons: independent };
    const progress = completeLesson(markLessonEntered(createEmptyProgress(), 'b', at), second);
    expect(getCurrentLesson(loose, progress)?.id).toBe('c');
    expect(getCurrentLesson(loose, completeLesson(progress, third))?.id).toBe('a');
  });

  it('handles ids such as "constructor"', () => {
    const [task] = names.tasks;
    if (task === undefined) throw new Error('no task');
    const odd: Lesson = { ...names, id: 'constructor', tasks: [{ ...task, id: 'constructor' }] };
    const oddCourse: Course = { ...course, lessons: [odd] };
    expect(getLessonStatus(oddCourse, createEmptyProgress(), 'constructor')).toBe('open');
    expect(getCurrentTask(odd, createEmptyProgress())?.id).toBe('constructor');
    expect(countHintsShown(createEmptyProgress(), 'constructor', 'constructor')).toBe(0);
  });
});

describe('a reset', () => {
  const everything = course.lessons.reduce(completeLesson, createEmptyProgress());
  const options = { forget: false, at: later };

  it('reopens the lesson and makes it the current one', () => {
    const progress = resetLessonProgress(course, everything, names, options);
    expect(getLessonStatus(course, progress, 'names')).toBe('started');
    expect(getCurrentTask(names, progress)?.id).toBe('known');
    expect(getCurrentLesson(course, progress)?.id).toBe('names');
  });

  it('keeps the progress of dependent lessons unless told to forget it', () => {
    expect(getStartedDependents(course, everything, names).map(({ id }) => id)).toEqual([
      'service',
    ]);
    const kept = resetLessonProgress(course, everything, names, options);
    expect(getLessonStatus(course, kept, 'service')).toBe('done');
    const forgotten = resetLessonProgress(course, everything, names, { ...options, forget: true });
    expect(getLessonStatus(course, forgotten, 'service')).toBe('locked');
    expect(getStartedDependents(course, forgotten, names)).toEqual([]);
  });

  it('marks unfinished prerequisites as skipped and starts the target lesson', () => {
    const progress = resetLessonProgress(course, createEmptyProgress(), service, options);
    expect(getLessonStatus(course, progress, 'names')).toBe('skipped');
    expect(getLessonStatus(course, progress, 'service')).toBe('started');
    expect(getCurrentLesson(course, progress)?.id).toBe('service');
    // A skipped lesson can still be completed.
    expect(getLessonStatus(course, completeLesson(progress, names), 'names')).toBe('done');
  });

  it('keeps the hints that were shown', () => {
    const shown = markHintShown(everything, 'names', 'known');
    expect(
      countHintsShown(resetLessonProgress(course, shown, names, options), 'names', 'known'),
    ).toBe(1);
  });

  it('finds the prerequisites of a lesson', () => {
    expect(getPrerequisites(course, names)).toEqual([]);
    expect(getPrerequisites(course, service)).toEqual([names]);
  });

  it('finds them quickly when each of 100 lessons requires all earlier ones', () => {
    const lessons = Array.from({ length: 100 }, (_, index) => ({
      ...names,
      id: `a${index}`,
      requires: Array.from({ length: index }, (_, before) => `a${before}`),
    }));
    const [last = names] = lessons.slice(-1);
    expect(getPrerequisites({ ...course, lessons }, last)).toHaveLength(99);
  });
});

describe('progress updates', () => {
  it('keep the first time and evidence of a task that is done twice', () => {
    const once = markTaskDone(createEmptyProgress(), 'names', 'known', 'one', at);
    expect(markTaskDone(once, 'names', 'known', 'two', later)).toEqual(once);
    expect(once.lessons.names?.tasks.known).toEqual({ doneAt: at.toISOString(), evidence: 'one' });
  });

  it('keep the time when a lesson was first entered', () => {
    const twice = markLessonEntered(
      markLessonEntered(createEmptyProgress(), 'names', at),
      'names',
      later,
    );
    expect(twice).toMatchObject({
      chosen: 'names',
      lessons: { names: { enteredAt: at.toISOString() } },
    });
  });

  it('keep the latest outage of a drill', () => {
    const twice = markDrillPassed(
      markDrillPassed(createEmptyProgress(), 's', 'd', outageLasting(40), at),
      's',
      'd',
      outageLasting(30),
      later,
    );
    expect(twice.lessons.s?.drills.d).toEqual({
      passedAt: later.toISOString(),
      outageSeconds: 30,
      timeline: { client, parts, causes, lines, intervals, longestSeconds },
    });
  });

  it('count hints per task', () => {
    const progress = markHintShown(
      markHintShown(createEmptyProgress(), 'names', 'known'),
      'names',
      'known',
    );
    expect(countHintsShown(progress, 'names', 'known')).toBe(2);
    expect(countHintsShown(progress, 'names', 'other')).toBe(0);
  });

  it('do not mutate their input', () => {
    const before = createEmptyProgress();
    completeLesson(markHintShown(markLessonEntered(before, 'names', at), 'names', 'known'), names);
    expect(before).toEqual(createEmptyProgress());
  });
});

describe('the entry checks of a lesson', () => {
  /** Creates a session in which every poll returns the named recorded state. */
  const createSession = (name: string): Session =>
    ({
      lab: { machines, state: { name: 'default' } },
      observe: async () => recordedState(name),
    }) as unknown as Session;

  it('are evaluated when the lesson is entered', async () => {
    expect(await findUnmetEntryChecks(createSession('hosts-right'), service)).toEqual([]);
    expect(await findUnmetEntryChecks(createSession('bare'), names)).toEqual([]);
    expect(await findUnmetEntryChecks(createSession('bare'), service)).toMatchObject([
      { status: 'failed', evidence: expect.stringContaining('on node1 has no line for node1.') },
    ]);
  });
});

describe('the progress file', () => {
  let dir: string;
  let file: string;
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'halab-test-'));
    file = join(dir, 'progress.json');
  });
  afterEach(() => {
    chmodSync(dir, 0o700);
    rmSync(dir, { recursive: true, force: true });
  });

  it('is read back unchanged', () => {
    const progress = markHintShown(
      markLessonEntered(
        completeLesson(completeLesson(createEmptyProgress(), names), service),
        'names',
        at,
      ),
      'names',
      'known',
    );
    writeProgress(file, progress);
    expect(readProgress(file, () => {})).toEqual(progress);
    expect(readdirSync(dir)).toEqual(['progress.json', 'progress.json.backup']);
  });

  it.each([
    ['when a drill has no timeline', undefined],
    ['when a timeline is invalid, which is dropped', { intervals: 'x' }],
  ])('is read %s', (_, timeline) => {
    const drills = { cut: { passedAt: at.toISOString(), outageSeconds: 12.3 } };
    const lessons = { names: { enteredAt: null, skippedAt: null, tasks: {}, drills, hints: {} } };
    const progress = { format: 1, chosen: null, lessons };
    const names = { ...lessons.names, drills: { cut: { ...drills.cut, timeline } } };
    writeFileSync(file, JSON.stringify({ ...progress, lessons: { names } }));
    expect(readProgress(file, () => {})).toEqual(progress);
  });

  it('is empty if it does not exist, and its directory is created on write', () => {
    const deep = join(dir, 'lab', 'progress.json');
    expect(readProgress(deep, () => {})).toEqual(createEmptyProgress());
    writeProgress(deep, createEmptyProgress());
    expect(existsSync(deep)).toBe(true);
  });

  it.each(['', '{', '{"format":1,"lessons":7}', '[]', 'null', '{"format":0}'])(
    'is empty if it is corrupt and has no backup: %j',
    (text) => {
      writeFileSync(file, text);
      expect(readProgress(file, () => {})).toEqual(createEmptyProgress());
    },
  );

  it('is rejected and left untouched if it has a newer format', () => {
    writeFileSync(file, '{"format":9,"anything":true}');
    expect(() => readProgress(file, () => {})).toThrow(
      'A newer halab version wrote the file that stores your progress.',
    );
    expect(readFileSync(file, 'utf8')).toBe('{"format":9,"anything":true}');
  });

  it('causes a readable error if it cannot be read or written', () => {
    mkdirSync(file);
    expect(() => readProgress(file, () => {})).toThrow(HalabError);
    expect(() => readProgress(file, () => {})).toThrow(
      'Cannot read the file that stores your progress.',
    );
    expect(() => writeProgress(file, createEmptyProgress())).toThrow(HalabError);
  });
});
