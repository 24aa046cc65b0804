import { execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import type { AddressInfo } from 'node:net';
import { basename, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { IMAGE_FORMAT, listImageFiles } from '../../../src/lab/image/manifest.ts';
import { listImages, removeImage } from '../../../src/lab/image/store.ts';
import {
  ensureServedFile,
  exportImages,
  importImages,
  removeTransferFiles,
} from '../../../src/lab/image/transfer.ts';
import { createBoxServer } from '../../../src/lab/transfer/serve.ts';
import { importFile } from '../../../src/lab/transfer/transfer.ts';
import { ExitCode, HalabError } from '../../../src/util/errors.ts';
import type { Emit } from '../../../src/util/events.ts';
import { getFreeBytes } from '../../../src/util/free-space.ts';
import { getImagesDir } from '../../../src/util/paths.ts';
import { encodeEntry, endOfArchive } from '../transfer/encode-tar.ts';
import {
  createSmallImage,
  getRamPath,
  hashContent,
  MIB,
  type SmallImage,
  storeSmallImage,
  useTemporaryHome,
} from './small-image.ts';

const temporary = useTemporaryHome();
const emit = (): void => {};
const switchHost = () => vi.stubEnv('HALAB_HOME', join(temporary.dir, 'other-home'));
const listStore = (): string[] => (existsSync(getImagesDir()) ? readdirSync(getImagesDir()) : []);

/** Returns a signal, and a progress callback that aborts it in the middle of the work. */
function abortOnProgress(): { signal: AbortSignal; emit: Emit } {
  const controller = new AbortController();
  return {
    signal: controller.signal,
    emit: ({ type }) => type === 'step-progress' && controller.abort(),
  };
}

describe('export and import', () => {
  it('restores every file on another host, and keeps holes and shared files', async () => {
    const exported = [storeSmallImage('one'), storeSmallImage('two')];
    const { file, sha256 } = await exportImages(exported, temporary.dir, emit);
    expect(sha256).toBe(hashContent(readFileSync(file)));
    const entries = execFileSync('tar', ['-tzf', file], { encoding: 'utf8' }).trim().split('\n');
    expect(entries).toEqual([...new Set(entries)]);
    switchHost();
    const imported = await importImages(file, emit, { sha256: sha256.toUpperCase() });
    expect(imported.map(({ manifest }) => manifest)).toEqual(
      exported.map(({ manifest }) => manifest),
    );
    expect(listStore().sort()).toEqual(exported.map(({ id }) => id).sort());
    for (const image of imported) {
      for (const { sha256: name } of listImageFiles(image.manifest))
        expect(hashContent(readFileSync(join(image.dir, name)))).toBe(name);
      expect(statSync(join(image.dir, image.manifest.kernel.sha256)).nlink).toBe(2);
    }
  });

  it('keeps a download until it is imported', async () => {
    const image = storeSmallImage('one');
    const served = await exportImages([image], temporary.dir, emit);
    const server = createBoxServer([{ ...served, name: basename(served.file) }]).listen(
      0,
      '127.0.0.1',
    );
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    switchHost();
    const { port } = server.address() as AddressInfo;
    const url = `http://127.0.0.1:${port}/${basename(served.file)}`;
    const controller = new AbortController();
    const abort: Emit = (event) =>
      event.type === 'step-progress' && event.text.startsWith('unpacking') && controller.abort();
    await expect(
      importImages(url, abort, { signal: controller.signal, allowPlainHttp: true }),
    ).rejects.toThrow('Interrupted');
    expect(listStore()).toEqual([expect.stringContaining('.download-')]);
    await importImages(url, emit, { allowPlainHttp: true });
    expect(listStore()).toEqual([image.id]);
  });

  it('stores the content that it verified, even if the source changes afterwards', async () => {
    const source = join(temporary.dir, 'file');
    writeFileSync(source, 'verified');
    const store = async (file: string): Promise<string> => {
      writeFileSync(source, 'changed');
      return readFileSync(file, 'utf8');
    };
    const kind = { name: 'image', storeDir: getImagesDir(), recreateArgs: '', title: '' } as const;
    const options = { sha256: hashContent('verified') };
    expect(await importFile(source, { ...kind, movesFile: false, store }, emit, options)).toBe(
      'verified',
    );
  });

  it('imports after a killed import', async () => {
    const { id, manifest } = storeSmallImage('one');
    const { file } = await exportImages(listImages(), temporary.dir, emit);
    switchHost();
    mkdirSync(join(getImagesDir(), '.import'), { recursive: true });
    writeFileSync(join(getImagesDir(), '.import', manifest.kernel.sha256), 'ker');
    await importImages(file, emit);
    expect(listStore()).toEqual([id]);
  });

  it.each([
    ['truncated', (path: string) => truncateSync(path, 10)],
    ['changed', (path: string) => writeFileSync(path, Buffer.alloc(MIB, 1))],
  ])('does not export an image with a %s file, and keeps an earlier export', async (_, damage) => {
    const image = storeSmallImage('one');
    damage(getRamPath(image));
    const file = join(temporary.dir, 'earlier');
    writeFileSync(file, 'earlier');
    await expect(exportImages([image], file, emit)).rejects.toThrow(`${image.id} is damaged`);
    expect(readdirSync(temporary.dir).sort()).toEqual(['earlier', 'home']);
    expect(readFileSync(file, 'utf8')).toBe('earlier');
  });

  it('reports a directory that does not exist', async () => {
    const file = join(temporary.dir, 'missing', 'file');
    await expect(exportImages([storeSmallImage('one')], file, emit)).rejects.toThrow(
      `Cannot write ${file}.`,
    );
  });

  it('leaves no file after an interrupted export', async () => {
    const { emit, signal } = abortOnProgress();
    await expect(
      exportImages([storeSmallImage('one')], temporary.dir, emit, signal),
    ).rejects.toMatchObject({ exitCode: ExitCode.interrupted });
    expect(readdirSync(temporary.dir)).toEqual(['home']);
  });

  it('leaves no file after an interrupted import', async () => {
    const { file } = await exportImages([storeSmallImage('one')], temporary.dir, () => {});
    switchHost();
    const { emit, signal } = abortOnProgress();
    await expect(importImages(file, emit, { signal })).rejects.toMatchObject({
      exitCode: ExitCode.interrupted,
    });
    expect(listStore()).toEqual([]);
  });
});

it('reuses the served file until the images change', async () => {
  expect(await ensureServedFile(emit)).toBeNull();
  const { id } = storeSmallImage('one');
  const file = (await ensureServedFile(emit)) ?? '';
  writeFileSync(file, 'reused');
  expect(readFileSync((await ensureServedFile(emit)) ?? '', 'utf8')).toBe('reused');
  const readServed = async (): Promise<string> =>
    gunzipSync(readFileSync((await ensureServedFile(emit)) ?? '')).toString();
  storeSmallImage('two');
  expect(await readServed()).toMatch(/"lesson":"two"/);
  removeImage(id);
  expect(await readServed()).not.toMatch(/"lesson":"one"/);
});

it('keeps the served file when an image is stored, until the transfer files are removed', async () => {
  storeSmallImage('one');
  const file = (await ensureServedFile(emit)) ?? '';
  storeSmallImage('two');
  expect(existsSync(file)).toBe(true);
  await removeTransferFiles();
  expect(existsSync(file)).toBe(false);
  expect(listImages()).toHaveLength(2);
});

const formatIndex = (...images: object[]): string =>
  JSON.stringify({ format: IMAGE_FORMAT, images });
const encodeIndex = (...images: object[]): Buffer =>
  encodeEntry('images.json', formatIndex(...images));
const encodeFiles = (files: Iterable<[string, Buffer]>): Buffer[] =>
  [...files].map(([sha256, content]) => encodeEntry(sha256, content));
const pack = (...entries: Buffer[]): Buffer => gzipSync(Buffer.concat([...entries, endOfArchive]));
const packImages = (...images: SmallImage[]): Buffer =>
  pack(
    encodeIndex(...images.map(({ manifest }) => manifest)),
    ...encodeFiles(new Map(images.flatMap(({ files }) => [...files]))),
  );

const valid = createSmallImage('one');
const index = encodeIndex(valid.manifest);
/** The kernel is the first file. */
const [kernel = Buffer.alloc(0), ...otherFiles] = encodeFiles(valid.files);
const kernelName = valid.manifest.kernel.sha256;

function importContent(content: Buffer, sha256?: string) {
  writeFileSync(join(temporary.dir, 'file'), content);
  return importImages(join(temporary.dir, 'file'), emit, { sha256 });
}

/** Checks that an import fails with a printable reason, and leaves no file anywhere. */
async function expectRejected(content: Buffer, reason: string, sha256?: string): Promise<void> {
  const error = await importContent(content, sha256).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(HalabError);
  expect(error).toMatchObject({ reason: expect.stringContaining(reason) });
  expect((error as HalabError).reason).not.toMatch(/\p{Cc}/u);
  const files = readdirSync(temporary.dir, { recursive: true, encoding: 'utf8' });
  expect(files.filter((path) => !/^home($|\/(locks|cache|images$))/.test(path))).toEqual(['file']);
}

describe('a damaged image file', () => {
  const content = pack(index, kernel, ...otherFiles);

  it('is imported if the test does not damage it', async () => {
    expect(await importContent(content)).toHaveLength(1);
  });

  it('is rejected wherever it is truncated', async () => {
    for (const bytes of [0, 1, 10, 200, content.length >> 1, content.length - 9, -1])
      await expectRejected(content.subarray(0, bytes), 'truncated');
  });

  it('is rejected wherever its tar archive is truncated', async () => {
    const tar = gunzipSync(content);
    await expectRejected(gzipSync(tar.subarray(0, 600)), 'not a halab image file');
    for (const bytes of [index.length, index.length + 515, tar.length >> 1, tar.length - 1536])
      await expectRejected(gzipSync(tar.subarray(0, bytes)), 'incomplete');
  });

  it('is rejected if it does not match --sha256', () =>
    expectRejected(content, `SHA-256 is ${hashContent(content)}`, 'ab'.repeat(32)));

  it.each([
    ['is not an archive', Buffer.alloc(2000, 'x'), 'not a tar archive'],
    ['has a wrong CRC', Buffer.concat([content.subarray(0, -8), Buffer.alloc(8)]), 'damaged'],
    ['has a changed file', pack(index, encodeEntry(kernelName, 'KERNEL')), 'checksum'],
    ['has a damaged tar header', pack(index, Buffer.alloc(512, 'x')), 'damaged'],
    ['lacks a file', pack(index, ...otherFiles), 'lacks 1 of its files'],
    ['starts with another file', pack(kernel, index), 'does not start with images.json'],
    ['has an index that is not JSON', pack(encodeEntry('images.json', '{')), 'is invalid'],
    ['has an empty index', pack(encodeEntry('images.json', '')), 'images.json'],
    ['lists no image', pack(encodeIndex()), 'is invalid'],
    ['has a newer format', pack(encodeEntry('images.json', '{"format":99}')), 'version 99'],
  ])('is rejected if it %s', (_, damaged, reason) => expectRejected(damaged, reason));

  it('is rejected if it is not a regular file', async () => {
    await expect(importImages(temporary.dir, emit)).rejects.toMatchObject({
      reason: expect.stringContaining('not a regular file'),
    });
  });
});

// See also the corpus in test/lab/transfer/hostile-files.test.ts.
describe('a hostile image file', () => {
  it('is rejected at the end of the archive, before the data after it is read', () =>
    expectRejected(pack(index, endOfArchive, Buffer.alloc(8 * MIB)), 'incomplete'));

  it('is rejected before unpacking if its files do not fit on the disk', () => {
    const huge = { ...valid.manifest, kernel: { sha256: kernelName, bytes: 2 ** 52 } };
    return expectRejected(pack(encodeIndex(huge)), 'are free');
  });

  it('is rejected if its health record is nested too deeply to be written', () => {
    const nested = { ...valid.manifest, inputs: hashContent('two'), health: 'NESTED' };
    const text = formatIndex(valid.manifest, nested).replace(
      '"NESTED"',
      '['.repeat(100_000) + ']'.repeat(100_000),
    );
    const content = pack(encodeEntry('images.json', text), kernel, ...otherFiles);
    return expectRejected(content, 'images.json in the archive is invalid');
  });

  it('loses the manifest fields that halab does not know', async () => {
    const extended = { ...valid.manifest, qemuArgs: ['-drive', 'file=/etc/passwd'] };
    const [image] = await importContent(pack(encodeIndex(extended), kernel, ...otherFiles));
    expect(image?.manifest).toEqual(valid.manifest);
  });

  it('is rejected if two manifests give different sizes for a file', () => {
    const lying = { ...valid.manifest, kernel: { sha256: kernelName, bytes: 7 } };
    const content = pack(encodeIndex(lying, valid.manifest), kernel, ...otherFiles);
    return expectRejected(content, 'different sizes');
  });

  it('is rejected if its files fit on the disk only one at a time', async () => {
    const bytes = Math.round(0.7 * getFreeBytes(temporary.dir));
    const { manifest } = valid;
    const files = { kernel: { ...manifest.kernel, bytes }, initrd: { ...manifest.initrd, bytes } };
    const content = pack(encodeIndex({ ...manifest, ...files }));
    await expect(importContent(content)).rejects.toThrow('not enough disk space');
  });
});

const hasQemuImg = spawnSync('qemu-img', ['--version']).status === 0;

describe.skipIf(!hasQemuImg)('a disk from qemu-img (needs qemu-img)', () => {
  function packDisk(...options: string[]): Buffer {
    const cwd = join(temporary.dir, 'home', 'locks');
    mkdirSync(cwd, { recursive: true });
    execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', ...options, 'disk', '1M'], { cwd });
    return packImages(createSmallImage('one', { disk: readFileSync(join(cwd, 'disk')) }));
  }

  it.each(['compat=0.10', 'compat=1.1'])('is imported with %s', async (option) => {
    expect(await importContent(packDisk('-o', option))).toHaveLength(1);
  });

  it.each(['compat=0.10', 'compat=1.1'])('is rejected with %s and a backing file', (option) =>
    expectRejected(packDisk('-o', option, '-u', '-F', 'raw', '-b', '/etc/passwd'), 'backing file'),
  );

  it('is rejected with an external data file', () =>
    expectRejected(packDisk('-o', 'data_file=data,data_file_raw=on'), 'external data file'));
});
