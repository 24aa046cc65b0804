import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { readBoxFile } from '../../../src/lab/box/archive.ts';
import { getAddedBoxDir, getCurrentBox, isBoxAdded } from '../../../src/lab/box/box.ts';
import { buildBox } from '../../../src/lab/box/build.ts';
import { runBuildCommand } from '../../../src/lab/box/work-dir.ts';
import { withLock } from '../../../src/util/lock.ts';
import { createQcow2, useTemporaryHome } from '../image/small-image.ts';
import { writeSmallBox } from './small-box.ts';

vi.mock('node:child_process', { spy: true });
vi.mock('../../../src/lab/box/work-dir.ts', { spy: true });
vi.mock('../../../src/lab/box/build-location.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  listBuildLocations: () => [{ dir: temporary.dir, problem: null, isTaken: false }],
}));

const temporary = useTemporaryHome();
// withLock runs flock through spawnSync. A leftover mock would let every caller take the lock.
afterEach(() => vi.resetAllMocks());

it.runIf(process.platform === 'linux').each([
  ['deb http://mirror trixie main\n', true],
  ['deb http://mirror trixie main\ndeb http://mirror-security trixie-security main\n', false],
])('packs a valid box, and records whether %j lacks security updates', async (sources, lacks) => {
  vi.mocked(spawnSync).mockReturnValue({ status: 0 } as ReturnType<typeof spawnSync>);
  vi.mocked(runBuildCommand).mockImplementation(async (_, { workDir }) => {
    const files = {
      'halab-box.abcdef/sources.list': sources,
      'output/box.img': createQcow2(''),
      'output/vmlinuz': 'kernel',
      'output/initrd.img': 'initrd',
      'output/packages': 'g++=4:14.2.0-1~deb13u1\n',
    };
    for (const [path, content] of Object.entries(files)) {
      mkdirSync(join(workDir, path, '..'), { recursive: true });
      writeFileSync(join(workDir, path), content, { mode: 0o600 });
    }
    return true;
  });
  const box = getCurrentBox();
  mkdirSync(getAddedBoxDir(box.name), { recursive: true });
  await buildBox(box, () => {}, { force: true });
  expect(await readBoxFile(box.file)).toMatchObject({ lacksSecurityUpdates: lacks });
  expect(isBoxAdded(box)).toBe(false);
});

it('returns an existing box while another process builds one', async () => {
  const box = getCurrentBox();
  writeSmallBox(box.file, { inputHash: box.hash });
  const emit = vi.fn();
  await withLock('box.build', 'building another box', () => buildBox(box, emit));
  expect(emit).not.toHaveBeenCalled();
});

it('waits for another process, and uses the box that it has built', async () => {
  const box = getCurrentBox();
  const emit = vi.fn();
  const { waiting } = await withLock('box.build', 'building the same box', async () => {
    const waiting = buildBox(box, emit);
    await vi.waitUntil(() => emit.mock.calls.length > 0);
    writeSmallBox(box.file, { inputHash: box.hash });
    return { waiting };
  });
  await waiting;
  expect(emit.mock.calls.map(([{ step }]) => step)).toEqual(['box-elsewhere', 'box-elsewhere']);
  expect(runBuildCommand).not.toHaveBeenCalled();
});
