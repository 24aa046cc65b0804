import { join } from 'node:path';
import { XMLValidator } from 'fast-xml-parser';
import { beforeEach, expect, it, vi } from 'vitest';
import type { ImageMachine } from '../../../../src/lab/image/manifest.ts';
import { formatCloneDomain } from '../../../../src/lab/providers/rootless/clone-domain.ts';
import { getSerialChannels } from '../../../../src/lab/providers/rootless/fence-device.ts';
import { createStubLab, type Lab } from '../../../../src/lab/state/lab.ts';
import { createSmallImage, useTemporaryHome } from '../../image/small-image.ts';

const temporary = useTemporaryHome();
const { manifest } = createSmallImage('one');
const machine = manifest.machines[1] as ImageMachine;
const ports = { node1: 2201, node2: 2202, storage: 2203 };
let lab: Lab;
beforeEach(() => {
  vi.stubEnv('HALAB_HOME', join(temporary.dir, "R&D's <home>, too"));
  lab = createStubLab('test', { ports, memory: 640, cpus: 2, accelerator: 'qemu' });
});

const formatDomain = ({ owner = lab, name = 'node2', ramPath = '/ram' as string | null } = {}) =>
  formatCloneDomain(owner, manifest, { ...machine, name }, { machineType: 'pc', ramPath });
const matchAll = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, group = '']) => group);
const getQemuArgs = (xml: string): string[] => matchAll(xml, /<qemu:arg value='(.*)'\/>/g);

it('is well-formed XML even if HALAB_HOME has special characters', () => {
  expect(XMLValidator.validate(formatDomain())).toBe(true);
});

it("refers only to the lab's own paths and to /dev/urandom", () => {
  const paths = matchAll(
    formatDomain({ ramPath: null }).replace(/<cmdline>.*/, ''),
    /[>='](\/\w[^<',]+)/g,
  );
  expect(paths.filter((path) => !path.startsWith(`${lab.runDir}/`))).toEqual(['/dev/urandom']);
  expect(paths).toContain(`${lab.runDir}/l/image/${manifest.kernel.sha256}`);
});

it("puts a writable disk on top of the image's layers, and ends the backing chain", () => {
  const disks = matchAll(formatDomain(), /<disk (.*?)<\/disk>/gs);
  expect(disks.map((disk) => matchAll(disk, /<source file='.*?\/l\/(.*?)'/g))).toEqual([
    ['images/halab_node2.img', ...(machine.disks[0] ?? []).map(({ sha256 }) => `image/${sha256}`)],
    ['images/halab_node2-vdb.qcow2', `image/${machine.disks[1]?.[0]?.sha256}`],
  ]);
  // Without the empty element, libvirt would read a backing file's name from the last layer.
  for (const disk of disks) expect(disk).toContain('<backingStore/>');
});

it('maps the saved RAM privately, and uses the same block name without it', () => {
  expect(getQemuArgs(formatDomain())[1]).toBe(
    'memory-backend-file,mem-path=/ram,share=off,id=guest-ram,size=640M',
  );
  expect(getQemuArgs(formatDomain({ ramPath: null }))[1]).toBe(
    'memory-backend-ram,id=guest-ram,size=640M',
  );
  expect(formatDomain()).toContain("<memballoon model='none'/>");
});

it('gives a clone the UUID that the VM had when the image was built', () => {
  const builder = createStubLab('builder', { ports });
  expect(formatDomain()).toContain(`<uuid>${getSerialChannels(builder).node2?.uuid}</uuid>`);
});

it('connects a node only to the fence device of its own lab, and storage to none', () => {
  const { uuid = '', socket = '' } = getSerialChannels(lab).node2 ?? {};
  expect(formatDomain()).toContain(`<uuid>${uuid}</uuid>`);
  expect(formatDomain()).toContain(`<source mode='bind' path='${socket}'/>`);
  const other = formatDomain({ owner: createStubLab('other', { ports }) });
  expect(other).not.toContain(socket);
  expect(formatDomain({ name: 'storage' })).not.toContain("<serial type='unix'>");
});
