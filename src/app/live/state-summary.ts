import { type Lab, labFiles, readLab, runsIncidents } from '../../lab/state/lab.ts';
import { HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { readAttemptFile } from '../attempts/attempt-file.ts';
import { readProgress } from '../course/progress-file.ts';
import {
  internalCheckpoints,
  type JournalExcerpt,
  readCheckpointFile,
} from '../lab/checkpoint-file.ts';

/** What the live view needs from a lab's state files. */
export interface StateSummary {
  /**
   * A warning for each file that is corrupt or unreadable. A learner in a browser does not see the
   * server's stderr, where other readers report this.
   */
  readonly stateWarnings: readonly string[];
  /** The journal excerpts of the last failed cold start, or null if no checkpoint holds one. */
  readonly failedColdStartLogs: readonly JournalExcerpt[] | null;
}

export function readStateSummary(lab: Lab): StateSummary {
  let failedColdStartLogs: StateSummary['failedColdStartLogs'] = null;
  const warnings: string[] = [];
  const emit: Emit = (event) => {
    if (event.type === 'note') warnings.push(event.text);
  };
  const readers = [
    () => readLab(lab.state.name, emit),
    () => {
      failedColdStartLogs =
        readCheckpointFile(lab, emit).find(
          ({ name }) => name === internalCheckpoints.failedColdStart,
        )?.logs ?? null;
    },
    () =>
      runsIncidents(lab.state)
        ? readAttemptFile(lab, emit)
        : readProgress(labFiles.progress(lab), emit),
  ];
  for (const read of readers) {
    try {
      read();
    } catch (error) {
      if (!(error instanceof HalabError)) throw error;
      warnings.push(error.message);
    }
  }
  return { stateWarnings: warnings, failedColdStartLogs };
}
