import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { configureLab } from '../../../src/app/lifecycle/up.ts';
import { findAccelerator } from '../../../src/app/session/preflight.ts';
import { memoryOption } from '../../../src/cli/commands/define/options.ts';
import { getBoxByHash } from '../../../src/lab/box/box.ts';
import { labExists, labFiles, readLab, updateLab } from '../../../src/lab/state/lab.ts';
import { HalabError } from '../../../src/util/errors.ts';
import { largeTopology } from '../../lab/large-topology.ts';

let home = '';
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'halab-up-'));
  vi.stubEnv('HALAB_HOME', home);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true, force: true });
});

const readProvider = (name: string): string => readLab(name).state.provider;

describe('the cluster network of a lab', () => {
  const configureNetwork = (
    name: string,
    provider: 'rootless' | 'libvirt' | 'virtualbox',
  ): string => configureLab(name, { provider }).state.network;

  test('is unique among the labs whose network is visible to the host', () => {
    expect(configureNetwork('one', 'libvirt')).toBe('192.168.56');
    expect(configureNetwork('two', 'virtualbox')).toBe('192.168.57');
    expect(configureNetwork('three', 'rootless')).toBe('192.168.56');
    expect(configureNetwork('four', 'libvirt')).toBe('192.168.58');
    rmSync(join(home, 'labs', 'two'), { recursive: true });
    expect(configureNetwork('five', 'libvirt')).toBe('192.168.57');
    // An existing lab keeps its network.
    expect(configureNetwork('four', 'libvirt')).toBe('192.168.58');
  });

  test('is chosen again when the provider changes', () => {
    configureNetwork('one', 'libvirt');
    expect(configureNetwork('two', 'rootless')).toBe('192.168.56');
    expect(configureNetwork('two', 'libvirt')).toBe('192.168.57');
  });

  test('fails without creating the lab when no network is free', () => {
    for (let lab = 0; lab < 8; lab++) configureNetwork(`lab${lab}`, 'libvirt');
    expect(() => configureNetwork('more', 'libvirt')).toThrow(
      'Cannot create another lab: existing labs use all 8 available subnets.',
    );
    expect(() => readLab('more')).toThrow('There is no lab');
    expect(configureNetwork('more', 'rootless')).toBe('192.168.56');
  });
});

describe('the accelerator that the user asks for', () => {
  test('is kept until the user asks for "auto"', async () => {
    configureLab('one', { provider: 'rootless', accelerator: 'tcg' });
    const lab = configureLab('one', {});
    expect(lab.state.requestedAccelerator).toBe('tcg');
    expect(await findAccelerator(lab, { emit: () => {} })).toBe('qemu');
    expect(configureLab('one', { accelerator: 'auto' }).state.requestedAccelerator).toBeUndefined();
  });

  test('is accepted for existing VMs only if they use it already', () => {
    updateLab(configureLab('one', { provider: 'rootless' }), {
      accelerator: 'qemu',
      complete: true,
    });
    expect(configureLab('one', { accelerator: 'tcg' }).state.accelerator).toBe('qemu');
    expect(() => configureLab('one', { accelerator: 'kvm' })).toThrow('Cannot change');
  });
});

describe('an imported box', () => {
  const box = getBoxByHash('ab'.repeat(32), 'virtualbox');

  test('sets the provider and the box of the lab', () => {
    const { provider, box: name } = configureLab('default', {}, box).state;
    expect([provider, name]).toEqual(['virtualbox', 'halab/debian13-abababababab']);
    expect(configureLab('default', {}, box).state.box).toBe(name);
    // Changing the provider discards the box.
    expect(configureLab('default', { provider: 'libvirt' }).state.box).toBe('');
  });

  test('is rejected for another provider, and for a lab that has VMs', () => {
    expect(() => configureLab('default', { provider: 'vmware' }, box)).toThrow(
      'but you requested "vmware"',
    );
    expect(labExists('default')).toBe(false);
    updateLab(configureLab('other', { provider: 'virtualbox' }), { complete: true });
    expect(() => configureLab('other', {}, box)).toThrow('already has VMs');
  });
});

describe('the course of a lab', () => {
  const readCourse = (name: string): string => readLab(name).state.course;

  test('defaults to pacemaker and can change until VMs exist', () => {
    configureLab('default', {});
    expect(readCourse('default')).toBe('pacemaker');
    configureLab('default', { course: 'heartbeat' });
    expect(readCourse('default')).toBe('heartbeat');
    configureLab('default', {});
    expect(readCourse('default')).toBe('heartbeat');
  });

  test('cannot change once VMs exist', () => {
    updateLab(configureLab('default', {}), { complete: true });
    expect(() => configureLab('default', { course: 'heartbeat' })).toThrow(
      'a lab can have only one course',
    );
    expect(readCourse('default')).toBe('pacemaker');
  });

  test('must exist, or no lab is created', () => {
    expect(() => configureLab('default', { course: 'nonsense' })).toThrow('no course "nonsense"');
    expect(labExists('default')).toBe(false);
  });
});

