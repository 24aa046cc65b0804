import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { imaginaryLab } from '../../src/lab/lab.ts';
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
  const provider = libvirt.of(imaginaryLab('test'), {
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
