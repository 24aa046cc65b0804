import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { HalabError } from '../../../util/errors.ts';
import { forEachMachine } from '../../../util/for-each-machine.ts';
import { describeFailure } from '../../../util/local-runner.ts';
import type { Runner } from '../../../util/run.ts';
import type { Lab } from '../../lab.ts';
import { cableFolder } from '../lan/switch-process.ts';
import type { PowerState, Provider } from '../provider.ts';
import type { Hypervisor } from './hypervisor.ts';
import { domainName, runVirsh } from './libvirt.ts';

/** What virsh is told to do to a machine, by the state that it is in; in other states, nothing. */
type Verbs = Readonly<Partial<Record<PowerState, string>>>;

const attempts = 3;
/** Milliseconds between them: the power switch must have seen a machine off before it is on again, or its fencing fails. */
const againAfter = 2000;

/** Turns the machines on and off, and stops them in the middle of what they do. */
export function powerOf({
  lab,
  run,
  virsh,
  must,
  states,
  inState,
}: Hypervisor): Pick<Provider, 'start' | 'powerOff' | 'pause' | 'resumePaused'> {
  const stateOf = async (machine: string): Promise<PowerState> =>
    (await states())[machine] ?? 'absent';

  /**
   * Others switch machines too: the power switch, also one that is being started, and the virsh of a halab that was killed. And libvirt
   * calls a machine paused while it starts it. So what is refused is tried again, by the state that the machine is in then.
   */
  async function turn(
    machine: string,
    done: string,
    verbs: Verbs,
    seen?: PowerState,
  ): Promise<void> {
    let state = seen ?? (await stateOf(machine));
    for (let attempt = 1; ; attempt++) {
      const verb = verbs[state];
      if (verb === undefined) return;
      if (state === 'off') await assureCable(lab, run, machine);
      const words = [verb, domainName(machine)];
      if (attempt === attempts) {
        await must(`${machine} could not be ${done}.`, ...words);
        return;
      }
      if ((await virsh(...words)).exitCode === 0) return;
      await sleep(againAfter);
      state = await stateOf(machine);
    }
  }

  return {
    start: (machine) =>
      turn(machine, 'started', { off: 'start', absent: 'start', paused: 'resume' }),
    powerOff: (machine) =>
      turn(machine, 'powered off', { running: 'destroy', paused: 'destroy', absent: 'destroy' }),
    pause: (machine) => turn(machine, 'paused', { running: 'suspend' }),
    async resumePaused() {
      await forEachMachine(await inState('paused'), (machine) =>
        turn(machine, 'let run on', { paused: 'resume' }, 'paused'),
      );
    },
  };
}

/**
 * Makes sure that a machine's cable leads to this switch.
 * @throws HalabError when an older halab made it for another one.
 */
async function assureCable(lab: Lab, run: Runner, machine: string): Promise<void> {
  const defined = await runVirsh(lab, run, ['dumpxml', '--inactive', domainName(machine)]);
  if (defined.exitCode !== 0) {
    throw new HalabError(`The definition of ${machine} cannot be read.`, {
      reason: describeFailure(defined),
      next: 'Try again: halab up',
    });
  }
  if (defined.stdout.includes(`path=${join(cableFolder(lab), machine)}`)) return;
  throw new HalabError(`${machine} has no cable to the switch of this halab.`, {
    reason: 'An older halab made this lab, for another kind of switch.',
    next: `Make the lab anew (your progress goes with the old one): halab destroy --lab ${lab.record.name}, then halab up`,
  });
}
