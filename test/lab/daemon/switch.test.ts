import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { startSwitch, type VirtualSwitch } from '../../../src/lab/daemon/switch.ts';
import { until } from '../../support/wait.ts';

/**
 * A fake QEMU stream netdev: it listens on a socket, accepts one client and sends length-prefixed
 * frames.
 */
class FakeNic {
  readonly server: Server;
  client: Socket | null = null;
  received = Buffer.alloc(0);
  readonly path: string;
  constructor(path: string) {
    this.path = path;
    this.server = createServer((socket) => {
      this.client = socket;
      socket.on('data', (chunk: Buffer) => {
        this.received = Buffer.concat([this.received, chunk]);
      });
      socket.on('error', () => {});
      socket.once('close', () => {
        this.client = null;
      });
    }).listen(path);
  }
  send(...frames: Buffer[]): void {
    this.client?.write(Buffer.concat(frames.map(withLength)));
  }
  /** Returns the payloads of all received frames. */
  getPayloads(): string[] {
    const payloads: string[] = [];
    for (let offset = 0; offset < this.received.length;) {
      const length = this.received.readUInt32BE(offset);
      payloads.push(this.received.toString('latin1', offset + 4 + 14, offset + 4 + length));
      offset += 4 + length;
    }
    return payloads;
  }
  off(): void {
    this.client?.destroy();
    this.server.close();
  }
}

const withLength = (frame: Buffer): Buffer => {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(frame.length);
  return Buffer.concat([length, frame]);
};
const address = (machine: number): Buffer => Buffer.from([0x52, 0x54, 0, 0x68, 1, machine]);
const broadcast = Buffer.alloc(6, 0xff);
const frame = (from: number, to: Buffer, payload: string): Buffer =>
  Buffer.concat([to, address(from), Buffer.from([8, 0]), Buffer.from(payload, 'latin1')]);

let dir: string;
let nics: FakeNic[];
let virtualSwitch: VirtualSwitch;

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'halab-switch-'));
  nics = ['a', 'b', 'c'].map((name) => new FakeNic(join(dir, name)));
  virtualSwitch = startSwitch(nics.map(({ path }) => path));
  await virtualSwitch.ready;
  await until(() => expect(nics.every(({ client }) => client !== null)).toBe(true));
});
afterEach(() => {
  virtualSwitch.close();
  for (const nic of nics) nic.off();
  rmSync(dir, { recursive: true });
});

const [a, b, c] = [11, 12, 13];
const nic = (index: number): FakeNic => nics[index] as FakeNic;
/**
 * Waits until a NIC has received a payload. Everything that was sent before it has then arrived
 * too.
 */
const waitForPayload = (index: number, payload: string): Promise<void> =>
  until(() => expect(nic(index).getPayloads()).toContain(payload));

test('floods broadcast and unknown-destination frames to all other ports', async () => {
  nic(0).send(frame(a, broadcast, 'who has it?'), frame(a, address(b), 'unknown'));
  await waitForPayload(1, 'unknown');
  await waitForPayload(2, 'unknown');
  expect(nic(1).getPayloads()).toEqual(['who has it?', 'unknown']);
  expect(nic(2).getPayloads()).toEqual(['who has it?', 'unknown']);
  expect(nic(0).getPayloads()).toEqual([]);
});

test('sends a frame for a learned address to that port only', async () => {
  nic(1).send(frame(b, broadcast, 'hello'));
  await waitForPayload(0, 'hello');
  nic(0).send(frame(a, address(b), 'for b'), frame(a, broadcast, 'end'));
  await waitForPayload(2, 'end');
  expect(nic(1).getPayloads()).toEqual(['for b', 'end']);
  expect(nic(2).getPayloads()).toEqual(['hello', 'end']);
});

test('follows an address that moves to another port', async () => {
  nic(1).send(frame(c, broadcast, 'c was here'));
  await waitForPayload(0, 'c was here');
  nic(2).send(frame(c, broadcast, 'c is here'));
  await waitForPayload(0, 'c is here');
  nic(0).send(frame(a, address(c), 'for c'), frame(a, broadcast, 'end'));
  await waitForPayload(1, 'end');
  expect(nic(1).getPayloads()).toEqual(['c is here', 'end']);
  expect(nic(2).getPayloads()).toContain('for c');
});

