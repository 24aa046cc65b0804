import { once } from 'node:events';
import { createConnection, type Socket } from 'node:net';
import { connect } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../support/wait.ts';
import { type ServedDesk, serveInMemory } from './served.ts';
import { Listener, Visitor } from './visitor.ts';

describe.each([
  ['of this computer', {}],
  ['for other computers', { listen: '127.0.0.2' }],
])('a stranger at a desk %s', (_, options) => {
  let served: ServedDesk;
  beforeAll(async () => {
    served = await serveInMemory(options);
  });
  afterAll(() => served.close());

  const owner = (): Visitor => new Visitor(served.desk, {}, served.at.pem ?? undefined);

  /** Asks for another protocol, and never hangs up: no timeout of Node's ends such a connection. */
  async function knock(protocol: string): Promise<Socket> {
    const { address: host, pem } = served.at;
    const socket = createConnection({ host, port: owner().port, allowHalfOpen: true });
    const speaker = pem === null ? socket : connect({ socket, host, ca: pem });
    for (const one of [socket, speaker]) one.on('error', () => {});
    await new Promise((resolve) => {
      const head = `Host: ${host}\r\nConnection: Upgrade\r\nUpgrade: ${protocol}`;
      speaker.once('close', resolve).write(`GET /live HTTP/1.1\r\n${head}\r\n\r\n`, resolve);
    });
    return socket;
  }

  it('does not end it by breaking off a connection that has asked for an unknown protocol', async () => {
    const socket = await knock('unknown');
    // By this answer the desk has read what came before.
    await owner().ask('/');
    socket.resetAndDestroy();
    await once(socket, 'close');
    // An error that nobody hears fails the run.
    expect(await owner().ask('/')).toMatchObject({ status: 200 });
  });

  it('does not keep the owner out, or put the owner out, by holding all connections', async () => {
    const page = new Listener(owner().socket('/live'));
    await until(() => expect(page.told.now).toBeDefined());
    const held: Socket[] = [];
    for (let count = 0; count < 150; count += 1) held.push(await knock('websocket'));
    expect(await owner().ask('/')).toMatchObject({ status: 200 });
    served.memory.power.storage = 'off';
    await until(() => expect(page.told.now?.now.machines[2]).toMatchObject({ power: 'off' }));
    for (const socket of held) socket.destroy();
  });
});
