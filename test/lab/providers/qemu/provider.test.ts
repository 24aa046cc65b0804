import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { getLabDir, getLabFiles, type Lab, newRecord, writeLab } from '../../../../src/lab/lab.ts';
import {
  cableFolder,
  isSwitchAtWork,
  startSwitch,
  switchProcess,
} from '../../../../src/lab/providers/lan/switch-process.ts';
import type { Hands, MachineProvider } from '../../../../src/lab/providers/provider.ts';
import { machinesIn } from '../../../../src/lab/providers/qemu/machines.ts';
import {
  askMonitor,
  monitorSocket,
  monitorWord,
} from '../../../../src/lab/providers/qemu/monitor.ts';
import { qemuProvider } from '../../../../src/lab/providers/qemu/provider.ts';
import { destroy } from '../../../../src/lab/tear-down.ts';
import { runLocally } from '../../../../src/util/local-runner.ts';
import { userVagrantHome } from '../../../../src/util/paths.ts';
import { markOf } from '../../../../src/util/process.ts';
import { buildPrograms } from '../../../support/build-programs.ts';
import { runAsOn } from '../../../support/other-platform.ts';
import { until } from '../../../support/wait.ts';

// The provider over real QEMUs and the real switch. The machines have no system: their firmware halts the processor.

const hasQemu = ['qemu-system-x86_64', 'qemu-img'].every(
  (program) => spawnSync(program, ['--version']).status === 0,
);

let built = '';
let folder = '';
let lab: Lab;
let provider: MachineProvider;
/** What Vagrant was told, and whether it was left to wait for ssh. */
let asked: { args: string; waited: boolean }[];
/** What the next vagrants say in place of starting anything. */
let refusals: string[];

const stateFolder = (machine: string): string =>
  join(getLabFiles.vagrantState(lab), 'machines', machine, 'qemu');
const disksOf = (machine: string): string[] =>
  ['linked-box.img', 'linked-box-1.img'].map((disk) =>
    join(stateFolder(machine), `vq_${machine}`, disk),
  );
const pidFile = (machine: string): string =>
  join(userVagrantHome(), 'tmp', 'vagrant-qemu', `vq_${machine}`, 'qemu.pid');
const pidOf = (machine: string): number => Number(readFileSync(pidFile(machine), 'utf8'));

/** Makes a machine as the plugin's import does (driver.rb of 0.4.1). */
function make(machine: string): void {
  for (const disk of disksOf(machine)) {
    mkdirSync(dirname(disk), { recursive: true });
    execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', disk, '1M']);
  }
  writeFileSync(join(stateFolder(machine), 'id'), `vq_${machine}`);
}

/** Starts a machine as the plugin does: not while its pid file names any process. */
function startQemu(machine: string): void {
  if (existsSync(pidFile(machine)) && markOf(pidOf(machine)) !== null) return;
  mkdirSync(dirname(pidFile(machine)), { recursive: true });
  execFileSync('qemu-system-x86_64', [
    ...['-machine', 'pc,accel=tcg', '-m', '8M', '-nodefaults', '-display', 'none'],
    ...['-bios', join(folder, 'halt.bin'), '-pidfile', pidFile(machine), '-daemonize'],
    ...disksOf(machine).flatMap((disk, at) => [
      '-drive',
      `if=virtio,id=disk${at},format=qcow2,file=${disk}`,
    ]),
    ...['-qmp', monitorWord(lab, machine), '-device', 'virtio-net-pci,netdev=c0,romfile='],
    '-netdev',
    `stream,id=c0,server=on,addr.type=unix,addr.path=${join(cableFolder(lab), machine)}`,
  ]);
}

const vagrant: Hands['vagrant'] = async (_lab, _way, args, { onLine, signal }) => {
  const machine = args.at(-1) ?? '';
  const refusal = refusals.shift();
  if (refusal === undefined && args[0] === 'up') {
    startQemu(machine);
    const data = ['output', 'Waiting for machine to boot. This may take a few minutes...'];
    onLine?.({ target: machine, type: 'ui', data });
  }
  asked.push({ args: args.join(' '), waited: signal?.aborted !== true });
  const lines =
    refusal === undefined ? [] : [{ target: '', type: 'error-exit', data: ['Error', refusal] }];
  return { exitCode: 1, lines, errorClass: null };
};

/** What a machine's monitor says to a person. */
async function monitor(machine: string, line: string): Promise<string> {
  const command = { execute: 'human-monitor-command', arguments: { 'command-line': line } };
  return String((await askMonitor(monitorSocket(lab, machine), command, () => true))?.answer);
}

/** A byte of the machine's clock chip, which is saved with its memory. */
const chip = {
  async write(machine: string, byte: number): Promise<void> {
    await monitor(machine, 'o /b 0x70 0x7e');
    await monitor(machine, `o /b 0x71 ${byte}`);
  },
  async read(machine: string): Promise<number> {
    await monitor(machine, 'o /b 0x70 0x7e');
    return Number((await monitor(machine, 'i /b 0x71')).split('=')[1]);
  },
};

