import { createServer, type Server } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { listenOn } from '../../src/util/listening.ts';

const servers: Server[] = [];
const server = (): Server => {
  const made = createServer();
  servers.push(made);
  return made;
};
afterEach(() => {
  for (const one of servers.splice(0)) one.close();
});

describe('a server', () => {
  it('is told that its port is taken, and what to type', async () => {
    const first = server();
    await listenOn(first, { address: '127.0.0.1', port: 0 }, 'halab');
    const { port } = first.address() as { port: number };
    await expect(listenOn(server(), { address: '127.0.0.1', port }, 'halab')).rejects.toMatchObject(
      { message: `The port ${port} is taken.`, next: 'halab', exitCode: 2 },
    );
  });

  // The first is set aside for documentation (RFC 5737), the second for names that there are none of (RFC 2606).
  it.each(['192.0.2.1', 'nowhere.invalid'])('cannot listen at %s', async (address) => {
    await expect(listenOn(server(), { address, port: 0 }, 'halab')).rejects.toMatchObject({
      message: `"${address}" is no address of this computer.`,
      exitCode: 2,
    });
  });
});
