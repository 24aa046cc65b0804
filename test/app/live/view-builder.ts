import { noActivity } from '../../../src/app/live/activity.ts';
import {
  buildLabView,
  getActiveTask,
  type LabView,
  type LabViewInput,
} from '../../../src/app/live/lab-view.ts';
import type { ClusterState } from '../../../src/cluster/state.ts';
import {
  createEmptyProgress,
  markTaskDone,
  type Progress,
  resetLessonProgress,
} from '../../../src/course/progress/progress.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import { loadBuiltInCourse } from '../../fixtures/built-in-course.ts';

export const lab = createStubLab('default', { complete: true });
const course = loadBuiltInCourse('pacemaker', lab);
export const heartbeatCourse = loadBuiltInCourse('heartbeat', lab);

/** The time of every test view. `ago` returns a time that many seconds earlier. */
const at = new Date('2026-12-20T14:03:12.000Z');
export const ago = (seconds: number): string =>
  new Date(at.getTime() - seconds * 1000).toISOString();

/** Returns the lab with a fault that has been active on node2 for the given number of seconds. */
export const labWithFault = (
  kind: string,
  drill: string | null,
  seconds: number,
): LabViewInput['lab'] => ({
  ...lab,
  state: {
    ...lab.state,
    activeFaults: [
      {
        ...{ kind, machine: 'node2', since: ago(seconds), until: null, units: [], parameters: {} },
        ...{ timer: null, timerStarted: null, drill },
      },
    ],
  },
});

/** Returns the progress of a learner who has done everything before the given task. */
export function progressAt(lessonId: string, taskId: string): Progress {
  const lesson = course.lessons.find(({ id }) => id === lessonId);
  if (lesson === undefined) throw new Error(`Unknown lesson: ${lessonId}`);
  const started = resetLessonProgress(course, createEmptyProgress(), lesson, {
    forget: false,
    at: new Date(ago(3600)),
  });
  const task = lesson.tasks.findIndex(({ id }) => id === taskId);
  return lesson.tasks
    .slice(0, task)
    .reduce((progress, { id }) => markTaskDone(progress, lessonId, id, '', at), started);
}

/** Parses ping samples in the notation of `halab watch`, such as "|||___||". */
export const samples = (row: string): LabViewInput['client'] => ({
  from: 'storage',
  samples: [...row].map((character, sequence) => ({
    sequence,
    result: character === '|' ? 'answered' : character === '_' ? 'lost' : 'skipped',
  })),
});

/** Builds the view of a lab whose last poll returned `state` one second ago. */
export function buildTestView(state: ClusterState, overrides: Partial<LabViewInput> = {}): LabView {
  const progress = overrides.progress ?? createEmptyProgress();
  const machines = Object.values(state.machines);
  return buildLabView(
    {
      ...{
        lab,
        course,
        progress,
        nextPollAt: null,
        pausedReason: null,
        client: null,
        activity: noActivity,
      },
      poll: {
        state: { ...state, observedAt: at.getTime() - 1000 },
        task: getActiveTask(course, progress),
      },
      disconnectReasons: Object.fromEntries(
        machines.map((machine) => [machine.name, machine.reachable ? null : machine.reason]),
      ),
      power: Object.fromEntries(machines.map(({ name }) => [name, 'running'])),
      lastFenceEvent: null,
      ...overrides,
    },
    at,
  );
}
