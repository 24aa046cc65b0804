import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  buildSaveFile,
  SavedStateError,
  splitSaveFile,
} from '../../../../src/lab/providers/rootless/saved-state.ts';
import { until } from '../../../support/wait.ts';
import { hashContent, MIB, useTemporaryHome } from '../../image/small-image.ts';

const temporary = useTemporaryHome();
const PAGE_BYTES = 4096;
const getPath = (name: string): string => join(temporary.dir, name);

function split(saveFile: Buffer): { ram: Buffer; devices: Buffer } {
  const to = { ram: getPath('ram'), devices: getPath('devices') };
  writeFileSync(getPath('save'), saveFile);
  splitSaveFile(getPath('save'), 'guest-ram', to);
  return { ram: readFileSync(to.ram), devices: readFileSync(to.devices) };
}

describe('a stream that is built by hand', () => {
  const RAM_BYTES = 4 * MIB;
  const bytes = (hex: string): Buffer => Buffer.from(hex.replaceAll(' ', ''), 'hex');
  const uint64 = (value: number): Buffer => bytes(value.toString(16).padStart(16, '0'));
  const name = (text: string): Buffer => Buffer.concat([Buffer.of(text.length), Buffer.from(text)]);
  /** Encodes a page record. Without a block, the page belongs to that of the previous record. */
  const page = (index: number, fill: number, block?: string): Buffer =>
    Buffer.concat([
      uint64(index * PAGE_BYTES + (fill === 0 ? 0x02 : 0x08) + (block === undefined ? 0x20 : 0)),
      ...(block === undefined ? [] : [name(block)]),
      Buffer.alloc(fill === 0 ? 1 : PAGE_BYTES, fill),
    ]);
  const endOfSection = Buffer.concat([uint64(0x10), bytes('7e 00000002')]);
  const buildStream = (part: Buffer[], end: Buffer[] = [], block = 'guest-ram'): Buffer =>
    Buffer.concat([
      ...[Buffer.from('QEVM'), bytes('00000003 07 00000002'), Buffer.from('pc')],
      ...[bytes('01 00000002'), name('ram'), bytes('00000000 00000004')],
      ...[uint64(RAM_BYTES + MIB + 0x04), name(block), uint64(RAM_BYTES)],
      ...[name('pc.bios'), uint64(MIB), endOfSection],
      ...[bytes('02 00000002'), ...part, uint64(0x200), endOfSection],
      bytes('08 000b 0002 abcd'),
      ...[bytes('03 00000002'), ...end, endOfSection],
      Buffer.alloc(1.5 * MIB, 'device state'),
    ]);
  const splitStream = (stream: Buffer) => split(buildSaveFile('<domain/>', stream));
  const hashRam = (fills: Record<number, number>): string => {
    const ram = Buffer.alloc(RAM_BYTES);
    for (const [index, fill] of Object.entries(fills))
      ram.fill(fill, Number(index) * PAGE_BYTES, (Number(index) + 1) * PAGE_BYTES);
    return hashContent(ram);
  };

  it("moves the guest's pages to a sparse file, and keeps all other bytes", () => {
    const bios = [page(0, 9, 'pc.bios'), page(1, 0), page(2, 8)];
    const zeroPages = Array.from({ length: 500 }, (_, index) => page(index + 10, 0));
    const { ram, devices } = splitStream(
      buildStream(
        [page(0, 1, 'guest-ram'), ...zeroPages, ...bios, page(2, 2, 'guest-ram')],
        [page(1000, 3)],
      ),
    );
    expect(hashContent(ram)).toBe(hashRam({ 0: 1, 2: 2, 1000: 3 }));
    expect(statSync(getPath('ram')).blocks * 512).toBeLessThan(MIB);
    expect(hashContent(devices)).toBe(hashContent(buildStream(bios)));
  });

  it('keeps the last version of a page that QEMU sent twice', () => {
    const stream = buildStream([page(0, 1, 'guest-ram'), page(1, 1)], [page(0, 2), page(1, 0)]);
    expect(hashContent(splitStream(stream).ram)).toBe(hashRam({ 0: 2 }));
  });

  it('reads records that span two chunks of the file', () => {
    const fills = Array.from({ length: 700 }, (_, index) => (index % 255) + 1);
    const stream = buildStream(fills.map((fill, index) => page(index, fill, 'guest-ram')));
    expect(hashContent(splitStream(stream).ram)).toBe(hashRam({ ...fills }));
  });

  const valid = buildStream([page(0, 1, 'guest-ram')]);
  const replace = (text: string, replacement: string): Buffer =>
    Buffer.from(valid.toString('latin1').replace(text, replacement), 'latin1');
  it.each([
    ['is compressed', replace('QEVM', '\x1f\x8b\x08\x00'), 'no uncompressed'],
    ['ends within a page', valid.subarray(0, 2000), 'truncated'],
    ['has no block for the RAM', buildStream([], [], 'pc.ram'), 'no RAM block'],
    ['has another iterative section', replace('\x03ram', '\x05block'), '"block" is not supported'],
    ['has an unknown section type', replace('\x07', '\x09'), 'section type 9'],
    ['has an XBZRLE page', buildStream([uint64(0x40)]), 'record type 64'],
  ])('is rejected if it %s', (_, stream, message) => {
    expect(() => splitStream(stream)).toThrow(SavedStateError);
    expect(() => splitStream(stream)).toThrow(message);
  });

  it('is rejected if libvirt did not finish the file', () => {
    const saveFile = buildSaveFile('<domain/>', valid);
    saveFile.write('LibvirtQemudPart');
    expect(() => split(saveFile)).toThrow('no libvirt header');
  });
});

