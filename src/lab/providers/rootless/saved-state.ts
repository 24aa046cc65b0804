import { closeSync, ftruncateSync, openSync, readSync, writeFileSync } from 'node:fs';
import { writeAllAt } from '../../../util/durable-file.ts';

// `virsh save` writes a header, the domain XML and a QEMU migration stream to one file. This module
// moves the guest's RAM out of that stream into a raw file, which many clones can map into memory.
// QEMU can do the same ("QEMU VM templating"), but only with a migration capability that libvirt
// does not expose.
//
// The formats are defined in libvirt's src/qemu/qemu_saveimage.h, and in QEMU's migration/savevm.h
// and migration/ram.c. Both projects keep them readable across versions.

const SAVE_MAGIC = 'LibvirtQemudSave';
const SAVE_VERSION = 2;
const SAVE_HEADER_BYTES = 92;
const STREAM_MAGIC = 'QEVM';
const PAGE_BYTES = 4096;

const sectionTypes = {
  start: 0x01,
  part: 0x02,
  end: 0x03,
  configuration: 0x07,
  command: 0x08,
  footer: 0x7e,
} as const;

/** The flags in the low bits of a RAM record's address. */
const ramFlags = {
  zeroPage: 0x02,
  blockList: 0x04,
  page: 0x08,
  endOfSection: 0x10,
  sameBlock: 0x20,
  flush: 0x200,
} as const;

/** Thrown for a saved state in a format that halab does not know. */
export class SavedStateError extends Error {}

/**
 * Builds a file for `virsh restore`. The domain is paused after the restore.
 * @param stream A QEMU migration stream.
 */
export function buildSaveFile(domainXml: string, stream: Buffer): Buffer {
  const xml = Buffer.from(`${domainXml}\0`);
  const header = Buffer.alloc(SAVE_HEADER_BYTES);
  header.write(SAVE_MAGIC);
  header.writeUInt32LE(SAVE_VERSION, 16);
  header.writeUInt32LE(xml.length, 20);
  return Buffer.concat([header, xml, stream]);
}

/**
 * Splits a file that `virsh save` wrote. The pages of one RAM block go to the sparse file `to.ram`.
 * The file `to.devices` receives the migration stream without those pages. When QEMU loads that
 * stream, it leaves the contents of the block as they are.
 * @throws SavedStateError if the file is truncated or has an unknown format.
 */
export function splitSaveFile(
  saveFile: string,
  ramBlock: string,
  to: { readonly ram: string; readonly devices: string },
): void {
  const input = openSync(saveFile, 'r');
  try {
    const ram = openSync(to.ram, 'w', 0o600);
    try {
      const splitter = new StreamSplitter(input, ramBlock, ram);
      writeFileSync(to.devices, splitter.split(), { mode: 0o600 });
    } finally {
      closeSync(ram);
    }
  } finally {
    closeSync(input);
  }
}

class StreamSplitter {
  private readonly input: number;
  private readonly ramBlock: string;
  private readonly ram: number;
  /** Input that has been read from the file but not parsed yet. */
  private unparsed: Buffer = Buffer.alloc(0);
  /** The parts of the stream that go to the output. */
  private readonly kept: Buffer[] = [];
  /** The block of the previous page record. */
  private block = '';
  private hasRamBlock = false;
  private readonly writtenPages = new Set<number>();

  constructor(input: number, ramBlock: string, ram: number) {
    this.input = input;
    this.ramBlock = ramBlock;
    this.ram = ram;
  }

  /** Writes the RAM file, and returns the rest of the stream. */
  split(): Buffer {
    const header = this.read(SAVE_HEADER_BYTES);
    if (header.toString('latin1', 0, 16) !== SAVE_MAGIC)
      throw new SavedStateError('the file has no libvirt header');
    this.read(header.readUInt32LE(20));
    if (this.keep(8).toString('latin1', 0, 4) !== STREAM_MAGIC)
      throw new SavedStateError('the file has no uncompressed QEMU migration stream');
    while (this.copySection() !== sectionTypes.end);
    if (!this.hasRamBlock) throw new SavedStateError(`there is no RAM block "${this.ramBlock}"`);
    // The device state follows the last RAM section and needs no changes.
    do this.keep(this.unparsed.length);
    while (this.fill());
    return Buffer.concat(this.kept);
  }

