import { HalabError } from '../../../util/errors.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { describeFailure } from '../../../util/local-runner.ts';
import { removeRunDir } from '../../../util/private-dir.ts';
import type { CommandResult } from '../../../util/run.ts';
import type { SshAddress } from '../../ssh/ssh-banner.ts';
import type { Lab } from '../../state/lab.ts';
import type {
  Capabilities,
  MachineProvider,
  PowerState,
  ProviderDeps,
  Snapshots,
} from '../provider.ts';
import {
  buildVagrantCommand,
  getVagrantEnvironment,
  isLockedMessage,
  parseVagrantLine,
  retryWhileLocked,
  type VagrantInvocation,
} from '../vagrant-cli.ts';

export const vagrantCapabilities: Capabilities = {
  // Vagrant has no command to disconnect a network link.
  canUnplug: false,
  canPause: true,
  savesMemory: false,
  get noFenceDeviceReason() {
    return `halab has no fence device for this Vagrant provider. Use watchdog fencing instead. For instructions, run: ${halabCommand(null, 'help watchdog')}`;
  },
  // Vagrant saves the machines one by one, and the hypervisor decides whether memory is included.
  checkpointContents:
    'Each checkpoint contains the disks of all machines (and their memory, if the hypervisor supports that), saved one machine at a time.',
};

/**
 * Returns the settings for running the plain `vagrant` command with the given provider. The
 * settings add no environment variables and do not wrap the command in another program.
 */
export const createPlainInvocation = (
  provider: VagrantInvocation['provider'],
): VagrantInvocation => ({
  provider,
  environment: {},
  wrap: (command) => [...command],
});

/**
 * Creates a provider for a hypervisor that the user has set up (system libvirt, VirtualBox or
 * VMware). Every operation goes through Vagrant, which is slower but needs none of the hypervisor's
 * own tools.
 */
export function createVagrantProvider(
  lab: Lab,
  invocation: VagrantInvocation,
  { run, vagrant }: ProviderDeps,
): MachineProvider {
  const runCommand = (args: readonly string[], timeoutMs = 600_000): Promise<CommandResult> =>
    retryWhileLocked(
      () =>
        run(buildVagrantCommand(invocation, args), {
          env: getVagrantEnvironment(lab, invocation),
          timeoutMs,
        }),
      ({ exitCode, stdout, stderr }) => exitCode !== 0 && isLockedMessage(stdout + stderr),
    );
  const runOrThrow: RunOrThrow = async (errorMessage, ...args) => {
    const result = await runCommand(args);
    if (result.exitCode !== 0)
      throw new HalabError(errorMessage, {
        reason: describeFailure(result),
        next: halabCommand(lab.state.name, 'doctor'),
      });
    return result.stdout;
  };
  return {
    ...vagrantCapabilities,
    agent: null,
    images: null,
    ...createPowerOperations(lab, runOrThrow),
    isPrepared: () => true, // The hypervisor manages its own networks.
    async prepare() {
      // There is nothing to set up.
    },
    async setLink(machine) {
      throw new Error(
        `Internal error: halab tried to connect or disconnect the network link of ${machine}, but this Vagrant provider does not support that.`,
      );
    },
    getFenceEvents: () => [],
    ...createSnapshotOperations(lab, runOrThrow),
    async stopUntrackedMachines() {
      return []; // The hypervisor tracks its own machines.
    },
    async removeOrphans() {
      return []; // An orphan cannot be distinguished from another user's machine.
    },
    async dispose() {
      // `vagrant destroy` has removed the machines. Only the SSH control sockets remain.
      removeRunDir(lab.runDir);
    },
    vagrant: (args, options) => vagrant(lab, invocation, args, options),
    async getAddresses() {
      const addresses: Record<string, SshAddress> = {};
      for (const { name } of lab.machines) {
        addresses[name] = parseSshConfig(
          lab.state.name,
          name,
          await runCommand(['ssh-config', name], 60_000),
        );
      }
      return addresses;
    },
    changePort: null,
  };
}

/**
 * Runs Vagrant and returns its stdout.
 * @throws HalabError with `errorMessage` if Vagrant fails.
 */
type RunOrThrow = (errorMessage: string, ...args: string[]) => Promise<string>;

