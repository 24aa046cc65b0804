import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import {
  chmodSync,
  closeSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Box, verifyBox, wantedBox } from '../../src/lab/box.ts';
import { endKilledBuilds, openLog } from '../../src/lab/box-build.ts';
import { hashOfBase } from '../../src/lab/box-inputs.ts';
import { archesOf, archNames, providerNames } from '../../src/lab/providers/names.ts';
import { isRunning } from '../../src/util/command-line.ts';
import { vagrantDir } from '../../src/util/paths.ts';
import { isStill, markOf, markWord } from '../../src/util/process.ts';
import { until } from '../support/wait.ts';
import { writeSmallBox } from './small-box.ts';

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'halab-box-test-'));
});
const children: ChildProcess[] = [];
afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
  rmSync(folder, { recursive: true });
});

const hash = 'ab'.repeat(32);

/** A box in a small file, as the builds pack it. */
function pack(content: Parameters<typeof writeSmallBox>[1] = {}): Box {
  const file = join(folder, 'test.box');
  writeSmallBox(file, content);
  return { name: 'halab/debian13-abababababab', hash, file, for: 'rootless', arch: 'amd64' };
}

const verdict = (box: Box): Promise<string> =>
  verifyBox(box).then(
    () => 'fine',
    (error: { reason?: string }) => error.reason ?? 'no reason',
  );

describe('the log of a build', () => {
  it('holds at once what the build and halab wrote, each after the other', () => {
    const name = join(folder, 'log');
    const log = openLog(name);
    log.write('one\n');
    execFileSync('sh', ['-c', 'echo two >&2'], { stdio: ['ignore', 'ignore', log.file] });
    log.write('three\n');
    expect(readFileSync(name, 'utf8')).toBe('one\ntwo\nthree\n');
    expect(log.fault()).toBeNull();
    closeSync(log.file);
  });

  it.skipIf(!existsSync('/dev/full'))('on a full disk ends nothing, and tells so', () => {
    const log = openLog('/dev/full');
    log.write('one\n');
    expect(log.fault()).toMatch(/^The log could not be written to the end: ENOSPC/);
    closeSync(log.file);
  });
});

/** Root may, but for root in most containers. */
const mayMount = (): boolean =>
  process.getuid?.() === 0 && spawnSync('unshare', ['--mount', 'true']).status === 0;