/** The first byte of each disk of a machine that is off. */
const disks = {
  write(machine: string, byte: number): void {
    for (const disk of disksOf(machine))
      execFileSync('qemu-io', ['-c', `write -P ${byte} 0 512`, disk]);
  },
  read: (machine: string): number[] =>
    disksOf(machine).map((disk) => {
      const dump = execFileSync('qemu-io', ['-c', 'read -v 0 1', disk], { encoding: 'utf8' });
      return Number.parseInt(/: +(\w\w)/.exec(dump)?.[1] ?? '', 16);
    }),
};

/** Whether the machine's card tells its guest of a link. Its registers get a place first, as firmware would give them. */
async function hasLink(machine: string): Promise<boolean> {
  const slot = Number(
    /device +(\d+), function 0:\s+Ethernet/.exec(await monitor(machine, 'info pci'))?.[1],
  );
  for (const [register, value] of [
    [0x10, 0xc000],
    [0x04, 1],
  ] as const) {
    await monitor(machine, `o /w 0xcf8 ${0x8000_0000 + (slot << 11) + register}`);
    await monitor(machine, `o /w 0xcfc ${value}`);
  }
  // Virtio 1.2, Legacy Interfaces: 20 bytes of all devices, 6 of the address, then the status.
  return Number((await monitor(machine, `i /b ${0xc000 + 26}`)).split('=')[1]) % 2 === 1;
}

const snapshotsIn = (machine: string): string[] =>
  disksOf(machine).flatMap(
    (disk) =>
      execFileSync('qemu-img', ['snapshot', '-U', '-l', disk], { encoding: 'utf8' }).match(
        /(?<=^\d+ +)\S+/gm,
      ) ?? [],
  );

async function bothOn(): Promise<void> {
  await Promise.all(['node1', 'node2'].map(provider.start));
  asked = [];
}

