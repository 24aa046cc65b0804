import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { defaultTarget } from '../../../src/course/faults/begin.ts';
import { beginScript, endScript } from '../../../src/course/faults/inside.ts';
import type { FaultAtWork } from '../../../src/course/faults/kind.ts';
import { faultKind, faultNames } from '../../../src/course/faults/kinds/index.ts';
import { managesUnit } from '../../../src/course/faults/managed.ts';
import type { ShellResult } from '../../../src/lab/machine.ts';
import { recordedState } from '../../fixtures/load.ts';

/** What a kind asks of the hypervisor and of the machine, in order. */
async function askedBy(
  name: string,
  way: 'begin' | 'undo',
  parameters: Record<string, string> = {},
  lasts: number | null = null,
): Promise<string[]> {
  const asked: string[] = [];
  const ask = async (question: string): Promise<void> => void asked.push(question);
  const done: ShellResult = { reached: true, exitCode: 0, stdout: '', stderr: '', milliseconds: 1 };
  const fault: FaultAtWork = {
    machine: 'node1',
    parameters,
    lasts,
    units: ['corosync.service'],
    device: 'eth1',
    power: {
      prepare: () => ask('prepare'),
      start: () => ask('start'),
      powerOff: () => ask('power off'),
      pause: () => ask('pause'),
      plug: (_, isIn) => ask(isIn ? 'plug in' : 'plug out'),
    },
    shell: {
      async runAsRoot(_, script) {
        await ask(script);
        return done;
      },
    },
    observe: async () => recordedState('cups-clone'),
    back: (units, undo) => ask(`back ${[...units, undo ?? ''].join(' ').trim()}`.trim()),
  };
  await faultKind(name)[way](fault);
  return asked;
}

const told = { unit: "it's.service", agent: '/agent' };
const inside = faultNames.filter((name) => !['power-off', 'hang', 'unplug'].includes(name));

describe('scripts of faults', () => {
  it.each(inside)('%s is valid bash', async (name) => {
    for (const way of ['begin', 'undo'] as const)
      for (const question of await askedBy(name, way, told, faultKind(name).lasts))
        if (!question.startsWith('back')) execFileSync('bash', ['-n'], { input: question });
    expect(await askedBy(name, 'begin', told)).toHaveLength(1);
  });

  it('arm the timer before they break anything, and only when it is to end by itself', async () => {
    const [script = ''] = await askedBy('block', 'begin', {}, 120);
    expect(script.indexOf('--on-active=120')).toBeGreaterThan(0);
    expect(script.indexOf('--on-active=120')).toBeLessThan(script.indexOf('nft -f'));
    expect((await askedBy('stop-service', 'begin', told))[0]).not.toContain('systemd-run');
  });

  it('take what they are told as words, whatever is in it', () => {
    const scripts = { begin: 'echo "$unit"', end: 'echo "$device"' };
    const fault = { device: 'eth1', parameters: told };
    const run = (input: string) => execFileSync('bash', ['-s'], { input, encoding: 'utf8' });
    expect(run(beginScript('test', scripts, fault, null))).toBe("it's.service\n");
    const end = endScript('test', scripts, fault).replace('systemctl', 'true');
    expect(run(end)).toBe('eth1\n');
  });
});

describe('the ways back', () => {
  it.each([
    ['power-off', ['prepare', 'start', 'back corosync.service']],
    ['hang', ['prepare', 'start', 'back']],
    ['unplug', ['prepare', 'plug in', 'back']],
    ['crash', ['back corosync.service']],
    ['kill-execd', ['back corosync.service']],
    ['script', ['prepare', 'start', 'back corosync.service allow node2']],
    ['stop-resource', []],
  ])('%s: %j', async (name, asked) => {
    expect(await askedBy(name, 'undo', { undo: 'allow node2' })).toEqual(asked);
  });

  it('of a stopped service start it, unless the cluster manages it', async () => {
    expect((await askedBy('stop-service', 'undo', { unit: 'a.service' })).at(-1)).toBe(
      'back a.service',
    );
    expect((await askedBy('stop-service', 'undo', { unit: 'cups.service' })).at(-1)).toBe('back');
  });
});

describe('the list of kinds', () => {
  it('has no name twice, and for learners nothing that a lesson must say', () => {
    expect(new Set(faultNames).size).toBe(faultNames.length);
    expect(faultNames).toHaveLength(19);
    expect(faultNames).not.toContain('script');
    expect(faultNames).not.toContain('stop-resource');
  });

  it('ends by itself what cuts the network, hangs or fills: the way back needs no halab', () => {
    for (const name of ['hang', 'unplug', 'block', 'block-in', 'block-out', 'fill-disk'])
      expect(faultKind(name).lasts, name).toBeGreaterThan(0);
  });

  it('says so when it lacks what a record names', () => {
    expect(() => faultKind('past')).toThrow('This halab knows no fault "past".');
  });
});

describe('the machine that a fault hits', () => {
  const nodes = ['node1', 'node2'];
  it.each([
    ['vip-on-node2', 'node2'],
    ['vip-started', 'node1'],
    ['bare', 'node1'],
  ])('%s: %s', (state, machine) => {
    expect(defaultTarget(recordedState(state), nodes)).toBe(machine);
  });
});

describe('a service that the cluster manages', () => {
  it('is known by its unit', () => {
    const state = recordedState('cups-clone');
    expect(managesUnit(state, 'cups.service')).toBe(true);
    expect(managesUnit(state, 'apache2.service')).toBe(false);
    expect(managesUnit(state, 'cups.socket')).toBe(false);
  });
});
