import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  getSerialChannels,
  readFenceEvents,
} from '../../../../src/lab/providers/rootless/fence-device.ts';
import {
  createFenceEventParser,
  type FenceMember,
  formatFenceVirtdConfig,
  isConnectionLost,
} from '../../../../src/lab/providers/rootless/fence-virtd.ts';
import {
  createLabState,
  createStubLab,
  labFiles,
  writeLab,
} from '../../../../src/lab/state/lab.ts';
import { readCommandLine } from '../../../../src/util/command-line.ts';
import { listUserPids } from '../../../../src/util/linux-processes.ts';
import { readProcessIdentity } from '../../../../src/util/process.ts';
import { tryReadText } from '../../../../src/util/read-file.ts';
import { buildPrograms } from '../../../support/build-programs.ts';
import { writeFakeExecutable } from '../../../support/fake-executable.ts';
import { until } from '../../../support/wait.ts';

const members: FenceMember[] = ['node1', 'node2'].map((machine, index) => ({
  machine,
  uuid: `11111111-2222-8333-8444-55555555555${index}`,
  domain: `halab_${machine}`,
}));
const [uuid1 = '', uuid2 = ''] = members.map(({ uuid }) => uuid);

describe('the fence device of a lab', () => {
  let home = '';
  beforeEach(() => {
    home = mkdtempSync(join(tmpdir(), 'halab-power-'));
    vi.stubEnv('HALAB_HOME', home);
  });
  afterEach(() => {
    vi.unstubAllEnvs();
    rmSync(home, { recursive: true });
  });

  it('has serial channels for the nodes only, with the same UUIDs in every lab', () => {
    const firstChannels = getSerialChannels(createStubLab('one'));
    expect(Object.keys(firstChannels)).toEqual(['node1', 'node2']);
    expect(getSerialChannels(createStubLab('one'))).toEqual(firstChannels);
    const channels = [firstChannels, getSerialChannels(createStubLab('two'))].flatMap(
      Object.values,
    );
    expect(new Set(channels.map(({ uuid }) => uuid)).size).toBe(2);
    expect(new Set(channels.map(({ socket }) => socket)).size).toBe(4);
    for (const { uuid } of channels)
      expect(uuid).toMatch(/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/);
  });

  it('reads the fence events even if a full disk truncated the last line', () => {
    const lab = writeLab(createLabState('one'));
    const event = {
      at: '2026-12-17T17:00:00.000Z',
      by: 'node1',
      machine: 'node2',
      action: 'reboot',
    };
    expect(readFenceEvents(lab)).toEqual([]);
    const log = join(labFiles.logs(lab), 'fence-events.jsonl');
    writeFileSync(log, `${JSON.stringify(event)}\n{"at":"2026`);
    expect(readFenceEvents(lab)).toEqual([event]);
  });
});

describe('parsing the output of fence_virtd 4.12.1', () => {
  const parseEvents = (...lines: string[]): unknown[] => {
    const parseLine = createFenceEventParser(members);
    return lines.map(parseLine).filter((event) => event !== null);
  };

  it('reports power-off, power-on and reboot events with their requester', () => {
    expect(
      parseEvents(
        `Sock 5 Request 1 seqno 289395 src ${uuid1} target halab_node2`,
        '[virt:OFF] Calling virDomainDestroy for halab_node2',
        '[virt:OFF] Success for halab_node2',
        `Sock 5 Request 3 seqno 311970 src ${uuid1} target halab_node2`,
        '[virt:ON] Calling virDomainCreate for halab_node2',
        '[virt:ON] Success for halab_node2',
        `Sock 6 Request 2 seqno -7377 src ${uuid2} target ${uuid1}`,
        `[virt:REBOOT] Calling virDomainDestroy(0x7ff0d8006730) for ${uuid1}`,
        'Domain has been shut off',
        `[virt:REBOOT] Calling virDomainCreateLinux() for ${uuid1}`,
      ),
    ).toEqual([
      { by: 'node1', machine: 'node2', action: 'off' },
      { by: 'node1', machine: 'node2', action: 'on' },
      { by: 'node2', machine: 'node1', action: 'reboot' },
    ]);
  });

  it('reports nothing for requests that were denied, failed or changed nothing', () => {
    expect(
      parseEvents(
        `Sock 5 Request 6 seqno 116930 src ${uuid1} target `,
        `Sock 5 Request 1 seqno 441650 src ${uuid1} target halab_storage`,
        `Sock 5 Request 1 seqno 770754 src ${uuid1} target halab_node2`,
        '[virt:OFF] Nothing to do - domain halab_node2 is already off',
        `Sock 5 Request 2 seqno 770755 src ${uuid1} target halab_node2`,
        '[virt:REBOOT] virDomainDestroy() failed for halab_node2: -1/11',
        `Sock 5 Request 4 seqno 770756 src ${uuid1} target halab_node2`,
        'Domain has been shut off',
      ),
    ).toEqual([]);
  });

  it('detects a lost libvirt connection', () => {
    expect(isConnectionLost('Connection closed due to end of file')).toBe(true);
    expect(isConnectionLost('[virt:OFF] Success for halab_node2')).toBe(false);
  });
});

const isInstalled = (program: string): boolean =>
  spawnSync('sh', ['-c', `PATH=$PATH:/usr/sbin; command -v ${program}`]).status === 0;

/** Builds the request that a fence agent writes to its serial port (serial_req_t in xvm.h). */
function buildRequest(number: number, target: string): Buffer {
  const bytes = Buffer.alloc(74);
  bytes.writeUInt32LE(0x61626261, 0);
  bytes.writeUInt8(number, 4);
  bytes.write(target, 6);
  bytes.writeUInt32LE(Math.floor(Math.random() * 1e6), 70);
  return bytes;
}
const off = 1;
/** The last byte of a response. */
const responseCodes = { done: 0, forbidden: 3 };

