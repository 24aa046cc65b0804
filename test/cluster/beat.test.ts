import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { beatScript } from '../../src/cluster/beat.ts';
import { until } from '../support/wait.ts';

let root: string;
let program: ChildProcess;
let said: string[];
const put = (file: string, text: string): void => {
  mkdirSync(dirname(join(root, file)), { recursive: true });
  // In one go: a file that is empty for a moment is a change of its own.
  writeFileSync(join(root, 'next'), text);
  renameSync(join(root, 'next'), join(root, file));
};
const drbd = (state: string, written: number): string =>
  `version: 8.4.11 (api:1/proto:86-101)\n 0: cs:${state} ro:Primary/Secondary ds:UpToDate/UpToDate C r-----\n    ns:${written} nr:0\n`;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'halab-beat-'));
  put('proc/drbd', drbd('Connected', 1));
  put('var/lib/pacemaker/pengine/pe-input.last', '7');
  said = [];
  program = spawn('bash', ['-c', beatScript(root, 0.1)], { stdio: ['ignore', 'pipe', 'inherit'] });
  createInterface({ input: program.stdout as NodeJS.ReadableStream }).on('line', (line) =>
    said.push(line),
  );
});
afterEach(() => {
  program.kill('SIGKILL');
  rmSync(root, { recursive: true });
});

it('says that it lives, and when something has changed', async () => {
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
  for (const [at, [file, text]] of changes.entries()) {
    const changed = (): number => said.filter((line) => line === 'stirred').length;
    await until(() => expect(changed(), file).toBe(at + 1));
    put(file, text);
  }
  // Data that is written to DRBD's disk changes nothing.
  put('proc/drbd', drbd('StandAlone', 2));
  await until(() => expect(said.slice(-2)).toEqual(['alive', 'alive']));
});

it('tells of the connection to a witness at once, and again when its vote has followed', async () => {
  const connection = (state: string, port: string): string =>
    `   3: 0B38A8C0:${port} 0D38A8C0:151B ${state} 00000000:00000000 02:000A7D4E\n`;
  const changesAfter = async (file: string, text: string): Promise<number> => {
    const from = said.length;
    put(file, text);
    await until(() => expect(said.slice(from).slice(-2)).toEqual(['alive', 'alive']));
    return said.slice(from).filter((line) => line === 'stirred').length;
  };
  await changesAfter('proc/net/tcp', '');
  await changesAfter('sys/fs/cgroup/system.slice/corosync-qdevice.service/cgroup.procs', '');
  expect(await changesAfter('proc/net/tcp', connection('01', 'C350'))).toBe(2);
  expect(await changesAfter('proc/net/tcp', connection('04', 'C350'))).toBe(2);
  // It tries again and again.
  expect(await changesAfter('proc/net/tcp', connection('02', 'C352'))).toBe(0);
});

it('ends when nobody hears it any more', async () => {
  await until(() => expect(said[0]).toBe('stirred'));
  const ended = new Promise((resolve) => program.once('exit', (_, signal) => resolve(signal)));
  program.stdout?.destroy();
  expect(await ended).toBe('SIGPIPE');
});
