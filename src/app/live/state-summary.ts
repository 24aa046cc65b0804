import { type Lab, labFiles, readLab, runsIncidents } from '../../lab/state/lab.ts';
import { HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { readAttemptFile } from '../attempts/attempt-file.ts';
import { internalCheckpoints, readCheckpointFile } from '../session/checkpoint-file.ts';
import { readProgress } from '../session/progress-file.ts';

/** What the live view needs from a lab's state files. */
export interface StateSummary {
  /**
   * A warning for each file that is corrupt or unreadable. A learner in a browser does not see the
   * server's stderr, where other readers report this.
   */
  readonly stateWarnings: readonly string[];
  /** True if a checkpoint holds the state in which the last cold start failed. */
  readonly hasFailedColdStart: boolean;
}

export function readStateSummary(lab: Lab): StateSummary {
  let hasFailedColdStart = false;
  const warnings: string[] = [];
  const emit: Emit = (event) => {
    if (event.type === 'note') warnings.push(event.text);
  };
  const readers = [
    () => readLab(lab.state.name, emit),
    () => {
      hasFailedColdStart = readCheckpointFile(lab, emit).some(
        ({ name }) => name === internalCheckpoints.failedColdStart,
      );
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
  return { stateWarnings: warnings, hasFailedColdStart };
}
