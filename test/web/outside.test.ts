import { once } from 'node:events';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { createConnection, type Socket } from 'node:net';
import type { NetworkInterfaceInfo } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { Hono } from 'hono';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { WebSocketServer } from 'ws';
import { runLocally } from '../../src/util/local-runner.ts';
import { getHalabHome } from '../../src/util/paths.ts';
import type { Runner } from '../../src/util/run.ts';
import { certificateFor, fingerprintOf } from '../../src/web/certificate.ts';
import { door } from '../../src/web/door.ts';
import { listenAt } from '../../src/web/listen.ts';
import { addressIn } from '../../src/web/place.ts';
import { until } from '../support/wait.ts';
import { type ServedDesk, serveInMemory } from './served.ts';
import { endOf, Listener, Screen, Visitor } from './visitor.ts';

// Another address of the loopback network stands for one by which others come.
const address = '127.0.0.2';
let served: ServedDesk;
let pem = '';
beforeAll(async () => {
  served = await serveInMemory({ listen: address });
  pem = served.at.pem ?? '';
});
afterAll(() => served.close());

const visitor = (headers: Record<string, string> = {}): Visitor =>
  new Visitor(served.desk, headers, pem);
const stop = { method: 'POST', body: '{}' };

describe('a desk for other computers', () => {
  it('speaks TLS with the certificate whose fingerprint was told, for its address', async () => {
    const { port } = visitor();
    const socket = connect({ host: address, port, ca: pem });
    await once(socket, 'secureConnect');
    expect(socket.authorized).toBe(true);
    expect(socket.getPeerCertificate().fingerprint256).toBe(fingerprintOf(pem));
    socket.destroy();
    await expect(new Visitor(served.desk).ask('/')).rejects.toThrow(/self-signed certificate/);
  });

  it('gives who has the address a cookie that goes over TLS alone, and all that the page needs', async () => {
    const newcomer = visitor({ cookie: '' });
    expect(served.desk.address).toMatch(/^https:\/\/127\.0\.0\.2:\d+\/\?token=/);
    const { status, headers } = await newcomer.enter();
    expect(status).toBe(303);
    expect(headers['set-cookie']).toEqual([
      `halab-desk=${newcomer.token}; Path=${newcomer.path}/; HttpOnly; Secure; SameSite=Lax`,
    ]);
    expect(await visitor().ask('/')).toMatchObject({ status: 200 });
    expect(await visitor().do('stop', {})).toEqual({ stopped: false });
    const page = new Listener(visitor().socket('/live'));
    await until(() => expect(page.told.now).toBeDefined());
    const screen = new Screen(visitor().socket('/terminal/node1'));
    await until(() => expect(screen.told).toEqual(['shell']));
    screen.socket.close();
  });

  it('refuses who has no token', async () => {
    const stranger = visitor({ cookie: '' });
    expect(await stranger.ask('/')).toMatchObject({ status: 401 });
    expect(await stranger.enter('wrong')).toMatchObject({ status: 401 });
    expect(await stranger.ask('/do/stop', stop)).toMatchObject({ status: 401 });
    expect(await endOf(stranger.socket('/terminal/node1'))).toBe(401);
  });

  it.each(['127.0.0.1', 'localhost', 'evil.example', '127.0.0.2.evil.example'])(
    'answers to no other name, such as "%s"',
    async (name) => {
      const host = `${name}:${visitor().port}`;
      const led = visitor({ host, origin: `https://${host}` });
      expect(await led.ask('/')).toMatchObject({ status: 421 });
      expect(await led.ask('/do/stop', stop)).toMatchObject({ status: 421 });
      expect(await endOf(led.socket('/terminal/node1'))).toBe(421);
    },
  );

  it.each([
    ["another site's page", () => 'https://evil.example'],
    ['a page of another port of this address', () => `https://${address}:1`],
    ['a page that came without TLS', () => `http://${address}:${visitor().port}`],
  ])('refuses what %s asks, with the cookie too', async (_, origin) => {
    const page = visitor({ origin: origin() });
    expect(await page.ask('/do/stop', stop)).toMatchObject({ status: 403 });
    expect(await endOf(page.socket('/live'))).toBe(403);
  });

  it('tells who speaks plain HTTP to it what is wrong', async () => {
    const asking = request({ host: address, port: visitor().port, agent: false });
    asking.end();
    const [response] = await once(asking, 'response');
    const text = Buffer.concat(await response.toArray()).toString();
    expect([response.statusCode, text]).toEqual([
      400,
      'The desk speaks https alone here. Open the desk by the address that `halab desk` has printed, as long as it runs.\n',
    ]);
  });

  it('sends away who connects and says nothing, before TLS and after', async () => {
    const { port } = visitor();
    const silent: Socket[] = [
      createConnection({ host: address, port }),
      connect({ host: address, port, ca: pem }),
    ];
    for (const socket of silent) socket.on('error', () => {}).resume();
    await until(() => expect(silent.every(({ closed }) => closed)).toBe(true));
  });
});

