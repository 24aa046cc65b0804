import { HalabError } from '../../../util/errors.ts';
import { describeFailure } from '../../../util/local-runner.ts';
import { removeRunFolder } from '../../../util/own-folder.ts';
import type { CommandResult } from '../../../util/run.ts';
import type { SshAddress } from '../../greeting.ts';
import type { Lab } from '../../lab.ts';
import {
  parseVagrantLine,
  saysLocked,
  type VagrantWay,
  vagrantCommand,
  vagrantEnvironment,
  whenUnlocked,
} from '../../vagrant.ts';
import type { Capabilities, Hands, MachineProvider, PowerState, Snapshots } from '../provider.ts';

export const vagrantCapabilities: Capabilities = {
  // Vagrant has no command for it.
  canUnplug: false,
  canPause: true,
  savesMemory: false,
  noPowerSwitch:
    'halab knows no power switch of this hypervisor. In its place: halab help watchdog',
  // Vagrant goes from machine to machine, and whether memory is saved is up to the hypervisor.
  checkpointHolds:
    'the disks of all machines, and memory where the hypervisor saves it; one machine after another',
};

/** How Vagrant is called where the user has set it up. */
export const vagrantWay = (provider: VagrantWay['provider']): VagrantWay => ({
  provider,
  environment: {},
  wrap: (command) => [...command],
});

/**
 * A hypervisor that the user has set up for Vagrant (system libvirt, VirtualBox): everything goes
 * through Vagrant itself, which is slower and asks nothing of the hypervisor's own tools.
 */
export function vagrantProvider(
  lab: Lab,
  way: VagrantWay,
  { run, vagrant }: Hands,
): MachineProvider {
  const ask = (args: readonly string[], timeout = 600_000): Promise<CommandResult> =>
    whenUnlocked(
      () => run(vagrantCommand(way, args), { env: vagrantEnvironment(lab, way), timeout }),
      ({ exitCode, stdout, stderr }) => exitCode !== 0 && saysLocked(stdout + stderr),
    );
  const must: Must = async (what, ...args) => {
    const result = await ask(args);
    if (result.exitCode !== 0)
      throw new HalabError(what, { reason: describeFailure(result), next: 'halab doctor' });
    return result.stdout;
  };
  return {
    ...vagrantCapabilities,
    agent: null,
    ...powerOf(lab, must),
    isPrepared: () => true, // The hypervisor keeps its networks itself.
    async prepare() {
      // There is nothing to make.
    },
    async plug(machine) {
      throw new Error(`nobody asks for the cable of ${machine} where it cannot be pulled`);
    },
    switchings: () => [],
    ...snapshotsOf(lab, must),
    async endStrays() {
      return []; // The hypervisor looks after its own.
    },
    async removeOrphans() {
      return []; // Nothing tells another's machine from ours here.
    },
    async dispose() {
      // Vagrant's destroy has removed the machines; ssh had its sockets there.
      removeRunFolder(lab.runFolder);
    },
    vagrant: (args, options) => vagrant(lab, way, args, options),
    async addresses() {
      const found: Record<string, SshAddress> = {};
      for (const { name } of lab.machines) {
        found[name] = addressIn(name, await ask(['ssh-config', name], 60_000));
      }
      return found;
    },
    changePort: null,
  };
}

/** What Vagrant said to that. @throws HalabError with the sentence when it failed. */
type Must = (what: string, ...args: string[]) => Promise<string>;

function powerOf(
  lab: Lab,
  must: Must,
): Pick<MachineProvider, 'states' | 'start' | 'powerOff' | 'pause' | 'resumePaused'> {
  const states = async (): Promise<Record<string, PowerState>> => {
    const lines = (await must('The machines cannot be listed.', 'status', '--machine-readable'))
      .split('\n')
      .map(parseVagrantLine)
      .filter((line) => line !== null && line.type === 'state');
    const words = new Map(lines.map((line) => [line?.target, line?.data[0]]));
    return Object.fromEntries(lab.machines.map(({ name }) => [name, powerState(words.get(name))]));
  };
  return {
    states,
    async start(machine) {
      await must(`${machine} could not be started.`, 'up', '--no-provision', machine);
    },
    async powerOff(machine) {
      await must(`${machine} could not be powered off.`, 'halt', '--force', machine);
    },
    async pause(machine) {
      await must(`${machine} could not be paused.`, 'suspend', machine);
    },
    async resumePaused() {
      const found = await states();
      for (const { name } of lab.machines) {
        if (found[name] === 'paused')
          await must(`${name} could not be let run on.`, 'resume', name);
      }
    },
  };
}

function snapshotsOf(lab: Lab, must: Must): Snapshots {
  /** By one call for all machines: each takes seconds. */
  const listed = async (): Promise<(machine: string) => string[]> => {
    const what = 'The checkpoints cannot be listed.';
    const lines = (await must(what, 'snapshot', 'list', '--machine-readable'))
      .split('\n')
      .map(parseVagrantLine);
    return (machine) =>
      lines
        .filter((line) => line?.target === machine && line.type === 'ui')
        .flatMap((line) => (line?.data[0] === 'detail' ? line.data.slice(1, 2) : []))
        // Where there is none, a sentence says so.
        .filter((name) => /^\S+$/.test(name));
  };
  return {
    async saveCheckpoint(name) {
      await must('The machines could not be saved.', 'snapshot', 'save', '--force', name);
    },
    async restoreCheckpoint(name) {
      const what = 'The machines could not be brought back.';
      await must(what, 'snapshot', 'restore', '--no-provision', name);
    },
    async deleteCheckpoint(name) {
      const namesOf = await listed();
      for (const { name: machine } of lab.machines) {
        if (!namesOf(machine).includes(name)) continue;
        const what = `The checkpoint "${name}" of ${machine} could not be deleted.`;
        await must(what, 'snapshot', 'delete', machine, name);
      }
    },
    async checkpoints() {
      const namesOf = await listed();
      const [first = [], ...others] = lab.machines.map(({ name }) => namesOf(name));
      return first.filter((name) => others.every((list) => list.includes(name)));
    },
    async checkpointBytes() {
      return null;
    },
  };
}

/** The address in what `vagrant ssh-config` said of a machine. */
function addressIn(machine: string, told: CommandResult): SshAddress {
  const host = /^\s*HostName (\S+)$/m.exec(told.stdout)?.[1];
  const port = /^\s*Port (\d+)$/m.exec(told.stdout)?.[1];
  if (host === undefined || port === undefined) {
    throw new HalabError(`Vagrant does not say how to reach ${machine}.`, {
      reason: describeFailure(told),
      next: 'halab up',
    });
  }
  return { host, port: Number(port) };
}

/** Words of `vagrant status` (libvirt: running, shutoff, paused; VirtualBox: running, poweroff, saved, aborted). */
function powerState(word: string | undefined): PowerState {
  if (word === undefined || word === 'not_created') return 'absent';
  if (word === 'running' || word === 'paused') return word;
  return 'off';
}
