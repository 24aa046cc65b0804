import { once } from 'node:events';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { createConnection, type Socket } from 'node:net';
import type { NetworkInterfaceInfo } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { Hono } from 'hono';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { runLocally } from '../../src/util/local-runner.ts';
import { getHalabHome } from '../../src/util/paths.ts';
import type { Runner } from '../../src/util/run.ts';
import { createAuthMiddleware } from '../../src/web/auth.ts';
import { ensureCertificate, getFingerprint } from '../../src/web/certificate.ts';
import { ConnectionPool } from '../../src/web/connection-pool.ts';
import { listen } from '../../src/web/listen.ts';
import { parseListenAddress } from '../../src/web/listen-address.ts';
import { until } from '../support/wait.ts';
import { EventSubscriber, TerminalClient, TestClient, waitForClose } from './client.ts';
import { type InMemoryServer, serveInMemory } from './in-memory-server.ts';

// --listen treats a loopback address like an external one. macOS has no 127.0.0.2.
const address = process.platform === 'linux' ? '127.0.0.2' : '127.0.0.1';
let served: InMemoryServer;
let pem = '';
beforeAll(async () => {
  served = await serveInMemory({ listen: address });
  pem = served.listenAddress.pem ?? '';
});
afterAll(() => served.close());

const createClient = (headers: Record<string, string> = {}): TestClient =>
  new TestClient(served.server, headers, pem);
const stop = { method: 'POST', body: '{}' };

describe('a server started with --listen', () => {
  it('serves TLS with the certificate whose fingerprint it printed', async () => {
    const { port } = createClient();
    const socket = connect({ host: address, port, ca: pem });
    await once(socket, 'secureConnect');
    expect(socket.authorized).toBe(true);
    expect(socket.getPeerCertificate().fingerprint256).toBe(getFingerprint(pem));
    socket.destroy();
    await expect(new TestClient(served.server).request('/')).rejects.toThrow(
      /self-signed certificate/,
    );
  });

  it('exchanges the token for a Secure cookie that gives access to all routes', async () => {
    const newcomer = createClient({ cookie: '' });
    expect(served.server.url).toMatch(new RegExp(`^https://${address}:\\d+/\\?token=`));
    const { status, headers } = await newcomer.logIn();
    expect(status).toBe(303);
    expect(headers['set-cookie']).toEqual([
      `halab-desk=${newcomer.token}; Path=${newcomer.path}/; HttpOnly; Secure; SameSite=Lax`,
    ]);
    expect(await createClient().request('/')).toMatchObject({ status: 200 });
    expect(await createClient().runAction('stop', {})).toEqual({ stopped: false });
    const page = new EventSubscriber(createClient().socket('/api/events'));
    await until(() => expect(page.received.lab).toBeDefined());
    const terminal = new TerminalClient(createClient().socket('/api/terminals/node1'));
    await until(() => expect(terminal.received).toEqual(['connected']));
    terminal.socket.close();
  });

  it('rejects a request without a token', async () => {
    const attacker = createClient({ cookie: '' });
    expect(await attacker.request('/')).toMatchObject({ status: 401 });
    expect(await attacker.logIn('wrong')).toMatchObject({ status: 401 });
    expect(await attacker.request('/api/actions/stop', stop)).toMatchObject({ status: 401 });
    expect(await waitForClose(attacker.socket('/api/terminals/node1'))).toBe(401);
  });

  it.each(['127.0.0.3', 'localhost', 'evil.example', `${address}.evil.example`])(
    'rejects the host name "%s"',
    async (name) => {
      const host = `${name}:${createClient().port}`;
      const rebound = createClient({ host, origin: `https://${host}` });
      expect(await rebound.request('/')).toMatchObject({ status: 421 });
      expect(await rebound.request('/api/actions/stop', stop)).toMatchObject({ status: 421 });
      expect(await waitForClose(rebound.socket('/api/terminals/node1'))).toBe(421);
    },
  );

  it.each([
    ['another site', () => 'https://evil.example'],
    ['another port of the same address', () => `https://${address}:1`],
    ['a page served over plain HTTP', () => `http://${address}:${createClient().port}`],
  ])('rejects a request from %s even with the cookie', async (_, origin) => {
    const page = createClient({ origin: origin() });
    expect(await page.request('/api/actions/stop', stop)).toMatchObject({ status: 403 });
    expect(await waitForClose(page.socket('/api/events'))).toBe(403);
  });

  it('answers plain HTTP with an explanation', async () => {
    const outgoing = request({ host: address, port: createClient().port, agent: false });
    outgoing.end();
    const [response] = await once(outgoing, 'response');
    const text = Buffer.concat(await response.toArray()).toString();
    expect([response.statusCode, text]).toEqual([
      400,
      'This server only accepts HTTPS. Open the URL that `halab --lab test desk` printed. It is valid until that command exits.\n',
    ]);
  });

  it('closes idle connections, before and after the TLS handshake', { tags: 'slow' }, async () => {
    const { port } = createClient();
    const silent: Socket[] = [
      createConnection({ host: address, port }),
      connect({ host: address, port, ca: pem }),
    ];
    for (const socket of silent) socket.on('error', () => {}).resume();
    await until(() => expect(silent.every(({ closed }) => closed)).toBe(true));
  });
});

