// `npm run e2e:ovf -- BOX... [--schema FILE.xsd]`: a reader that is not ours, Debian's virt-v2v, says what machine the box.ovf
// of a box for VirtualBox describes, or the box.vmx of one for VMware, and that is compared with what we mean. Starts no machine.
// With --schema, xmllint validates box.ovf too. FILE is DMTF's DSP8023, version 1 (schemas.dmtf.org/ovf/envelope/1); what it
// imports must lie beside it and be named so in it, since nothing is fetched. Each judge is also given broken files, and must
// refuse them.

import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { XMLParser } from 'fast-xml-parser';
import { $, which } from 'zx';

const machine = { memory: `${768 * 2 ** 20} (bytes)`, processors: '1', firmware: 'bios' };

/** For each description: how virt-v2v is told of it, what it must say, and changes by which it must say something else. */
const descriptions = {
  'box.ovf': {
    input: ['-i', 'ova', '.'],
    // To virt-v2v every network of an OVF is a bridge.
    meant: { ...machine, disks: ['0 [sata]', '1 [sata]'], cards: ['Bridge "NAT" [e1000]'] },
    broken: [
      ['a disk whose file is missing', 'href="data.vmdk"', 'href="none.vmdk"'],
      ['memory of another size', 'Quantity>768<', 'Quantity>76<'],
      ['another controller', 'ResourceType>20<', 'ResourceType>5<'],
      ['no card', 'ResourceType>10<', 'ResourceType>1<'],
    ],
  },
  'box.vmx': {
    input: ['-i', 'vmx', 'box.vmx'],
    meant: { ...machine, disks: ['0 [scsi]', '1 [scsi]'], cards: ['Network "ethernet0" [e1000e]'] },
    broken: [
      ['no second disk', 'scsi0:1.present = "TRUE"', 'scsi0:1.present = "FALSE"'],
      ['another firmware', '"bios"', '"efi"'],
    ],
  },
};

function refuse(status, ...lines) {
  console.error(lines.join('\n'));
  process.exit(status);
}

function argumentsGiven() {
  try {
    const given = parseArgs({ options: { schema: { type: 'string' } }, allowPositionals: true });
    if (given.positionals.length > 0) return given;
  } catch (error) {
    console.error(error.message);
  }
  return refuse(
    2,
    'Usage: npm run e2e:ovf -- BOX... [--schema FILE.xsd]',
    'This prints where a box is: halab box build --for virtualbox (or vmware)',
  );
}

// npm runs a script in the package's folder.
const asTyped = (path) => resolve(process.env.INIT_CWD ?? '', path);
const { positionals, values } = argumentsGiven();
const schema = values.schema === undefined ? null : asTyped(values.schema);

const packages = {
  'virt-v2v': 'virt-v2v',
  'qemu-img': 'qemu-utils',
  ...(schema === null ? {} : { xmllint: 'libxml2-utils' }),
};
const missing = Object.entries(packages)
  .filter(([program]) => which.sync(program, { nothrow: true }) === null)
  .map(([, name]) => name);
if (missing.length > 0)
  refuse(3, `Type first: sudo apt-get install --no-install-recommends ${missing.join(' ')}`);

const place = mkdtempSync('/var/tmp/halab-ovf-');
process.on('exit', () => rmSync(place, { recursive: true }));
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(130));

/** What a program printed. @throws AssertionError with what it said, when it fails. */
async function run(folder, ...words) {
  const env = { ...process.env, LC_ALL: 'C' };
  const ended = await $({ cwd: folder, env, quiet: true, nothrow: true })`${words}`;
  assert.ok(ended.exitCode === 0, `${words.join(' ')}\n${ended.stdall}`);
  return ended.stdout;
}

async function isReadAsMeant(folder, { input, meant }) {
  const said = await run(folder, 'virt-v2v', ...input, '--print-source');
  const field = (name) => new RegExp(`^ *${name}: (.*)$`, 'm').exec(said)?.[1];
  const list = (name) =>
    new RegExp(`^${name}:\n((\t.*\n)*)`, 'm').exec(said)?.[1].match(/\S.*/g) ?? [];
  const read = {
    memory: field('memory'),
    processors: field('nr vCPUs'),
    firmware: field('firmware'),
    disks: list('disks'),
    cards: list('NICs'),
  };
  assert.deepEqual(read, meant);
}

/** virt-v2v says nothing of sizes and formats. */
async function hasDisksAsSaid(folder) {
  const parser = new XMLParser({
    ignoreAttributes: false,
    removeNSPrefix: true,
    attributeNamePrefix: '',
  });
  const { References, DiskSection } = parser.parse(readFileSync(join(folder, 'box.ovf'))).Envelope;
  for (const { fileRef, capacity, format } of DiskSection.Disk) {
    const { href } = References.File.find(({ id }) => id === fileRef);
    const info = JSON.parse(await run(folder, 'qemu-img', 'info', '--output=json', href));
    assert.deepEqual(
      { href, bytes: info['virtual-size'], format: info['format-specific']?.data['create-type'] },
      { href, bytes: Number(capacity), format: format.split('#')[1] },
    );
  }
}

const isValid = (folder) =>
  run(folder, 'xmllint', '--noout', '--nonet', '--schema', schema, 'box.ovf');

/** The file must pass, and with each of the changes it must not. */
async function judge(file, what, passes, broken) {
  await passes();
  console.log(`ok: ${what}`);
  const sound = readFileSync(file, 'utf8');
  for (const [fault, from, to] of broken) {
    assert.ok(sound.includes(from), `There is no ${from} to break.`);
    writeFileSync(file, sound.replace(from, to));
    await assert.rejects(passes, assert.AssertionError, `Not noticed: ${fault}`);
    console.log(`ok:   not with ${fault}`);
  }
  writeFileSync(file, sound);
}

async function examine(box) {
  const folder = mkdtempSync(join(place, 'box-'));
  await run(folder, 'tar', '-xf', box);
  const name = Object.keys(descriptions).find((one) => existsSync(join(folder, one)));
  assert.ok(name !== undefined, `${box} is neither for VirtualBox nor for VMware.`);
  const [file, description] = [join(folder, name), descriptions[name]];
  const asMeant = `virt-v2v reads ${name} as ${JSON.stringify(description.meant)}`;
  await judge(file, asMeant, () => isReadAsMeant(folder, description), description.broken);
  if (name !== 'box.ovf') return;
  await judge(
    file,
    'its disks have the size and format that it says',
    () => hasDisksAsSaid(folder),
    [['a wrong size', 'capacity="', 'capacity="1']],
  );
  if (schema === null) return console.log('not run: the schema, since --schema names none');
  await judge(file, 'it is valid by the schema', () => isValid(folder), [
    ['an item without its id', '<rasd:InstanceID>1</rasd:InstanceID>', ''],
    ['a word for a number', 'Quantity>768<', 'Quantity>much<'],
  ]);
}

console.log(`# ${(await run(place, 'virt-v2v', '--version')).trim()}`);
try {
  for (const box of positionals) await examine(asTyped(box));
} catch (error) {
  if (!(error instanceof assert.AssertionError)) throw error;
  refuse(1, `not ok: ${error.message}`);
}
