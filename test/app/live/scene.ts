import { fileURLToPath } from 'node:url';
import { type LabNow, labNow, type Seen, taskAt } from '../../../src/app/live/now.ts';
import { noWork } from '../../../src/app/live/work.ts';
import type { ClusterState } from '../../../src/cluster/state.ts';
import { loadCourse } from '../../../src/course/load.ts';
import {
  emptyProgress,
  lessonReset,
  type Progress,
  taskDone,
} from '../../../src/course/progress.ts';
import { createStubLab } from '../../../src/lab/lab.ts';

export const lab = createStubLab('default', { complete: true });
const courseOf = (track: string) =>
  loadCourse(fileURLToPath(new URL(`../../../lessons/${track}`, import.meta.url)), lab);
const course = courseOf('pacemaker');
export const classic = courseOf('heartbeat');

/** The moment of every picture, and one so many seconds before. */
const at = new Date('2026-12-20T14:03:12.000Z');
export const ago = (seconds: number): string =>
  new Date(at.getTime() - seconds * 1000).toISOString();

/** The lab with a fault that stands on node2 for so many seconds; `drill`: whose it is. */
export const standing = (kind: string, drill: string | null, seconds: number): Seen['lab'] => ({
  ...lab,
  record: {
    ...lab.record,
    standing: [
      {
        ...{ kind, machine: 'node2', since: ago(seconds), until: null, units: [], parameters: {} },
        ...{ timer: null, timerStarted: null, drill },
      },
    ],
  },
});

/** A learner who is at a task: what stands before it is done. */
export function progressAt(lessonId: string, taskId: string): Progress {
  const lesson = course.lessons.find(({ id }) => id === lessonId);
  if (lesson === undefined) throw new Error(`no lesson ${lessonId}`);
  const begun = lessonReset(course, emptyProgress(), lesson, { forget: false, at });
  const task = lesson.tasks.findIndex(({ id }) => id === taskId);
  return lesson.tasks
    .slice(0, task)
    .reduce((now, { id }) => taskDone(now, lessonId, id, '', at), begun);
}

/** Samples as the window draws them: "|||___||". */
export const samples = (row: string): Seen['client'] => ({
  from: 'storage',
  samples: [...row].map((sign, sequence) => ({
    sequence,
    mark: sign === '|' ? 'answered' : sign === '_' ? 'lost' : 'unseen',
  })),
});

/** The picture of a lab whose machines were seen as in that state a second ago. */
export function pictureOf(state: ClusterState, seen: Partial<Seen> = {}): LabNow {
  const progress = seen.progress ?? emptyProgress();
  const machines = Object.values(state.machines);
  return labNow(
    {
      ...{ lab, course, progress, againAt: null, blind: null, client: null, work: noWork },
      look: {
        state: { ...state, observedAt: at.getTime() - 1000 },
        task: taskAt(course, progress),
      },
      silence: Object.fromEntries(
        machines.map((machine) => [machine.name, machine.reachable ? null : machine.reason]),
      ),
      power: Object.fromEntries(machines.map(({ name }) => [name, 'running'])),
      switching: null,
      ...seen,
    },
    at,
  );
}
