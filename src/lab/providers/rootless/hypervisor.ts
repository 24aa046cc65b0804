import { existsSync } from 'node:fs';
import { HalabError } from '../../../util/errors.ts';
import { describeFailure } from '../../../util/local-runner.ts';
import type { Runner } from '../../../util/run.ts';
import { getLabFiles, type Lab } from '../../lab.ts';
import type { Ask, PowerState } from '../provider.ts';
import { prepareFolders } from './folders.ts';
import { domainName, runVirsh } from './libvirt.ts';

/** The lab's libvirt, as all parts of the provider ask it. */
export interface Hypervisor {
  readonly lab: Lab;
  readonly run: Runner;
  /** Names of the lab's machines. */
  readonly names: readonly string[];
  readonly virsh: Ask;
  /** What virsh said. @throws HalabError with that sentence when it failed. */
  must(what: string, ...args: string[]): Promise<string>;
  states(): Promise<Record<string, PowerState>>;
  inState(wanted: PowerState): Promise<string[]>;
}

export function hypervisorOf(lab: Lab, run: Runner): Hypervisor {
  const names = lab.machines.map(({ name }) => name);
  const virsh: Ask = (...args) => runVirsh(lab, run, args);
  const must = async (what: string, ...args: string[]): Promise<string> => {
    const result = await virsh(...args);
    if (result.exitCode !== 0) {
      throw new HalabError(what, { reason: describeFailure(result), next: 'Try again: halab up' });
    }
    return result.stdout;
  };
  const states = async (): Promise<Record<string, PowerState>> => {
    // Of a lab that was removed meanwhile nothing is made again.
    if (!existsSync(getLabFiles.record(lab)))
      return Object.fromEntries(names.map((name) => [name, 'absent']));
    // Asking starts the daemon, and it needs its folders.
    prepareFolders(lab);
    const listed = new Map(
      (await must('The machines cannot be listed.', 'list', '--all'))
        .split('\n')
        .map((line) => /^\s*(?:\d+|-)\s+(\S+)\s+(.+?)\s*$/.exec(line))
        .filter((match) => match !== null)
        .map((match) => [match[1] ?? '', match[2] ?? '']),
    );
    return Object.fromEntries(
      names.map((name) => [name, powerState(listed.get(domainName(name)))]),
    );
  };
  const inState = async (wanted: PowerState): Promise<string[]> => {
    const found = await states();
    return names.filter((machine) => found[machine] === wanted);
  };
  return { lab, run, names, virsh, must, states, inState };
}

function powerState(word: string | undefined): PowerState {
  if (word === undefined) return 'absent';
  if (word === 'running' || word === 'idle' || word === 'in shutdown') return 'running';
  if (word === 'paused' || word === 'pmsuspended') return 'paused';
  return 'off';
}
