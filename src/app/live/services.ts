import { clusterUnits } from '../../cluster/stacks/index.ts';
import type { MachineState } from '../../cluster/state.ts';
import type { Course } from '../../course/model/lesson.ts';
import { listCourseUnits } from '../../course/model/units.ts';

/** A systemd unit on one machine. */
export interface ServiceView {
  /** The unit's name without ".service". */
  readonly name: string;
  /** systemd's ActiveState, such as "active" or "failed". */
  readonly state: string;
}

/** Returns true if the course teaches Pacemaker or Heartbeat, which start the services. */
export const teachesResourceManager = (course: Course | null): boolean =>
  course?.track === 'pacemaker' || course?.track === 'heartbeat';

/**
 * Lists the units that show whether the services of a course without a resource manager run. These
 * are the units that the course's checks name. Returns [] for any other course.
 */
export const listServiceUnits = (course: Course | null): string[] =>
  course === null || teachesResourceManager(course)
    ? []
    : listCourseUnits(course).filter((unit) => !clusterUnits.includes(unit));

/** Returns the state of units on a machine. It omits a unit that is neither started nor enabled. */
export const buildServiceViews = (
  machine: MachineState | undefined,
  units: readonly string[],
): ServiceView[] =>
  units.flatMap((name) => {
    const unit = machine?.reachable ? machine.units[name] : undefined;
    if (unit === undefined || (unit.active === 'inactive' && unit.enabled !== 'enabled')) return [];
    return { name: name.replace(/\.service$/, ''), state: unit.active };
  });
