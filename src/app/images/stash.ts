import { readFileSync, readlinkSync, symlinkSync } from 'node:fs';
import { linkImage } from '../../lab/image/store.ts';
import { prepareClone } from '../../lab/lifecycle/bring-up.ts';
import { removeMachines } from '../../lab/lifecycle/tear-down.ts';
import { type Lab, labFiles, readLab, updateLab } from '../../lab/state/lab.ts';
import { deleteStashes, getStash, getUngradedMarker } from '../../lab/state/stashes.ts';
import { writeFileDurably } from '../../util/durable-file.ts';
import { makeDir } from '../../util/paths.ts';
import { restoreCheckpoint } from '../checkpoints/checkpoints.ts';
import { openLabImage } from '../checkpoints/restore-image.ts';
import type { Session } from '../course/session.ts';
import { readCheckpointFile, writeCheckpointFile } from '../lab/checkpoint-file.ts';
import { createLabHandle } from '../lab/handle.ts';
import type { ImageContext } from './context.ts';

interface StashRequest {
  readonly name: string;
  readonly checkpoint: string;
}

/**
 * Keeps a checkpoint of a clone beyond the removal of its VMs. Until then, the stash shares the
 * disks with the VMs, so the checkpoint must not be deleted. The caller must hold the lab's lock.
 * @throws The file system error, such as EPERM if the file system has no hard links.
 */
export function stashCheckpoint(session: Session, { name, checkpoint }: StashRequest): void {
  const { lab, engine } = session;
  const stash = getStash(lab, name);
  deleteStashes(lab, [name]);
  makeDir(stash.dir);
  engine.images.linkDisks(lab.dir, stash.dir);
  writeCheckpointFile(
    stash,
    session.registeredCheckpoints().filter((saved) => saved.name === checkpoint),
  );
  writeFileDurably(labFiles.knownHosts(stash), readFileSync(labFiles.knownHosts(lab)));
  writeFileDurably(getUngradedMarker(lab, name), '');
  symlinkSync(readlinkSync(labFiles.image(lab)), labFiles.image(stash));
}

/**
 * Replaces a lab's VMs and checkpoints with those of a stash. The stash remains, so this can be
 * repeated. The caller must hold the lab's lock.
 * @throws HalabError if the stash's image is damaged or the VMs do not start.
 */
export async function restoreStash(
  lab: Lab,
  { name, checkpoint }: StashRequest,
  context: ImageContext,
): Promise<void> {
  const { emit, run, deps, handleDeps } = context;
  const stash = getStash(lab, name);
  const image = openLabImage({ ...lab, ...stash });
  await removeMachines(updateLab(lab, { complete: false }), run, deps);
  linkImage(lab, image);
  await prepareClone(readLab(lab.state.name), context);
  deps.createEngine(lab, run).images.linkDisks(stash.dir, lab.dir);
  writeCheckpointFile(lab, readCheckpointFile(stash, emit));
  writeFileDurably(labFiles.knownHosts(lab), readFileSync(labFiles.knownHosts(stash)));
  const restoring = updateLab(lab, {
    complete: true,
    pendingClone: undefined,
    pendingCheckpoint: { operation: 'restoring', name: checkpoint },
  });
  await restoreCheckpoint(createLabHandle(restoring, emit, handleDeps), checkpoint, emit);
}
