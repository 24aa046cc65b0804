import { randomBytes } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { readClassroomState } from '../../src/classroom/hub/state.ts';
import { findLinkedSeats } from '../../src/classroom/placement.ts';
import { linkSharedContent, publishSharedContent } from '../../src/classroom/shared-content.ts';
import { withClassroomLock } from '../../src/classroom/start.ts';
import { assertImageIntact, listImages } from '../../src/lab/image/store.ts';
import { ensureFreePorts } from '../../src/lab/lifecycle/ports.ts';
import { createLabState, labFiles, readLab, writeLab } from '../../src/lab/state/lab.ts';
import { runLocally } from '../../src/util/local-runner.ts';
import { removeRunDir } from '../../src/util/private-dir.ts';
import { isProcessAlive } from '../../src/util/process.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../cli/isolated-halab.ts';
import { storeSmallImage } from '../lab/image/small-image.ts';
import { createLocalSeats } from './local-seats.ts';

function write(file: string, content: string | Buffer = 'content'): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
}

describe.runIf(process.platform === 'linux')('classroom backup and restore', () => {
  let halab: IsolatedHalab;
  let seats: ReturnType<typeof createLocalSeats>;
  const getPath = (name: string): string => join(dirname(halab.home), name);
  const run = (...args: string[]) => halab.run('classroom', ...args, getPath('class.tar.gz'));
  const getNewSeatDir = (): string => getPath('new/classroom/seats-test');
  beforeEach(() => {
    halab = createIsolatedHalab();
    onTestFinished(halab.remove);
    seats = createLocalSeats();
    write(join(seats.getHome(1), 'work'), randomBytes(200_000));
  });

  async function backUpAndLoseServer(): Promise<void> {
    vi.stubEnv('HALAB_HOME', halab.home);
    expect(await run('backup')).toMatchObject({ code: 0 });
    for (const dir of [seats.dir, halab.home]) rmSync(dir, { recursive: true });
    vi.stubEnv('HALAB_HOME', getPath('new'));
  }

  it('restores the state and the files of the server into another HALAB_HOME', async () => {
    const files = ['classroom/audit.jsonl', 'courses/a/b', 'boxes/a/b', 'desk/a.pem', 'service/a'];
    for (const file of files) write(join(halab.home, file));
    renameSync(join(halab.home, 'boxes'), getPath('other-disk'));
    symlinkSync(getPath('other-disk'), join(halab.home, 'boxes'));
    truncateSync(join(seats.getHome(1), 'work'), 2 ** 30);
    await backUpAndLoseServer();
    rmSync(getPath('other-disk'), { recursive: true });
    expect(await run('restore')).toMatchObject({ code: 0 });
    const placement = { kind: 'shared-account', dir: getNewSeatDir() };
    expect(readClassroomState()).toEqual({ ...seats.state, placement });
    expect(findLinkedSeats()).toMatchObject([{ placement }]);
    for (const file of files) expect(readFileSync(getPath(`new/${file}`), 'utf8')).toBe('content');
    const { size, blocks } = statSync(join(getNewSeatDir(), '1/home/work'));
    expect(size).toBe(2 ** 30);
    expect(blocks * 512).toBeLessThan(2 ** 20);
    for (const path of ['class.tar.gz', 'new', 'new/classroom'])
      expect(statSync(getPath(path)).mode & 0o077).toBe(0);
  });

  it.each(['missing/class.tar.gz', '.'])('refuses to write a backup to %s', async (name) => {
    vi.stubEnv('HALAB_HOME', halab.home);
    expect(await halab.run('classroom', 'backup', getPath(name))).toMatchObject({
      code: 2,
      output: expect.stringContaining('a directory that exists'),
    });
  });

  it("keeps a moved seat's images and SSH configuration usable", { tags: 'slow' }, async () => {
    const prepareLab = async () => {
      const lab = readLab('default');
      onTestFinished(() => removeRunDir(lab.runDir));
      await ensureFreePorts(lab, runLocally);
      expect(readFileSync(labFiles.sshConfig(lab), 'utf8')).toContain(lab.runDir);
    };
    storeSmallImage('drbd');
    publishSharedContent(join(seats.dir, 'shared'));
    vi.stubEnv('HALAB_HOME', seats.getHome(1));
    vi.stubEnv('HALAB_SHARED_DIR', join(seats.dir, 'shared'));
    linkSharedContent();
    writeLab(createLabState('default'));
    await prepareLab();
    await backUpAndLoseServer();
    expect(await run('restore')).toMatchObject({ code: 0 });
    for (const home of [getPath('new'), join(getNewSeatDir(), '1/home')]) {
      vi.stubEnv('HALAB_HOME', home);
      expect(listImages().map(assertImageIntact)).toHaveLength(1);
    }
    await prepareLab();
  });

  it('stops the seats of a killed hub, and returns them to their --seat-dir', {
    tags: 'slow',
  }, async () => {
    seats = createLocalSeats(getPath('disk'));
    const seat = await seats.startSeat(1);
    await backUpAndLoseServer();
    expect(isProcessAlive(seat)).toBe(false);
    expect((await run('restore')).output).toContain(`--seat-dir ${getPath('disk')}`);
    expect(await run('restore', '--seat-dir', getPath('disk'))).toMatchObject({ code: 0 });
    expect(readClassroomState()).toEqual(seats.state);
    expect(existsSync(seats.getHome(1))).toBe(true);
  });

  it('refuses a backup while the hub runs', async () => {
    const result = await withClassroomLock('running the classroom', () => run('backup'));
    expect(result).toEqual({ code: 2, output: expect.stringContaining('systemctl stop') });
  });

  it('overwrites neither seats nor other data', { tags: 'slow' }, async () => {
    await run('backup');
    expect((await run('restore')).output).toContain('still exist');
    await backUpAndLoseServer();
    write(getPath('new/courses/mine'));
    expect((await run('restore')).output).toContain('would overwrite');
    expect(existsSync(getPath('new/courses/mine'))).toBe(true);
  });

  it('checks a backup while the hub runs, and restores nothing', { tags: 'slow' }, async () => {
    await backUpAndLoseServer();
    const result = await withClassroomLock('running the classroom', () =>
      run('restore', '--check'),
    );
    expect(result).toEqual({ code: 0, output: expect.stringContaining('complete and valid') });
    expect(readdirSync(getPath('new'))).toEqual(['locks']);
  });

  it('does not advise deleting the class for a truncated backup', async () => {
    await run('backup');
    truncateSync(getPath('class.tar.gz'), 150_000);
    for (const options of [[], ['--check']]) {
      const { code, output } = await run('restore', ...options);
      expect([code, output]).toEqual([3, expect.stringContaining('unexpected end of file')]);
      expect(output).not.toContain('destroy');
    }
  });

  it('writes no backup that a restore would refuse', async () => {
    symlinkSync('/etc', join(seats.getHome(1), 'link'));
    expect((await run('backup')).output).toContain('1/home/link" is a symbolic link');
    expect(existsSync(getPath('class.tar.gz'))).toBe(false);
  });

  it("drops a seat's files that name programs, and the setgid bit of a directory", {
    tags: 'slow',
  }, async () => {
    const files = ['labs/a/ssh-config', 'labs/a/lab.yaml', 'vagrant/Vagrantfile'];
    for (const file of files) write(join(seats.getHome(1), file));
    chmodSync(seats.getHome(1), 0o2700);
    await backUpAndLoseServer();
    expect(await run('restore')).toMatchObject({ code: 0 });
    const home = join(getNewSeatDir(), '1/home');
    expect(readdirSync(home, { recursive: true }).sort()).toEqual(['labs', 'labs/a', 'work']);
    expect(statSync(home).mode & 0o7777).toBe(0o700);
  });

  it('restores nothing from a damaged archive', async () => {
    await backUpAndLoseServer();
    const archive = readFileSync(getPath('class.tar.gz'));
    const altered = Buffer.from(archive).fill(0, 150_000, 150_010);
    for (const content of ['text', archive.subarray(0, 150_000), altered]) {
      write(getPath('class.tar.gz'), content);
      expect((await run('restore')).code).toBe(3);
      expect(readdirSync(getPath('new'))).toEqual(['locks']);
    }
  });
});
