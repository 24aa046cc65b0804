import { existsSync, rmSync } from 'node:fs';
import { HalabError } from '../../util/errors.ts';
import { describeFailure } from '../../util/local-runner.ts';
import { getLabFiles } from '../lab.ts';
import type { BringUpStep } from './work.ts';

/** Makes the lab's own key unless it is there. ECDSA, in the form that Vagrant's ssh library reads without further parts. */
export const makeKey: BringUpStep = async (lab, { run }) => {
  const file = getLabFiles.key(lab);
  if (existsSync(file) && existsSync(`${file}.pub`)) return lab;
  rmSync(file, { force: true });
  const kind = ['-t', 'ecdsa', '-m', 'PEM', '-N', ''];
  const comment = ['-C', `halab ${lab.record.name}`];
  const result = await run(['ssh-keygen', '-q', ...kind, ...comment, '-f', file]);
  if (result.exitCode !== 0) {
    throw new HalabError("The lab's ssh key could not be made.", {
      reason: describeFailure(result),
      next: 'halab doctor',
    });
  }
  return lab;
};
