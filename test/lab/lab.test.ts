import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  assertLabName,
  getLabDir,
  getLabFiles,
  labNames,
  newRecord,
  readLab,
  writeLab,
} from '../../src/lab/lab.ts';
import { freePorts, isFree } from '../../src/lab/ports.ts';
import { rescueRecords } from '../../src/lab/rescue.ts';
import { writeVagrantConfig } from '../../src/lab/vagrant-config.ts';
import { HalabError } from '../../src/util/errors.ts';

let home: string;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'halab-test-'));
  process.env.HALAB_HOME = home;
});
afterEach(() => rmSync(home, { recursive: true, force: true }));

const failure = (work: () => unknown): HalabError => {
  try {
    work();
  } catch (error) {
    if (error instanceof HalabError) return error;
    throw error;
  }
  throw new Error('it did not fail');
};

describe('a lab record', () => {
  it('comes back as it was written', () => {
    const record = newRecord('one', { machineCount: 2, ports: { node1: 2201, node2: 2202 } });
    writeLab(record);
    const lab = readLab('one');
    expect(lab.record).toEqual(record);
    expect(lab.machines.map(({ name }) => name)).toEqual(['node1', 'node2']);
    expect(lab.variables.storage_ip).toBe('');
    expect(labNames()).toEqual(['one']);
  });

  it('of format 1 is read, with all that was broken in it in one list', () => {
    const { standing: _, ...record } = newRecord('past');
    const since = '2026-11-30T08:00:00.000Z';
    const past = {
      ...{ machine: 'node1', since, until: null, units: [], unit: '', agent: '', timer: null },
    };
    mkdirSync(getLabDir('past'), { recursive: true });
    const written = {
      ...{ ...record, format: 1 },
      fault: { drill: 'cut', machine: 'node2', since, units: ['corosync.service'], undo: null },
      standing: [
        { ...past, kind: 'stop-service', unit: 'cups.service' },
        { ...past, kind: 'slow-stop', agent: '/agent', timer: 7, timerStarted: '8', drill: 'slow' },
      ],
    };
    writeFileSync(join(getLabDir('past'), 'lab.json'), JSON.stringify(written));
    const one = {
      machine: 'node1',
      since,
      until: null,
      units: [],
      timer: null,
      timerStarted: null,
    };
    const { record: now } = readLab('past');
    expect(now).toEqual({
      ...record,
      format: 2,
      standing: [
        { ...one, kind: 'stop-service', parameters: { unit: 'cups.service' }, drill: null },
        {
          ...one,
          ...{ kind: 'slow-stop', parameters: { agent: '/agent' }, drill: 'slow' },
          ...{ timer: 7, timerStarted: '8' },
        },
        {
          ...one,
          ...{ kind: 'power-off', machine: 'node2', units: ['corosync.service'], parameters: {} },
          drill: 'cut',
        },
      ],
    });
    const script = { ...written, standing: [], fault: { ...written.fault, undo: 'allow node1' } };
    writeFileSync(join(getLabDir('past'), 'lab.json'), JSON.stringify(script));
    expect(readLab('past').record.standing).toMatchObject([
      { kind: 'script', parameters: { undo: 'allow node1' }, drill: 'cut' },
    ]);
    writeLab(now);
    expect(readLab('past').record).toEqual(now);
  });

  it('leaves room for the longest socket path that libvirt makes', () => {
    const lab = writeLab(newRecord('a-name-as-long-as-they-may-be-x'));
    const longest = `${lab.runFolder}/c/libvirt/qemu/channel/target/domain-9999-halab_storage/org.qemu.guest_agent.0`;
    expect(longest.length).toBeLessThan(108);
  });

  it('tells what to type when there is no such lab', () => {
    expect(failure(() => readLab('none'))).toMatchObject({
      exitCode: 2,
      next: 'Make it: halab up',
    });
  });

  it.each([
    ['{', 'JSON'],
    ['{"format":1,"name":7}', 'name'],
  ])('says what is wrong with %s', (text, reason) => {
    mkdirSync(getLabDir('bad'), { recursive: true });
    writeFileSync(join(getLabDir('bad'), 'lab.json'), text);
    const error = failure(() => readLab('bad'));
    expect(error.exitCode).toBe(3);
    expect(error.reason).toContain(reason);
    expect(error.next).toContain('halab destroy --lab bad');
  });

  it.each(['{', '{"format":1,"name":7}', ''])(
    'is rebuilt from the configuration of the machines when it is "%s"',
    (text) => {
      const record = newRecord('bad', {
        machineCount: 2,
        memory: 1024,
        ports: { node1: 2201, node2: 2202 },
        complete: true,
      });
      const lab = writeLab(record);
      // As bringUp writes it (vagrant/lab.yaml).
      writeFileSync(
        getLabFiles.vagrantConfig(lab),
        'machines: 2\nmemory: 1024\ncpus: 1\nnetwork: 192.168.56\nbox: ""\nprefix: halab\naccelerator: qemu\nrootless:\n  switch: /x\n  pool: /y\n  ports: {node1: 2201, node2: 2202}\n',
      );
      writeFileSync(getLabFiles.record(lab), text);
      const [note = '', ...others] = rescueRecords();
      expect(others).toEqual([]);
      expect(note).toContain('could not be read');
      const { createdAt: _, ...rest } = record;
      expect(readLab('bad').record).toMatchObject(rest);
      expect(readdirSync(lab.folder).some((file) => file.startsWith('lab.json.corrupt-'))).toBe(
        true,
      );
      expect(rescueRecords()).toEqual([]);
    },
  );

  it('is rebuilt for QEMU by itself too, with its processor', () => {
    const choices = {
      provider: 'qemu',
      arch: 'arm64',
      accelerator: 'hvf',
      ports: { node1: 2201, node2: 2202, storage: 2203 },
    } as const;
    const lab = writeLab(newRecord('mac', choices));
    writeVagrantConfig(lab);
    writeFileSync(getLabFiles.record(lab), '{');
    expect(rescueRecords()).toHaveLength(1);
    expect(readLab('mac').record).toMatchObject(choices);
  });

  it('is left alone when a newer halab wrote it, or when there is nothing to rebuild it from', () => {
    const lab = writeLab(newRecord('new'));
    writeFileSync(getLabFiles.record(lab), '{"format":99}');
    writeFileSync(getLabFiles.vagrantConfig(lab), 'machines: 2\n');
    writeFileSync(getLabFiles.record(writeLab(newRecord('bare'))), '{');
    expect(rescueRecords()).toEqual([]);
  });

  it('refuses one of a newer halab', () => {
    mkdirSync(getLabDir('new'), { recursive: true });
    writeFileSync(join(getLabDir('new'), 'lab.json'), '{"format":99}');
    expect(failure(() => readLab('new')).message).toContain('newer halab');
  });

  it.each(['', '../x', 'UPPER', 'a b', '-x'])('refuses the name "%s"', (name) => {
    expect(failure(() => assertLabName(name)).exitCode).toBe(2);
  });
});

describe('ports', () => {
  it('are free and all different', async () => {
    const ports = await freePorts(3);
    expect(new Set(ports).size).toBe(3);
    for (const port of ports) expect(await isFree(port)).toBe(true);
  });
});
