import { hasLabData } from '../src/lab/state/layout.ts';
import { halabCommand } from '../src/util/halab-command.ts';

// Scripts and end-to-end tests pass --yes to halab, so they must protect the user's labs themselves.

/** Throws if a lab exists with one of the names that a script is about to create and delete. */
export function assertLabNamesFree(...names: string[]): void {
  const taken = names.find(hasLabData);
  if (taken !== undefined)
    throw new Error(
      `This would delete the lab "${taken}". If you no longer need it, run: ${halabCommand(taken, 'destroy')}`,
    );
}

/** Throws unless the command line names the existing lab whose VMs a script will overwrite. */
export function assertLabNamed(args: readonly string[] = process.argv): void {
  if (!args.some((arg) => /^--lab(=|$)/.test(arg)))
    throw new Error('This discards the work in a lab. Name that lab with --lab NAME.');
}
