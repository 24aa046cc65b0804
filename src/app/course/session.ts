import { listCourseUnits } from '../../course/model/units.ts';
import type { Lab } from '../../lab/state/lab.ts';
import type { Emit } from '../../util/events.ts';
import { createLabHandle, type HandleDeps, type LabHandle } from '../lab/handle.ts';
import { type CourseState, loadCourseState } from './course-state.ts';

/** A lab's handle, together with its course and the learner's progress. */
export interface Session extends CourseState, LabHandle {}

/**
 * Loads a lab's course and creates its handle. This function does not contact the VMs, lock the
 * lab or recover from a crash.
 * @throws The errors of `loadLabCourse`.
 */
export async function createSession(lab: Lab, emit: Emit, deps?: HandleDeps): Promise<Session> {
  const courseState = await loadCourseState(lab, emit);
  const units = listCourseUnits(courseState.course);
  return { ...createLabHandle(lab, emit, deps, units), ...courseState };
}
