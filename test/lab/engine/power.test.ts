import './dist-mocks.ts';
import { once } from 'node:events';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { type } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { getAddedBoxDir } from '../../../src/lab/box/box.ts';
import { readDefinition, writeDefinition } from '../../../src/lab/engine/definition.ts';
import { createFromBox } from '../../../src/lab/engine/disks.ts';
import { getMachineDir, getSocket } from '../../../src/lab/engine/files.ts';
import { findQemuPids } from '../../../src/lab/engine/processes.ts';
import { ensureFreePorts } from '../../../src/lab/lifecycle/ports.ts';
import { destroyLab } from '../../../src/lab/lifecycle/tear-down.ts';
import { labFiles, updateLab } from '../../../src/lab/state/lab.ts';
import { findProcesses } from '../../../src/util/command-line.ts';
import { runLocally } from '../../../src/util/local-runner.ts';
import { mockPlatform } from '../../support/other-platform.ts';
import { until } from '../../support/wait.ts';
import { BOX_BYTE, hasCarrier, hasQemu, startTinyLab } from './tiny-lab.ts';

describe.skipIf(!hasQemu)('the power of a machine (needs QEMU)', () => {
  it.each([...new Set([process.platform, 'darwin'] as const)])(
    'starts, pauses, resumes and powers off a machine on %s',
    async (platform) => {
      mockPlatform(platform);
      onTestFinished(() => void vi.restoreAllMocks());
      const { lab, engine, listStates, node1 } = await startTinyLab(['node1']);
      const bootId = await node1.readBootId();
      expect(await listStates()).toEqual(['running', 'off']);
      expect(await node1.readDisks()).toEqual([BOX_BYTE, 0]);
      await node1.writeDisks(1);
      await engine.pause('node1');
      await until(async () => expect(await listStates()).toEqual(['paused', 'off']));
      await engine.start('node1');
      expect(await listStates()).toEqual(['running', 'off']);
      expect(await node1.readBootId()).toBe(bootId);
      await engine.powerOff('node1');
      await engine.resumePaused();
      expect(await listStates()).toEqual(['off', 'off']);
      rmSync(getAddedBoxDir(lab.state.box), { recursive: true });
      await engine.start('node1');
      expect(await node1.readBootId()).not.toBe(bootId);
      expect(await node1.readDisks()).toEqual([1, 1]);
    },
  );

  it('boots a machine without the links that a fault keeps unplugged', {
    tags: 'slow',
  }, async () => {
    const { lab, engine, node1, node2 } = await startTinyLab([]);
    const fault = { kind: 'unplug', machine: 'node1', parameters: {}, unpluggedDevices: ['eth1'] };
    const rest = { since: new Date().toISOString(), until: null, units: [], drill: null };
    updateLab(lab, { activeFaults: [{ ...fault, ...rest, timer: null, timerStarted: null }] });
    await engine.prepare();
    for (const name of ['node1', 'node2']) await engine.start(name);
    for (const guest of [node1, node2]) await guest.readBootId();
    await until(async () => expect(await node1.monitor('info network')).toMatch(/eth1: .*unix:/));
    expect([await hasCarrier(node1), await hasCarrier(node2)]).toEqual([false, true]);
  });

  it('serializes concurrent operations', { tags: 'slow' }, async () => {
    const { lab, engine } = await startTinyLab([]);
    const { start, powerOff, pause } = engine;
    await Promise.all([start, powerOff, start, pause, powerOff].map((act) => act('node1')));
    await powerOff('node1');
    await Promise.all([start, start, start].map((act) => act('node1')));
    expect(findQemuPids(lab)).toHaveLength(1);
  });

  it('reports a paused machine to many clients at once', { tags: 'slow' }, async () => {
    const { engine, listStates } = await startTinyLab(['node1']);
    await engine.pause('node1');
    vi.stubEnv('HALAB_TIMEOUT_SCALE', '10');
    const results = await Promise.all(Array.from({ length: 8 }, listStates));
    expect(results).toEqual(Array(8).fill(['paused', 'off']));
  });

  it('controls a QEMU that SIGSTOP has suspended, and replaces one that was killed', {
    tags: 'slow',
  }, async () => {
    const { engine, listStates, node1 } = await startTinyLab(['node1']);
    const bootId = await node1.readBootId();
    node1.signal('SIGSTOP');
    await engine.start('node1');
    expect(await node1.readBootId()).toBe(bootId);
    node1.signal('SIGKILL');
    await engine.start('node1');
    expect(await node1.readBootId()).not.toBe(bootId);
    node1.signal('SIGSTOP');
    await engine.powerOff('node1');
    expect(await listStates()).toEqual(['off', 'off']);
  });

  it("reports QEMU's message if the SSH port is taken, and starts with a new port", {
    tags: 'slow',
  }, async () => {
    const { lab, engine, listStates } = await startTinyLab([]);
    const server = createServer().listen(lab.state.ports.node1, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    await expect(engine.start('node1')).rejects.toMatchObject({
      message: 'Cannot start node1.',
      reason: expect.stringContaining('host forwarding rule'),
    });
    await ensureFreePorts(lab, runLocally);
    await engine.start('node1');
    expect(await listStates()).toEqual(['running', 'off']);
  });

  it('creates no VM from a box whose disk has an external data file', async () => {
    const { lab } = await startTinyLab([]);
    const boxDir = getAddedBoxDir(lab.state.box);
    rmSync(getMachineDir(lab, 'node1'), { recursive: true });
    rmSync(`${boxDir}/box.img`);
    const command = 'qemu-img create -f qcow2 -o data_file=secret,data_file_raw=on box.img 1M';
    await runLocally(command.split(' '), { cwd: boxDir });
    await expect(createFromBox(lab, runLocally, 'node1', boxDir)).rejects.toMatchObject({
      reason: expect.stringContaining('external data file'),
    });
  });

  it('keeps the disks if the definition is lost, or names an unknown machine type', {
    tags: 'slow',
  }, async () => {
    const { lab, engine, listStates, node1 } = await startTinyLab(['node1']);
    await node1.writeDisks(1);
    await engine.powerOff('node1');
    rmSync(join(getMachineDir(lab, 'node1'), 'machine.json'));
    expect(await listStates()).toEqual(['absent', 'off']);
    await expect(engine.start('node1')).rejects.toThrow('Cannot read the definition of node1.');
    const boxDir = getAddedBoxDir(lab.state.box);
    rmSync(`${boxDir}/box.img`);
    writeFileSync(`${boxDir}/box.img`, 'another build of the box');
    await createFromBox(lab, runLocally, 'node1', boxDir);
    const definition = readDefinition(lab, 'node1');
    expect(definition.machineType).toMatch(/^pc-i440fx-/);
    writeDefinition(lab, 'node1', { ...definition, machineType: 'pc-i440fx-0.1' });
    await engine.start('node1');
    expect(await node1.readDisks()).toEqual([1, 1]);
  });

  it('stops only the machines whose sockets are missing', { tags: 'slow' }, async () => {
    const { lab, engine, listStates } = await startTinyLab();
    rmSync(getSocket(lab, 'node2', 'fence'));
    expect(await engine.stopUntrackedMachines()).toEqual(['node2']);
    rmSync(lab.runDir, { recursive: true });
    expect(await listStates()).toEqual(['running', 'off']);
    expect(await engine.stopUntrackedMachines()).toEqual(['node1']);
    await engine.start('node1');
    expect(await engine.stopUntrackedMachines()).toEqual([]);
  });

  it('destroys a lab with a corrupt state completely, and no other lab', {
    tags: 'slow',
  }, async () => {
    const other = await startTinyLab(['node1'], { name: 'other', box: 'other' });
    const { lab, engine, listStates } = await startTinyLab();
    await engine.prepare();
    for (const suffix of ['', '.backup']) writeFileSync(labFiles.state(lab) + suffix, '{');
    await destroyLab('test', { run: runLocally, emit: () => {} });
    // A process that still has the engine must not bring anything back.
    await engine.prepare();
    await expect(engine.start('node1')).rejects.toMatchObject({ exitCode: 3 });
    await expect(engine.setLink('node1', true)).rejects.toMatchObject({ exitCode: 3 });
    expect(await listStates()).toEqual(['absent', 'absent']);
    expect(findProcesses('').filter(({ args }) => args.join().includes(lab.runDir))).toEqual([]);
    expect([lab.dir, lab.runDir].filter(existsSync)).toEqual([]);
    expect(await other.listStates()).toEqual(['running', 'off']);
  });

  it('advises a restart of the whole lab if its accelerator has stopped working', async () => {
    // QEMU never offers HVF on Linux, nor KVM on macOS.
    const accelerator = type() === 'Darwin' ? 'kvm' : 'hvf';
    const { engine } = await startTinyLab([], { accelerator });
    await expect(engine.start('node1')).rejects.toMatchObject({
      next: expect.stringMatching(/ down" and ".* up"/),
    });
  });
});
