import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { getCurrentBox } from '../../../src/lab/box/box.ts';
import { resolveBoxSource } from '../../../src/lab/box/transfer.ts';
import { getBoxesDir } from '../../../src/util/paths.ts';
import { writeSmallBox } from '../../lab/box/small-box.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../isolated-halab.ts';

let halab: IsolatedHalab;
beforeEach(() => {
  halab = createIsolatedHalab();
  stubHostArch('x64');
});
afterEach(() => {
  vi.restoreAllMocks();
  halab.remove();
});

const stubHostArch = (arch: NodeJS.Architecture) =>
  vi.spyOn(process, 'arch', 'get').mockReturnValue(arch);

function importSmallBox(kind: 'qemu' | 'rootless', arch: 'amd64' | 'arm64', ...options: string[]) {
  const file = join(halab.home, 'stick', 'my.box');
  writeSmallBox(file, { provider: kind, arch, inputHash: getCurrentBox(kind, arch).hash });
  return halab.run(...options, 'box', 'import', file);
}

it.each(['rootless', 'libvirt', 'virtualbox', 'vmware'])(
  'refuses to build an arm64 box for the provider %s',
  async (kind) => {
    const { code, output } = await halab.run('box', 'build', '--provider', kind, '--arch', 'arm64');
    expect(code).toBe(2);
    expect(output).toContain('--provider qemu --arch arm64');
    expect(existsSync(getBoxesDir())).toBe(false);
  },
);

it('rejects an unknown architecture', async () => {
  const { code, output } = await halab.run('box', 'build', '--arch', 'x86_64');
  expect(code).toBe(2);
  expect(output).toContain('amd64, arm64');
});

it.each([
  ['x64', '--arch arm64', 'halab box build --provider qemu --arch arm64'],
  ['x64', '--provider qemu', 'halab box build --provider qemu'],
  ['arm64', '--provider qemu --arch amd64', 'halab box build --provider qemu --arch amd64'],
  ['arm64', '--provider rootless', 'halab box build --provider rootless'],
] as const)('on %s, suggests building the box "%s" with: %s', async (hostArch, args, command) => {
  stubHostArch(hostArch);
  const { output } = await halab.run('box', 'show', ...args.split(' '));
  expect(output.trim().slice(-command.length)).toBe(command);
});

it.each([
  ['x64', 'amd64'],
  ['arm64', 'arm64'],
] as const)('on %s, requests the %s box from a box server', (hostArch, arch) => {
  stubHostArch(hostArch);
  const served = basename(getCurrentBox('qemu', arch).file);
  expect(resolveBoxSource('10.0.0.1', 'qemu')).toBe(`http://10.0.0.1:8613/${served}`);
});

it('needs no further options after importing a box for the host architecture', async () => {
  stubHostArch('arm64');
  const { code, output } = await importSmallBox('qemu', 'arm64');
  expect(code).toBe(0);
  expect(output).toMatch(/To start a lab from this box, run: halab up $/);
  expect(output).not.toContain('emulate');
});

it('suggests starting the lab that --lab names after importing a box', async () => {
  stubHostArch('arm64');
  const { output } = await importSmallBox('qemu', 'arm64', '--lab', 'classic');
  expect(output).toMatch(/To start a lab from this box, run: halab --lab classic up $/);
});

it('warns that a box for another architecture is emulated, and suggests the right one', async () => {
  stubHostArch('arm64');
  const { code, output } = await importSmallBox('qemu', 'amd64');
  expect(code).toBe(0);
  expect(output).toMatch(/must emulate.*halab box build --provider qemu --arch arm64/);
});

it('rejects an arm64 base box, from which no VM can be created', async () => {
  const { code, output } = await importSmallBox('rootless', 'arm64');
  expect(code).toBe(3);
  expect(output).toContain('halab box build --provider qemu --arch arm64');
});
