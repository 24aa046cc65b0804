import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { buildInstallScript } from '../../../src/trial/client/client.ts';
import { parseSamples, type Sample } from '../../../src/trial/client/samples.ts';
import { type ClientSpec, listReadServers } from '../../../src/trial/client/spec.ts';
import { loadShellScript } from '../../../src/util/shell-script.ts';

const hasPython = spawnSync('python3', ['--version']).status === 0;

// The program uses socket options of Linux, as on the VMs.
describe.skipIf(process.platform !== 'linux' || !hasPython)('client.py', () => {
  let dir: string;
  let server: Server | undefined;
  let child: ChildProcess;
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'halab-client-'));
  });
  afterEach(async () => {
    if (child.exitCode === null && child.kill()) await once(child, 'exit');
    server?.close();
    rmSync(dir, { recursive: true, maxRetries: 5 });
  });

  /** Runs the client until it has logged four requests or exits. */
  async function run(spec: Pick<ClientSpec, 'kind' | 'target'> & Partial<ClientSpec>) {
    const defaults = { connections: ['new'], pauseSeconds: 0.01, lateSeconds: 1 } as const;
    spawnSync('bash', { input: buildInstallScript({ ...defaults, ...spec }, dir) });
    child = spawn('python3', ['-IS', join(dir, 'client.py'), 'write'], { cwd: dir });
    let log = '';
    for await (const chunk of child.stdout ?? []) {
      log += chunk;
      if (parseSamples(log).length >= 4) break;
    }
    return { log, samples: parseSamples(log).slice(0, 4) };
  }

  async function serve(listener: RequestListener): Promise<string> {
    server = createServer(listener).listen(0, '127.0.0.1');
    await once(server, 'listening');
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}/$record`;
  }

  const listErrors = (samples: Sample[]) => samples.map(({ isOk, error }) => (isOk ? 'ok' : error));

  it.each([
    ['new', 4],
    ['long-lived', 1],
  ] as const)(
    'sends four requests on %s connections over %i sockets',
    async (connection, count) => {
      const sockets: unknown[] = [];
      const target = await serve((request, response) => {
        sockets.push(request.socket);
        response.end();
      });
      await run({ kind: 'http', target, connections: [connection] });
      expect(new Set(sockets.slice(0, 4)).size).toBe(count);
    },
  );

  it('reconnects without a failure after the server has closed an idle connection', async () => {
    const target = await serve(({ socket }, response) => response.end(() => socket.end()));
    const spec = { connections: ['long-lived'], pauseSeconds: 0.2 } as const;
    const { samples } = await run({ kind: 'http', target, ...spec });
    expect(listErrors(samples)).toEqual(Array(4).fill('ok'));
  });

  it('accepts only a successful response with the expected text, and reconnects', async () => {
    let count = 0;
    const target = await serve(({ url, socket }, response) => {
      count += 1;
      if (count === 1) socket.destroy();
      else response.writeHead(count === 2 ? 503 : 200).end(count === 3 ? 'kept /0' : `kept ${url}`);
    });
    const { samples } = await run({
      kind: 'http',
      target,
      contains: 'kept /$record',
      connections: ['long-lived'],
    });
    expect(listErrors(samples)).toEqual([
      expect.stringMatching(/closed|reset/),
      'HTTP 503 Service Unavailable',
      expect.stringContaining('does not contain'),
      'ok',
    ]);
  });

  it('gives a command a new record each time, and logs its error', async () => {
    const target =
      'echo $record >> stored; [ $(wc -l < stored) != 2 ] || { echo full >&2; exit 1; }';
    const { log, samples } = await run({ kind: 'write', target });
    expect(listErrors(samples)).toEqual(['ok', 'full', 'ok', 'ok']);
    const stored = readFileSync(join(dir, 'stored'), 'utf8').split('\n').slice(0, 4);
    expect([...new Set(stored)]).toEqual(log.match(/\d{13}/g)?.slice(0, 4));
  });

  it("keeps a command's connection until a request fails", async () => {
    const connect = '[ "$server" != a ] && exec 3>> stored && echo "open $server" >&3';
    const target = 'echo write >&3; [ $(wc -l < stored) != 3 ]';
    const spec = { connections: ['long-lived'], servers: ['a', 'b', 'c'] } as const;
    const { samples } = await run({ kind: 'write', connect, target, ...spec });
    expect(samples.map(({ server, isOk }) => `${server} ${isOk}`)).toEqual([
      ...['a false', 'b true', 'b false', 'c true'],
    ]);
    expect(readFileSync(join(dir, 'stored'), 'utf8')).toMatch(/^open b\nwrite\nwrite\nopen c\n/);
  });

  it('does not count a redirect as served', async () => {
    const target = await serve((_, response) =>
      response.writeHead(301, { location: 'https://example.org/' }).end(),
    );
    const { samples } = await run({ kind: 'http', target });
    expect(listErrors(samples)).toEqual(Array(4).fill('HTTP 301 Moved Permanently'));
  });

  it.each([
    [{ body: '{"key":$record}' }, 'POST application/json {"key":$record}'],
    [{ body: 'key=$record', method: 'PUT' }, 'PUT undefined key=$record'],
    [{}, 'GET undefined '],
  ])('sends an HTTP request with %j', async (options, expected) => {
    const requests: string[] = [];
    const target = await serve(async (request, response) => {
      requests.push(`${request.method} ${request.headers['content-type']} ${await text(request)}`);
      response.end();
    });
    const { samples } = await run({ kind: 'http', target, ...options });
    expect(requests[0]).toBe(expected.replace('$record', String(samples[0]?.record)));
  });

  it('moves to the next server after a failure, and stays with one that answers', async () => {
    const target = '[ "$server" = c ]';
    const { samples } = await run({ kind: 'write', target, servers: ['a', 'b', 'c'] });
    expect(samples.map(({ server, isOk }) => `${server} ${isOk}`)).toEqual([
      ...['a false', 'b false', 'c true', 'c true'],
    ]);
  });

  it('puts the server into a URL', async () => {
    const target = (await serve((_, response) => response.end())).replace('127.0.0.1', '$server');
    const { samples } = await run({ kind: 'http', target, servers: ['127.0.0.2', '127.0.0.1'] });
    expect(samples.slice(0, 2)).toMatchObject([
      { server: '127.0.0.2', isOk: false },
      { server: '127.0.0.1', isOk: true },
    ]);
  });

  it('kills a command that times out, and continues', { tags: 'slow' }, async () => {
    const target = '[ "$server" = b ] || sleep 600';
    const { samples } = await run({
      kind: 'write',
      target,
      servers: ['a', 'b'],
      timeoutSeconds: 2,
    });
    expect(listErrors(samples)).toEqual(['no response within 2 s', 'ok', 'ok', 'ok']);
  });

  it('exits after an error of its own, instead of logging an outage', async () => {
    const { log } = await run({ kind: 'write', target: 'kill $$' });
    expect(log).toMatch(/^crashed .*\n$/);
  });
});

it.runIf(process.platform === 'linux').each([
  [String.raw`printf 'id\n1700000000001\r\n\0\0%s\n12\n' 1700000000002`, 0, 2],
  ['[ "$server" = a ] && echo 1700000000001', 0, 1],
  ['true', 0, 0],
  ['echo 1700000000001; false', 1, 1],
])('reads the records with the command %j', (read, status, count) => {
  const dir = mkdtempSync(join(tmpdir(), 'halab-client-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  writeFileSync(join(dir, 'read'), read);
  const input = loadShellScript('trial/client/scripts/read-records.sh', { dir, server: 'a' });
  const stdout = ['1700000000001\n', '1700000000002\n'].slice(0, count).join('');
  expect(spawnSync('bash', { input, encoding: 'utf8' })).toMatchObject({ status, stdout });
});

it.each([
  ['list "$server"', ['a', 'b']],
  ['list', ['']],
])('reads from each server only if the command %j uses $server', (read, expected) => {
  const spec = { kind: 'write', target: 'add $server', servers: ['a', 'b'], read } as const;
  expect(listReadServers({ ...spec, connections: [], pauseSeconds: 1, lateSeconds: 1 })).toEqual(
    expected,
  );
});
