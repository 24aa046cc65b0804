import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileDurably } from '../../../util/durable-file.ts';
import { HalabError } from '../../../util/errors.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { describeFailure } from '../../../util/local-runner.ts';
import type { Runner } from '../../../util/run.ts';
import type { Lab } from '../../state/lab.ts';
import { runVirsh, toDomainName } from './libvirt.ts';

/**
 * Changes the host port (on 127.0.0.1) that is forwarded to a stopped machine's SSH server. Updates
 * the machine's libvirt definition and all of its snapshots.
 * @throws HalabError if libvirt rejects the change.
 */
export async function changePort(
  lab: Lab,
  run: Runner,
  machine: string,
  { from, to }: { from: number; to: number },
): Promise<void> {
  const domain = toDomainName(machine);
  const virshOrThrow = async (args: readonly string[]): Promise<string> => {
    const result = await runVirsh(lab, run, args);
    if (result.exitCode === 0) return result.stdout;
    throw new HalabError(`Cannot assign a new SSH port to ${machine}.`, {
      reason: `Port ${from} is in use by another program. ${describeFailure(result)}`,
      next: `Stop the program that is using port ${from}, then run: ${halabCommand(lab.state.name, 'up')}`,
    });
  };
  const replacePort = (definition: string): string =>
    definition.replaceAll(`hostfwd=tcp:127.0.0.1:${from}-:22`, `hostfwd=tcp:127.0.0.1:${to}-:22`);
  // Use a file, because Node's pipes are sockets and virsh cannot open those as /dev/stdin.
  const file = join(lab.runDir, `${machine}.xml`);
  const redefine = async (definition: string, ...args: readonly string[]): Promise<void> => {
    writeFileDurably(file, replacePort(definition), { mode: 0o600 });
    await virshOrThrow(args);
    rmSync(file);
  };
  await redefine(await virshOrThrow(['dumpxml', '--inactive', domain]), 'define', file);
  const snapshots = await virshOrThrow(['snapshot-list', domain, '--name']);
  for (const snapshot of snapshots.split('\n').filter((line) => line.trim() !== '')) {
    const saved = await virshOrThrow(['snapshot-dumpxml', domain, snapshot, '--security-info']);
    await redefine(saved, 'snapshot-create', domain, file, '--redefine');
  }
}
