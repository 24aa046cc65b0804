import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { getCurrentBox, isBoxBuilt } from '../../../src/lab/box/box.ts';
import { exportBox, importBox } from '../../../src/lab/box/transfer.ts';
import { downloadFile } from '../../../src/lab/transfer/download.ts';
import { createBoxServer, parseRange } from '../../../src/lab/transfer/serve.ts';
import type { WorkEvent } from '../../../src/util/events.ts';
import * as freeSpace from '../../../src/util/free-space.ts';
import { hashFile } from '../../../src/util/hash-file.ts';
import { getBoxesDir } from '../../../src/util/paths.ts';
import { sha256, writeSmallBox } from '../box/small-box.ts';

let dir = '';
const servers: Server[] = [];
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-download-'));
  vi.stubEnv('HALAB_HOME', join(dir, 'home'));
  for (const name of ['http_proxy', 'https_proxy', 'no_proxy']) {
    vi.stubEnv(name, undefined);
    vi.stubEnv(name.toUpperCase(), undefined);
  }
});
afterEach(() => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    server.close();
  }
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  rmSync(dir, { recursive: true, force: true });
});

/** Starts a server on the loopback address and returns its origin. */
async function listen(server: Server): Promise<string> {
  servers.push(server);
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Serves a box as another host would, and returns its file, checksum and URL. */
async function serveBox(content: Parameters<typeof writeSmallBox>[1] = {}) {
  const file = join(dir, 'other', 'halab-debian13-amd64.box');
  writeSmallBox(file, {
    image: randomBytes(400_000).toString('hex'),
    inputHash: getCurrentBox().hash,
    ...content,
  });
  const checksum = await hashFile(file);
  const server = createBoxServer([{ file, name: 'halab-debian13-amd64.box', sha256: checksum }]);
  return {
    file,
    sum: checksum,
    server,
    url: `${await listen(server)}/halab-debian13-amd64.box`,
  };
}

const quiet = (): void => {};
const fetchStatus = (url: string, options = {}) => fetch(url, options).then(({ status }) => status);

describe('the box server', () => {
  it('lists the boxes with their checksums and serves nothing else', async () => {
    const { url, sum: checksum } = await serveBox();
    const root = url.slice(0, url.lastIndexOf('/'));
    const list = await fetch(`${root}/`);
    expect(await list.text()).toBe(`${checksum}  halab-debian13-amd64.box\n`);
    expect(await fetchStatus(`${root}/other.box`)).toBe(404);
    expect(await fetchStatus(`${root}/%2e%2e/%2e%2e/etc/passwd`)).toBe(404);
    expect(await fetchStatus(url, { method: 'PUT', body: 'x' })).toBe(405);
    expect(await fetchStatus(url, { method: 'HEAD' })).toBe(200);
  });

  it.each([
    [undefined, null],
    ['bytes=0-', { from: 0, to: 99 }],
    ['bytes=40-49', { from: 40, to: 49 }],
    ['bytes=90-200', { from: 90, to: 99 }],
    ['bytes=-10', { from: 90, to: 99 }],
    ['bytes=100-', 'unsatisfiable'],
    ['bytes=0-1,5-6', null],
    ['lines=1-2', null],
  ])('parses the range %s', (header, range) => {
    expect(parseRange(header, 100)).toEqual(range);
  });
});

describe('downloading a box', () => {
  it('stores the complete box like a locally built one', async () => {
    const { url, sum: checksum } = await serveBox();
    const box = await importBox(url, quiet, { sha256: checksum });
    expect(box).toEqual(getCurrentBox());
    expect(await hashFile(box.file)).toBe(checksum);
    expect(readdirSync(getBoxesDir())).toEqual([box.hash]);
  });

  it('resumes after the connection breaks', async () => {
    const { file, sum: checksum } = await serveBox();
    const content = readFileSync(file);
    const requestedRanges: (string | undefined)[] = [];
    /** Sends 300,000 bytes per request and then drops the connection. */
    const flakyHandler: RequestListener = (request, response) => {
      requestedRanges.push(request.headers.range);
      const from = Number(/\d+/.exec(request.headers.range ?? '')?.[0] ?? 0);
      response.writeHead(from > 0 ? 206 : 200, {
        etag: '"one"',
        'content-length': content.length - from,
        'content-range': `bytes ${from}-${content.length - 1}/${content.length}`,
      });
      const isLast = content.length - from <= 300_000;
      response.write(content.subarray(from, from + 300_000), () =>
        isLast ? response.end() : response.destroy(),
      );
    };
    const url = await listen(createServer(flakyHandler));
    const to = join(dir, 'part');
    await downloadFile({ url, file: to, reportProgress: quiet, retryDelayMs: 1 });
    expect(await hashFile(to)).toBe(checksum);
    expect(requestedRanges.length).toBeGreaterThan(2);
    expect(requestedRanges[0]).toBeUndefined();
    expect(requestedRanges.slice(1).every((range) => /^bytes=[1-9]\d*-$/.test(range ?? ''))).toBe(
      true,
    );
  });

  it('restarts when the file on the server has changed', async () => {
    const { url, sum: checksum } = await serveBox();
    const to = join(dir, 'part');
    writeFileSync(to, 'of an older box');
    writeFileSync(`${to}.version`, '"an older box"');
    await downloadFile({ url, file: to, reportProgress: quiet });
    expect(await hashFile(to)).toBe(checksum);
    // The file is already complete.
    await downloadFile({ url, file: to, reportProgress: quiet });
    expect(await hashFile(to)).toBe(checksum);
  });

  it('gives up when no more data arrives, and keeps the partial file', async () => {
    const dead = createServer((request, response) => {
      if (request.headers.range !== undefined) return void response.destroy();
      response.writeHead(200, { etag: '"one"', 'content-length': 1000 });
      response.write('x'.repeat(600), () => response.destroy());
    });
    const url = await listen(dead);
    const to = join(dir, 'part');
    const failure = downloadFile({ url, file: to, reportProgress: quiet, retryDelayMs: 1 });
    await expect(failure).rejects.toMatchObject({
      next: expect.stringContaining('again to resume'),
    });
    expect(statSync(to).size).toBe(600);
  });

  it('rejects a box that has another checksum, or is damaged, truncated, empty or missing', async () => {
    const { file, url } = await serveBox();
    const content = readFileSync(file);
    const expectRejected = (reason: string, options = {}) =>
      expect(importBox(url, quiet, { allowPlainHttp: true, ...options })).rejects.toMatchObject({
        reason: expect.stringContaining(reason),
      });
    await expectRejected(`but ${sha256('another')} was expected`, { sha256: sha256('another') });
    content[500_000] = (content[500_000] ?? 0) ^ 1;
    writeFileSync(file, content);
    await expectRejected('the box is damaged');
    truncateSync(file, 600_000);
    await expectRejected('the box file is truncated');
    truncateSync(file, 0);
    await expectRejected('the file is empty');
    rmSync(file);
    await expectRejected('responded with 404');
    expect(isBoxBuilt(getCurrentBox())).toBe(false);
    // A rejected download is not kept for resuming.
    expect(readdirSync(getBoxesDir())).toEqual([]);
  });

  it('resumes after an interruption', async () => {
    const { url, sum: checksum, server } = await serveBox();
    const ranges: (string | undefined)[] = [];
    server.on('request', ({ headers }) => ranges.push(headers.range));
    const controller = new AbortController();
    const first = importBox(url, ({ type }) => type === 'step-progress' && controller.abort(), {
      signal: controller.signal,
      sha256: checksum,
    });
    await expect(first).rejects.toMatchObject({
      exitCode: 130,
      next: 'Run the same command again to resume.',
    });
    expect(await hashFile((await importBox(url, quiet, { sha256: checksum })).file)).toBe(checksum);
    expect(ranges).toEqual([undefined, expect.stringMatching(/^bytes=[1-9]\d*-$/)]);
  });

  it.each(['http://', 'http://me:secret@127.0.0.1/a.box', 'http://:secret@127.0.0.1/a.box'])(
    'rejects the invalid URL %s without retrying',
    async (url) => {
      await expect(importBox(url, quiet, { allowPlainHttp: true })).rejects.toMatchObject({
        exitCode: 2,
      });
      expect(readdirSync(getBoxesDir())).toEqual([]);
    },
  );

  it('refuses a file that does not fit on the disk before it writes any of it', async () => {
    const url = await listen(
      createServer((_, response) =>
        response.writeHead(200, { 'content-length': 2 ** 52 }).write('x'),
      ),
    );
    await expect(importBox(url, quiet, { allowPlainHttp: true })).rejects.toThrow('disk space');
    expect(readdirSync(getBoxesDir())).toEqual([]);
  });

  it.each([
    ['has no size', 200, {}],
    ['is longer than its range', 206, { 'content-range': 'bytes 0-0/1' }],
  ])('stops an endless response that %s before the disk is full', async (_, status, headers) => {
    const chunk = Buffer.alloc(2 ** 16);
    const url = await listen(
      createServer((_, response) => {
        response.writeHead(status, headers).on('drain', () => response.write(chunk));
        response.write(chunk);
      }),
    );
    const file = join(dir, 'endless');
    const diskBytes = 10e6;
    vi.spyOn(freeSpace, 'assertFreeSpace').mockImplementation((_, neededBytes) => {
      const usedBytes = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
      if (neededBytes > diskBytes - usedBytes) throw new Error('There is not enough disk space.');
    });
    const reportProgress = () => expect(statSync(file).size).toBeLessThan(diskBytes);
    await expect(downloadFile({ url, file, reportProgress })).rejects.toThrow('disk space');
  });

  it.skipIf(!existsSync('/dev/full'))('reports a full disk', async () => {
    const { url } = await serveBox();
    const to = join(dir, 'full');
    symlinkSync('/dev/full', to);
    await expect(downloadFile({ url, file: to, reportProgress: quiet })).rejects.toMatchObject({
      code: 'ENOSPC',
    });
  });
});

it.each([
  [404, 1],
  [408, 5],
  [429, 5],
])("gives the caller's advice after the status %i and %i attempts", async (status, attempts) => {
  let requestCount = 0;
  const server = createServer((_, response) => {
    requestCount++;
    response.writeHead(status).end();
  });
  const url = await listen(server);
  const advice = 'Choose another mirror.';
  await expect(
    downloadFile({ url, advice, file: join(dir, 'part'), reportProgress: quiet, retryDelayMs: 1 }),
  ).rejects.toMatchObject({ next: expect.stringContaining(advice) });
  expect(requestCount).toBe(attempts);
});

describe('a 206 response', () => {
  const content = '0123456789';

  /** Resumes a download of which four bytes exist. Returns the result and the requested ranges. */
  async function resume(respond: (range: string | undefined) => [string | null, string] | null) {
    const ranges: (string | undefined)[] = [];
    const server = createServer(({ headers }, response) => {
      ranges.push(headers.range);
      const partial = respond(headers.range);
      const [contentRange, body] = partial ?? [null, content];
      if (contentRange !== null) response.setHeader('content-range', contentRange);
      response.writeHead(partial === null ? 200 : 206, { etag: '"one"' }).end(body);
    });
    const file = join(dir, 'part');
    writeFileSync(file, content.slice(0, 4));
    writeFileSync(`${file}.version`, '"one"');
    await downloadFile({ url: await listen(server), file, reportProgress: quiet, retryDelayMs: 1 });
    return { text: readFileSync(file, 'utf8'), ranges };
  }

  it.each([
    ['starts too early', 'bytes 2-9/10', '23456789'],
    ['starts too late', 'bytes 6-9/10', '6789'],
    ['is missing', null, '456789'],
    ['is malformed', 'bytes 4/10', '456789'],
  ])('is discarded if its Content-Range %s', async (_, contentRange, body) => {
    const result = await resume((range) => (range === undefined ? null : [contentRange, body]));
    expect(result).toEqual({ text: content, ranges: ['bytes=4-', undefined] });
  });

  it('is followed by another request if it ends before the end of the file', async () => {
    const result = await resume((range) =>
      range === 'bytes=4-' ? ['bytes 4-6/10', '456'] : ['bytes 7-9/10', '789'],
    );
    expect(result).toEqual({ text: content, ranges: ['bytes=4-', 'bytes=7-'] });
  });

  it('is never written if the server always sends the wrong range', async () => {
    await expect(resume(() => ['bytes 6-9/10', '6789'])).rejects.toMatchObject({
      reason: expect.stringContaining('at byte 0, but the server sent a different range'),
    });
    expect(readFileSync(join(dir, 'part'), 'utf8')).toBe('0123');
  });
});

describe('downloading through a proxy', () => {
  /** Starts a proxy that answers plain requests itself and denies CONNECT, and logs both. */
  async function startProxy(status = 200) {
    const requests: string[] = [];
    const authorizations: (string | undefined)[] = [];
    const proxy = createServer(({ method, url, headers }, response) => {
      requests.push(`${method} ${url}`);
      authorizations.push(headers['proxy-authorization']);
      response.writeHead(status).end('from the proxy');
    });
    proxy.on('connect', ({ url }, socket) => {
      requests.push(`CONNECT ${url}`);
      socket.on('error', () => {});
      socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
    });
    return { address: new URL(await listen(proxy)).host, requests, authorizations };
  }

  async function downloadText(url: string): Promise<string> {
    const file = join(dir, 'part');
    await downloadFile({ url, file, reportProgress: quiet, retryDelayMs: 1 });
    return readFileSync(file, 'utf8');
  }

  it.each([
    ['HTTP_PROXY', 'http://'],
    ['http_proxy', 'http://'],
    ['HTTP_PROXY', ''],
  ])('sends an HTTP request to %s=%sHOST:PORT', async (name, scheme) => {
    const { address, requests } = await startProxy();
    vi.stubEnv(name, `${scheme}${address}`);
    expect(await downloadText('http://boxes.invalid/a.box')).toBe('from the proxy');
    expect(requests).toEqual(['GET http://boxes.invalid/a.box']);
  });

  it('tunnels an HTTPS request through HTTPS_PROXY', async () => {
    const { address, requests } = await startProxy();
    vi.stubEnv('HTTPS_PROXY', `http://${address}`);
    await expect(downloadText('https://boxes.invalid/a.box')).rejects.toMatchObject({
      reason: expect.stringContaining('403'),
      next: expect.stringContaining('HTTPS_PROXY'),
    });
    expect(new Set(requests)).toEqual(new Set(['CONNECT boxes.invalid:443']));
  });

  it('connects directly to a host in NO_PROXY', async () => {
    const { address, requests } = await startProxy();
    vi.stubEnv('HTTP_PROXY', `http://${address}`);
    vi.stubEnv('NO_PROXY', 'example.org,127.0.0.1');
    const url = await listen(createServer((_, response) => response.end('direct')));
    expect(await downloadText(url)).toBe('direct');
    expect(requests).toEqual([]);
  });

  it('authenticates to the proxy and keeps the password out of the error', async () => {
    const { address, authorizations } = await startProxy(407);
    vi.stubEnv('HTTP_PROXY', `http://me:hunter2@${address}`);
    const error = await downloadText('http://boxes.invalid/a.box').catch((cause) => cause);
    expect(authorizations[0]).toBe(`Basic ${btoa('me:hunter2')}`);
    expect(error.reason).toContain('407');
    expect(inspect(error, { depth: null })).not.toContain('hunter2');
  });

  it.each(['http://me:hunter2@', 'http://me:hunter2%@127.0.0.1', 'ftp://me:hunter2@127.0.0.1'])(
    'rejects the proxy URL %s without showing it',
    async (proxyUrl) => {
      vi.stubEnv('HTTP_PROXY', proxyUrl);
      const error = await downloadText('http://boxes.invalid/a.box').catch((cause) => cause);
      expect(error).toMatchObject({ exitCode: 2, message: expect.stringContaining('HTTP_PROXY') });
      expect(inspect(error, { depth: null })).not.toContain('hunter2');
    },
  );
});

describe('exporting a box', () => {
  it('copies it to a file or into a directory and returns its checksum', async () => {
    const box = getCurrentBox();
    await expect(exportBox(box, dir, quiet)).rejects.toThrow('not been built yet');
    writeSmallBox(box.file, { inputHash: box.hash });
    const { file, sha256: checksum } = await exportBox(box, dir, quiet);
    expect(file).toBe(join(dir, `halab-debian13-${box.arch}.box`));
    expect(await hashFile(file)).toBe(checksum);
    expect((await exportBox(box, join(dir, 'a.box'), quiet)).sha256).toBe(checksum);
  });

  it('removes the partial copy after an interruption', async () => {
    const box = getCurrentBox();
    writeSmallBox(box.file, { inputHash: box.hash });
    const controller = new AbortController();
    const abort = ({ type }: WorkEvent) => type === 'step-progress' && controller.abort();
    const copying = exportBox(box, join(dir, 'a.box'), abort, controller.signal);
    await expect(copying).rejects.toMatchObject({ exitCode: 130 });
    expect(readdirSync(dir)).toEqual(['home']);
  });

  it('fails for a damaged box or a missing directory, and leaves no partial copy', async () => {
    const box = getCurrentBox();
    writeSmallBox(box.file, {
      inputHash: box.hash,
      manifestImage: 'another image',
    });
    const to = join(dir, 'a.box');
    await expect(exportBox(box, to, quiet)).rejects.toThrow('The box failed verification.');
    writeSmallBox(box.file, { inputHash: box.hash });
    await expect(exportBox(box, join(dir, 'none', 'a.box'), quiet)).rejects.toThrow('Cannot write');
    expect(existsSync(to)).toBe(false);
    expect(existsSync(`${to}.part`)).toBe(false);
  });
});

it('gives up on a server that cannot resume and fails at alternating sizes', async () => {
  let requests = 0;
  const url = await listen(
    createServer((_, response) => {
      requests += 1;
      if (requests > 20) return void response.writeHead(404).end();
      response.writeHead(206, { 'content-range': 'bytes 0-999/1000' });
      response.end(Buffer.alloc(requests % 2 === 0 ? 200 : 100));
    }),
  );
  const options = { url, file: join(dir, 'file'), reportProgress: () => {}, retryDelayMs: 0 };
  await expect(downloadFile(options)).rejects.toThrow('The download failed.');
  expect(requests).toBe(7);
});
