import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { findAccelerator } from '../../../src/app/lab/preflight.ts';
import { configureLab } from '../../../src/app/lifecycle/up.ts';
import { memoryOption } from '../../../src/cli/commands/define/options.ts';
import { getBoxByHash } from '../../../src/lab/box/box.ts';
import { findQemuPids } from '../../../src/lab/engine/processes.ts';
import { labExists, labFiles, readLab, updateLab } from '../../../src/lab/state/lab.ts';
import { largeTopology } from '../../lab/large-topology.ts';

vi.mock('../../../src/lab/engine/processes.ts', { spy: true });

let home = '';
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'halab-up-'));
  vi.stubEnv('HALAB_HOME', home);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true, force: true });
});

describe('the accelerator that the user asks for', () => {
  test('is kept until the user asks for "auto"', async () => {
    configureLab('one', { accelerator: 'tcg' });
    const lab = configureLab('one', {});
    expect(lab.state.requestedAccelerator).toBe('tcg');
    expect(await findAccelerator(lab, { emit: () => {} })).toBe('tcg');
    expect(configureLab('one', { accelerator: 'auto' }).state.requestedAccelerator).toBeUndefined();
  });

  test('can change for existing VMs, but only while they are off', () => {
    updateLab(configureLab('one', {}), {
      accelerator: 'tcg',
      complete: true,
    });
    vi.mocked(findQemuPids).mockReturnValue([1234]);
    expect(configureLab('one', { accelerator: 'tcg' }).state.accelerator).toBe('tcg');
    expect(() => configureLab('one', { accelerator: 'kvm' })).toThrow(
      expect.objectContaining({ next: expect.stringContaining('halab --lab one down') }),
    );
    vi.mocked(findQemuPids).mockReset();
    expect(configureLab('one', { accelerator: 'kvm' }).state.requestedAccelerator).toBe('kvm');
  });
});

describe('an imported box', () => {
  const box = getBoxByHash('ab'.repeat(32), 'arm64');

  test('sets the architecture and the box of the lab', () => {
    expect(configureLab('default', {}, box).state).toMatchObject({ arch: 'arm64', box: box.name });
    expect(configureLab('default', {}).state.box).toBe(box.name);
  });

  test('is rejected for a lab whose creation has begun', () => {
    mkdirSync(labFiles.machines(configureLab('other', {})));
    expect(() => configureLab('other', {}, box)).toThrow('already has VMs');
  });

  test('is rejected for a lab that has VMs', () => {
    updateLab(configureLab('other', {}), { complete: true });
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
    configureLab('one', { machines: 2 });
    configureLab('one', { course: 'heartbeat' });
    expect(readNames()).toEqual(['node1', 'node2']);
    configureLab('one', { course });
    expect(readNames()).toEqual(['node1', 'node2', 'user', 'db']);
  });

  test('rejects a number of VMs that the course does not allow', () => {
    expect(() => configureLab('one', { course, machines: 2 })).toThrow('needs 3 or 4 VMs, not 2');
    expect(labExists('one')).toBe(false);
  });

  test('is recovered with the course when lab.json is corrupt', () => {
    const lab = configureLab('one', { course });
    writeFileSync(labFiles.state(lab), '{');
    expect(readLab('one').state).toMatchObject({ course, topology: largeTopology });
  });
});
