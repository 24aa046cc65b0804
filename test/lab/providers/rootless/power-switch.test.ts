import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { bootFiles } from '../../../../src/lab/box.ts';
import { createStubLab, getLabFiles, newRecord, writeLab } from '../../../../src/lab/lab.ts';
import {
  fenceVirtdConfig,
  isDeaf,
  type Member,
  switchingsIn,
} from '../../../../src/lab/providers/rootless/fence-virtd.ts';
import {
  powerLines,
  powerSwitch,
  switchingsOf,
  whyNoPowerSwitch,
} from '../../../../src/lab/providers/rootless/power-switch.ts';
import { commandLine } from '../../../../src/util/command-line.ts';
import { ownProcesses } from '../../../../src/util/linux-processes.ts';
import { vagrantHome } from '../../../../src/util/paths.ts';
import { readMark } from '../../../../src/util/process.ts';
import { textOf } from '../../../../src/util/read-file.ts';
import { buildPrograms } from '../../../support/build-programs.ts';
import { putProgram } from '../../../support/fake-executable.ts';
import { until } from '../../../support/wait.ts';

const members: Member[] = ['node1', 'node2'].map((machine, index) => ({
  machine,
  uuid: `11111111-2222-8333-8444-55555555555${index}`,
  domain: `halab_${machine}`,
}));
const [uuid1 = '', uuid2 = ''] = members.map(({ uuid }) => uuid);

describe('a lab', () => {
  let home = '';
  beforeEach(() => {
    home = mkdtempSync(join(tmpdir(), 'halab-power-'));
    vi.stubEnv('HALAB_HOME', home);
  });
  afterEach(() => {
    vi.unstubAllEnvs();
    rmSync(home, { recursive: true });
  });

  it('has lines for its nodes alone, with UUIDs that no other lab has', () => {
    const lines = powerLines(createStubLab('one'));
    expect(Object.keys(lines)).toEqual(['node1', 'node2']);
    expect(powerLines(createStubLab('one'))).toEqual(lines);
    const others = [lines, powerLines(createStubLab('two'))].flatMap(Object.values);
    expect(new Set(others.map(({ uuid }) => uuid)).size).toBe(4);
    for (const { uuid } of others) expect(uuid).toMatch(/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/);
  });

  it('whose box has no second serial port says how to get one', () => {
    const lab = createStubLab('one', { box: 'halab/debian13-old' });
    const box = join(vagrantHome(), ...bootFiles(lab.record.box));
    mkdirSync(box, { recursive: true });
    writeFileSync(join(box, 'Vagrantfile'), "v.cmd_line = 'quiet 8250.nr_uarts=1'");
    expect(whyNoPowerSwitch(lab)).toContain('halab destroy, then halab up');
    expect(powerSwitch.isAtWork(lab)).toBe(true);
  });

  it('tells what was switched, also when the disk was full meanwhile', () => {
    const lab = writeLab(newRecord('one'));
    const done = { at: '2026-12-17T17:00:00.000Z', by: 'node1', machine: 'node2', did: 'reboot' };
    expect(switchingsOf(lab)).toEqual([]);
    const log = join(getLabFiles.logs(lab), 'power-switch.jsonl');
    writeFileSync(log, `${JSON.stringify(done)}\n{"at":"2026`);
    expect(switchingsOf(lab)).toEqual([done]);
  });
});

