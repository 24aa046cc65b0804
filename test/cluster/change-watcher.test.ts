import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { buildChangeWatcherScript } from '../../src/cluster/change-watcher.ts';
import { until } from '../support/wait.ts';

let root: string;
let watcher: ChildProcess;
let lines: string[];
const writeAtomically = (file: string, text: string): void => {
  mkdirSync(dirname(join(root, file)), { recursive: true });
  // Write atomically, because a briefly empty file would count as a separate change.
  writeFileSync(join(root, 'next'), text);
  renameSync(join(root, 'next'), join(root, file));
};
const drbd = (state: string, written: number): string =>
  `version: 8.4.11 (api:1/proto:86-101)\n 0: cs:${state} ro:Primary/Secondary ds:UpToDate/UpToDate C r-----\n    ns:${written} nr:0\n`;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'halab-watcher-'));
  writeAtomically('proc/drbd', drbd('Connected', 1));
  writeAtomically('var/lib/pacemaker/pengine/pe-input.last', '7');
  lines = [];
  watcher = spawn('bash', ['-c', buildChangeWatcherScript(root, 0.1)], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  createInterface({ input: watcher.stdout as NodeJS.ReadableStream }).on('line', (line) =>
    lines.push(line),
  );
});
afterEach(() => {
  watcher.kill('SIGKILL');
  rmSync(root, { recursive: true });
});

it('reports each change once and prints keepalives in between', async () => {
  const changes: readonly (readonly [string, string])[] = [
    ['etc/hosts', '192.168.56.11 node1\n'],
    ['var/lib/pacemaker/pengine/pe-input.last', '8'],
    ['proc/drbd', drbd('StandAlone', 1)],
    ['sys/fs/cgroup/system.slice/corosync.service/cgroup.procs', ''],
    ['sys/class/net/eth1/carrier', '0\n'],
    ['etc/ha.d/haresources', 'node1 192.168.56.100\n'],
    ['var/lib/nfs/etab', '/srv/share *(rw)\n'],
    ['sys/fs/cgroup/system.slice/cups.socket/cgroup.procs', ''],
    ['var/lib/corosync/ringid_1', '\x09\0\0\0\0\0\0\0'],
    ['var/lib/corosync/ringid_1', '\x0d\0\0\0\0\0\0\0'],
    ['etc/hosts', ''],
  ];
  for (const [index, [file, text]] of changes.entries()) {
    const countChanges = (): number => lines.filter((line) => line === 'changed').length;
    await until(() => expect(countChanges(), file).toBe(index + 1));
    writeAtomically(file, text);
  }
  // A write to the DRBD device is not a change.
  writeAtomically('proc/drbd', drbd('StandAlone', 2));
  await until(() => expect(lines.slice(-2)).toEqual(['alive', 'alive']));
});

it('reports a change of the qnetd connection immediately and again when the vote has followed', async () => {
  const connection = (state: string, port: string): string =>
    `   3: 0B38A8C0:${port} 0D38A8C0:151B ${state} 00000000:00000000 02:000A7D4E\n`;
  const changesAfter = async (file: string, text: string): Promise<number> => {
    const from = lines.length;
    writeAtomically(file, text);
    await until(() => expect(lines.slice(from).slice(-2)).toEqual(['alive', 'alive']));
    return lines.slice(from).filter((line) => line === 'changed').length;
  };
  await changesAfter('proc/net/tcp', '');
  await changesAfter('sys/fs/cgroup/system.slice/corosync-qdevice.service/cgroup.procs', '');
  expect(await changesAfter('proc/net/tcp', connection('01', 'C350'))).toBe(2);
  expect(await changesAfter('proc/net/tcp', connection('04', 'C350'))).toBe(2);
  // Reconnection attempts are not changes.
  expect(await changesAfter('proc/net/tcp', connection('02', 'C352'))).toBe(0);
});

it('exits when its output is closed', async () => {
  await until(() => expect(lines[0]).toBe('changed'));
  const ended = new Promise((resolve) => watcher.once('exit', (_, signal) => resolve(signal)));
  watcher.stdout?.destroy();
  expect(await ended).toBe('SIGPIPE');
});
