import { setTimeout as sleep } from 'node:timers/promises';
import * as z from 'zod';
import { describeFailure } from '../../../util/local-runner.ts';
import { tryParseJson } from '../../../util/read-file.ts';
import type { Runner } from '../../../util/run.ts';
import { getRemainingTimeout, scaleTimeout } from '../../../util/timeouts.ts';
import { waitFor } from '../../../util/wait.ts';
import type { Lab } from '../../state/lab.ts';
import type { Shell, ShellResult } from '../../state/machine.ts';
import { runVirsh, toDomainName } from './libvirt.ts';

/**
 * Responses of the QEMU guest agent (QEMU Guest Agent Protocol Reference: guest-exec,
 * guest-exec-status).
 */
const startedSchema = z.object({ return: z.object({ pid: z.number() }) });
const statusSchema = z.object({
  return: z.object({
    exited: z.boolean(),
    exitcode: z.number().optional(),
    'out-data': z.base64().optional(),
    'err-data': z.base64().optional(),
  }),
});

/**
 * The delay before the first status poll, and the interval between later ones. Each poll starts a
 * virsh process on the host.
 */
const FIRST_POLL_DELAY_MS = 500;
const POLL_INTERVAL_MS = 250;

/**
 * Creates a Shell that runs scripts in a VM through the QEMU guest agent instead of SSH. This
 * avoids the SSH handshake, which takes seconds on an emulated VM that was just restored from a
 * snapshot.
 */
export function createAgentShell(lab: Lab, run: Runner): Shell {
  const sendCommand = async <T>(
    machine: string,
    schema: z.ZodType<T>,
    command: object,
  ): Promise<T> => {
    const response = await runVirsh(lab, run, [
      'qemu-agent-command',
      '--timeout',
      String(scaleTimeout(5)),
      toDomainName(machine),
      JSON.stringify(command),
    ]);
    if (response.exitCode !== 0) throw new AgentUnreachableError(describeFailure(response));
    const parsed = schema.safeParse(tryParseJson(response.stdout));
    if (!parsed.success)
      throw new AgentUnreachableError(`The guest agent of ${machine} sent an invalid response.`);
    return parsed.data;
  };
  return {
    async runAsRoot(machine, script, options = {}): Promise<ShellResult> {
      const timeoutMs = options.timeoutMs ?? 15_000;
      const started = performance.now();
      const getElapsedMs = (): number => performance.now() - started;
      const toUnreachedResult = (stderr: string): ShellResult => ({
        reached: false,
        exitCode: null,
        stdout: '',
        stderr,
        durationMs: getElapsedMs(),
      });
      try {
        const { pid } = (
          await sendCommand(machine, startedSchema, {
            execute: 'guest-exec',
            arguments: {
              path: '/bin/bash',
              arg: ['-s'],
              'input-data': Buffer.from(script).toString('base64'),
              'capture-output': true,
            },
          })
        ).return;
        await sleep(FIRST_POLL_DELAY_MS);
        const status = await waitFor(
          async () => {
            const response = await sendCommand(machine, statusSchema, {
              execute: 'guest-exec-status',
              arguments: { pid },
            });
            return response.return.exited ? response.return : null;
          },
          {
            timeoutMs: getRemainingTimeout(timeoutMs, getElapsedMs()),
            intervalMs: POLL_INTERVAL_MS,
          },
        );
        if (status === null)
          return toUnreachedResult(
            `the command did not finish within ${Math.round(scaleTimeout(timeoutMs) / 1000)} s`,
          );
        const decode = (data = ''): string => Buffer.from(data, 'base64').toString();
        return {
          reached: true,
          // There is no exit code if a signal killed the script.
          exitCode: status.exitcode ?? null,
          stdout: decode(status['out-data']),
          stderr: decode(status['err-data']),
          durationMs: getElapsedMs(),
        };
      } catch (error) {
        if (error instanceof AgentUnreachableError) return toUnreachedResult(error.message);
        throw error;
      }
    },
  };
}

/** Thrown when the guest agent or libvirt gives no valid response. */
class AgentUnreachableError extends Error {}
