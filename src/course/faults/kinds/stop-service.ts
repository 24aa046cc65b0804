import type { Shell } from '../../../lab/machine.ts';
import { usageError } from '../../../util/errors.ts';
import { shellQuote } from '../../../util/quote.ts';
import { fullUnitName } from '../../agents/service.ts';
import { beginInside, endInside } from '../inside.ts';
import type { FaultKind } from '../kind.ts';
import { managesUnit } from '../managed.ts';

const scripts = { begin: 'systemctl stop "$unit"', end: 'true' };

export const stopService = {
  name: 'stop-service',
  does: "Stops a service behind the cluster's back (--unit NAME).",
  expect: 'The next monitor of its resource fails, and the cluster starts it again or moves it.',
  parameters: { unit: { is: 'name of a systemd unit' } },
  lasts: null,
  async prepare({ machine, shell }, { unit: named = '' }) {
    if (named === '')
      throw usageError('Which service?', `halab fault stop-service ${machine} --unit apache2`);
    // It ends up in a shell on the machine.
    if (!/^[A-Za-z0-9:_.\\@-]+$/.test(named))
      throw usageError(
        `"${named}" cannot be a service's name.`,
        'Type it as systemctl does: apache2',
      );
    const unit = fullUnitName(named);
    await assertRuns(shell, machine, unit);
    return { unit };
  },
  begin: beginInside('stop-service', scripts),
  async undo(fault) {
    const { unit = '' } = fault.parameters;
    await endInside('stop-service', scripts, fault);
    // What the cluster manages it may run elsewhere by now.
    await fault.back(managesUnit(await fault.observe(), unit) ? [] : [unit]);
  },
  foresees: ['noticed'],
} as const satisfies FaultKind;

/** @throws HalabError (exit 2) when the unit does not run: stopping it would change nothing. */
async function assertRuns(shell: Shell, machine: string, unit: string): Promise<void> {
  const result = await shell.runAsRoot(machine, `systemctl is-active --quiet ${shellQuote(unit)}`);
  if (result.exitCode === 0) return;
  throw usageError(
    `${unit} does not run on ${machine}, so it cannot be stopped there.`,
    `halab shell ${machine} -- systemctl status ${unit}`,
  );
}
