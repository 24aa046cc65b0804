import { waitFor } from '../../../system/waiting.ts';
import type { Lab } from '../../lab.ts';
import { saysLocked, vagrantError, waitForEarlierVagrant } from '../../vagrant.ts';
import type { Maker } from '../provider.ts';
import type { Machines } from './machines.ts';

/** Milliseconds for which the vagrant of another lab may have a machine's record. */
const lockedAtMost = 30_000;

const log = 'vagrant-start.log';

/**
 * What has Vagrant start the QEMU of a machine that is off. Vagrant would then wait ten minutes for ssh, so it is interrupted
 * there: a machine that no longer boots must be brought back to a checkpoint all the same. One after another, since a lab
 * notes one vagrant for the next halab to wait for.
 */
export function turningOn(
  lab: Lab,
  machines: Machines,
  vagrant: Maker['vagrant'],
): (machine: string) => Promise<void> {
  async function turnOn(machine: string): Promise<void> {
    await waitForEarlierVagrant(lab, () => {});
    if (machines.isOn(machine)) return;
    await machines.end(machine);
    const args = ['up', '--no-provision', '--no-destroy-on-error', machine];
    const up = () => {
      const enough = new AbortController();
      return vagrant(args, {
        log,
        signal: enough.signal,
        onLine({ data }) {
          if (data.some((text) => text.includes('Waiting for machine to boot'))) enough.abort();
        },
      });
    };
    const unlocked = await waitFor(
      async () => {
        const outcome = await up();
        return outcome.lines.some(({ data }) => data.some(saysLocked)) ? null : outcome;
      },
      { limit: lockedAtMost, pause: 500 },
    );
    const outcome = unlocked ?? (await up());
    if (!machines.isOn(machine))
      throw vagrantError(lab, `${machine} could not be started.`, args, log, outcome);
  }
  let last: Promise<unknown> = Promise.resolve();
  return (machine) => {
    const turn = last.then(() => turnOn(machine));
    last = turn.catch(() => {});
    return turn;
  };
}