it('gives libvirt the length of the XML in bytes, including its terminator', () => {
  const saveFile = buildSaveFile('<é/>', Buffer.from('QEVM'));
  expect([saveFile.readUInt32LE(16), saveFile.readUInt32LE(20)]).toEqual([2, 6]);
  expect(saveFile.subarray(92).toString()).toBe('<é/>\0QEVM');
});

const hasQemu = spawnSync('qemu-system-x86_64', ['--version']).status === 0;

describe.skipIf(!hasQemu)('a stream from QEMU (needs qemu-system-x86_64)', () => {
  /** Starts a paused VM with 8 MiB of RAM, and returns a function that runs a QMP command. */
  async function startQemu(backend: string, ...args: string[]) {
    const qemu = spawn(
      'qemu-system-x86_64',
      [
        ...['-S', '-nodefaults', '-display', 'none', '-qmp', 'stdio', '-m', '8'],
        ...['-accel', 'tcg,tb-size=8', '-machine', 'pc,memory-backend=guest-ram'],
        ...['-object', `${backend},id=guest-ram,size=8M`, ...args],
      ],
      { cwd: temporary.dir, stdio: ['pipe', 'pipe', 'inherit'] },
    );
    const exited = once(qemu, 'exit');
    onTestFinished(async () => {
      qemu.kill('SIGKILL');
      await exited;
    });
    const lines = createInterface(qemu.stdout)[Symbol.asyncIterator]();
    const execute = async (command: string, parameters = {}): Promise<{ status?: string }> => {
      qemu.stdin.write(`${JSON.stringify({ execute: command, arguments: parameters })}\n`);
      for (;;) {
        const reply = JSON.parse((await lines.next()).value ?? '{"error":"QEMU has exited"}');
        if ('error' in reply) throw new Error(JSON.stringify(reply.error));
        if ('return' in reply) return reply.return;
      }
    };
    await execute('qmp_capabilities');
    return execute;
  }

  it('loads into a VM that maps the RAM file, and does not change that file', async () => {
    const content = Buffer.alloc(MIB + 100, 'guest memory');
    writeFileSync(getPath('content'), content);
    const loader = `loader,file=content,addr=${2 * MIB},force-raw=on`;
    const source = await startQemu('memory-backend-ram', '-device', loader);
    // The rename tells the test that the file is complete.
    await source('migrate', { uri: 'exec:cat > part && mv part stream' });
    const stream = await until(() => readFileSync(getPath('stream')));

    const { ram, devices } = split(buildSaveFile('<domain/>', stream));
    expect(ram.length).toBe(8 * MIB);
    expect(devices.includes('guest memory')).toBe(false);

    const backend = 'memory-backend-file,mem-path=ram,share=off';
    const clone = await startQemu(backend, '-incoming', 'exec:cat devices');
    await until(async () => expect((await clone('query-status')).status).not.toBe('inmigrate'));
    await clone('pmemsave', { val: 2 * MIB, size: content.length, filename: 'dump' });
    expect(hashContent(readFileSync(getPath('dump')))).toBe(hashContent(content));
    expect(hashContent(readFileSync(getPath('ram')))).toBe(hashContent(ram));
  });
});
