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
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { isBuilt, wantedBox } from '../../src/lab/box.ts';
import { download } from '../../src/lab/box-download.ts';
import { boxServer, spanOf } from '../../src/lab/box-serve.ts';
import { exportBox, sumOfFile, takeBox } from '../../src/lab/box-store.ts';
import type { WorkEvent } from '../../src/util/events.ts';
import { getBoxesDir } from '../../src/util/paths.ts';
import { sha256, writeSmallBox } from './small-box.ts';

let folder = '';
const servers: Server[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'halab-download-'));
  vi.stubEnv('HALAB_HOME', join(folder, 'home'));
});
afterEach(() => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    server.close();
  }
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true, force: true });
});

/** Starts a server on this computer's loopback address. @returns its URL without a path. */
async function started(server: Server): Promise<string> {
  servers.push(server);
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A box on another computer, and the URL under which that computer hands it out. */
async function served(content: Parameters<typeof writeSmallBox>[1] = {}) {
  const file = join(folder, 'other', 'halab-debian13-virtualbox.box');
  writeSmallBox(file, {
    image: randomBytes(400_000).toString('hex'),
    madeFrom: wantedBox('virtualbox').hash,
    kind: 'virtualbox',
    ...content,
  });
  const sum = await sumOfFile(file);
  const server = boxServer([{ file, for: 'virtualbox', sha256: sum }]);
  return { file, sum, server, url: `${await started(server)}/halab-debian13-virtualbox.box` };
}

const quiet = (): void => {};
const fetched = (url: string, options = {}) => fetch(url, options).then(({ status }) => status);

describe('what hands boxes out', () => {
  it('tells which there are, with their hashes, and gives nothing else', async () => {
    const { url, sum } = await served();
    const root = url.slice(0, url.lastIndexOf('/'));
    const list = await fetch(`${root}/`);
    expect(await list.text()).toBe(`${sum}  halab-debian13-virtualbox.box\n`);
    expect(await fetched(`${root}/other.box`)).toBe(404);
    expect(await fetched(`${root}/%2e%2e/%2e%2e/etc/passwd`)).toBe(404);
    expect(await fetched(url, { method: 'PUT', body: 'x' })).toBe(405);
    expect(await fetched(url, { method: 'HEAD' })).toBe(200);
  });

  it.each([
    [undefined, null],
    ['bytes=0-', { from: 0, to: 99 }],
    ['bytes=40-49', { from: 40, to: 49 }],
    ['bytes=90-200', { from: 90, to: 99 }],
    ['bytes=-10', { from: 90, to: 99 }],
    ['bytes=100-', 'none'],
    ['bytes=0-1,5-6', null],
    ['lines=1-2', null],
  ])('understands the range %s', (header, span) => {
    expect(spanOf(header, 100)).toEqual(span);
  });
});

describe('a box from another computer', () => {
  it('comes whole, and is kept as one that was built here', async () => {
    const { url, sum } = await served();
    const box = await takeBox(url, quiet, { sha256: sum });
    expect(box).toEqual(wantedBox('virtualbox'));
    expect(await sumOfFile(box.file)).toBe(sum);
    expect(readdirSync(getBoxesDir())).toEqual([box.hash]);
  });

  it('is carried on where it broke off', async () => {
    const { file, sum } = await served();
    const whole = readFileSync(file);
    const asked: (string | undefined)[] = [];
    /** Gives 300 000 bytes at a time, and hangs up. */
    const moody: RequestListener = (request, response) => {
      asked.push(request.headers.range);
      const from = Number(/\d+/.exec(request.headers.range ?? '')?.[0] ?? 0);
      response.writeHead(from > 0 ? 206 : 200, {
        etag: '"one"',
        'content-length': whole.length - from,
      });
      const isLast = whole.length - from <= 300_000;
      response.write(whole.subarray(from, from + 300_000), () =>
        isLast ? response.end() : response.destroy(),
      );
    };
    const url = await started(createServer(moody));
    const to = join(folder, 'part');
    await download({ url, file: to, say: quiet, pause: 1 });
    expect(await sumOfFile(to)).toBe(sum);
    expect(asked.length).toBeGreaterThan(2);
    expect(asked[0]).toBeUndefined();
    expect(asked.slice(1).every((range) => /^bytes=[1-9]\d*-$/.test(range ?? ''))).toBe(true);
  });

  it('begins anew when the other side has another one by now', async () => {
    const { url, sum } = await served();
    const to = join(folder, 'part');
    writeFileSync(to, 'of an older box');
    writeFileSync(`${to}.version`, '"an older box"');
    await download({ url, file: to, say: quiet });
    expect(await sumOfFile(to)).toBe(sum);
    // All of it is there already.
    await download({ url, file: to, say: quiet });
    expect(await sumOfFile(to)).toBe(sum);
  });

  it('gives up when nothing comes any more, and keeps what came', async () => {
    const dead = createServer((request, response) => {
      if (request.headers.range !== undefined) return void response.destroy();
      response.writeHead(200, { etag: '"one"', 'content-length': 1000 });
      response.write('x'.repeat(600), () => response.destroy());
    });
    const url = await started(dead);
    const to = join(folder, 'part');
    const failure = download({ url, file: to, say: quiet, pause: 1 });
    await expect(failure).rejects.toMatchObject({ next: expect.stringContaining('carries on') });
    expect(statSync(to).size).toBe(600);
  });

  it('is refused with a byte flipped on its way, empty, or when it is another one', async () => {
    const { file, url } = await served();
    const whole = readFileSync(file);
    const refused = (reason: string, options = {}) =>
      expect(takeBox(url, quiet, options)).rejects.toMatchObject({
        reason: expect.stringContaining(reason),
      });
    await refused('it is another one', { sha256: sha256('another') });
    whole[500_000] = (whole[500_000] ?? 0) ^ 1;
    writeFileSync(file, whole);
    await refused('it is damaged');
    truncateSync(file, 600_000);
    await refused('breaks off');
    truncateSync(file, 0);
    await refused('it is empty');
    rmSync(file);
    await refused('answers 404');
    expect(isBuilt(wantedBox('virtualbox'))).toBe(false);
    // What is refused is not carried on with.
    expect(readdirSync(getBoxesDir())).toEqual([]);
  });

  it('can be interrupted, and carries on', async () => {
    const { url, sum, server } = await served();
    const ranges: (string | undefined)[] = [];
    server.on('request', ({ headers }) => ranges.push(headers.range));
    const controller = new AbortController();
    const first = takeBox(url, ({ type }) => type === 'step-progress' && controller.abort(), {
      signal: controller.signal,
    });
    await expect(first).rejects.toMatchObject({
      exitCode: 130,
      next: 'Carry on: the same command',
    });
    expect(await sumOfFile((await takeBox(url, quiet)).file)).toBe(sum);
    expect(ranges).toEqual([undefined, expect.stringMatching(/^bytes=[1-9]\d*-$/)]);
  });

  it.each(['http://', 'http://me:secret@127.0.0.1/a.box'])(
    'is not asked for again and again at %s, which is no address',
    async (url) => {
      await expect(takeBox(url, quiet)).rejects.toMatchObject({ exitCode: 2 });
      expect(readdirSync(getBoxesDir())).toEqual([]);
    },
  );

  it('is taken without a word only when its hash was compared', async () => {
    const { url, sum } = await served();
    const notes = async (options = {}) => {
      const said: string[] = [];
      await takeBox(url, (event) => event.type === 'note' && said.push(event.text), options);
      return said;
    };
    expect(await notes({ sha256: sum })).toEqual([]);
    expect(await notes()).toEqual([expect.stringContaining('no --sha256')]);
  });

  it.skipIf(!existsSync('/dev/full'))('says so when the disk is full', async () => {
    const { url } = await served();
    const to = join(folder, 'full');
    symlinkSync('/dev/full', to);
    await expect(download({ url, file: to, say: quiet })).rejects.toMatchObject({ code: 'ENOSPC' });
  });
});

describe('a box for another computer', () => {
  it('is copied to a file or into a folder, with its hash', async () => {
    const box = wantedBox('vmware');
    await expect(exportBox(box, folder, quiet)).rejects.toThrow('not built yet');
    writeSmallBox(box.file, { madeFrom: box.hash, kind: 'vmware' });
    const { file, sha256: sum } = await exportBox(box, folder, quiet);
    expect(file).toBe(join(folder, 'halab-debian13-vmware.box'));
    expect(await sumOfFile(file)).toBe(sum);
    expect((await exportBox(box, join(folder, 'a.box'), quiet)).sha256).toBe(sum);
  });

  it('is no longer there in part once the copying was interrupted', async () => {
    const box = wantedBox('vmware');
    writeSmallBox(box.file, { madeFrom: box.hash, kind: 'vmware' });
    const controller = new AbortController();
    const abort = ({ type }: WorkEvent) => type === 'step-progress' && controller.abort();
    const copying = exportBox(box, join(folder, 'a.box'), abort, controller.signal);
    await expect(copying).rejects.toMatchObject({ exitCode: 130 });
    expect(readdirSync(folder)).toEqual(['home']);
  });

  it('that is damaged is not handed on, and no part of a copy stays', async () => {
    const box = wantedBox('vmware');
    writeSmallBox(box.file, { madeFrom: box.hash, kind: 'vmware', told: 'another image' });
    const to = join(folder, 'a.box');
    await expect(exportBox(box, to, quiet)).rejects.toThrow('not the one that halab needs');
    writeSmallBox(box.file, { madeFrom: box.hash, kind: 'vmware' });
    await expect(exportBox(box, join(folder, 'none', 'a.box'), quiet)).rejects.toThrow(
      'could not be copied',
    );
    expect(existsSync(to)).toBe(false);
    expect(existsSync(`${to}.part`)).toBe(false);
  });
});
