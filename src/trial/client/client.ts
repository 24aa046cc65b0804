import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Shell } from '../../lab/state/machine.ts';
import { HalabError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { packageRoot } from '../../util/paths.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import { parseSamples, type Sample } from './samples.ts';
import type { ClientSpec } from './spec.ts';

// Scenarios, drills and incidents all run scripts/client.py on a VM. It logs its own timestamps, so
// delays on the host do not affect a measurement.

/** What a client has logged so far. Times are in seconds since the epoch, on the host's clock. */
export interface ClientLog {
  readonly samples: readonly Sample[];
  /** When the log was read. */
  readonly now: number;
}

/** A running client. Its methods throw a HalabError if the client's machine does not answer. */
export interface Client {
  /** Also throws if the client has exited. */
  read(): Promise<ClientLog>;
  /**
   * Returns the records that the service has, including duplicates. Also throws if it cannot.
   * @param server The value of `$server`.
   */
  readRecords(server: string): Promise<number[]>;
  /** Stops the client, and deletes its log. */
  stop(): Promise<void>;
}

/** Returns the script that writes a client's program and settings to a directory of a VM. */
export const buildInstallScript = ({ read, ...config }: ClientSpec, dir: string): string =>
  loadShellScript('trial/client/scripts/install.sh', {
    dir,
    program: readFileSync(join(packageRoot, 'src/trial/client/scripts/client.py'), 'utf8'),
    config: JSON.stringify(config),
    read_script: read ?? `python3 -IS ${dir}/client.py read`,
  });

/**
 * Starts a client on a VM, without waiting for a response.
 * @param runtimeSeconds The time after which the client stops by itself.
 * @throws HalabError if the client cannot start.
 */
export async function startClient(
  { labName, shell, machine }: { labName: string; shell: Shell; machine: string },
  spec: ClientSpec,
  runtimeSeconds: number | 'infinity',
): Promise<Client> {
  const unit = `halab-client-${randomBytes(4).toString('hex')}`;
  const dir = `/run/${unit}`;
  const runScript = async (action: string, script: string): Promise<string> => {
    const result = await shell.runAsRoot(machine, script, { timeoutMs: 30_000 });
    if (result.exitCode === 0) return result.stdout;
    throw new HalabError(`Cannot ${action} the client on ${machine}.`, {
      reason: result.stderr.trim().split('\n').at(-1) || `Exit code ${result.exitCode}.`,
      next: halabCommand(labName, 'status'),
    });
  };
  const start = loadShellScript('trial/client/scripts/start.sh', {
    runtime_seconds: runtimeSeconds,
  });
  await runScript('start', buildInstallScript(spec, dir) + start);
  const samples: Sample[] = [];
  let offsetBytes = 0;
  let clockOffset = Number.POSITIVE_INFINITY;
  return {
    async read() {
      const inputs = { dir, offset_bytes: offsetBytes };
      const script = loadShellScript('trial/client/scripts/read-samples.sh', inputs);
      const [time, ...lines] = (await runScript('read the log of', script)).trimEnd().split('\n');
      // The fastest read gives the best estimate.
      clockOffset = Math.min(clockOffset, Date.now() / 1000 - Number(time));
      for (const line of lines.slice(0, -1)) {
        offsetBytes += line.length + 1;
        samples.push(...parseSamples(line));
      }
      return {
        samples: samples.map((sample) => ({ ...sample, at: sample.at + clockOffset })),
        now: Number(time) + clockOffset,
      };
    },
    async readRecords(server) {
      const script = loadShellScript('trial/client/scripts/read-records.sh', { dir, server });
      const action = `read back the records ${server ? `from ${server} with` : 'of'}`;
      return ((await runScript(action, script)).match(/\d+/g) ?? []).map(Number);
    },
    async stop() {
      await runScript('stop', `systemctl stop ${unit}; rm -rf ${dir}`);
    },
  };
}
