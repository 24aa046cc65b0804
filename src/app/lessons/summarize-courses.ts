import { createCourseStubLab } from '../../course/load/course-topology.ts';
import { listCourses } from '../../course/model/courses.ts';
import type { Topology } from '../../lab/state/topology.ts';
import { HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { loadLabCourse } from '../course/course-cache.ts';

interface CourseSummary {
  readonly name: string;
  readonly title: string;
  readonly topology: Topology;
  /** Number of lessons. */
  readonly lessons: number;
  /** Estimated time for all lessons. */
  readonly minutes: number;
}

/**
 * Returns the name, title, number of lessons and estimated duration of every course. If a course
 * that the user added cannot be loaded, this skips it and emits a note with the error.
 */
export async function summarizeCourses(labName: string, emit: Emit): Promise<CourseSummary[]> {
  const summaries = await Promise.all(
    listCourses().map(async (course) => {
      try {
        const lab = createCourseStubLab(labName, course);
        const { title, lessons } = await loadLabCourse(lab);
        const minutes = lessons.reduce((sum, lesson) => sum + lesson.minutes, 0);
        return [
          { name: course, title, topology: lab.state.topology, lessons: lessons.length, minutes },
        ];
      } catch (error) {
        if (!(error instanceof HalabError)) throw error;
        const text = `${error.message} ${error.next ?? ''}`;
        emit({ type: 'note', code: 'course-unreadable', text });
        return [];
      }
    }),
  );
  return summaries.flat();
}
