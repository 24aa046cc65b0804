import { appendFileSync } from 'node:fs';
import { assertImageIntact, type Image, readLabImage } from '../../lab/image/store.ts';
import { formatRecreateCommands, type Lab, labFiles } from '../../lab/state/lab.ts';
import { HalabError } from '../../util/errors.ts';
import { forEachMachine } from '../../util/for-each-machine.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { readRegularFile } from '../../util/read-file.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import { waitFor } from '../../util/wait.ts';
import type { LabHandle } from '../lab/handle.ts';

/** How long a VM may take to accept its keys, including a boot on a busy host. */
const IDENTITY_TIMEOUT_MS = 240_000;

/**
 * Returns the image that a lab is cloned from.
 * @throws HalabError if the image is missing, unreadable or damaged.
 */
export function openLabImage(lab: Lab): Image {
  const image = readLabImage(lab);
  if (image === null)
    throw new HalabError('The image that this lab was cloned from is missing or unreadable.', {
      next: `Recreate the lab (this deletes its progress): ${formatRecreateCommands(lab.state)}`,
    });
  assertImageIntact(image);
  return image;
}

/**
 * Gives each VM that has just started from an image new random numbers and SSH keys, and pins its
 * host key.
 * @throws HalabError if a VM does not start.
 */
export async function setIdentities(handle: LabHandle): Promise<void> {
  const names = handle.lab.machines.map(({ name }) => name);
  await forEachMachine(names, (name) => setIdentity(handle, name));
}

async function setIdentity({ lab, engine: { agent } }: LabHandle, machine: string): Promise<void> {
  const script = loadShellScript('app/checkpoints/scripts/set-identity.sh', {
    public_key: readRegularFile(`${labFiles.key(lab)}.pub`)
      .toString()
      .trim(),
  });
  let reason = '';
  const result = await waitFor(
    async () => {
      const attempt = await agent.runAsRoot(machine, script, { timeoutMs: 60_000 });
      reason = attempt.stderr.trim();
      return attempt.reached ? attempt : null;
    },
    { timeoutMs: IDENTITY_TIMEOUT_MS, intervalMs: 1000 },
  );
  const hostKeys = result?.stdout.match(/^[a-z0-9-]+ [A-Za-z0-9+/]+=*(?= |$)/gm) ?? [];
  if (result?.exitCode !== 0 || hostKeys.length === 0)
    throw new HalabError(`Cannot give ${machine} its own SSH keys.`, {
      reason,
      next: `Run the same command again. If the problem persists, remove the image: ${halabCommand(null, 'image list')}`,
    });
  // Keep the earlier keys, because the lab's checkpoints still contain them.
  appendFileSync(labFiles.knownHosts(lab), hostKeys.map((key) => `${machine} ${key}\n`).join(''));
}