describe('its certificate', () => {
  const folder = (): string => join(getHalabHome(), 'desk');
  const file = (): string => join(folder(), `${address}.pem`);

  it('is kept with its key where only the user may read it, and is the same the next time', async () => {
    expect(readFileSync(file(), 'utf8')).toBe(pem);
    expect(statSync(file()).mode & 0o777).toBe(0o600);
    expect(readdirSync(folder())).toEqual([`${address}.pem`]);
    expect(await certificateFor(address, runLocally)).toBe(pem);
  });

  it('is made anew when it is damaged, and when it soon ends', async () => {
    writeFileSync(file(), 'x');
    const second = await certificateFor(address, runLocally);
    expect(fingerprintOf(second)).not.toBe(fingerprintOf(pem));
    vi.setSystemTime(Date.now() + 340 * 24 * 60 * 60 * 1000);
    const third = await certificateFor(address, runLocally).finally(() => vi.useRealTimers());
    expect(fingerprintOf(third)).not.toBe(fingerprintOf(second));
  });

  it('takes openssl, and says so', async () => {
    const withoutOpenssl: Runner = async (command) => ({
      ...{ command, exitCode: null, stdout: '', stderr: 'openssl: no such program' },
      ...{ timedOut: false, milliseconds: 1 },
    });
    await expect(certificateFor('127.0.0.3', withoutOpenssl)).rejects.toMatchObject({
      message: 'The certificate for the desk could not be made.',
      reason: expect.stringContaining('no such program'),
      next: expect.stringContaining('Install the package openssl'),
    });
    expect(readdirSync(folder())).toEqual([`${address}.pem`]);
  });
});

describe('the address that is named for it', () => {
  const card = (found: string, internal = false) =>
    ({ address: found, internal }) as NetworkInterfaceInfo;
  const interfaces = {
    lo: [card('127.0.0.1', true), card('::1', true)],
    eth0: [card('192.0.2.7'), card('2001:db8::7'), card('fe80::7')],
  };

  it.each([
    ['192.0.2.7', '192.0.2.7', null],
    ['192.0.2.7:8443', '192.0.2.7', 8443],
    ['2001:DB8:0::7', '2001:db8::7', null],
    ['[2001:db8::7]', '2001:db8::7', null],
    ['[2001:db8::7]:8443', '2001:db8::7', 8443],
    ['127.0.0.2', '127.0.0.2', null],
    ['::1', '::1', null],
  ])('may be %s', (text, found, port) => {
    expect(addressIn(text, interfaces)).toEqual({ address: found, port });
  });

  it.each([
    '0.0.0.0',
    '::',
    '[::]:8443',
    '198.51.100.1',
    'fe80::7',
    'fe80::7%eth0',
    'lab.example',
    '127.example',
    '',
  ])('cannot be "%s": each address that can be is told', (text) => {
    expect(() => addressIn(text, interfaces)).toThrow(
      expect.objectContaining({
        message: expect.stringMatching(/is no address of this computer\.$/),
        reason: expect.stringContaining('This computer has: 192.0.2.7, 2001:db8::7'),
        next: 'halab desk --listen 192.0.2.7',
        exitCode: 2,
      }),
    );
  });

  it('has a port that there is', () => {
    expect(() => addressIn('192.0.2.7:65536', interfaces)).toThrow('There is no port 65536.');
  });

  it('is none in no network', () => {
    expect(() => addressIn('192.0.2.7', { lo: interfaces.lo })).toThrow(
      expect.objectContaining({ reason: 'It is in no network now.' }),
    );
  });

  it.each([
    [
      'a port that is taken',
      () => ({ address, port: visitor().port }),
      /^The port \d+ is taken\.$/,
    ],
    // Set aside for documentation (RFC 5737): no computer has it.
    [
      'an address that has gone',
      () => ({ address: '192.0.2.1', port: 0 }),
      /^"192\.0\.2\.1" is no address/,
    ],
  ])('is refused in a sentence with %s', async (_, place, sentence) => {
    const sockets = new WebSocketServer({ noServer: true });
    await expect(listenAt({ ...place(), pem }, new Hono(), sockets)).rejects.toMatchObject({
      message: expect.stringMatching(sentence),
      exitCode: 2,
    });
  });
});

describe('the door', () => {
  it.each([
    ['[::1]:8443', '[::1]', 200],
    // Browsers leave the usual port out.
    ['[::1]', '[::1]', 200],
    ['192.0.2.7', '192.0.2.7', 200],
    ['192.0.2.7:80:80', '192.0.2.7', 421],
    ['[::1', '[::1]', 421],
  ])('is asked for by the name %s where it has the name %s: %i', async (host, name, status) => {
    const app = new Hono();
    app.use(door('token', { scheme: 'https', hosts: [name] }));
    app.get('/', (c) => c.text('in'));
    const headers = { host, cookie: 'halab-desk=token' };
    expect((await app.request('/', { headers })).status).toBe(status);
  });
});