function createPowerOperations(
  lab: Lab,
  runOrThrow: RunOrThrow,
): Pick<MachineProvider, 'getStates' | 'start' | 'powerOff' | 'pause' | 'resumePaused'> {
  const getStates = async (): Promise<Record<string, PowerState>> => {
    const lines = (await runOrThrow('Cannot list the machines.', 'status', '--machine-readable'))
      .split('\n')
      .map(parseVagrantLine)
      .filter((line) => line !== null && line.type === 'state');
    const vagrantStates = new Map(lines.map((line) => [line?.target, line?.data[0]]));
    return Object.fromEntries(
      lab.machines.map(({ name }) => [name, parsePowerState(vagrantStates.get(name))]),
    );
  };
  return {
    getStates,
    async start(machine) {
      await runOrThrow(`Cannot start ${machine}.`, 'up', '--no-provision', machine);
    },
    async powerOff(machine) {
      await runOrThrow(`Cannot power off ${machine}.`, 'halt', '--force', machine);
    },
    async pause(machine) {
      await runOrThrow(`Cannot pause ${machine}.`, 'suspend', machine);
    },
    async resumePaused() {
      const states = await getStates();
      for (const { name } of lab.machines) {
        if (states[name] === 'paused') await runOrThrow(`Cannot resume ${name}.`, 'resume', name);
      }
    },
  };
}

function createSnapshotOperations(lab: Lab, runOrThrow: RunOrThrow): Snapshots {
  /**
   * Fetches the snapshot names of all machines, and returns a function that looks up the names for
   * one machine. Vagrant is run only once, because each run takes seconds.
   */
  const listSnapshots = async (): Promise<(machine: string) => string[]> => {
    const errorMessage = 'Cannot list the checkpoints.';
    const lines = (await runOrThrow(errorMessage, 'snapshot', 'list', '--machine-readable'))
      .split('\n')
      .map(parseVagrantLine);
    return (machine) =>
      lines
        .filter((line) => line?.target === machine && line.type === 'ui')
        .flatMap((line) => (line?.data[0] === 'detail' ? line.data.slice(1, 2) : []))
        // Skip the sentence that Vagrant prints for a machine without snapshots.
        .filter((name) => /^\S+$/.test(name));
  };
  return {
    async saveCheckpoint(name) {
      await runOrThrow(
        'Cannot save a checkpoint of the machines.',
        'snapshot',
        'save',
        '--force',
        name,
      );
    },
    async restoreCheckpoint(name) {
      const errorMessage = 'Cannot restore the machines from the checkpoint.';
      await runOrThrow(errorMessage, 'snapshot', 'restore', '--no-provision', name);
    },
    async deleteCheckpoint(name) {
      const getSnapshotNames = await listSnapshots();
      for (const { name: machine } of lab.machines) {
        if (!getSnapshotNames(machine).includes(name)) continue;
        const errorMessage = `Cannot delete checkpoint "${name}" of ${machine}.`;
        await runOrThrow(errorMessage, 'snapshot', 'delete', machine, name);
      }
    },
    async listCheckpoints() {
      const getSnapshotNames = await listSnapshots();
      const [first = [], ...others] = lab.machines.map(({ name }) => getSnapshotNames(name));
      return first.filter((name) => others.every((list) => list.includes(name)));
    },
    async getCheckpointBytes() {
      return null;
    },
  };
}

/**
 * Parses a machine's address from the output of `vagrant ssh-config`.
 * @throws HalabError if the output contains no address.
 */
function parseSshConfig(labName: string, machine: string, result: CommandResult): SshAddress {
  const host = /^\s*HostName (\S+)$/m.exec(result.stdout)?.[1];
  const port = /^\s*Port (\d+)$/m.exec(result.stdout)?.[1];
  if (host === undefined || port === undefined) {
    throw new HalabError(`Vagrant did not report an SSH address for ${machine}.`, {
      reason: describeFailure(result),
      next: halabCommand(labName, 'up'),
    });
  }
  return { host, port: Number(port) };
}

/**
 * Converts a machine state from `vagrant status` to a PowerState. With libvirt, Vagrant reports
 * "running", "shutoff" or "paused". With VirtualBox, it reports "running", "poweroff", "saved" or
 * "aborted".
 */
function parsePowerState(state: string | undefined): PowerState {
  if (state === undefined || state === 'not_created') return 'absent';
  if (state === 'running' || state === 'paused') return state;
  return 'off';
}
