import { mkdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { getLabFiles, newRecord, writeLab } from '../../src/lab/lab.ts';
import { libvirt } from '../../src/lab/providers/vagrant/kind.ts';
import { runVagrant } from '../../src/lab/vagrant.ts';

// As Vagrant 2.3 said it with the system's libvirt: each of three machines has one checkpoint.
const listed = readFileSync(
  new URL('../fixtures/vagrant/snapshot-list.txt', import.meta.url),
  'utf8',
);
const checkpoint = 'lesson-meet-your-machines';
const locked = {
  exitCode: 1,
  stderr: "Vagrant can't use the requested machine because it is locked! This\nmeans that another",
};

/** The provider over a Vagrant that gives these answers in turn, and after them none but that all is well. */
function answering(...answers: { exitCode?: number; stdout?: string; stderr?: string }[]) {
  const asked: string[] = [];
  const lab = writeLab(newRecord('test', { provider: 'libvirt' }));
  mkdirSync(getLabFiles.vagrantState(lab), { recursive: true });
  const provider = libvirt.of(lab, {
    vagrant: runVagrant,
    async run(command) {
      asked.push(command.slice(1).join(' '));
      const well = { exitCode: 0, stdout: '', stderr: '', timedOut: false, milliseconds: 0 };
      return { command, ...well, ...answers.shift() };
    },
  });
  return { provider, asked };
}

const withoutNode2 = listed.replace(/^.*,node2,ui,detail,.*\n/m, '');

it('lists the checkpoints that all machines have, by one call', async () => {
  const { provider, asked } = answering({ stdout: listed }, { stdout: withoutNode2 });
  expect(await provider.checkpoints()).toEqual([checkpoint]);
  expect(asked).toEqual(['snapshot list --machine-readable']);
  expect(await provider.checkpoints()).toEqual([]);
});

it('deletes a checkpoint where it is, and nowhere else', async () => {
  const { provider, asked } = answering({ stdout: withoutNode2 });
  await provider.deleteCheckpoint(checkpoint);
  expect(asked.slice(1)).toEqual([
    `snapshot delete node1 ${checkpoint}`,
    `snapshot delete storage ${checkpoint}`,
  ]);
});

it('waits for its turn while another vagrant has the machine', async () => {
  const { provider, asked } = answering(locked);
  await provider.powerOff('node2');
  expect(asked).toEqual(['halt --force node2', 'halt --force node2']);
});

it('does not try again what failed for another reason', async () => {
  const { provider, asked } = answering({ exitCode: 1, stderr: 'libvirt does not answer' });
  await expect(provider.powerOff('node2')).rejects.toThrow('node2 could not be powered off.');
  expect(asked).toHaveLength(1);
});

describe('what is left when Vagrant has destroyed the machines', () => {
  const disks = ['halab-test_node1-vdb.qcow2', 'halab-test_node2-vdb.qcow2', 'own-vdb.qcow2'];
  const pool = {
    stdout: disks.map((name) => ` ${name}   /var/lib/libvirt/images/${name}\n`).join(''),
  };
  const pools = { stdout: 'default\n' };
  const deleted = (asked: string[]) =>
    asked.flatMap((words) => /vol-delete.* (\S+)$/.exec(words)?.[1] ?? []);

  it("goes: the lab's second disks, but for one whose machine is there, and so is another lab's", async () => {
    const { provider, asked } = answering(pools, pool, { stdout: 'halab-test_node2\n' });
    await provider.dispose();
    expect(deleted(asked)).toEqual(['halab-test_node1-vdb.qcow2']);
  });

  it('is nothing where Vagrant never came to make a pool', async () => {
    const { provider, asked } = answering({ stdout: '\n' });
    await provider.dispose();
    expect(asked).toHaveLength(1);
  });

  it('is told of when it cannot be removed', async () => {
    const { provider } = answering(pools, pool, {}, { exitCode: 1, stderr: 'error: busy' });
    await expect(provider.dispose()).rejects.toThrow('disks could not be removed');
  });
});
