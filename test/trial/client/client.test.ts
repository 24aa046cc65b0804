import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { buildInstallScript } from '../../../src/trial/client/client.ts';
import { parseSamples, type Sample } from '../../../src/trial/client/samples.ts';
import type { ClientSpec } from '../../../src/trial/client/spec.ts';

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

  it('exits after an error of its own, instead of logging an outage', async () => {
    const { log } = await run({ kind: 'write', target: 'kill $$' });
    expect(log).toMatch(/^crashed .*\n$/);
  });
});
