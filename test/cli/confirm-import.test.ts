import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { Server } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { confirm } from '../../src/cli/terminal/prompt.ts';
import { getCurrentBox, isBoxBuilt } from '../../src/lab/box/box.ts';
import { createBoxServer } from '../../src/lab/transfer/serve.ts';
import { runLocally } from '../../src/util/local-runner.ts';
import { isInteractive } from '../../src/util/tty.ts';
import { ensureCertificate } from '../../src/web/certificate.ts';
import { sha256, writeSmallBox } from '../lab/box/small-box.ts';
import { createIsolatedHalab, type IsolatedHalab } from './isolated-halab.ts';

vi.mock('../../src/cli/terminal/prompt.ts');
vi.mock('../../src/util/tty.ts');

let halab: IsolatedHalab;
let content: Buffer;
let httpUrl: string;
let requestCount: number;

async function listen(server: Server): Promise<number> {
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Starts an HTTPS server that serves the box at /box, and redirects to plain HTTP otherwise. */
async function listenWithTls(): Promise<string> {
  vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0');
  const pem = await ensureCertificate('127.0.0.1', runLocally);
  const server = createServer({ key: pem, cert: pem }, ({ url }, response) =>
    url === '/box' ? response.end(content) : response.writeHead(302, { location: httpUrl }).end(),
  );
  return `https://127.0.0.1:${await listen(server)}`;
}

beforeEach(async () => {
  halab = createIsolatedHalab();
  vi.stubEnv('no_proxy', '*');
  vi.mocked(isInteractive).mockReturnValue(false);
  vi.mocked(confirm).mockReset();
  const file = join(halab.home, 'served');
  writeSmallBox(file, { inputHash: getCurrentBox().hash });
  content = readFileSync(file);
  requestCount = 0;
  const server = createBoxServer([{ file, name: 'box', sha256: sha256(content) }]);
  httpUrl = `http://127.0.0.1:${await listen(server.on('request', () => requestCount++))}/box`;
});
afterEach(() => halab.remove());

it.each(['box import', 'image import', 'up --box', 'smoke --box'])(
  '"%s" refuses plain HTTP without a checksum if there is no terminal',
  async (command) => {
    expect(await halab.run(...command.split(' '), httpUrl)).toEqual({
      code: 2,
      output: expect.stringMatching(/plain HTTP.*--sha256 HASH.*--yes/),
    });
    expect(requestCount).toBe(0);
    expect(confirm).not.toHaveBeenCalled();
  },
);

it('downloads over plain HTTP with a checksum or with --yes', async () => {
  expect((await halab.run('box', 'import', httpUrl, '--sha256', sha256(content))).code).toBe(0);
  expect((await halab.run('box', 'import', httpUrl, '--yes')).code).toBe(0);
  expect(requestCount).toBe(2);
});

it('downloads over HTTPS without asking', async () => {
  expect((await halab.run('box', 'import', `${await listenWithTls()}/box`)).code).toBe(0);
});

it.each([true, false])('asks about a redirect to plain HTTP (answer: %s)', async (answer) => {
  vi.mocked(isInteractive).mockReturnValue(true);
  vi.mocked(confirm).mockResolvedValue(answer);
  const { code } = await halab.run('box', 'import', `${await listenWithTls()}/moved`);
  expect(confirm).toHaveBeenCalledWith(expect.stringContaining(new URL(httpUrl).origin), false);
  expect([code, requestCount, isBoxBuilt(getCurrentBox())]).toEqual(
    answer ? [0, 1, true] : [2, 0, false],
  );
});

it('says that a file with the wrong checksum must not be trusted', async () => {
  const { output } = await halab.run('box', 'import', httpUrl, '--sha256', '0'.repeat(64));
  expect(output).toContain('Do not trust this file, because it may have been tampered with.');
});

describe('a box that differs from the stored build of the same name', () => {
  const isReplaced = (): boolean => readFileSync(getCurrentBox().file).equals(content);
  const getFile = (): string => join(halab.home, 'served');
  beforeEach(() => {
    writeSmallBox(getCurrentBox().file, { inputHash: getCurrentBox().hash, image: 'earlier' });
  });

  it.each(['box import', 'up --box', 'smoke --box'])(
    'is refused by "%s" if there is no terminal',
    async (command) => {
      expect(await halab.run(...command.split(' '), getFile())).toEqual({
        code: 2,
        output: expect.stringMatching(/would replace.*--sha256 HASH.*--yes/),
      });
      expect(isReplaced()).toBe(false);
    },
  );

  it.each(['--yes', '--sha256'])('is imported with %s', async (option) => {
    const args = option === '--yes' ? [option] : [option, sha256(content)];
    expect((await halab.run('box', 'import', getFile(), ...args)).code).toBe(0);
    expect(isReplaced()).toBe(true);
  });

  it.each([true, false])('needs its own answer after a download (answer: %s)', async (answer) => {
    vi.mocked(isInteractive).mockReturnValue(true);
    vi.mocked(confirm).mockResolvedValueOnce(true).mockResolvedValueOnce(answer);
    const { code } = await halab.run('box', 'import', httpUrl);
    expect(confirm).toHaveBeenLastCalledWith(expect.stringContaining('Replace the box?'), false);
    expect([code, isReplaced()]).toEqual(answer ? [0, true] : [2, false]);
  });
});