  /** Processes one section of the stream and returns its type. */
  private copySection(): number {
    const type = this.keep(1).readUInt8();
    switch (type) {
      case sectionTypes.configuration:
        this.keep(this.keep(4).readUInt32BE());
        break;
      case sectionTypes.command:
        this.keep(this.keep(4).readUInt16BE(2));
        break;
      case sectionTypes.footer:
        this.keep(4);
        break;
      case sectionTypes.start: {
        const name = this.keep(this.keep(5).readUInt8(4)).toString();
        if (name !== 'ram') throw new SavedStateError(`the section "${name}" is not supported`);
        this.keep(8);
        this.copyRamRecords();
        break;
      }
      case sectionTypes.part:
      case sectionTypes.end:
        this.keep(4);
        this.copyRamRecords();
        break;
      default:
        throw new SavedStateError(`the section type ${type} is not supported`);
    }
    return type;
  }

  private copyRamRecords(): void {
    for (;;) {
      const header = this.read(8);
      const flags = header.readUInt16BE(6) % PAGE_BYTES;
      const address = Number(header.readBigUInt64BE()) - flags;
      const kind = flags & ~ramFlags.sameBlock;
      if (kind === ramFlags.page || kind === ramFlags.zeroPage) {
        this.copyPage(header, address, flags);
        continue;
      }
      this.kept.push(Buffer.from(header));
      if (kind === ramFlags.endOfSection) return;
      if (kind === ramFlags.blockList) this.copyBlockList(address);
      else if (kind !== ramFlags.flush)
        throw new SavedStateError(`the RAM record type ${kind} is not supported`);
    }
  }

  private copyBlockList(totalBytes: number): void {
    for (let listedBytes = 0; listedBytes < totalBytes; ) {
      const name = this.keep(this.keep(1).readUInt8()).toString();
      const bytes = Number(this.keep(8).readBigUInt64BE());
      listedBytes += bytes;
      if (name !== this.ramBlock) continue;
      ftruncateSync(this.ram, bytes);
      this.hasRamBlock = true;
    }
  }

  private copyPage(header: Buffer, address: number, flags: number): void {
    const record = [header];
    if ((flags & ramFlags.sameBlock) === 0) {
      const length = this.read(1);
      const name = this.read(length.readUInt8());
      record.push(length, name);
      this.block = name.toString();
    }
    const isZero = (flags & ramFlags.zeroPage) !== 0;
    const data = this.read(isZero ? 1 : PAGE_BYTES);
    if (this.block !== this.ramBlock) this.kept.push(Buffer.concat([...record, data]));
    else if (!isZero) this.writePage(data, address);
    // QEMU may send a page again. Otherwise a zero page stays a hole in the file.
    else if (this.writtenPages.has(address)) this.writePage(Buffer.alloc(PAGE_BYTES), address);
  }

  private writePage(data: Buffer, address: number): void {
    writeAllAt(this.ram, data.subarray(0, PAGE_BYTES), address);
    this.writtenPages.add(address);
  }

  /** Reads bytes and appends them to the output. */
  private keep(bytes: number): Buffer {
    // Copy the bytes, so that the output does not hold on to a whole input chunk.
    const data = Buffer.from(this.read(bytes));
    this.kept.push(data);
    return data;
  }

  private read(bytes: number): Buffer {
    while (this.unparsed.length < bytes)
      if (!this.fill()) throw new SavedStateError('the file is truncated');
    const data = this.unparsed.subarray(0, bytes);
    this.unparsed = this.unparsed.subarray(bytes);
    return data;
  }

  /** Reads the next chunk of the file. Returns false at the end of the file. */
  private fill(): boolean {
    const chunk = Buffer.allocUnsafe(this.unparsed.length + 1024 * 1024);
    const offset = this.unparsed.copy(chunk);
    const bytes = readSync(this.input, chunk, offset, chunk.length - offset, null);
    this.unparsed = chunk.subarray(0, offset + bytes);
    return bytes > 0;
  }
}
