import { joinScript } from '../../cluster/stacks/pacemaker/rest.ts';
import type { Shell } from '../../lab/machine.ts';
import { HalabError } from '../../util/errors.ts';
import { waitFor } from '../../util/wait.ts';

/** Seconds for a machine to boot and its services to start, in which what it refuses is tried again, and between two tries. */
interface Patience {
  readonly back: number;
  readonly refused: number;
  readonly pause: number;
}
const usualPatience: Patience = { back: 300, refused: 60, pause: 1 };

/** What the script exits with when the machine answers, and the undoing or the start of a unit fails. */
const refusedCode = 91;

/**
 * Waits until a machine answers, a script has run on it and the units have started; with Pacemaker among
 * them also until it has joined the cluster, or could have.
 * @throws HalabError when it does not answer in five minutes, or refuses one for a whole minute.
 */
export async function waitUntilBack(
  shell: Shell,
  machine: string,
  { units, undo = null }: { units: readonly string[]; undo?: string | null },
  onWait: (reason: string) => void,
  patience: Patience = usualPatience,
): Promise<void> {
  const start = units.length === 0 ? 'true' : `systemctl start ${units.join(' ')}`;
  const join = units.includes('pacemaker.service') ? joinScript : '';
  const script = `(\n${undo ?? 'true'}\n) && ${start} || exit ${refusedCode}\n${join}`;
  /** Since when it answers and refuses, time after time. */
  let refusedSince: number | null = null;
  let reason = '';
  const isBack = await waitFor(
    async () => {
      const result = await shell.runAsRoot(machine, script, { timeout: 90_000 });
      if (result.reached && result.exitCode === 0) return true;
      reason = result.stderr.trim();
      if (result.reached) onWait(`not put back yet: ${reason || units.join(', ')}`);
      const now = performance.now();
      const refused = result.reached && result.exitCode === refusedCode;
      refusedSince = refused ? (refusedSince ?? now) : null;
      if (refusedSince === null || now - refusedSince < patience.refused * 1000) return null;
      throw new HalabError(`${machine} runs, but not what ran on it before.`, {
        reason,
        next: `See why: ${seeWhy(machine, units)}. Mend it, and the same command carries on; or go back to the start of your lesson: halab reset`,
      });
    },
    { timeoutMs: patience.back * 1000, intervalMs: patience.pause * 1000 },
  );
  if (isBack === null)
    throw new HalabError(`${machine} does not come back.`, {
      reason,
      next: 'A machine that hangs is turned off and on by halab up, and the same command carries on. Or go back to the start of your lesson: halab reset',
    });
}

const seeWhy = (machine: string, units: readonly string[]): string =>
  `halab shell ${machine} -- ${units.length === 0 ? 'sudo journalctl --boot --no-pager --lines 50' : `systemctl status ${units.join(' ')}`}`;
