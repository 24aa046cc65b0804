import { createMutex } from '../../../util/mutex.ts';
import type { Lab } from '../../state/lab.ts';
import type { MachineLifecycle } from '../provider.ts';
import {
  createVagrantError,
  hasFailedOnLock,
  retryWhileLocked,
  waitForEarlierVagrant,
} from '../vagrant-cli.ts';
import type { QemuMachines } from './machines.ts';

const log = 'vagrant-start.log';

/**
 * Returns a function that starts a stopped machine with `vagrant up`. Concurrent calls are queued,
 * because halab tracks only one Vagrant process per lab.
 *
 * The function interrupts Vagrant as soon as QEMU is running. Otherwise, if the guest could not
 * boot, Vagrant would wait up to ten minutes for SSH. The user could not restore a checkpoint
 * during that time.
 */
export function createMachineStarter(
  lab: Lab,
  machines: QemuMachines,
  vagrant: MachineLifecycle['vagrant'],
): (machine: string) => Promise<void> {
  async function startMachine(machine: string): Promise<void> {
    await waitForEarlierVagrant(lab, () => {});
    if (machines.isOn(machine)) return;
    await machines.stop(machine);
    const args = ['up', '--no-provision', '--no-destroy-on-error', machine];
    const up = () => {
      const abortController = new AbortController();
      return vagrant(args, {
        log,
        signal: abortController.signal,
        onLine({ data }) {
          if (data.some((text) => text.includes('Waiting for machine to boot')))
            abortController.abort();
        },
      });
    };
    const outcome = await retryWhileLocked(up, hasFailedOnLock);
    if (!machines.isOn(machine))
      throw createVagrantError(lab, `Cannot start ${machine}.`, args, log, outcome);
  }
  const runExclusive = createMutex();
  return (machine) => runExclusive(() => startMachine(machine));
}
