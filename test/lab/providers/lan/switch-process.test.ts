import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { type Lab, newRecord, writeLab } from '../../../../src/lab/lab.ts';
import {
  cableFolder,
  endSwitch,
  isSwitchAtWork,
  startSwitch,
} from '../../../../src/lab/providers/lan/switch-process.ts';
import { locking } from '../../../../src/lab/providers/own-process.ts';
import { prepareFolders } from '../../../../src/lab/providers/rootless/folders.ts';
import { isRunning } from '../../../../src/util/command-line.ts';
import { removeRunFolder } from '../../../../src/util/own-folder.ts';
import { isStopped, markOf, markWord, readMark } from '../../../../src/util/process.ts';
import { buildPrograms } from '../../../support/build-programs.ts';
import { runAsOn } from '../../../support/other-platform.ts';
import { until } from '../../../support/wait.ts';

/** The switch as a process of its own, on a lab whose machines are sockets that somebody listens on. */

const hasFlock = spawnSync('sh', ['-c', 'command -v flock']).status === 0;

let built = '';
let home = '';
let lab: Lab;
let machine: Server;
let connections = 0;
const given = process.env.HALAB_HOME;

beforeAll(async () => {
  built = await buildPrograms({ 'switch-daemon': 'src/lab/providers/lan/switch-daemon' });
});
afterAll(() => rmSync(built, { recursive: true }));

beforeEach(async () => {
  home = mkdtempSync(join(tmpdir(), 'halab-switch-process-'));
  process.env.HALAB_HOME = home;
  lab = writeLab(newRecord('one'));
  prepareFolders(lab);
  connections = 0;
  machine = createServer((socket) => {
    connections++;
    socket.on('error', () => {});
  });
  await new Promise<void>((resolve) => machine.listen(join(cableFolder(lab), 'node1'), resolve));
});

afterEach(async () => {
  await endSwitch(lab);
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  machine.close();
  removeRunFolder(lab.runFolder);
  rmSync(home, { recursive: true });
  if (given === undefined) delete process.env.HALAB_HOME;
  else process.env.HALAB_HOME = given;
});

/** Waits until the switch has plugged itself into the machine for that time; it is heard of a moment after it says so. */
const plugsIn = (times: number): Promise<void> => until(() => expect(connections).toBe(times));
const pidFile = (): string => join(lab.runFolder, 'switch.pid');
/** Makes sure of the switch. @returns its process's id. */
async function switchNow(): Promise<number> {
  await startSwitch(lab, join(built, 'switch-daemon.js'));
  const mark = readMark(pidFile());
  if (mark === null) throw new Error(`no switch: ${readFileSync(pidFile(), 'utf8')}`);
  expect(isRunning(mark.pid, 'switch-daemon')).toBe(true);
  expect(isSwitchAtWork(lab)).toBe(true);
  return mark.pid;
}

const where = describe.skipIf(!hasFlock || process.platform !== 'linux');

where.each(['linux', 'darwin'] as const)('the process of the switch, on %s', (system) => {
  beforeEach(() => runAsOn(system));

  it('holds the lock on its folder as long as it lives', async () => {
    const [locker = '', ...words] = locking(lab.runFolder, ['true']);
    await switchNow();
    expect(spawnSync(locker, words).status).toBe(75);
    await endSwitch(lab);
    await until(() => expect(spawnSync(locker, words).status).toBe(0));
  });

  it('plugs itself into the machines, and is started once', async () => {
    expect(isSwitchAtWork(lab)).toBe(false);
    const pid = await switchNow();
    await plugsIn(1);
    expect(await switchNow()).toBe(pid);
    await endSwitch(lab);
    expect(markOf(pid)).toBeNull();
    expect(isSwitchAtWork(lab)).toBe(false);
  });

  it('is found again when its file was removed', async () => {
    const pid = await switchNow();
    rmSync(pidFile());
    expect(await switchNow()).toBe(pid);
    await plugsIn(1);
  });

  it('is found again by an older halab’s file, which holds the bare id', async () => {
    const pid = await switchNow();
    writeFileSync(pidFile(), `${pid}\n`);
    expect(await switchNow()).toBe(pid);
  });

  it('is ended and started anew when it is stopped', async () => {
    const pid = await switchNow();
    process.kill(pid, 'SIGSTOP');
    await until(() => expect(isStopped(pid)).toBe(true));
    expect(isSwitchAtWork(lab)).toBe(false);
    const next = await switchNow();
    expect(next).not.toBe(pid);
    expect(markOf(pid)).toBeNull();
    await plugsIn(2);
  });

  it('is ended and started anew when it is stopped and its file is gone', async () => {
    const pid = await switchNow();
    process.kill(pid, 'SIGSTOP');
    rmSync(pidFile());
    expect(await switchNow()).not.toBe(pid);
    expect(markOf(pid)).toBeNull();
  });

  it('is started anew when it was killed, whoever has its id by now', async () => {
    const pid = await switchNow();
    process.kill(pid, 'SIGKILL');
    await until(() => expect(markOf(pid)).toBeNull());
    const self = markOf(process.pid);
    if (self === null) throw new Error('no mark');
    writeFileSync(pidFile(), markWord(self));
    expect(isSwitchAtWork(lab)).toBe(false);
    expect(await switchNow()).not.toBe(pid);
    await plugsIn(2);
  });
});
