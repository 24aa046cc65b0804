import './dist-mocks.ts';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { readSnapshots } from '../../../src/lab/engine/disks.ts';
import { listDisks } from '../../../src/lab/engine/files.ts';
import { updateLab } from '../../../src/lab/state/lab.ts';
import { runLocally } from '../../../src/util/local-runner.ts';
import { hasCarrier, hasQemu, startTinyLab } from './tiny-lab.ts';

describe.skipIf(!hasQemu)('checkpoints (needs QEMU)', () => {
  it('restores memory, disks and links, even for a machine that is now off', async () => {
    const { engine, listStates, node1, node2 } = await startTinyLab();
    const bootIds = [await node1.readBootId(), await node2.readBootId()];
    await node1.writeDisks(1);
    await engine.saveCheckpoint('1');
    expect(await listStates()).toEqual(['running', 'running']);
    expect(await engine.listCheckpoints()).toEqual(['1']);
    expect(await engine.getCheckpointBytes()).toBeGreaterThan(0);
    await node1.writeDisks(2);
    for (const isUp of [false, true, false]) {
      await engine.setLink('node1', isUp);
      expect(await hasCarrier(node1)).toBe(isUp);
    }
    await engine.powerOff('node2');
    await expect(engine.setLink('node2', false)).rejects.toMatchObject({
      reason: expect.stringContaining('node2 is off.'),
    });
    await engine.restoreCheckpoint('1');
    expect(await listStates()).toEqual(['running', 'running']);
    expect([await node1.readBootId(), await node2.readBootId()]).toEqual(bootIds);
    expect(await node1.readDisks()).toEqual([1, 1]);
    expect(await hasCarrier(node1)).toBe(true);
    expect(engine.isPrepared()).toBe(true);
  });

  it('keeps a checkpoint if QEMU is killed right after saving it', { tags: 'slow' }, async () => {
    const { engine, node1 } = await startTinyLab(['node1']);
    const bootId = await node1.readBootId();
    await node1.writeDisks(1);
    await engine.saveCheckpoint('a');
    await node1.writeDisks(2);
    node1.signal('SIGKILL');
    await engine.restoreCheckpoint('a');
    expect([await node1.readBootId(), await node1.readDisks()]).toEqual([bootId, [1, 1]]);
  });

  it('restores the disks of a machine that was saved while off, and leaves it off', {
    tags: 'slow',
  }, async () => {
    const { engine, listStates, node1 } = await startTinyLab(['node1']);
    await node1.writeDisks(1);
    await engine.powerOff('node1');
    await engine.saveCheckpoint('a');
    await engine.start('node1');
    await node1.writeDisks(2);
    await engine.restoreCheckpoint('a');
    expect(await listStates()).toEqual(['off', 'off']);
    await engine.start('node1');
    expect(await node1.readDisks()).toEqual([1, 1]);
  });

  it('deletes complete and partial checkpoints, and no other snapshot', {
    tags: 'slow',
  }, async () => {
    const { lab, engine } = await startTinyLab([]);
    const disks = lab.machines.flatMap(({ name }) => listDisks(lab, name));
    for (const disk of [disks[0], disks[3]])
      execFileSync('qemu-img', ['snapshot', '-c', 'halab-partial', disk ?? '']);
    await engine.start('node1');
    await engine.saveCheckpoint('empty');
    expect(await engine.listCheckpoints()).toEqual(['empty']);
    for (const name of ['empty', 'partial', 'unknown']) await engine.deleteCheckpoint(name);
    for (const disk of disks)
      expect([...(await readSnapshots(lab, runLocally, disk)).keys()]).toEqual(['empty']);
  });

  it('resumes the machines if one cannot be saved', async () => {
    const { lab, engine, listStates } = await startTinyLab(['node1']);
    writeFileSync(listDisks(lab, 'node2')[1] ?? '', 'damaged');
    await expect(engine.saveCheckpoint('a')).rejects.toMatchObject({ exitCode: 3 });
    expect(await listStates()).toEqual(['running', 'off']);
  });

  it('reports a snapshot that does not load, and can then restore another', {
    tags: 'slow',
  }, async () => {
    const { lab, engine, listStates } = await startTinyLab();
    for (const name of ['good', 'bad']) await engine.saveCheckpoint(name);
    await engine.powerOff('node2');
    execFileSync('qemu-img', ['snapshot', '-d', 'halab-bad', listDisks(lab, 'node2')[1] ?? '']);
    await expect(engine.restoreCheckpoint('bad')).rejects.toMatchObject({
      reason: expect.stringContaining('halab-bad'),
    });
    expect(await engine.restoreCheckpoint('good')).toEqual({ bootReason: null });
    expect(await listStates()).toEqual(['running', 'running']);
  });

  it('saves only the disks if QEMU cannot save memory, and boots the machines that were on', {
    tags: 'slow',
  }, async () => {
    const { engine, listStates, node1 } = await startTinyLab(['node1']);
    const bootId = await node1.readBootId();
    await node1.writeDisks(1);
    await node1.blockMigration();
    await engine.saveCheckpoint('a');
    expect([await engine.listCheckpoints(), await engine.getCheckpointBytes()]).toEqual([['a'], 0]);
    await node1.writeDisks(2);
    expect((await engine.restoreCheckpoint('a')).bootReason).toMatch('cannot save memory');
    expect(await listStates()).toEqual(['running', 'off']);
    expect(await node1.readBootId()).not.toBe(bootId);
    expect(await node1.readDisks()).toEqual([1, 1]);
    await engine.deleteCheckpoint('a');
    expect(await engine.listCheckpoints()).toEqual([]);
  });

  it('boots from the saved disks if the caller gives a reason', { tags: 'slow' }, async () => {
    const { engine, node1 } = await startTinyLab(['node1']);
    const bootId = await node1.readBootId();
    await engine.saveCheckpoint('a');
    expect(await engine.restoreCheckpoint('a', 'Why.')).toEqual({ bootReason: 'Why.' });
    expect(await node1.readBootId()).not.toBe(bootId);
  });

  it('boots from the saved disks if the memory does not fit the machine', {
    tags: 'slow',
  }, async () => {
    const { lab, engine, listStates, node1 } = await startTinyLab(['node1']);
    await node1.readBootId();
    await node1.writeDisks(1);
    await engine.saveCheckpoint('a');
    await node1.writeDisks(2);
    updateLab(lab, { memory: 48 });
    expect((await engine.restoreCheckpoint('a')).bootReason).toContain('guest-ram');
    expect(await listStates()).toEqual(['running', 'off']);
    expect(await node1.readDisks()).toEqual([1, 1]);
  });
});
