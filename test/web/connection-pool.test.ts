import { once } from 'node:events';
import { createConnection, type Socket } from 'node:net';
import { connect } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../support/wait.ts';
import { EventSubscriber, TestClient } from './client.ts';
import { type InMemoryServer, serveInMemory } from './in-memory-server.ts';

describe.each([
  ['on loopback', {}],
  ['with --listen', { listen: '127.0.0.1' }],
])('an unauthenticated client of a server %s', (_, options) => {
  let served: InMemoryServer;
  beforeAll(async () => {
    served = await serveInMemory(options);
  });
  afterAll(() => served.close());

  const owner = (): TestClient =>
    new TestClient(served.server, {}, served.listenAddress.pem ?? undefined);

  /** Requests a protocol upgrade and keeps the connection open. No Node timeout closes it. */
  async function requestUpgrade(protocol: string): Promise<Socket> {
    const { address: host, pem } = served.listenAddress;
    const socket = createConnection({ host, port: owner().port, allowHalfOpen: true });
    const stream = pem === null ? socket : connect({ socket, host, ca: pem });
    for (const layer of [socket, stream]) layer.on('error', () => {});
    await new Promise((resolve) => {
      const head = `Host: ${host}\r\nConnection: Upgrade\r\nUpgrade: ${protocol}`;
      stream.once('close', resolve).write(`GET /api/events HTTP/1.1\r\n${head}\r\n\r\n`, resolve);
    });
    return socket;
  }

  it('cannot crash the server by resetting a connection after an unknown upgrade request', async () => {
    const socket = await requestUpgrade('unknown');
    // Once this response arrives, the server has read the earlier request.
    await owner().request('/');
    socket.resetAndDestroy();
    await once(socket, 'close');
    // An unhandled error would fail the test run.
    expect(await owner().request('/')).toMatchObject({ status: 200 });
  });

  it('cannot lock out or disconnect the user by holding every connection', {
    tags: 'slow',
  }, async () => {
    const page = new EventSubscriber(owner().socket('/api/events'));
    await until(() => expect(page.received.lab).toBeDefined());
    const held: Socket[] = [];
    for (let count = 0; count < 150; count += 1) held.push(await requestUpgrade('websocket'));
    expect(await owner().request('/')).toMatchObject({ status: 200 });
    served.memory.power.storage = 'off';
    await until(() => expect(page.received.lab?.lab.machines[2]).toMatchObject({ power: 'off' }));
    for (const socket of held) socket.destroy();
  });
});
