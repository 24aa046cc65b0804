import { setTimeout as sleep } from 'node:timers/promises';
import { forEachMachine } from '../../../util/for-each-machine.ts';
import type { PowerState, Provider } from '../provider.ts';
import type { Hypervisor } from './hypervisor.ts';
import { toDomainName } from './libvirt.ts';

/** The virsh command to run for each power state. Nothing is done in states that are not listed. */
type CommandsByState = Readonly<Partial<Record<PowerState, string>>>;

const MAX_ATTEMPTS = 3;
/**
 * The delay between attempts. The fence device must see a machine off before it starts again, or
 * its fencing action fails.
 */
const RETRY_DELAY_MS = 2000;

/** Creates the operations that start, power off, pause and resume machines through libvirt. */
export function createPowerOperations({
  virsh,
  virshOrThrow,
  getStates,
  listInState,
}: Hypervisor): Pick<Provider, 'start' | 'powerOff' | 'pause' | 'resumePaused'> {
  const getState = async (machine: string): Promise<PowerState> =>
    (await getStates())[machine] ?? 'absent';

  /**
   * Changes a machine's power state with virsh. The `commands` argument says which virsh command to
   * run for each state that the machine may be in. If virsh fails, the function reads the state
   * again and retries.
   *
   * Retries are needed for two reasons. Fencing or a leftover virsh process may change the state at
   * the same time. Also, libvirt reports a machine as paused while the machine is starting.
   */
  async function changePowerState(
    machine: string,
    actionLabel: string,
    commands: CommandsByState,
    knownState?: PowerState,
  ): Promise<void> {
    let state = knownState ?? (await getState(machine));
    for (let attempt = 1; ; attempt++) {
      const command = commands[state];
      if (command === undefined) return;
      const args = [command, toDomainName(machine)];
      if (attempt === MAX_ATTEMPTS) {
        await virshOrThrow(`Cannot ${actionLabel} ${machine}.`, ...args);
        return;
      }
      if ((await virsh(...args)).exitCode === 0) return;
      await sleep(RETRY_DELAY_MS);
      state = await getState(machine);
    }
  }

  return {
    start: (machine) =>
      changePowerState(machine, 'start', { off: 'start', absent: 'start', paused: 'resume' }),
    powerOff: (machine) =>
      changePowerState(machine, 'power off', {
        running: 'destroy',
        paused: 'destroy',
        absent: 'destroy',
      }),
    pause: (machine) => changePowerState(machine, 'pause', { running: 'suspend' }),
    async resumePaused() {
      await forEachMachine(await listInState('paused'), (machine) =>
        changePowerState(machine, 'resume', { paused: 'resume' }, 'paused'),
      );
    },
  };
}
