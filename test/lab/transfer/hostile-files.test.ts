import { lstatSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { type HeaderData, Pax } from 'tar';
import { beforeEach, describe, expect, it } from 'vitest';
import { getBoxByHash } from '../../../src/lab/box/box.ts';
import { importBox } from '../../../src/lab/box/transfer.ts';
import { IMAGE_FORMAT } from '../../../src/lab/image/manifest.ts';
import { importImages } from '../../../src/lab/image/transfer.ts';
import { HalabError } from '../../../src/util/errors.ts';
import {
  boxMetadata,
  createBoxFiles,
  encodeBox,
  type SmallBoxOptions,
  writeSmallBox,
} from '../box/small-box.ts';
import {
  createQcow2,
  createSmallImage,
  hashContent,
  MIB,
  type SmallImage,
  storeSmallImage,
  useTemporaryHome,
} from '../image/small-image.ts';
import { encodeEntry, endOfArchive, patchHeader } from './encode-tar.ts';

// Each hostile file aims at a canary directory beside HALAB_HOME. HALAB_HOME already holds a box
// with the hash that the hostile boxes claim, and an image.

/** What the file has, a function that creates the file, and a part of the expected reason. */
type HostileFile = readonly [string, () => Buffer, string];

const temporary = useTemporaryHome();
const getCanaryDir = (): string => join(temporary.dir, 'canary');
const getSecretFile = (): string => join(getCanaryDir(), 'secret');

beforeEach(() => {
  mkdirSync(getCanaryDir());
  writeFileSync(getSecretFile(), 'secret', { mode: 0o600 });
  writeSmallBox(getBoxByHash('ab'.repeat(32)).file, { image: 'the earlier image' });
  storeSmallImage('earlier');
});

/** Describes everything in and beside HALAB_HOME, apart from its locks and the shared cache. */
const describeFiles = (): string[] =>
  readdirSync(temporary.dir, { recursive: true, encoding: 'utf8' })
    .filter((path) => !/^home\/(locks|cache)/.test(path))
    .sort()
    .map((path) => {
      const file = join(temporary.dir, path);
      const stats = lstatSync(file);
      const content = stats.isFile() ? `${stats.nlink} ${hashContent(readFileSync(file))}` : '';
      return `${path} ${stats.mode} ${content}`;
    });

type Import = (source: string, emit: () => void) => Promise<unknown>;

function writeSource(content: Buffer): string {
  const file = join(temporary.dir, 'source');
  writeFileSync(file, content);
  return file;
}

async function expectRefused(importFile: Import, content: Buffer, reason: string): Promise<void> {
  const source = writeSource(content);
  const before = describeFiles();
  const error = await importFile(source, () => {}).catch((thrown: unknown) => thrown);
  const mayBeInnocent = /truncated|lacks|does not start with|not a tar archive|are free/.test(
    reason,
  );
  expect(error).toBeInstanceOf(HalabError);
  expect(error).toMatchObject({
    reason: expect.stringContaining(reason),
    next: expect.stringMatching(mayBeInnocent ? /^(?!.*tampered).*halab / : /tampered with/),
  });
  expect((error as HalabError).reason).not.toMatch(/\p{Cc}/u);
  expect(describeFiles()).toEqual(before);
}

/** Returns a qcow2 file that names the canary's file at byte 104, with the given header bytes. */
const patchQcow2 = (offset: number, byte: number): Buffer =>
  createQcow2(getSecretFile()).fill(byte, offset, offset + 1);

const hostileDisks: HostileFile[] = [
  ['a disk with a backing file', () => patchQcow2(15, 104), 'refers to a backing file'],
  ['a disk with an external data file', () => patchQcow2(79, 4), 'external data file'],
  ['a disk with an unknown feature', () => patchQcow2(72, 0x80), 'unsupported qcow2 feature'],
  ['an encrypted disk', () => patchQcow2(35, 2), 'is encrypted'],
  ['a disk of 256 TiB', () => patchQcow2(25, 1), 'is larger than'],
  ['a qcow disk of version 1', () => patchQcow2(7, 1), 'not in qcow2 format'],
  [
    'a VMDK disk',
    () => Buffer.from(`# Disk DescriptorFile\nRW 1 FLAT "${getSecretFile()}" 0`),
    'not in qcow2 format',
  ],
];

const ambiguous = 'has an ambiguous header';
const encodePax = (record: string): Buffer =>
  encodeEntry('PaxHeader', `${record.length + 4} ${record}\n`, { type: 'ExtendedHeader' });

/**
 * Lists entries that take the place of the regular file `name`, whose content is "kernel".
 * @param unexpected The reason that halab gives for a well-formed entry that it does not expect.
 */
function listHostileEntries(name: string, unexpected: string): HostileFile[] {
  const encode = (header: HeaderData) => encodeEntry(name, 'kernel', header);
  const prependPax = (pax: Pax) => Buffer.concat([pax.encode(), encode({})]);
  const specialFiles: [string, () => HeaderData][] = [
    ['a symlink', () => ({ type: 'SymbolicLink', linkpath: getCanaryDir() })],
    ['a hard link', () => ({ type: 'Link', linkpath: getSecretFile() })],
    ['a FIFO', () => ({ type: 'FIFO' })],
    ['a block device', () => ({ type: 'BlockDevice', devmaj: 8 })],
    ['a character device', () => ({ type: 'CharacterDevice', devmaj: 1, devmin: 1 })],
  ];
  const wellFormed: [string, () => Buffer][] = [
    ['a path outside the directory', () => encodeEntry('../../../canary/secret', 'kernel')],
    ['a known name in another directory', () => encodeEntry(`../${name}`, 'kernel')],
    ['an absolute path', () => encodeEntry(getSecretFile(), 'kernel')],
    ['a path in a pax header', () => prependPax(new Pax({ path: getSecretFile() }))],
    ['terminal escapes in a path', () => encodeEntry('\x1b]0;title\x07\x9b2J\nname', 'kernel')],
    ['a directory', () => encodeEntry(name, '', { type: 'Directory' })],
    ['a duplicate file', () => Buffer.concat([encode({}), encode({})])],
    ['a Vagrantfile', () => encodeEntry('Vagrantfile', `File.delete('${getSecretFile()}')`)],
  ];
  return [
    ...wellFormed.map(([what, create]): HostileFile => [what, create, unexpected]),
    ...specialFiles.flatMap(([what, getHeader]): HostileFile[] => [
      [what, () => encodeEntry(name, '', getHeader()), unexpected],
      [`${what} with content`, () => encode(getHeader()), ambiguous],
    ]),
    ['a sparse file', () => encode({ type: 'SparseFile' }), 'not a regular file'],
    ['an entry of an unknown type', () => patchHeader(encode({}), 156, 'Z'), 'not a regular file'],
    ['a size in a pax header', () => prependPax(new Pax({ size: 6 })), 'overrides the size'],
    ['a size in a global pax header', () => prependPax(new Pax({ size: 0 }, true)), ambiguous],
  ];
}

describe('a box file', () => {
  const createBox = (options: SmallBoxOptions = {}): Buffer => encodeBox(createBoxFiles(options));
  const withMetadata = (change: object): Buffer =>
    createBox({ files: { 'metadata.json': JSON.stringify({ ...boxMetadata, ...change }) } });
  function replaceKernel(...entries: Buffer[]): Buffer {
    const { vmlinuz: _, ...others } = createBoxFiles();
    return encodeBox(others, ...entries);
  }
  const kernel = encodeEntry('vmlinuz', 'kernel');

  /** A lenient parser reads the size "+2000" as 1,024 bytes, but Vagrant's bsdtar reads 0. */
  function hideVagrantfile(): Buffer {
    const hidden = encodeEntry('Vagrantfile', 'abort');
    const { vmlinuz: _, ...others } = createBoxFiles({ files: { vmlinuz: hidden } });
    return encodeBox(others, patchHeader(encodeEntry('vmlinuz', hidden), 124, '+0000002000\0'));
  }

  const metadata = 'metadata.json is invalid';
  const manifest = 'manifest.json is invalid';
  const extraData = 'data after its end';
  const header = 'accepts only unchanged boxes from "halab box export"';
  const corpus: HostileFile[] = [
    ['a directory as its provider', () => withMetadata({ provider: getCanaryDir() }), metadata],
    ['a relative path as its provider', () => withMetadata({ provider: '../../..' }), metadata],
    ['another disk format', () => withMetadata({ format: 'raw' }), metadata],
    ['an unknown metadata field', () => withMetadata({ architecture: '../..' }), metadata],
    ['metadata that is not JSON', () => createBox({ files: { 'metadata.json': '{' } }), metadata],
    [
      'oversized metadata',
      () => createBox({ files: { 'metadata.json': JSON.stringify(boxMetadata).padEnd(2 * MIB) } }),
      metadata,
    ],
    ['a path as its hash', () => createBox({ inputHash: '../../canary' }), manifest],
    ['a QEMU option as its architecture', () => createBox({ arch: 'amd64,a=b' }), manifest],
    ['a path as an add-on', () => createBox({ addons: ['../../canary'] }), manifest],
    ['terminal escapes in a package', () => createBox({ packages: { '\x1b[2J': '1' } }), manifest],
    ['terminal escapes in a version', () => createBox({ packages: { bc: '\x1b[2J' } }), manifest],
    ['a kernel command line', () => createBox({ manifest: { cmdline: 'init=/x' } }), manifest],
    [
      'a checksum for only one file',
      () => createBox({ manifest: { sha256: { vmlinuz: hashContent('kernel') } } }),
      manifest,
    ],
    [
      'the name of another box, but another hash',
      () => createBox({ inputHash: 'ab'.repeat(6).padEnd(64, '0') }),
      'name of another box',
    ],
    ['a changed kernel', () => replaceKernel(encodeEntry('vmlinuz', 'KERNEL')), 'is damaged'],
    ['no kernel', () => replaceKernel(), 'lacks vmlinuz'],
    ...hostileDisks.map(
      ([what, create, reason]): HostileFile => [
        what,
        () => createBox({ files: { 'box.img': create() } }),
        reason,
      ],
    ),
    ...listHostileEntries('vmlinuz', 'unexpected entry').map(
      ([what, create, reason]): HostileFile => [what, () => replaceKernel(create()), reason],
    ),
    ['a Vagrantfile that only bsdtar sees', hideVagrantfile, ambiguous],
    [
      'a pax header that renames a file only for bsdtar',
      () => replaceKernel(encodePax('GNU.sparse.name=Vagrantfile'), kernel),
      ambiguous,
    ],
    [
      'a pax header that resizes a file only for bsdtar',
      () => replaceKernel(encodePax('SCHILY.realsize=99999999999'), kernel),
      header,
    ],
    [
      'a directory prefix after an unknown ustar version',
      () => replaceKernel(patchHeader(patchHeader(kernel, 263, 'xx'), 345, 'include')),
      'unexpected entry',
    ],
    ['an entry after a block of zeros', () => replaceKernel(Buffer.alloc(512), kernel), extraData],
    [
      'an entry in place of its last block of zeros',
      () => Buffer.concat([createBox().subarray(0, -512), encodeEntry('Vagrantfile', '')]),
      extraData,
    ],
    [
      'a setuid file',
      () => replaceKernel(encodeEntry('vmlinuz', 'kernel', { mode: 0o4755 })),
      header,
    ],
    [
      'compression that could hide any size',
      () => gzipSync(createBox({ files: { vmlinuz: Buffer.alloc(8 * MIB) } })),
      'repacked or compressed',
    ],
    [
      'a file that claims 7 GiB',
      () => replaceKernel(encodeEntry('vmlinuz', 'kernel', { size: 7 * 1024 * MIB })),
      'truncated',
    ],
    ['a second archive', () => Buffer.concat([createBox(), createBox()]), extraData],
  ];

  it('is imported if the test does not alter it', async () => {
    const box = await importBox(writeSource(replaceKernel(kernel)), () => {}, {
      allowReplacement: true,
    });
    expect(readFileSync(box.file)).toEqual(replaceKernel(kernel));
  });

  it.each(corpus)('is refused, and changes nothing, if it has %s', (_, create, reason) =>
    expectRefused(importBox, create(), reason),
  );
});

describe('an image file', () => {
  const valid = createSmallImage('one');
  const encodeIndex = (...images: object[]): Buffer =>
    encodeEntry('images.json', JSON.stringify({ format: IMAGE_FORMAT, images }));
  const encodeFiles = (files: Iterable<[string, Buffer]>): Buffer[] =>
    [...files].map(([sha256, content]) => encodeEntry(sha256, content));
  const pack = (...entries: Buffer[]): Buffer =>
    gzipSync(Buffer.concat([...entries, endOfArchive]), { level: 1 });
  /** The valid image comes first, and must not be stored either. */
  const packAfterValid = (image: SmallImage): Buffer =>
    pack(
      encodeIndex(valid.manifest, image.manifest),
      ...encodeFiles(new Map([...valid.files, ...image.files])),
    );
  const index = encodeIndex(valid.manifest);
  const files = encodeFiles(valid.files);
  /** The kernel is the first file. */
  const replaceKernel = (entry: Buffer): Buffer => pack(index, entry, ...files.slice(1));
  const kernel = valid.manifest.kernel;
  const [machine] = valid.manifest.machines;
  const withManifest = (change: object) => (): Buffer =>
    pack(encodeIndex({ ...valid.manifest, ...change }), ...files);
  const withHardware = (change: object) =>
    withManifest({ hardware: { ...valid.manifest.hardware, ...change } });

  const invalid = 'images.json in the archive is invalid';
  const unlisted = 'does not list';
  const corpus: HostileFile[] = [
    ['a path as a file name', withManifest({ kernel: { ...kernel, sha256: '../../x' } }), invalid],
    ['a negative file size', withManifest({ kernel: { ...kernel, bytes: -1 } }), invalid],
    ['a path as a VM name', withManifest({ machines: [{ ...machine, name: '../a' }] }), invalid],
    ['an option in its machine type', withHardware({ machineType: 'virt-7.2,dtb=/x' }), invalid],
    ['another machine type', withHardware({ machineType: 'none' }), invalid],
    ['an option in its accelerator', withHardware({ accelerator: 'kvm,device=/x' }), invalid],
    ['a command as a lesson', withManifest({ start: { course: 'a', lesson: 'a; b' } }), invalid],
    ['a newline in a course', withManifest({ start: { course: 'a\n', lesson: 'a' } }), invalid],
    ['terminal escapes as its date', withManifest({ createdAt: '\x1b[2J' }), invalid],
    ['a command as its number of CPUs', withManifest({ cpus: '1; reboot' }), invalid],
    [
      'thousands of images',
      () => pack(encodeIndex(...Array(1500).fill(valid.manifest)), ...files),
      invalid,
    ],
    ...hostileDisks.map(
      ([what, create, reason]): HostileFile => [
        what,
        () => packAfterValid(createSmallImage('two', { disk: create() })),
        reason,
      ],
    ),
    [
      'RAM with a backing file',
      () => packAfterValid(createSmallImage('two', { ram: patchQcow2(15, 104) })),
      'refers to a backing file',
    ],
    [
      'RAM of another size',
      () => packAfterValid(createSmallImage('two', { ram: createQcow2('', 2 * MIB) })),
      'wrong size',
    ],
    ...listHostileEntries(kernel.sha256, unlisted).map(
      ([what, create, reason]): HostileFile => [what, () => replaceKernel(create()), reason],
    ),
    ['a second index', () => replaceKernel(index), unlisted],
    ['an oversized file', () => replaceKernel(encodeEntry(kernel.sha256, 'kernel 2')), unlisted],
    ['a file of 4 PiB', withManifest({ kernel: { ...kernel, bytes: 2 ** 52 } }), 'are free'],
    ['two layers of compression', () => gzipSync(pack(index, ...files)), 'not a tar archive'],
    [
      'zstd data inside the gzip data',
      () => gzipSync(zstdCompressSync(Buffer.concat([index, ...files, endOfArchive]))),
      'not a tar archive',
    ],
    [
      'an oversized index',
      () => pack(encodeEntry('images.json', ' '.repeat(5 * MIB)), ...files),
      'does not start with images.json',
    ],
    ['much data after its end', () => pack(index, ...files, Buffer.alloc(4 * MIB)), 'larger than'],
  ];

  it('is imported if the test does not alter it', async () => {
    const source = writeSource(packAfterValid(createSmallImage('two')));
    expect(await importImages(source, () => {})).toHaveLength(2);
  });

  it.each(corpus)('is refused, and changes nothing, if it has %s', (_, create, reason) =>
    expectRefused(importImages, create(), reason),
  );
});
