import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { getBoxName } from '../../../src/app/images/identity.ts';
import { configureLab } from '../../../src/app/lifecycle/up.ts';
import { getAddedCoursesDir } from '../../../src/course/model/courses.ts';
import { listAddonSets } from '../../../src/lab/box/addons.ts';
import { getCurrentBox } from '../../../src/lab/box/box.ts';
import { resolveBoxSource } from '../../../src/lab/box/transfer.ts';
import { labExists } from '../../../src/lab/state/lab.ts';
import { defaultTopology } from '../../../src/lab/state/topology.ts';
import { vagrantDir } from '../../../src/util/paths.ts';
import { writeSmallBox } from '../../lab/box/small-box.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../isolated-halab.ts';

const addons = ['postgresql'];
const getAddonBox = () => getCurrentBox(undefined, addons);
const selection = ['--course', 'database'];

let halab: IsolatedHalab;
beforeEach(() => {
  halab = createIsolatedHalab();
  const dir = join(getAddedCoursesDir(), 'database');
  mkdirSync(dir, { recursive: true });
  writeFileSync(
    join(dir, 'course.yaml'),
    JSON.stringify({ topology: { ...defaultTopology, addons } }, null, 2),
  );
});
afterEach(() => halab.remove());

it.runIf(process.platform === 'linux')('hashes each set of add-ons as build.sh does', () => {
  const hashes = listAddonSets().map((set) => {
    const repeated = [...set.toReversed(), ...set];
    const args = [...repeated.flatMap((name) => ['--addon', name]), '--print-hash'];
    const printed = execFileSync('bash', [join(vagrantDir, 'box', 'build.sh'), ...args]);
    expect(getCurrentBox('amd64', repeated).hash).toBe(String(printed).trim());
    return String(printed).trim();
  });
  expect(hashes).toContain(getAddonBox().hash);
  expect(new Set(hashes).size).toBe(hashes.length);
});

it('rejects an unknown add-on', () => {
  expect(() => getCurrentBox('amd64', ['../box'])).toThrow('no add-on "../box"');
});

it("selects the box with the add-ons of the lab's course", () => {
  const lab = configureLab('db', { course: 'database' });
  expect(getBoxName(lab)).toBe(getAddonBox().name);
});

it('refuses a box that lacks an add-on before it creates the lab', () => {
  expect(() => configureLab('db', { course: 'database' }, getCurrentBox())).toThrow(
    'needs the add-on "postgresql"',
  );
  expect(labExists('db')).toBe(false);
});

it('accepts a box with more add-ons than the course needs', () => {
  expect(configureLab('default', {}, getAddonBox()).state.box).toBe(getAddonBox().name);
});

it('names the course in the command that builds a missing box', async () => {
  const { code, output } = await halab.run('box', 'show', ...selection);
  expect(code).toBe(2);
  expect(output).toMatch(/box build.* --course database/);
});

it('exports, downloads and imports the box under a name with its add-ons', async () => {
  const { file, hash } = getAddonBox();
  const name = `halab-debian13-${getAddonBox().arch}-postgresql.box`;
  writeSmallBox(file, { inputHash: hash, addons });
  await halab.run('box', 'export', ...selection, halab.home);
  expect(existsSync(join(halab.home, name))).toBe(true);
  expect(resolveBoxSource('192.0.2.7', addons)).toBe(`http://192.0.2.7:8613/${name}`);
  const { output } = await halab.run(
    'box',
    'import',
    '--course',
    'database',
    join(halab.home, name),
  );
  expect(output).toContain('up --course database');
  expect(output).not.toContain('--box');
});

it('shows a box with an add-on that this version does not have', async () => {
  const file = join(halab.home, 'other.box');
  writeSmallBox(file, { addons: ['future'] });
  const { output } = await halab.run('box', 'show', file);
  expect(output).toMatch(/another halab version.*Add-ons:? +future/s);
});
