import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { memory } from '../../../src/cli/commands/define/kit.ts';
import { labToBringUp } from '../../../src/cli/commands/up.ts';
import { boxOf } from '../../../src/lab/box.ts';
import { changeLab, getLabFiles, labExists, readLab } from '../../../src/lab/lab.ts';
import { HalabError } from '../../../src/util/errors.ts';

let home = '';
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'halab-up-'));
  vi.stubEnv('HALAB_HOME', home);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true, force: true });
});

const providerOf = (name: string): string => readLab(name).record.provider;

describe("a lab's cluster network", () => {
  const networkOf = (name: string, provider: 'rootless' | 'libvirt' | 'virtualbox'): string =>
    labToBringUp(name, { provider }).record.network;

  test('is another for each lab that this computer knows it of', () => {
    expect(networkOf('one', 'libvirt')).toBe('192.168.56');
    expect(networkOf('two', 'virtualbox')).toBe('192.168.57');
    expect(networkOf('three', 'rootless')).toBe('192.168.56');
    expect(networkOf('four', 'libvirt')).toBe('192.168.58');
    rmSync(join(home, 'labs', 'two'), { recursive: true });
    expect(networkOf('five', 'libvirt')).toBe('192.168.57');
    // A lab keeps its own.
    expect(networkOf('four', 'libvirt')).toBe('192.168.58');
  });

  test('is chosen again with another provider', () => {
    networkOf('one', 'libvirt');
    expect(networkOf('two', 'rootless')).toBe('192.168.56');
    expect(networkOf('two', 'libvirt')).toBe('192.168.57');
  });

  test('is refused when there is none left', () => {
    for (let lab = 0; lab < 8; lab++) networkOf(`lab${lab}`, 'libvirt');
    expect(() => networkOf('more', 'libvirt')).toThrow('There is no network left');
    expect(() => readLab('more')).toThrow('There is no lab');
    expect(networkOf('more', 'rootless')).toBe('192.168.56');
  });
});

describe('a box that was given', () => {
  const box = boxOf('ab'.repeat(32), 'virtualbox');

  test('says where the machines run, and what they are made from', () => {
    const { provider, box: name } = labToBringUp('default', {}, box).record;
    expect([provider, name]).toEqual(['virtualbox', 'halab/debian13-abababababab']);
    expect(labToBringUp('default', {}, box).record.box).toBe(name);
    // The machines are to run elsewhere: then not from that box.
    expect(labToBringUp('default', { provider: 'libvirt' }).record.box).toBe('');
  });

  test('is refused for machines of another kind, and where there are machines', () => {
    expect(() => labToBringUp('default', { provider: 'vmware' }, box)).toThrow('not "vmware"');
    expect(labExists('default')).toBe(false);
    changeLab(labToBringUp('other', { provider: 'virtualbox' }), { complete: true });
    expect(() => labToBringUp('other', {}, box)).toThrow('has machines already');
  });
});

describe("a lab's course", () => {
  const courseOf = (name: string): string => readLab(name).record.course;

  test('is the usual one unless another is asked for, and may change while nothing was made', () => {
    labToBringUp('default', {});
    expect(courseOf('default')).toBe('pacemaker');
    labToBringUp('default', { course: 'heartbeat' });
    expect(courseOf('default')).toBe('heartbeat');
    labToBringUp('default', {});
    expect(courseOf('default')).toBe('heartbeat');
  });

  test('stays once there are machines', () => {
    changeLab(labToBringUp('default', {}), { complete: true });
    expect(() => labToBringUp('default', { course: 'heartbeat' })).toThrow('belongs to one');
    expect(courseOf('default')).toBe('pacemaker');
  });

  test('is the first one for a lab of a halab that knew no other', () => {
    const { record, ...lab } = labToBringUp('default', {});
    const { course: _, ...older } = record;
    writeFileSync(getLabFiles.record(lab), JSON.stringify(older));
    expect(courseOf('default')).toBe('pacemaker');
  });

  test('is refused when there is none of that name, and no lab is made', () => {
    expect(() => labToBringUp('default', { course: 'nonsense' })).toThrow('no course "nonsense"');
    expect(labExists('default')).toBe(false);
  });
});

describe('where the machines run', () => {
  test('may change while nothing was made, as the doctor advises where the first choice cannot run', () => {
    labToBringUp('default', { provider: 'rootless' });
    expect(labToBringUp('default', { provider: 'libvirt' }).record.provider).toBe('libvirt');
    expect(providerOf('default')).toBe('libvirt');
    labToBringUp('default', {});
    expect(providerOf('default')).toBe('libvirt');
  });

  test.each([
    [
      'with all its machines',
      (lab: ReturnType<typeof readLab>) => changeLab(lab, { complete: true }),
    ],
    ['begun', (lab: ReturnType<typeof readLab>) => mkdirSync(getLabFiles.vagrantState(lab))],
  ])('stays for a lab %s, and it says so', (_, make) => {
    make(labToBringUp('default', { provider: 'rootless' }));
    expect(labToBringUp('default', { provider: 'rootless' }).record.provider).toBe('rootless');
    expect(() => labToBringUp('default', { provider: 'virtualbox' })).toThrow(HalabError);
    expect(providerOf('default')).toBe('rootless');
  });
});

describe('how large the machines are', () => {
  test('may change while none was made, as the doctor advises where memory is scarce', () => {
    expect(labToBringUp('default', {}).record.memory).toBe(768);
    const { memory, machineCount } = labToBringUp('default', { memory: 512, machines: 2 }).record;
    expect([memory, machineCount]).toEqual([512, 2]);
    expect(labToBringUp('default', {}).record).toMatchObject({ memory: 512, machineCount: 2 });
  });

  test('is a number of MiB, or "small"', () => {
    const { parseArg } = memory();
    expect([parseArg?.('small', undefined), parseArg?.('1024', undefined)]).toEqual([512, 1024]);
    expect(() => parseArg?.('tiny', undefined)).toThrow('a number of MiB');
  });

  test('stays once there are machines, and it says so', () => {
    changeLab(labToBringUp('default', {}), { complete: true });
    expect(labToBringUp('default', { memory: 768, machines: 3 }).record.memory).toBe(768);
    expect(() => labToBringUp('default', { memory: 512 })).toThrow('has machines already');
    expect(() => labToBringUp('default', { machines: 2 })).toThrow('has machines already');
    expect(readLab('default').record).toMatchObject({ memory: 768, machineCount: 3 });
  });
});