/**
 * Runs the real fence_virtd against libvirt's test driver. The test listens on node1's serial
 * socket.
 */
describe.skipIf(!['fence_virtd', 'setpriv', 'stdbuf'].every(isInstalled))(
  'the fence device daemon (needs fence_virtd)',
  () => {
    let built = '';
    beforeAll(async () => {
      const program = 'fence-device-daemon';
      built = await buildPrograms({ [program]: `src/lab/providers/rootless/${program}` });
    });
    afterAll(() => rmSync(built, { recursive: true }));

    let dir = '';
    let program: ChildProcess;
    let channel: Socket | null;
    let node1: Server;
    const file = (name: string): string => join(dir, name);

    beforeEach(async () => {
      dir = mkdtempSync(join(tmpdir(), 'halab-power-'));
      channel = null;
      node1 = createServer((socket) => {
        channel = socket;
        socket.on('error', () => {});
      });
      await new Promise<void>((resolve) => node1.listen(file('node1'), resolve));
      const port = `<devices><serial type='unix'><source mode='bind' path='${file('node1')}'/><target port='1'/></serial></devices>`;
      const domains = [
        ...members.map(({ domain, uuid, machine }) => [domain, uuid, machine === 'node1' && port]),
        ['halab_storage', '11111111-2222-8333-8444-555555555559', false],
      ].map(
        ([name, uuid, devices]) =>
          `<domain type='test'><name>${name}</name><uuid>${uuid}</uuid><memory>8192</memory><os><type>hvm</type></os>${devices || ''}</domain>`,
      );
      writeFileSync(file('all.xml'), `<node>${domains.join('')}</node>`);
      writeFileSync(file('key'), '');
      writeFileSync(
        file('conf'),
        formatFenceVirtdConfig(`test:///${file('all.xml')}`, file('key'), members),
      );
      const command = ['fence_virtd', '-F', '-d', '2', '-f', file('conf'), '-p', file('pid')];
      program = spawn(
        process.execPath,
        [
          join(built, 'fence-device-daemon.js'),
          ...[file('mark'), file('log'), JSON.stringify(members), '[]', ...command],
        ],
        { stdio: 'ignore', env: { ...process.env, PATH: `${process.env.PATH}:/usr/sbin` } },
      );
      await until(() =>
        expect(channel !== null && readProcessIdentity(file('mark')) !== null).toBe(true),
      );
    });
    afterEach(async () => {
      program.kill('SIGKILL');
      await until(() => expect(findFenceVirtdPids()).toEqual([]));
      channel?.destroy();
      node1.close();
      rmSync(dir, { recursive: true });
    });

    const findFenceVirtdPids = (): number[] =>
      listUserPids().filter((pid) => {
        const args = readCommandLine(pid);
        return args[0]?.endsWith('fence_virtd') === true && args.includes(file('conf'));
      });
    const sendRequest = (number: number, target: string): Promise<number | undefined> =>
      new Promise((resolve) => {
        channel?.once('data', (response) => resolve(response.at(-1)));
        channel?.write(buildRequest(number, target));
      });

    it('lets a node power off its peer but no other machine, and logs the event', async () => {
      expect(await sendRequest(off, 'halab_storage')).toBe(responseCodes.forbidden);
      expect(await sendRequest(off, 'halab_node2')).toBe(responseCodes.done);
      const log = await until(() => {
        const text = tryReadText(file('log')) ?? '';
        expect(text).toMatch(/\n$/);
        return text;
      });
      const events = log
        .trim()
        .split('\n')
        .map((text) => JSON.parse(text));
      expect(events).toEqual([
        { at: expect.any(String), by: 'node1', machine: 'node2', action: 'off' },
      ]);
    });

    it('sets the guest clocks after the host was suspended', async () => {
      writeFakeExecutable(dir, 'virsh', `printf '%s\\n' "$@" >> ${file('asked')}`);
      const hour = 3_600_000;
      // Jump the clock once the daemon has written its pid file, however long it takes to start.
      const clockJumpModule = `import { existsSync } from 'node:fs'; const now = Date.now;
        Date.now = () => now() + (existsSync(${JSON.stringify(file('mark-2'))}) ? ${hour} : 0);`;
      const sleeper = spawn(
        process.execPath,
        [
          ...['--import', `data:text/javascript,${encodeURIComponent(clockJumpModule)}`],
          join(built, 'fence-device-daemon.js'),
          ...[file('mark-2'), file('log-2'), '[]', '["halab_storage"]', 'sleep', '60'],
        ],
        { stdio: 'ignore', env: { ...process.env, PATH: `${dir}:${process.env.PATH}` } },
      );
      try {
        const [, time] = await until(() => {
          const match = /^halab_storage\n.*--set=@(\d+)/m.exec(tryReadText(file('asked')) ?? '');
          expect(match).not.toBeNull();
          return match ?? [];
        });
        expect(Math.abs(Number(time) * 1000 - Date.now() - hour)).toBeLessThan(hour / 2);
      } finally {
        sleeper.kill('SIGKILL');
      }
    });

    it('restarts fence_virtd after it was killed', async () => {
      const [first = 0] = findFenceVirtdPids();
      channel = null;
      process.kill(first, 'SIGKILL');
      await until(() => expect(channel).not.toBeNull());
      expect(findFenceVirtdPids()).not.toContain(first);
      expect(await sendRequest(off, 'halab_node2')).toBe(responseCodes.done);
    });
  },
);
