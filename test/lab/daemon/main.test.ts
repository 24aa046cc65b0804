import '../engine/dist-mocks.ts';
import { statSync, writeFileSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startLabDaemon, stopLabDaemon } from '../../../src/lab/engine/daemon-control.ts';
import { formatFenceEvent } from '../../../src/lab/engine/engine.ts';
import { getConsoleLog, getSocket } from '../../../src/lab/engine/files.ts';
import { makeRunDir } from '../../../src/util/private-dir.ts';
import { until } from '../../support/wait.ts';
import { hasQemu, startTinyLab, type TinyLab } from '../engine/tiny-lab.ts';
import { largeTopology } from '../large-topology.ts';
import { decodeScript, serveQmp } from '../qemu/fake-server.ts';
import { createTempLab } from '../temp-lab.ts';
import { Action, buildReply, buildRequest, Reply } from './fence-virt.ts';

/** Sends a request through the UART of the guest's /dev/ttyS1, and expects a success. */
async function fence(guest: TinyLab['node1'], action: number, plug: string): Promise<void> {
  await guest.readBootId();
  for (const byte of buildRequest(action, plug)) await guest.monitor(`o /b 0x2f8 ${byte}`);
  for (const byte of buildReply(Reply.success)) {
    await until(async () => expect((await guest.readNumber('i /b 0x2fd')) & 1).toBe(1));
    expect(await guest.readNumber('i /b 0x2f8')).toBe(byte);
  }
}

it.skipIf(!hasQemu)(
  'fences VMs, which outlive the daemon (needs QEMU)',
  { tags: 'slow' },
  async () => {
    const { lab, engine, listStates, node1, node2 } = await startTinyLab();
    await engine.prepare();
    const bootId = await node2.readBootId();
    await engine.pause('node2');
    await fence(node1, Action.reboot, 'halab_node2');
    expect(await node2.readBootId()).not.toBe(bootId);
    // The QEMU that the daemon has started must not have inherited the daemon's lock.
    await stopLabDaemon(lab);
    await engine.prepare();
    await engine.saveCheckpoint('a');
    await engine.restoreCheckpoint('a');
    await fence(node2, Action.off, 'halab_node1');
    expect(await listStates()).toEqual(['off', 'running']);
    expect(engine.getFenceEvents().map(formatFenceEvent)).toEqual([
      'node1 turned node2 off and on',
      'node2 turned node1 off',
    ]);
  },
);

it('connects to machines that start later, and keeps the networks apart', async () => {
  const topology = { ...largeTopology, networks: [...largeTopology.networks, 'spare'] };
  const lab = createTempLab({ topology });
  await startLabDaemon(lab);
  const listen = (machine: string, name: string): Promise<Socket> =>
    new Promise((resolve) => {
      const server = createServer(resolve).listen(getSocket(lab, machine, name));
      onTestFinished(() => void server.close());
    });
  const networks = await Promise.all([
    Promise.all([listen('node2', 'eth1'), listen('user', 'eth1')]),
    Promise.all([listen('node2', 'eth3'), listen('db', 'eth1')]),
  ]);
  const fencePort = await listen('node1', 'fence');
  fencePort.write(buildRequest(Action.off, 'halab_db'));
  await until(() => expect(fencePort.read()).toEqual(buildReply(Reply.denied)));
  // A frame that leaked from the first network would arrive before the second network's own frame.
  for (const [index, [sender, receiver]] of networks.entries()) {
    const frame = Buffer.of(0, 0, 0, 14, ...Array(6).fill(0xff), 2, 0, 0, 0, 0, index, 8, 0);
    sender.write(frame);
    await until(() => expect(receiver.readableLength).toBeGreaterThan(0));
    expect(receiver.read()).toEqual(frame);
  }
});

it('sets the guest clocks after the host was suspended, and limits the console logs', async () => {
  const lab = createTempLab();
  makeRunDir(lab.runDir);
  const result = { pid: 1, exited: true, exitcode: 0 };
  const requests = serveQmp(getSocket(lab, 'node2', 'agent'), () => result);
  writeFileSync(getConsoleLog(lab, 'node1'), Buffer.alloc(3_000_000));
  // The daemon's wall clock jumps whenever it is read.
  const jumpingClock = '--import=data:text/javascript,Date.now=(t=>()=>t+=1e5)(4e12)';
  vi.stubEnv('NODE_OPTIONS', `${process.env.NODE_OPTIONS ?? ''} ${jumpingClock}`);
  await startLabDaemon(lab);
  await until(() => expect(requests.map(decodeScript).join()).toMatch(/date --set=@4\d{9}\.000/));
  await until(() => expect(statSync(getConsoleLog(lab, 'node1')).size).toBe(0));
});
