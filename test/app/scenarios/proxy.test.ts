import { once } from 'node:events';
import { createServer, type IncomingMessage, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startProxy } from '../../../src/app/scenarios/proxy.ts';

it('forwards requests only to the allowed hosts and ports', async () => {
  vi.stubEnv('no_proxy', '*');
  const origin = createServer((_, response) => response.end()).listen(0, '127.0.0.1');
  await once(origin, 'listening');
  const { port } = origin.address() as AddressInfo;
  const emit = vi.fn();
  const proxy = await startProxy([`127.0.0.1:${port}`, 'localhost', '*.example.test'], emit);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    origin.close();
    await proxy.close(true);
  });
  const send = async (method: string, path: string) => {
    const sent = request({ host: '127.0.0.1', port: proxy.port, method, path }).end();
    const [response] = (await once(sent, method === 'CONNECT' ? 'connect' : 'response')) as [
      IncomingMessage,
    ];
    response.socket.destroy();
    return response.statusCode;
  };
  expect(await send('GET', `http://127.0.0.1:${port}/`)).toBe(200);
  expect(await send('CONNECT', `127.0.0.1:${port}`)).toBe(200);
  const refused = [`localhost:${port}`, '127.0.0.1:80', 'badexample.test:443', 'a.example.test:22'];
  for (const host of refused) {
    expect(await send('GET', `http://${host}/`)).toBe(403);
    expect(await send('CONNECT', host)).toBe(403);
  }
  expect(emit).toHaveBeenCalledTimes(refused.length);
});
