import { existsSync } from 'node:fs';
import { HalabError } from '../../../util/errors.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { describeFailure } from '../../../util/local-runner.ts';
import type { Runner } from '../../../util/run.ts';
import { waitFor } from '../../../util/wait.ts';
import { type Lab, labFiles } from '../../state/lab.ts';
import type { HypervisorCommand, PowerState } from '../provider.ts';
import { prepareDirs } from './dirs.ts';
import { hasQemuDied } from './find-processes.ts';
import { runVirsh, toDomainName } from './libvirt.ts';

/** A client for the lab's libvirt daemon, shared by all parts of the rootless provider. */
export interface Hypervisor {
  readonly lab: Lab;
  readonly run: Runner;
  /** The names of the lab's machines. */
  readonly names: readonly string[];
  readonly virsh: HypervisorCommand;
  /**
   * Runs virsh and returns its stdout.
   * @throws HalabError with `errorMessage` if virsh fails.
   */
  virshOrThrow(errorMessage: string, ...args: string[]): Promise<string>;
  getStates(): Promise<Record<string, PowerState>>;
  listInState(state: PowerState): Promise<string[]>;
}

/** How long libvirt may take to notice that a QEMU process is gone. */
const RECONNECT_TIMEOUT_MS = 20_000;

export function createHypervisor(lab: Lab, run: Runner): Hypervisor {
  const names = lab.machines.map(({ name }) => name);
  const virsh: HypervisorCommand = (...args) => runVirsh(lab, run, args);
  const virshOrThrow = async (errorMessage: string, ...args: string[]): Promise<string> => {
    const result = await virsh(...args);
    if (result.exitCode !== 0) {
      throw new HalabError(errorMessage, {
        reason: describeFailure(result),
        next: `To try again, run: ${halabCommand(lab.state.name, 'up')}`,
      });
    }
    return result.stdout;
  };
  const listStates = async (): Promise<Record<string, PowerState>> => {
    // Do not recreate the directories of a lab that has been destroyed in the meantime.
    if (!existsSync(labFiles.state(lab)))
      return Object.fromEntries(names.map((name) => [name, 'absent']));
    // virsh starts the daemon on demand, and the daemon needs its directories.
    prepareDirs(lab);
    const domainStates = new Map(
      (await virshOrThrow('Cannot list the machines.', 'list', '--all'))
        .split('\n')
        .map((line) => /^\s*(?:\d+|-)\s+(\S+)\s+(.+?)\s*$/.exec(line))
        .filter((match) => match !== null)
        .map((match) => [match[1] ?? '', match[2] ?? '']),
    );
    return Object.fromEntries(
      names.map((name) => [name, parsePowerState(domainStates.get(toDomainName(name)))]),
    );
  };
  // A libvirt daemon that has just started lists the domains of its predecessor as running, until
  // it has failed to reconnect to each of them.
  const getStates = async (): Promise<Record<string, PowerState>> => {
    const listIfCurrent = async (): Promise<Record<string, PowerState> | null> => {
      const states = await listStates();
      const isStale = (name: string): boolean =>
        ['running', 'paused'].includes(states[name] ?? '') && hasQemuDied(lab, name);
      return names.some(isStale) ? null : states;
    };
    const options = { timeoutMs: RECONNECT_TIMEOUT_MS, intervalMs: 200 };
    return (await waitFor(listIfCurrent, options)) ?? listStates();
  };
  const listInState = async (state: PowerState): Promise<string[]> => {
    const currentStates = await getStates();
    return names.filter((machine) => currentStates[machine] === state);
  };
  return { lab, run, names, virsh, virshOrThrow, getStates, listInState };
}

function parsePowerState(domainState: string | undefined): PowerState {
  if (domainState === undefined) return 'absent';
  if (domainState === 'running' || domainState === 'idle' || domainState === 'in shutdown')
    return 'running';
  if (domainState === 'paused' || domainState === 'pmsuspended') return 'paused';
  return 'off';
}