describe.skipIf(!hasQemu).each(['linux', 'darwin'] as const)('QEMU by itself, on %s', (system) => {
  beforeAll(async () => {
    built = await buildPrograms({ 'switch-daemon': 'src/lab/providers/lan/switch-daemon' });
  });
  afterAll(() => rmSync(built, { recursive: true }));

  beforeEach(() => {
    runAsOn(system);
    folder = mkdtempSync(join(tmpdir(), 'halab-qemu-'));
    vi.stubEnv('HALAB_HOME', join(folder, 'Application Support', 'halab'));
    vi.stubEnv('VAGRANT_HOME', join(folder, 'vagrant'));
    writeFileSync(join(folder, 'halt.bin'), Buffer.alloc(65_536, 0xf4));
    lab = writeLab(newRecord('one', { provider: 'qemu', arch: 'amd64', machineCount: 2 }));
    asked = [];
    refusals = [];
    const lan = {
      ...switchProcess,
      start: () => startSwitch(lab, join(built, 'switch-daemon.js')),
    };
    provider = qemuProvider(lab, { run: runLocally, vagrant }, { machines: machinesIn(lab), lan });
    for (const { name } of lab.machines) make(name);
  });
  afterEach(async () => {
    await provider.dispose();
    vi.restoreAllMocks();
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });

  it('turns a machine on, stops it, lets it run on and cuts its power', async () => {
    expect(await provider.states()).toEqual({ node1: 'off', node2: 'off' });
    await provider.start('node1');
    expect(await provider.states()).toEqual({ node1: 'running', node2: 'off' });
    await provider.pause('node1');
    await provider.pause('node2');
    expect(await provider.states()).toEqual({ node1: 'paused', node2: 'off' });
    await provider.start('node1');
    expect(await provider.states()).toEqual({ node1: 'running', node2: 'off' });
    expect(asked).toHaveLength(1);
    const pid = pidOf('node1');
    await provider.powerOff('node1');
    expect(markOf(pid)).toBeNull();
    expect(await provider.states()).toEqual({ node1: 'off', node2: 'off' });
  });

  it('brings memory and cables back to a checkpoint, also of a machine that is off by now', async () => {
    await bothOn();
    await Promise.all([chip.write('node1', 1), chip.write('node2', 2)]);
    await provider.saveCheckpoint('start');
    expect(await provider.states()).toEqual({ node1: 'running', node2: 'running' });
    expect(await provider.checkpoints()).toEqual(['start']);
    expect(await provider.checkpointBytes()).toBeGreaterThan(0);
    await chip.write('node1', 9);
    await provider.plug('node1', false);
    await provider.pause('node1');
    await provider.powerOff('node2');
    const pid = pidOf('node1');
    await provider.restoreCheckpoint('start');
    expect(await provider.states()).toEqual({ node1: 'running', node2: 'running' });
    expect([await chip.read('node1'), await chip.read('node2')]).toEqual([1, 2]);
    expect([await hasLink('node1'), await hasLink('node2')]).toEqual([true, true]);
    expect(pidOf('node1')).toBe(pid);
  });

  it('ends machines whose sockets are gone, and no others', async () => {
    await bothOn();
    rmSync(monitorSocket(lab, 'node2'));
    expect(await provider.states()).toEqual({ node1: 'running', node2: 'running' });
    expect(await provider.endStrays()).toEqual(['node2']);
    expect(await provider.states()).toEqual({ node1: 'running', node2: 'off' });
  });

  it('leaves no process, socket or disk behind, whatever Vagrant has done', async () => {
    await bothOn();
    const pids = [pidOf('node1'), pidOf('node2')];
    expect(provider.isPrepared()).toBe(true);
    await provider.pause('node1');
    await provider.dispose();
    expect(pids.map((pid) => markOf(pid))).toEqual([null, null]);
    expect(isSwitchAtWork(lab)).toBe(false);
    const places = [lab.runFolder, dirname(pidFile('node1')), ...disksOf('node1')];
    expect(places.filter(existsSync)).toEqual([]);
    expect(await provider.states()).toEqual({ node1: 'absent', node2: 'absent' });
  });

  // What does not depend on how processes are found.
  if (system === 'darwin') return;

  it('does not have Vagrant wait for a machine to answer', async () => {
    await provider.start('node1');
    expect(asked).toMatchObject([{ args: expect.stringMatching(/^up .*node1$/), waited: false }]);
  });

  it('asks a Vagrant again that found its record locked, and tells why another one failed', async () => {
    refusals = ["Vagrant can't use the requested machine because it is locked!"];
    await provider.start('node1');
    refusals = ['No such box'];
    await expect(provider.start('node2')).rejects.toMatchObject({
      message: 'node2 could not be started.',
      reason: expect.stringContaining('No such box'),
    });
    await provider.start('node2');
    expect(await provider.states()).toEqual({ node1: 'running', node2: 'running' });
  });

  it('takes a machine for absent whose disks are gone, as the plugin does', async () => {
    rmSync(join(stateFolder('node2'), 'vq_node2'), { recursive: true });
    expect(await provider.states()).toEqual({ node1: 'off', node2: 'absent' });
    expect(await provider.checkpoints()).toEqual([]);
  });

  it('starts a machine whose QEMU was killed, and spares who has its id by now', async () => {
    await provider.start('node1');
    const pid = pidOf('node1');
    process.kill(pid, 'SIGKILL');
    await until(() => expect(markOf(pid)).toBeNull());
    const other = spawn('sleep', ['600'], { stdio: 'ignore' });
    try {
      await once(other, 'spawn');
      writeFileSync(pidFile('node1'), String(other.pid));
      expect((await provider.states()).node1).toBe('off');
      await provider.start('node1');
      expect((await provider.states()).node1).toBe('running');
      expect(markOf(other.pid ?? 0)).not.toBeNull();
    } finally {
      other.kill();
    }
  });

  it('pulls a cable and puts it in, but not that of a machine that is off', async () => {
    await provider.start('node1');
    await until(async () => expect(await monitor('node1', 'info network')).toMatch(/unix:/));
    await provider.plug('node1', false);
    expect(await hasLink('node1')).toBe(false);
    await provider.plug('node1', true);
    expect(await hasLink('node1')).toBe(true);
    await expect(provider.plug('node2', false)).rejects.toMatchObject({ reason: 'node2 is off.' });
  });

  it('keeps both disks of a machine that is off, and it is off again afterwards', async () => {
    await provider.start('node1');
    disks.write('node2', 1);
    await provider.saveCheckpoint('half');
    disks.write('node2', 2);
    await provider.start('node2');
    await provider.restoreCheckpoint('half');
    expect(await provider.states()).toEqual({ node1: 'running', node2: 'off' });
    expect(disks.read('node2')).toEqual([1, 1]);
  });

  it("deletes a checkpoint, on or off, whole or half, and leaves a learner's own", async () => {
    await bothOn();
    await provider.saveCheckpoint('whole');
    await monitor('node1', 'savevm mine');
    await provider.powerOff('node2');
    execFileSync('qemu-img', ['snapshot', '-c', 'halab-half', disksOf('node2')[1] ?? '']);
    expect(await provider.checkpoints()).toEqual(['whole']);
    for (const name of ['whole', 'half', 'nowhere']) await provider.deleteCheckpoint(name);
    expect([snapshotsIn('node1'), snapshotsIn('node2')]).toEqual([['mine', 'mine'], []]);
    expect(await provider.checkpointBytes()).toBe(0);
  });

  it('lets the machines run on when one cannot be saved', async () => {
    await provider.start('node1');
    writeFileSync(disksOf('node2')[1] ?? '', 'no disk');
    await expect(provider.saveCheckpoint('start')).rejects.toThrow('node2 could not be saved.');
    expect(await provider.states()).toEqual({ node1: 'running', node2: 'off' });
  });

  it('is destroyed with its machines when nothing of its records can be read', async () => {
    await bothOn();
    const pids = [pidOf('node1'), pidOf('node2')];
    writeFileSync(getLabFiles.record(lab), '{');
    await destroy('one', { run: runLocally, emit: () => {} });
    expect(pids.map((pid) => markOf(pid))).toEqual([null, null]);
    expect([getLabDir('one'), lab.runFolder].filter(existsSync)).toEqual([]);
  });
});
