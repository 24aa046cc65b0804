import { openStudy } from '../../app/session/study.ts';
import type { ExitCode } from '../../util/errors.ts';
import { runGuide } from '../terminal/guide.ts';
import { type GlobalOptions, labName } from './context.ts';
import { actionsOn } from './lab-actions.ts';

/** The guided course in the terminal. */
export async function guide(global: GlobalOptions): Promise<ExitCode> {
  const name = labName(global);
  return runGuide(actionsOn(name, await openStudy(name)), {
    yes: global.yes,
    command: global.lab === 'default' ? 'halab' : `halab --lab ${global.lab}`,
  });
}
