import { type Lab, labFiles, runsIncidents } from '../../lab/state/lab.ts';
import { HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { readAttemptFile } from '../attempts/attempt-file.ts';
import { readProgress } from '../session/progress-file.ts';

/**
 * Returns what is wrong with the file that stores a lab's progress or incidents, or null if it is
 * intact. A learner in a browser does not see the server's stderr, where other readers report this.
 */
export function readProgressWarning(lab: Lab): string | null {
  let warning: string | null = null;
  const emit: Emit = (event) => {
    if (event.type === 'note') warning = event.text;
  };
  try {
    if (runsIncidents(lab.state)) readAttemptFile(lab, emit);
    else readProgress(labFiles.progress(lab), emit);
  } catch (error) {
    if (!(error instanceof HalabError)) throw error;
    return error.message;
  }
  return warning;
}
