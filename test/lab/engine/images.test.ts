import './dist-mocks.ts';
import { chmodSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { getAddedBoxDir } from '../../../src/lab/box/box.ts';
import { getMachineDir } from '../../../src/lab/engine/files.ts';
import { storeCapturedMachines } from '../../../src/lab/image/capture.ts';
import { IMAGE_FORMAT, listImageFiles, listQcow2Files } from '../../../src/lab/image/manifest.ts';
import { findQcow2Problem } from '../../../src/lab/image/qcow2.ts';
import { type Image, linkImage, readLabImage } from '../../../src/lab/image/store.ts';
import { type LabState, labFiles } from '../../../src/lab/state/lab.ts';
import { hashFile } from '../../../src/util/hash-file.ts';
import { TEST_TIMEOUT_MS } from '../../support/wait.ts';
import { isInstalled } from '../temp-lab.ts';
import { BOX_BYTE, defineTinyLab, hasQemu, startTinyLab, type TinyLab } from './tiny-lab.ts';

async function captureImage({ lab, engine }: TinyLab): Promise<Image> {
  const captured = await engine.images.capture();
  const parent = readLabImage(lab);
  const workDir = labFiles.newImage(lab);
  mkdirSync(workDir);
  const description = {
    format: IMAGE_FORMAT,
    inputs: (parent === null ? '0' : '1').repeat(64),
    hardware: { accelerator: 'tcg', machineType: captured.machineType },
    start: null,
    memoryMiB: lab.state.memory,
    cpus: 1,
    health: null,
  } as const;
  const image = await storeCapturedMachines(captured, description, { parent, workDir });
  await engine.dispose();
  return image;
}

/** Builds an image in which node1 has written 1 to its disks. */
async function buildImage(): Promise<{ image: Image; bootId: number }> {
  const builder = await startTinyLab(undefined, { name: 'builder', isBuildingImage: true });
  const bootId = await builder.node1.readBootId();
  await builder.node1.writeDisks(1);
  return { image: await captureImage(builder), bootId };
}

async function cloneImage(image: Image, state: Partial<LabState> = {}): Promise<TinyLab> {
  const clone = await defineTinyLab(state);
  linkImage(clone.lab, image);
  expect(await clone.engine.images.restore(image)).toEqual({ bootReason: null });
  expect(await clone.listStates()).toEqual(['running', 'running']);
  return clone;
}

async function expectIntact({ dir, manifest }: Image): Promise<void> {
  for (const { sha256 } of listImageFiles(manifest))
    expect(await hashFile(join(dir, sha256))).toBe(sha256);
  for (const { sha256 } of listQcow2Files(manifest))
    expect(findQcow2Problem(join(dir, sha256))).toBeNull();
}

describe.skipIf(!hasQemu)('images (needs QEMU)', () => {
  it('resumes a clone, keeps its checkpoints in a reset, and never changes the image', async () => {
    const { image, bootId } = await buildImage();
    const { engine, node1, node2 } = await cloneImage(image);
    const readGuest = async () => [await node1.readBootId(), ...(await node1.readDisks())];
    expect(await readGuest()).toEqual([bootId, 1, 1]);
    expect(await node2.readDisks()).toEqual([BOX_BYTE, 0]);
    await node1.writeDisks(2);
    await engine.saveCheckpoint('work');
    // The guest boots again, and so writes to the memory that it maps from the image.
    await node1.monitor('system_reset');
    await expect.poll(node1.readBootId, { timeout: TEST_TIMEOUT_MS }).not.toBe(bootId);
    expect(await engine.images.restore(image)).toEqual({ bootReason: null });
    expect(await readGuest()).toEqual([bootId, 1, 1]);
    await engine.restoreCheckpoint('work');
    expect(await readGuest()).toEqual([bootId, 2, 2]);
    await engine.dispose();
    await expectIntact(image);
  });

  it('restores a stashed checkpoint repeatedly after its machines were replaced', {
    tags: 'slow',
  }, async () => {
    const { image, bootId } = await buildImage();
    const { lab, engine, node1 } = await cloneImage(image);
    const stashDir = join(labFiles.stashes(lab), 'work');
    await node1.writeDisks(2);
    await engine.saveCheckpoint('work');
    engine.images.linkDisks(lab.dir, stashDir);
    await engine.dispose();
    await engine.images.restore(image);
    for (const byte of [3, 4]) {
      await node1.writeDisks(byte);
      await engine.dispose();
      engine.images.linkDisks(stashDir, lab.dir);
      expect(await engine.restoreCheckpoint('work')).toEqual({ bootReason: null });
      expect([await node1.readBootId(), ...(await node1.readDisks())]).toEqual([bootId, 2, 2]);
    }
  });

  it('builds an image on top of another, with a node that was fenced meanwhile', {
    tags: 'slow',
  }, async () => {
    const { image: parent, bootId } = await buildImage();
    const builder = await cloneImage(parent, { name: 'child', isBuildingImage: true });
    await builder.engine.powerOff('node2');
    await builder.engine.start('node2');
    await builder.node2.writeDisks(2);
    const bootIds = [bootId, await builder.node2.readBootId()];
    const image = await captureImage(builder);
    const { node1, node2 } = await cloneImage(image);
    expect([await node1.readBootId(), await node2.readBootId()]).toEqual(bootIds);
    expect([...(await node1.readDisks()), ...(await node2.readDisks())]).toEqual([1, 1, 2, 2]);
    for (const each of [parent, image]) await expectIntact(each);
  });

  it('compresses the memory and the disks, and keeps the zeros that a guest wrote', {
    tags: 'slow',
  }, async () => {
    const builder = await startTinyLab(undefined, { name: 'builder', isBuildingImage: true });
    await builder.node1.writeDisks(0, 1024 * 1024);
    await builder.node2.writeDisks(1, 1024 * 1024);
    const image = await captureImage(builder);
    for (const { disks, memory } of image.manifest.machines)
      for (const file of [memory?.ram, ...disks.map(([newest]) => newest)])
        expect(file?.bytes).toBeLessThan(1024 * 1024);
    const { node1, node2 } = await cloneImage(image);
    expect([...(await node1.readDisks()), ...(await node2.readDisks())]).toEqual([0, 0, 1, 1]);
  });

  it('decompresses the memory once for all clones, and keeps it in a reset', {
    tags: 'slow',
  }, async () => {
    const { image } = await buildImage();
    const clones = await Promise.all(['one', 'two'].map((name) => cloneImage(image, { name })));
    const { sha256 = '' } = image.manifest.machines[0]?.memory?.ram ?? {};
    const [one = '', two = ''] = clones.map(({ lab }) => join(getMachineDir(lab, 'node1'), sha256));
    const { ino } = statSync(one);
    const content = readFileSync(one);
    await clones[1]?.engine.images.restore(image);
    expect(statSync(two)).toMatchObject({ ino, nlink: 2 });
    await clones[0]?.engine.dispose();
    expect(statSync(two).nlink).toBe(1);
    expect(readFileSync(two).equals(content)).toBe(true);
  });

  it("leaves the box's disk readable for classroom seats", { tags: 'slow' }, async () => {
    const builder = await startTinyLab(undefined, { isBuildingImage: true });
    const boxDisk = join(getAddedBoxDir(builder.lab.state.box), 'box.img');
    chmodSync(boxDisk, 0o644);
    await captureImage(builder);
    expect(statSync(boxDisk).mode & 0o777).toBe(0o644);
  });

  it('saves only the disks if QEMU cannot save memory, and boots a clone', {
    tags: 'slow',
  }, async () => {
    const builder = await startTinyLab(undefined, { name: 'builder', isBuildingImage: true });
    await builder.node1.writeDisks(1);
    await builder.node1.blockMigration();
    const image = await captureImage(builder);
    const { lab, engine, listStates, node1 } = await defineTinyLab();
    linkImage(lab, image);
    expect((await engine.images.restore(image)).bootReason).toMatch('could not save memory');
    expect(await listStates()).toEqual(['running', 'running']);
    expect(await node1.readDisks()).toEqual([1, 1]);
  });

  it.skipIf(!isInstalled('qemu-system-aarch64'))(
    'clones and restores arm64 machines',
    { tags: 'slow' },
    async () => {
      const state = { name: 'builder', arch: 'arm64', isBuildingImage: true } as const;
      const image = await captureImage(await startTinyLab(undefined, state));
      const { engine, listStates } = await cloneImage(image, { arch: 'arm64' });
      await engine.saveCheckpoint('a');
      expect(await engine.restoreCheckpoint('a')).toEqual({ bootReason: null });
      expect(await listStates()).toEqual(['running', 'running']);
    },
  );

  it('boots all machines from the disks if the memory of one cannot be used', {
    tags: 'slow',
  }, async () => {
    const { image, bootId } = await buildImage();
    const { lab, engine, listStates, node1 } = await defineTinyLab();
    linkImage(lab, image);
    const { manifest } = image;
    writeFileSync(join(image.dir, manifest.machines[1]?.memory?.devices.sha256 ?? ''), 'damaged');
    for (const [changes, reason] of [
      [{}, /restore node2.*qemu-system/s],
      [{ hardware: { accelerator: 'kvm', machineType: 'pc-i440fx-99.0' } }, /saved under KVM/],
      [{ machines: manifest.machines.map((saved) => ({ ...saved, memory: null })) }, /not save/],
    ] as const) {
      const result = await engine.images.restore({
        ...image,
        manifest: { ...manifest, ...changes },
      });
      expect(result.bootReason).toMatch(reason);
      expect(await listStates()).toEqual(['running', 'running']);
      expect(await node1.readBootId()).not.toBe(bootId);
      expect(await node1.readDisks()).toEqual([1, 1]);
    }
  });
});