describe('what killed builds have left', () => {
  it('is removed, and the builds are ended; nothing else is touched', async () => {
    const start = (...words: [string, ...string[]]): ChildProcess => {
      const [program, ...args] = words;
      const child = spawn(program, args, { stdio: 'ignore' });
      children.push(child);
      return child;
    };
    const word = ({ pid = 0 }: ChildProcess): string => {
      const mark = markOf(pid);
      if (mark === null) throw new Error(`no process ${pid}`);
      return markWord(mark);
    };
    const [build, another, working] = [1, 2, 3].map(() => start('sleep', '600')) as [
      ChildProcess,
      ChildProcess,
      ChildProcess,
    ];
    const older = start(process.execPath, '-e', 'setTimeout(() => {}, 600_000)');
    // spawn() returns in the middle of execve(2), when a process has no command line yet.
    await until(() => expect(isRunning(older.pid ?? 0, 'node')).toBe(true));
    const left = (name: string, pid: string): void => {
      mkdirSync(join(folder, name));
      writeFileSync(join(folder, name, 'pid'), pid);
    };
    left(word(working), word(working));
    left(String(older.pid), String(another.pid));
    left('4194305-0123456789abcdef', word(build));
    // Its id is another's by now, and so is that of its build.
    left(`${another.pid}-0123456789abcdef`, `${another.pid}-0123456789abcdef`);
    left('4194305', String(another.pid));
    // This very process has begun no build yet.
    left(`${process.pid}`, '');
    await endKilledBuilds(folder);
    expect(readdirSync(folder).sort()).toEqual([String(older.pid), word(working)].sort());
    const alive = [build, another, working, older].map(({ pid = 0 }) => markOf(pid) !== null);
    expect(alive).toEqual([false, true, true, true]);
  });

  it('is ended also where the script that began it was killed alone', async () => {
    const script = spawn('sh', ['-c', 'sleep 600 & echo $!; wait'], {
      detached: true,
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const [told] = (await once(script.stdout, 'data')) as [Buffer];
    const { pid: begun = 0 } = script;
    const mark = markOf(begun);
    if (mark === null) throw new Error('no script');
    mkdirSync(join(folder, '4194305-0123456789abcdef'));
    writeFileSync(join(folder, '4194305-0123456789abcdef', 'pid'), markWord(mark));
    script.kill('SIGKILL');
    await once(script, 'exit');
    const orphan = markOf(Number(told.toString()));
    expect(orphan).not.toBeNull();
    await endKilledBuilds(folder);
    await until(() => expect(orphan && isStill(orphan)).toBe(false));
  });

  it.skipIf(!mayMount())('is taken off where it was mounted, and its files are left', async () => {
    const inside = join(folder, '4194305-0123456789abcdef', 'root', 'with space');
    mkdirSync(inside, { recursive: true });
    const outside = mkdtempSync(join(tmpdir(), 'halab-outside-'));
    writeFileSync(join(outside, 'kept'), '');
    execFileSync('mount', ['--bind', outside, inside]);
    await endKilledBuilds(folder);
    expect(readdirSync(folder)).toEqual([]);
    expect(readdirSync(outside)).toEqual(['kept']);
    rmSync(outside, { recursive: true });
  });
});

describe('the hash of the inputs', () => {
  it.each(archNames)('is the one that the build puts into the box for %s', (arch) => {
    const script = join(vagrantDir, 'box', 'build.sh');
    const said = execFileSync('bash', [script, '--arch', arch, '--print-hash'], {
      encoding: 'utf8',
    }).trim();
    expect(wantedBox('rootless', arch).hash).toBe(said);
    expect(wantedBox('rootless', arch).name).toBe(`halab/debian13-${said.slice(0, 12)}`);
  });

  it('is the same also where all files are programs, as on a disk of Windows', () => {
    const inputs = join(folder, 'inputs');
    for (const name of ['build.sh', 'packages.list'])
      cpSync(join(vagrantDir, 'box', name), join(inputs, name));
    const usual = hashOfBase(inputs, 'amd64');
    chmodSync(join(inputs, 'packages.list'), 0o777);
    const script = join(inputs, 'build.sh');
    const said = execFileSync('bash', [script, '--print-hash'], { encoding: 'utf8' }).trim();
    expect(hashOfBase(inputs, 'amd64')).toBe(said);
    expect(said).not.toBe(usual);
  });

  it('is another for each kind of machines, and so is the file', () => {
    const boxes = providerNames.flatMap((kind) =>
      archesOf(kind).map((arch) => wantedBox(kind, arch)),
    );
    expect(new Set(boxes.map((box) => box.hash)).size).toBe(boxes.length);
    expect(boxes.map(({ file }) => basename(file))).toEqual([
      'halab-debian13.box',
      'halab-debian13-libvirt.box',
      'halab-debian13-virtualbox.box',
      'halab-debian13-vmware.box',
      'halab-debian13-qemu.box',
      'halab-debian13-qemu-arm64.box',
    ]);
  });
});

describe('verifyBox', () => {
  it.each([false, true])(
    'takes a box that is what its manifest says (gzip: %s)',
    async (pressed) => {
      expect(await verdict(pack({ image: 'x'.repeat(3_000_000), pressed }))).toBe('fine');
    },
  );

  it('refuses an image that has changed', async () => {
    expect(await verdict(pack({ told: 'another image' }))).toContain(
      'it is damaged: the SHA-256 of box.img',
    );
  });

  it('refuses a box that was made from other inputs', async () => {
    expect(await verdict(pack({ madeFrom: 'cd'.repeat(32) }))).toContain('made from other inputs');
  });

  it.each([
    [false, 'breaks off'],
    [true, 'damaged, or breaks off'],
  ])('refuses a file that breaks off (gzip: %s)', async (pressed, words) => {
    const box = pack({ image: randomBytes(50_000).toString('hex'), pressed });
    truncateSync(box.file, Math.floor(readFileSync(box.file).length / 2));
    expect(await verdict(box)).toContain(words);
  });

  it.each([100, 600, 110_000])('refuses a file whose byte %i was flipped', async (at) => {
    const box = pack({ image: 'x'.repeat(120_000) });
    const content = readFileSync(box.file);
    content[at] = (content[at] ?? 0) ^ 1;
    writeFileSync(box.file, content);
    expect(await verdict(box)).toContain('damaged');
  });

  it('refuses an empty file, a text, and one that is not there', async () => {
    const box = pack();
    writeFileSync(box.file, '');
    expect(await verdict(box)).toContain('it is empty');
    writeFileSync(box.file, 'no box at all\n'.repeat(100));
    expect(await verdict(box)).toContain('it is no box');
    expect(await verdict({ ...box, file: join(folder, 'none.box') })).toContain('cannot be read');
  });

  it('refuses a box with a link in it, by which more could be reached than the box', async () => {
    const box = pack();
    symlinkSync('/etc', join(`${box.file}.content`, 'more'));
    execFileSync('tar', ['-C', `${box.file}.content`, '-cf', box.file, '.']);
    expect(await verdict(box)).toContain('no ordinary file');
  });

  it('refuses a box of somebody else', async () => {
    const box = pack();
    execFileSync('tar', ['-C', `${box.file}.content`, '-cf', box.file, 'box.img']);
    expect(await verdict(box)).toContain('no manifest');
  });
});
