import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { wantedBox } from '../../../src/lab/box.ts';
import { sourceOf } from '../../../src/lab/box-store.ts';
import { getBoxesDir } from '../../../src/util/paths.ts';
import { writeSmallBox } from '../../lab/small-box.ts';
import { type OwnHalab, ownHalab } from './halab.ts';

let halab: OwnHalab;
beforeEach(() => {
  halab = ownHalab();
  on('x64');
});
afterEach(() => {
  vi.restoreAllMocks();
  halab.remove();
});

const on = (arch: NodeJS.Architecture) => vi.spyOn(process, 'arch', 'get').mockReturnValue(arch);

function imported(kind: 'qemu' | 'rootless', arch: 'amd64' | 'arm64') {
  const file = join(halab.home, 'stick', 'my.box');
  writeSmallBox(file, { kind, arch, madeFrom: wantedBox(kind, arch).hash });
  return halab.run('box', 'import', file);
}

it.each(['rootless', 'libvirt', 'virtualbox', 'vmware'])(
  'builds no box for ARM of the kind %s',
  async (kind) => {
    const { code, said } = await halab.run('box', 'build', '--for', kind, '--arch', 'arm64');
    expect(code).toBe(2);
    expect(said).toContain('--for qemu --arch arm64');
    expect(existsSync(getBoxesDir())).toBe(false);
  },
);

it('knows no other processors', async () => {
  const { code, said } = await halab.run('box', 'build', '--arch', 'x86_64');
  expect(code).toBe(2);
  expect(said).toContain('amd64, arm64');
});

it.each([
  ['x64', '--arch arm64', 'halab box build --for qemu --arch arm64'],
  ['x64', '--for qemu', 'halab box build --for qemu'],
  ['arm64', '--for qemu --arch amd64', 'halab box build --for qemu --arch amd64'],
  ['arm64', '--for rootless', 'halab box build --for rootless'],
] as const)('on %s the box "%s" is built by: %s', async (own, words, command) => {
  on(own);
  const { said } = await halab.run('box', 'show', ...words.split(' '));
  expect(said.trim().slice(-command.length)).toBe(command);
});

it.each([
  ['x64', 'amd64'],
  ['arm64', 'arm64'],
] as const)('on %s a computer that serves boxes is asked for that for %s', (own, arch) => {
  on(own);
  const served = basename(wantedBox('qemu', arch).file);
  expect(sourceOf('10.0.0.1', 'qemu')).toBe(`http://10.0.0.1:8613/${served}`);
});

it('takes the box for this processor, and then needs to be told nothing', async () => {
  on('arm64');
  const { code, said } = await imported('qemu', 'arm64');
  expect(code).toBe(0);
  expect(said).toMatch(/Machines of it: halab up $/);
  expect(said).not.toContain('emulated');
});

it('says of a box for another processor that it is slow, and which is the right one', async () => {
  on('arm64');
  const { code, said } = await imported('qemu', 'amd64');
  expect(code).toBe(0);
  expect(said).toMatch(/emulated.*halab box build --for qemu --arch arm64/);
});

it('refuses the base of a box for ARM, of which no machine can be made', async () => {
  const { code, said } = await imported('rootless', 'arm64');
  expect(code).toBe(3);
  expect(said).toContain('halab box build --for qemu --arch arm64');
});