test('reassembles a frame that arrives in pieces', async () => {
  const bytes = withLength(frame(a, broadcast, 'in pieces'));
  for (const byte of bytes) {
    nic(0).client?.write(Buffer.from([byte]));
    await new Promise((resolve) => setImmediate(resolve));
  }
  await waitForPayload(1, 'in pieces');
  expect(nic(1).getPayloads()).toEqual(['in pieces']);
});

test('drops frames for a machine that does not read, without stalling the others', async () => {
  nic(1).send(frame(b, broadcast, 'hello'));
  await waitForPayload(2, 'hello');
  // Like a paused QEMU, keep the socket open without reading.
  nic(2).client?.pause();
  const payload = 'x'.repeat(1400);
  const count = 2000;
  for (let sent = 0; sent < count; sent++) nic(0).send(frame(a, broadcast, payload));
  nic(0).send(frame(a, address(b), 'the last'));
  await waitForPayload(1, 'the last');
  expect(
    nic(1)
      .getPayloads()
      .filter((received) => received === payload),
  ).toHaveLength(count);
  nic(2).client?.resume();
  nic(0).send(frame(a, broadcast, 'end'));
  await until(() => {
    nic(0).send(frame(a, broadcast, 'again'));
    expect(nic(2).getPayloads()).toContain('again');
  });
  // The backlog was limited to the kernel's buffer plus 256 KiB.
  const receivedCount = nic(2)
    .getPayloads()
    .filter((received) => received === payload).length;
  expect(receivedCount).toBeGreaterThan(0);
  expect(receivedCount).toBeLessThan(count / 2);
});

test('reconnects to a restarted machine and forgets its old address', async () => {
  nic(1).send(frame(b, broadcast, 'hello'));
  await waitForPayload(0, 'hello');
  const { path } = nic(1);
  nic(1).off();
  await until(() => expect(!virtualSwitch.getConnectedPaths().includes(path)).toBe(true));
  nics[1] = new FakeNic(path);
  await until(() => expect(virtualSwitch.getConnectedPaths().includes(path)).toBe(true));
  // The machine has not sent anything yet, so this frame is flooded.
  nic(0).send(frame(a, address(b), 'are you back?'));
  await waitForPayload(1, 'are you back?');
  await waitForPayload(2, 'are you back?');
  expect(nic(1).getPayloads()).toEqual(['are you back?']);
});

test('connects a new switch to the machines of the previous one', async () => {
  virtualSwitch.close();
  await until(() => expect(nics.every(({ client }) => client === null)).toBe(true));
  virtualSwitch = startSwitch(nics.map(({ path }) => path));
  await virtualSwitch.ready;
  await until(() => expect(nics.every(({ client }) => client !== null)).toBe(true));
  nic(0).send(frame(a, broadcast, 'still there?'));
  await waitForPayload(1, 'still there?');
  await waitForPayload(2, 'still there?');
  expect(nic(0).getPayloads()).toEqual([]);
});

test.each([
  ['zero length', Buffer.from([0, 0, 0, 0, 1, 2])],
  ['excessive length', Buffer.from([0xff, 0xff, 0xff, 0xff])],
])('reconnects after an invalid frame (%s)', async (_, bytes) => {
  const first = nic(0).client;
  first?.write(bytes);
  await until(() => expect(nic(0).client !== null && nic(0).client !== first).toBe(true));
  nic(0).send(frame(a, broadcast, 'in step again'));
  await waitForPayload(1, 'in step again');
  expect(nic(1).getPayloads()).toEqual(['in step again']);
});

test('keeps forwarding when a guest floods it with invented addresses', async () => {
  const spoofed = Array.from({ length: 5000 }, (_, number) => {
    const spoofedFrame = frame(a, broadcast, '');
    spoofedFrame.writeUInt32BE(number, 8);
    return spoofedFrame;
  });
  nic(0).send(...spoofed);
  nic(2).send(frame(c, address(b), 'between others'));
  await waitForPayload(1, 'between others');
  expect(
    nic(1)
      .getPayloads()
      .filter((received) => received === 'between others'),
  ).toHaveLength(1);
});