describe('ensureCertificate', () => {
  const getDir = (): string => join(getHalabHome(), 'desk');
  const file = (): string => join(getDir(), `${address}.pem`);

  it('stores the certificate and key privately, and reuses them', async () => {
    expect(readFileSync(file(), 'utf8')).toBe(pem);
    expect(statSync(file()).mode & 0o777).toBe(0o600);
    expect(readdirSync(getDir())).toEqual([`${address}.pem`]);
    expect(await ensureCertificate(address, runLocally)).toBe(pem);
  });

  it('replaces a certificate that is corrupt or about to expire', async () => {
    writeFileSync(file(), 'x');
    const second = await ensureCertificate(address, runLocally);
    expect(getFingerprint(second)).not.toBe(getFingerprint(pem));
    vi.setSystemTime(Date.now() + 340 * 24 * 60 * 60 * 1000);
    const third = await ensureCertificate(address, runLocally).finally(() => vi.useRealTimers());
    expect(getFingerprint(third)).not.toBe(getFingerprint(second));
  });

  it('says how to install openssl if it is missing', async () => {
    const withoutOpenssl: Runner = async (command) => ({
      ...{ command, exitCode: null, stdout: '', stderr: 'openssl: no such program' },
      ...{ timedOut: false, durationMs: 1 },
    });
    await expect(ensureCertificate('127.0.0.3', withoutOpenssl)).rejects.toMatchObject({
      message: 'Cannot create the TLS certificate for the web UI.',
      reason: expect.stringContaining('no such program'),
      next: expect.stringContaining('Install or repair the openssl package'),
    });
    expect(readdirSync(getDir())).toEqual([`${address}.pem`]);
  });
});

describe('the listen address', () => {
  const createInterface = (ip: string, internal = false) =>
    ({ address: ip, internal }) as NetworkInterfaceInfo;
  const interfaces = {
    lo: [createInterface('127.0.0.1', true), createInterface('::1', true)],
    eth0: [
      createInterface('192.0.2.7'),
      createInterface('2001:db8::7'),
      createInterface('fe80::7'),
    ],
  };

  it.each([
    ['192.0.2.7', '192.0.2.7', null],
    ['192.0.2.7:8443', '192.0.2.7', 8443],
    ['2001:DB8:0::7', '2001:db8::7', null],
    ['[2001:db8::7]', '2001:db8::7', null],
    ['[2001:db8::7]:8443', '2001:db8::7', 8443],
    ['127.0.0.2', '127.0.0.2', null],
    ['::1', '::1', null],
  ])('accepts %s', (text, ip, port) => {
    expect(parseListenAddress('test', text, interfaces)).toEqual({ address: ip, port });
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
  ])('rejects "%s" and lists the usable addresses', (text) => {
    expect(() => parseListenAddress('test', text, interfaces)).toThrow(
      expect.objectContaining({
        message: expect.stringMatching(/is not an address of this host\.$/),
        reason: expect.stringContaining("The host's addresses are: 192.0.2.7, 2001:db8::7"),
        next: 'halab --lab test desk --listen 192.0.2.7',
        exitCode: 2,
      }),
    );
  });

  it('rejects a port that is out of range', () => {
    expect(() => parseListenAddress('test', '192.0.2.7:65536', interfaces)).toThrow(
      '65536 is not a valid port.',
    );
  });

  it('reports a host that has no network', () => {
    expect(() => parseListenAddress('test', '192.0.2.7', { lo: interfaces.lo })).toThrow(
      expect.objectContaining({ reason: 'The host is not connected to any network.' }),
    );
  });

  it.each([
    [
      'a port that is in use',
      () => ({ address, port: createClient().port }),
      /^Port \d+ is already in use\.$/,
    ],
    // This range is reserved for documentation (RFC 5737), so no host has the address.
    [
      'an address that the host no longer has',
      () => ({ address: '192.0.2.1', port: 0 }),
      /^"192\.0\.2\.1" is not an address/,
    ],
  ])('reports a usage error for %s', async (_, getAddress, message) => {
    const advice = { access: '', otherPort: '' };
    await expect(
      listen({ ...getAddress(), pem }, new Hono(), new ConnectionPool(1), advice),
    ).rejects.toMatchObject({
      message: expect.stringMatching(message),
      exitCode: 2,
    });
  });
});

describe('createAuthMiddleware', () => {
  it.each([
    ['[::1]:8443', '[::1]', 200],
    // Browsers omit the default port.
    ['[::1]', '[::1]', 200],
    ['192.0.2.7', '192.0.2.7', 200],
    ['192.0.2.7:80:80', '192.0.2.7', 421],
    ['[::1', '[::1]', 421],
  ])('answers the Host header %s on a server named %s with %i', async (host, name, status) => {
    const app = new Hono();
    app.use(createAuthMiddleware('token', 'test', { scheme: 'https', hosts: [name] }));
    app.get('/', (c) => c.text('in'));
    const headers = { host, cookie: 'halab-desk=token' };
    expect((await app.request('/', { headers })).status).toBe(status);
  });
});
