import { createServer, type Server } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { listenOn } from '../../src/util/listen.ts';

const servers: Server[] = [];
const createTestServer = (): Server => {
  const server = createServer();
  servers.push(server);
  return server;
};
afterEach(() => {
  for (const openServer of servers.splice(0)) openServer.close();
});

describe('listenOn', () => {
  it("reports a port in use with the caller's advice", async () => {
    const first = createTestServer();
    await listenOn(first, { address: '127.0.0.1', port: 0 }, 'halab');
    const { port } = first.address() as { port: number };
    await expect(
      listenOn(createTestServer(), { address: '127.0.0.1', port }, 'halab'),
    ).rejects.toMatchObject({
      message: `Port ${port} is already in use.`,
      next: 'halab',
      exitCode: 2,
    });
  });

  // These are reserved for documentation (RFC 5737) and for invalid names (RFC 2606).
  it.each(['192.0.2.1', 'nowhere.invalid'])('rejects the non-local address %s', async (address) => {
    await expect(listenOn(createTestServer(), { address, port: 0 }, 'halab')).rejects.toMatchObject(
      {
        message: `"${address}" is not an address of this host.`,
        exitCode: 2,
      },
    );
  });
});
