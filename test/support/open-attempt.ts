import { updateAttemptFile } from '../../src/app/attempts/attempt-file.ts';
import { readLab } from '../../src/lab/state/lab.ts';

/** Records an open attempt at a built-in incident, without planting its cause. */
export function recordOpenAttempt(labName: string, incident = 'leftover-ban'): void {
  const attempt = {
    course: 'pacemaker',
    incident,
    seed: 1,
    startArgs: '--seed 1',
    startedAt: new Date().toISOString(),
    hintsShownAt: [],
    refusals: [],
    gradingPeriods: [],
    end: null,
  };
  updateAttemptFile(
    readLab(labName),
    () => {},
    (file) => ({ ...file, attempt }),
  );
}
