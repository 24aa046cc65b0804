import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { getAddedBoxDir, getCurrentBox } from '../../../src/lab/box/box.ts';
import { readLab, updateLab } from '../../../src/lab/state/lab.ts';
import { unreachable } from '../../support/in-memory-lab.ts';
import { writeSmallBox } from '../box/small-box.ts';
import { createFakeHost, type FakeHost } from './fake-host.ts';

let host: FakeHost;
beforeEach(() => {
  host = createFakeHost();
});
afterEach(() => host.remove());

const listChanges = (): string[] =>
  host.calls.filter((call) => /^(start|power|vagrant)/.test(call));

function dropScripts(isDropped: (machine: string, script: string) => boolean): void {
  const { respond } = host;
  host.respond = (...args) => (isDropped(...args) ? unreachable : respond(...args));
}

it('does nothing if the signal has already aborted', async () => {
  await expect(host.up({ signal: AbortSignal.abort() })).rejects.toMatchObject({ exitCode: 130 });
  expect(host.calls).toEqual([]);
});

it.each([
  [0, 'absent', 'Vagrant reported success, but node1 and node2 are not running.', 'step-failed'],
  [0, 'off', 'Vagrant reported success, but node1 and node2 are not running.', 'step-failed'],
  [0, 'running', 'Vagrant reported success, but node2 is not running.', 'step-done'],
  [1, 'running', 'Not all machines could be started.', 'step-done'],
] as const)(
  'fails if Vagrant exits with %i, node1 is %s and node2 is absent',
  async (exitCode, state, message, type) => {
    const up = host.up({
      async runVagrant(_lab, _args, { onLine }) {
        host.power.node1 = state;
        onLine?.({ target: 'node1', type: 'action', data: ['up', 'end'] });
        return { exitCode, lines: [] };
      },
    });
    const reason = expect.stringContaining('vagrant-up.log');
    await expect(up).rejects.toMatchObject({ message, reason, exitCode: 3 });
    expect(host.events.slice(-2)).toMatchObject([
      { type, step: 'node1' },
      { type: 'step-failed', step: 'node2' },
    ]);
    expect(readLab('test').state.complete).toBe(false);
  },
);

it.each([
  ['off', []],
  ['absent', ['vagrant up node2', 'start node2']],
] as const)(
  'leaves the boot to an interrupted restore, if it can: node2 is %s',
  async (state, changes) => {
    await host.up();
    updateLab(readLab('test'), { pendingCheckpoint: { operation: 'restoring', name: 'mine' } });
    host.power.node2 = state;
    host.calls.length = 0;
    await host.up();
    expect(listChanges()).toEqual(changes);
  },
);

it('makes Vagrant refuse a box for any other provider', async () => {
  const box = getCurrentBox();
  rmSync(getAddedBoxDir(box.name), { recursive: true });
  writeSmallBox(box.file, { inputHash: box.hash });
  let command = '';
  const up = host.up({
    async runVagrant(_lab, args) {
      command = args.join(' ');
      return { exitCode: 1, lines: [] };
    },
  });
  await expect(up).rejects.toThrow('Cannot add the box');
  expect(command).toContain('--provider halab');
});

it('warns when it creates VMs from a box without security updates', async () => {
  const manifestFile = join(getAddedBoxDir(getCurrentBox().name), 'manifest.json');
  writeFileSync(manifestFile, JSON.stringify({ lacksSecurityUpdates: true }));
  await host.up();
  await host.up();
  const codes = host.events.flatMap((event) => (event.type === 'note' ? [event.code] : []));
  expect(codes.filter((code) => code === 'box-without-security-updates')).toHaveLength(1);
});

it('provisions a machine whose marker cannot be read only while the lab is incomplete', async () => {
  Object.assign(host.power, { node1: 'running', node2: 'running' });
  dropScripts((_, script) => script.includes('provisioned'));
  await host.up();
  await host.up();
  expect(listChanges()).toEqual(['vagrant provision node1 node2']);
});

describe('in a complete lab', () => {
  beforeEach(async () => {
    await host.up();
    host.calls.length = 0;
  });

  it('starts and resumes machines without Vagrant', async () => {
    Object.assign(host.power, { node1: 'off', node2: 'paused' });
    await host.up();
    expect(listChanges()).toEqual(['start node1', 'start node2']);
  });

  it('power-cycles only the machine that runs but does not respond', async () => {
    dropScripts((machine) => machine === 'node2' && !host.calls.includes('start node2'));
    await host.up();
    expect(host.events).toContainEqual(expect.objectContaining({ code: 'machine-hangs' }));
    expect(listChanges()).toEqual(['power off node2', 'start node2']);
  });

  it('power-cycles once, then fails and suggests what to do', async () => {
    dropScripts((machine) => machine === 'node2');
    await expect(host.up()).rejects.toMatchObject({
      message: 'node2 does not respond over SSH, even after a power cycle.',
      next: expect.stringMatching(/--lab test report.*--lab test reset.*--lab test destroy/),
    });
    expect(listChanges()).toEqual(['power off node2', 'start node2']);
  });

  it('finishes the other machines before it reports a failed power-off', async () => {
    dropScripts(() => true);
    host.beforeCall = (call) => {
      if (call === 'power off node1') throw new Error('QEMU does not exit');
    };
    await expect(host.up()).rejects.toThrow('QEMU does not exit');
    expect(listChanges()).toEqual(['power off node1', 'power off node2', 'start node2']);
  });
});

it('names no lab in its advice about missing acceleration', async () => {
  await host.up({ accelerator: 'tcg' });
  expect(host.events).toContainEqual(
    expect.objectContaining({ text: expect.stringMatching(/To see why, run: halab doctor$/) }),
  );
});

it('chooses the accelerator again only while all VMs are off, and keeps the VMs', async () => {
  const start = async (accelerator: 'kvm' | 'tcg') => {
    host.events.length = 0;
    await host.up({ accelerator });
    const notes = host.events.flatMap((event) => (event.type === 'note' ? [event.code] : []));
    return [readLab('test').state.accelerator, ...notes.filter((code) => code !== 'machines-up')];
  };
  expect(await start('tcg')).toEqual(['tcg', 'accelerator']);
  host.power.node1 = 'off';
  expect(await start('kvm')).toEqual(['tcg']);
  await host.down();
  expect(await start('kvm')).toEqual(['kvm', 'accelerator-changed']);
  await host.down();
  expect(await start('tcg')).toEqual(['tcg', 'accelerator-changed', 'accelerator']);
  expect(host.created).toEqual(['node1', 'node2']);
});
