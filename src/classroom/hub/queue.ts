import { randomUUID } from 'node:crypto';
import type { Work } from '../seat/protocol.ts';
import type { ClassroomState, SeatRecord } from './state.ts';

// Starting, resetting and suspending VMs takes much CPU time, so only a few seats do that at once.
// The other jobs wait in the classroom's state, and none is ever dropped.

/** Adds a job to the end of a seat's jobs, unless the same work is waiting there already. */
export function enqueue(state: ClassroomState, seat: SeatRecord, work: Work): void {
  const last = seat.jobs.at(-1);
  if (last?.isAdmitted === false && JSON.stringify(last.work) === JSON.stringify(work)) return;
  state.jobCount += 1;
  const { firstLesson, jobCount: position } = state;
  seat.jobs.push({ id: randomUUID(), work, firstLesson, position, isAdmitted: false });
}

/** Lists the seats whose next job waits for its turn: first those with a learner, in order. */
export const listWaitingSeats = (seats: readonly SeatRecord[]): SeatRecord[] =>
  seats
    .filter(({ jobs }) => jobs[0]?.isAdmitted === false)
    .toSorted(
      (a, b) =>
        Number(a.learner === null) - Number(b.learner === null) ||
        (a.jobs[0]?.position ?? 0) - (b.jobs[0]?.position ?? 0),
    );

/** A drill mostly waits for the cluster, so all seats can run it at the same time. */
const needsSlot = ({ jobs }: SeatRecord): boolean => jobs[0]?.work.kind !== 'drill';

/**
 * Returns the seats whose next job may begin now.
 * @param isStalled Tells which seats cannot be reached. Their jobs must not block the queue.
 */
export function selectAdmissions(
  seats: readonly SeatRecord[],
  slots: number,
  isStalled: (seat: SeatRecord) => boolean,
): SeatRecord[] {
  const usedSlots = seats.filter(
    (seat) => seat.jobs[0]?.isAdmitted === true && needsSlot(seat) && !isStalled(seat),
  ).length;
  const waiting = listWaitingSeats(seats);
  return [
    ...waiting.filter(needsSlot).slice(0, Math.max(0, slots - usedSlots)),
    ...waiting.filter((seat) => !needsSlot(seat)),
  ];
}
