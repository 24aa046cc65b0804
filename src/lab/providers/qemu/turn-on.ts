import { oneAtATime } from '../../../util/one-at-a-time.ts';
import type { Lab } from '../../lab.ts';
import { endedLocked, vagrantError, waitForEarlierVagrant, whenUnlocked } from '../../vagrant.ts';
import type { Maker } from '../provider.ts';
import type { Machines } from './machines.ts';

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
    const outcome = await whenUnlocked(up, endedLocked);
    if (!machines.isOn(machine))
      throw vagrantError(lab, `${machine} could not be started.`, args, log, outcome);
  }
  const inTurn = oneAtATime();
  return (machine) => inTurn(() => turnOn(machine));
}
