import { appendFileSync } from 'node:fs';
import { waitForRecovery } from '../../course/faults/wait-for-recovery.ts';
import { assertImageIntact, readLabImage } from '../../lab/image/store.ts';
import { formatRecreateCommands, labFiles } from '../../lab/state/lab.ts';
import type { Shell } from '../../lab/state/machine.ts';
import { HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { forEachMachine } from '../../util/for-each-machine.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { readRegularFile } from '../../util/read-file.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import type { ReportProgress } from '../../util/step.ts';
import { waitFor } from '../../util/wait.ts';
import { readImageHealth } from './image-health.ts';
import type { Session } from './session.ts';

/** How long a VM may take to accept its keys, including a boot on a busy host. */
const IDENTITY_TIMEOUT_MS = 240_000;

/**
 * Returns the image that a lab is cloned from, and the provider's means to restore that image.
 * @throws HalabError if the image is missing, unreadable or damaged.
 */
export function openLabImage({ lab, provider: { images, agent } }: Session) {
  const image = readLabImage(lab);
  if (image === null || images === null || agent === null)
    throw new HalabError('The image that this lab was cloned from is missing or unreadable.', {
      next: `Recreate the lab (this deletes its progress): ${formatRecreateCommands(lab.state)}`,
    });
  // QEMU would fill a missing or empty RAM file with zeros, and the image would then look intact.
  assertImageIntact(image);
  return { image, images, agent };
}

/**
 * Puts all VMs into the state of the image that the lab is cloned from, and gives them their own
 * keys. If this host cannot use the image's memory, the VMs boot and the cluster is started.
 * @returns When the VMs resumed, as a `performance.now()` value, or null if they booted.
 * @throws HalabError if the image is unreadable or a VM does not start.
 */
export async function restoreImage(
  session: Session,
  reportProgress: ReportProgress,
  emit: Emit,
): Promise<number | null> {
  const { lab, shell } = session;
  const { image, images, agent } = openLabImage(session);
  const { units } = readImageHealth(image);
  const { bootReason } = await images.restore(image);
  const resumedAt = performance.now();
  // An image without memory is only an intermediate step of a build, so a boot is no surprise.
  if (bootReason !== null && image.manifest.hardware !== null)
    emit({
      type: 'note',
      code: 'image-memory-unusable',
      text: `The VMs boot from the image's disks, because this host cannot use the image's saved memory. This takes longer. ${bootReason}`,
    });
  reportProgress(bootReason === null ? 'creating SSH keys' : 'booting');
  const names = lab.machines.map(({ name }) => name);
  await forEachMachine(names, (name) => setIdentity(session, agent, name));
  if (bootReason === null) return resumedAt;
  const labName = lab.state.name;
  await forEachMachine(names, (name) =>
    waitForRecovery(shell, name, { labName, units: units[name] ?? [] }, reportProgress),
  );
  return null;
}

/** Reseeds a VM's random numbers, replaces its SSH keys, and pins its new host keys. */
async function setIdentity({ lab }: Session, agent: Shell, machine: string): Promise<void> {
  const script = loadShellScript('app/session/scripts/set-identity.sh', {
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