describe('what fence_virtd 4.12.1 says', () => {
  const told = (...lines: string[]): unknown[] => {
    const read = switchingsIn(members);
    return lines.map(read).filter((done) => done !== null);
  };

  it('tells who turned whom off, on, and off and on', () => {
    expect(
      told(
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
      { by: 'node1', machine: 'node2', did: 'off' },
      { by: 'node1', machine: 'node2', did: 'on' },
      { by: 'node2', machine: 'node1', did: 'reboot' },
    ]);
  });

  it('tells of nothing where nothing was done', () => {
    expect(
      told(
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

  it('tells when it has lost libvirt', () => {
    expect(isDeaf('Connection closed due to end of file')).toBe(true);
    expect(isDeaf('[virt:OFF] Success for halab_node2')).toBe(false);
  });
});

const has = (program: string): boolean =>
  spawnSync('sh', ['-c', `PATH=$PATH:/usr/sbin; command -v ${program}`]).status === 0;

/** What a fence agent writes to its serial port (serial_req_t in xvm.h): what to do, to whom. */
function request(number: number, target: string): Buffer {
  const bytes = Buffer.alloc(74);
  bytes.writeUInt32LE(0x61626261, 0);
  bytes.writeUInt8(number, 4);
  bytes.write(target, 6);
  bytes.writeUInt32LE(Math.floor(Math.random() * 1e6), 70);
  return bytes;
}
const off = 1;
/** The last byte of an answer: done, or not permitted. */
const answers = { done: 0, forbidden: 3 };

/** The real fence_virtd, on machines of libvirt's test driver, whose serial ports are sockets that this test listens on. */
describe.skipIf(!['fence_virtd', 'setpriv', 'stdbuf'].every(has))(
  'the program of the power switch (needs fence_virtd)',
  () => {
    let built = '';
    beforeAll(async () => {
      const program = 'fence-device-daemon';
      built = await buildPrograms({ [program]: `src/lab/providers/rootless/${program}` });
    });
    afterAll(() => rmSync(built, { recursive: true }));

    let folder = '';
    let program: ChildProcess;
    let line: Socket | null;
    let node1: Server;
    const file = (name: string): string => join(folder, name);

    beforeEach(async () => {
      folder = mkdtempSync(join(tmpdir(), 'halab-power-'));
      line = null;
      node1 = createServer((socket) => {
        line = socket;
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
        fenceVirtdConfig(`test:///${file('all.xml')}`, file('key'), members),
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
      await until(() => expect(line !== null && readMark(file('mark')) !== null).toBe(true));
    });
    afterEach(async () => {
      program.kill('SIGKILL');
      await until(() => expect(fencers()).toEqual([]));
      line?.destroy();
      node1.close();
      rmSync(folder, { recursive: true });
    });

    const fencers = (): number[] =>
      ownProcesses().filter((pid) => {
        const words = commandLine(pid);
        return words[0]?.endsWith('fence_virtd') === true && words.includes(file('conf'));
      });
    const ask = (number: number, target: string): Promise<number | undefined> =>
      new Promise((resolve) => {
        line?.once('data', (answer) => resolve(answer.at(-1)));
        line?.write(request(number, target));
      });

    it('has a node turn the other off, and nobody else, and notes it', async () => {
      expect(await ask(off, 'halab_storage')).toBe(answers.forbidden);
      expect(await ask(off, 'halab_node2')).toBe(answers.done);
      const log = await until(() => {
        const text = textOf(file('log')) ?? '';
        expect(text).toMatch(/\n$/);
        return text;
      });
      const noted = log
        .trim()
        .split('\n')
        .map((text) => JSON.parse(text));
      expect(noted).toEqual([
        { at: expect.any(String), by: 'node1', machine: 'node2', did: 'off' },
      ]);
    });

    it('sets the clocks of all machines when this computer has slept', async () => {
      putProgram(folder, 'virsh', `printf '%s\\n' "$@" >> ${file('asked')}`);
      const hour = 3_600_000;
      // It has slept as soon as it has said that it is at work, however long its start takes.
      const woken = `import { existsSync } from 'node:fs'; const now = Date.now;
        Date.now = () => now() + (existsSync(${JSON.stringify(file('mark-2'))}) ? ${hour} : 0);`;
      const sleeper = spawn(
        process.execPath,
        [
          ...['--import', `data:text/javascript,${encodeURIComponent(woken)}`],
          join(built, 'fence-device-daemon.js'),
          ...[file('mark-2'), file('log-2'), '[]', '["halab_storage"]', 'sleep', '60'],
        ],
        { stdio: 'ignore', env: { ...process.env, PATH: `${folder}:${process.env.PATH}` } },
      );
      try {
        const [, time] = await until(() => {
          const asked = /^halab_storage\n.*--set=@(\d+)/m.exec(textOf(file('asked')) ?? '');
          expect(asked).not.toBeNull();
          return asked ?? [];
        });
        expect(Math.abs(Number(time) * 1000 - Date.now() - hour)).toBeLessThan(hour / 2);
      } finally {
        sleeper.kill('SIGKILL');
      }
    });

    it('starts fence_virtd again when it was killed', async () => {
      const [first = 0] = fencers();
      line = null;
      process.kill(first, 'SIGKILL');
      await until(() => expect(line).not.toBeNull());
      expect(fencers()).not.toContain(first);
      expect(await ask(off, 'halab_node2')).toBe(answers.done);
    });
  },
);
