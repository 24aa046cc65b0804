import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { wantedBox } from '../../../src/lab/box.ts';
import { sha256, writeSmallBox } from '../../lab/small-box.ts';
import { type OwnHalab, ownHalab } from './halab.ts';

const packages = { bc: '1.07.1-4', 'g++': '4:14.2.0-1+b1' };
let halab: OwnHalab;
beforeEach(() => {
  halab = ownHalab();
});
afterEach(() => halab.remove());

async function shown<T>(...words: string[]): Promise<T> {
  const { code, said } = await halab.run('box', 'show', '--for', 'rootless', ...words);
  expect(code, said).toBe(0);
  return JSON.parse(said) as T;
}

it('says what is in the box that was built, and what it was made from', async () => {
  const { file, hash } = wantedBox();
  writeSmallBox(file, { madeFrom: hash, packages });
  const { code, said } = await halab.run('box', 'show', '--for', 'rootless');
  expect(code).toBe(0);
  expect(said).toMatch(/bc +1\.07\.1-4.*the inputs of this halab, whose hash is/);
  const told = await shown<{ inputs: { path: string }[] }>('--json');
  expect(told).toMatchObject({ hash, file, for: 'rootless', packages });
  expect(told.inputs.map(({ path }) => path)).toContain('vagrant/box/packages.list');
});

it('says of a box from elsewhere that its inputs are not known here', async () => {
  const file = join(halab.home, 'stick', 'my.box');
  writeSmallBox(file, { kind: 'vmware', packages });
  expect(await shown('--json', file)).toMatchObject({ for: 'vmware', inputs: null });
});

it('prints a bill of materials that names packages as others do', async () => {
  const { file, hash } = wantedBox();
  writeSmallBox(file, { madeFrom: hash, packages });
  const { components } = await shown<{ components: object[] }>('--sbom');
  expect(components).toMatchObject([
    { type: 'file', name: 'box.img', hashes: [{ alg: 'SHA-256', content: sha256('the image') }] },
    { name: 'bc', version: '1.07.1-4', purl: 'pkg:deb/debian/bc@1.07.1-4?distro=debian-13' },
    { name: 'g++', purl: 'pkg:deb/debian/g%2B%2B@4:14.2.0-1%2Bb1?distro=debian-13' },
  ]);
});

it('tells what to type where there is none, and refuses a damaged one', async () => {
  const { file, hash } = wantedBox();
  expect(await halab.run('box', 'show', '--for', 'rootless')).toMatchObject({
    code: 2,
    said: expect.stringContaining('halab box build'),
  });
  writeSmallBox(file, { madeFrom: hash, told: 'another image' });
  expect(await halab.run('box', 'show', '--for', 'rootless')).toMatchObject({
    code: 3,
    said: expect.stringContaining('it is damaged'),
  });
});