describe('the provider of a lab', () => {
  test('can change until VMs exist, as doctor suggests when the default cannot run', () => {
    configureLab('default', { provider: 'rootless' });
    expect(configureLab('default', { provider: 'libvirt' }).state.provider).toBe('libvirt');
    expect(readProvider('default')).toBe('libvirt');
    configureLab('default', {});
    expect(readProvider('default')).toBe('libvirt');
  });

  test.each([
    [
      'with all VMs created',
      (lab: ReturnType<typeof readLab>) => updateLab(lab, { complete: true }),
    ],
    [
      'whose creation has begun',
      (lab: ReturnType<typeof readLab>) => mkdirSync(labFiles.vagrantState(lab)),
    ],
  ])('cannot change for a lab %s', (_, createMachines) => {
    createMachines(configureLab('default', { provider: 'rootless' }));
    expect(configureLab('default', { provider: 'rootless' }).state.provider).toBe('rootless');
    expect(() => configureLab('default', { provider: 'virtualbox' })).toThrow(HalabError);
    expect(readProvider('default')).toBe('rootless');
  });
});

describe('the size of the VMs', () => {
  test('can change until VMs exist, as doctor suggests when memory is low', () => {
    expect(configureLab('default', {}).state.memory).toBe(768);
    const { memory, machineCount } = configureLab('default', { memory: 512, machines: 2 }).state;
    expect([memory, machineCount]).toEqual([512, 2]);
    expect(configureLab('default', {}).state).toMatchObject({ memory: 512, machineCount: 2 });
  });

  test('accepts a number of MiB or "small" for the memory', () => {
    const { parseArg } = memoryOption();
    expect([parseArg?.('small', undefined), parseArg?.('1024', undefined)]).toEqual([512, 1024]);
    expect(() => parseArg?.('tiny', undefined)).toThrow('a number of MiB');
  });

  test('cannot change once VMs exist', () => {
    updateLab(configureLab('default', {}), { complete: true });
    expect(configureLab('default', { memory: 768, machines: 3 }).state.memory).toBe(768);
    expect(() => configureLab('default', { memory: 512 })).toThrow('already has VMs');
    expect(() => configureLab('default', { machines: 2 })).toThrow('already has VMs');
    expect(readLab('default').state).toMatchObject({ memory: 768, machineCount: 3 });
  });
});

describe('the topology of a lab', () => {
  const course = 'large';
  const readNames = () => readLab('one').machines.map(({ name }) => name);
  beforeEach(() => {
    const dir = join(home, 'courses', course);
    mkdirSync(dir, { recursive: true });
    const file = {
      format: 1,
      track: 'pacemaker',
      title: 'Large',
      topology: largeTopology,
      lessons: ['first'],
    };
    writeFileSync(join(dir, 'course.yaml'), JSON.stringify(file));
  });

  test('follows the course while the lab has no VMs', () => {
    configureLab('one', { machines: 2, provider: 'rootless' });
    configureLab('one', { course: 'heartbeat' });
    expect(readNames()).toEqual(['node1', 'node2']);
    configureLab('one', { course });
    expect(readNames()).toEqual(['node1', 'node2', 'user', 'db']);
  });

  test('rejects a number of VMs that the course does not allow', () => {
    expect(() => configureLab('one', { course, machines: 2 })).toThrow('needs 3 or 4 VMs, not 2');
    expect(labExists('one')).toBe(false);
  });

  test.each([
    ['virtualbox', /only one network.*node2 needs 64 \+ 128 MiB/],
    ['qemu', /^The provider gives each VM one data disk/],
  ] as const)('is rejected by %s before anything is written', (provider, reason) => {
    expect(() => configureLab('one', { course, provider })).toThrow(
      expect.objectContaining({ reason: expect.stringMatching(reason) }),
    );
    expect(labExists('one')).toBe(false);
  });

  test('is recovered with the course when lab.json is corrupt', () => {
    const lab = configureLab('one', { course, provider: 'rootless' });
    writeFileSync(labFiles.state(lab), '{');
    expect(readLab('one').state).toMatchObject({ course, topology: largeTopology });
  });
});
