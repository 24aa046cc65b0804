import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createLabState, readLab, writeLab } from '../../../src/lab/state/lab.ts';
import { faultNames, getFaultKind, parameterNames } from '../../../src/trial/faults/kinds/index.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../isolated-halab.ts';

let halab: IsolatedHalab;
beforeEach(() => {
  halab = createIsolatedHalab();
  writeLab(createLabState('default', { machineCount: 2, complete: true }));
});
afterEach(() => halab.remove());

const timed = faultNames.filter((name) => getFaultKind(name).durationSeconds !== null);
const untimed = faultNames.filter((name) => getFaultKind(name).durationSeconds === null);

it('has an option for every fault parameter', async () => {
  const { output } = await halab.run('fault', '--help');
  for (const name of parameterNames) expect(output).toContain(`--${name} <`);
});

describe('halab fault --for', () => {
  it.each(untimed)('is rejected for %s, which does not end automatically', async (kind) => {
    const { code, output } = await halab.run('fault', kind, 'node1', '--for', '60');
    expect(code).toBe(2);
    expect(output).toContain(
      `The fault "${kind}" does not end automatically, so it does not accept the option --for.`,
    );
    expect(output).toContain(timed.join(', '));
    expect(readLab('default').state.activeFaults).toEqual([]);
  });

  it.each(timed)('is accepted for %s', async (kind) => {
    const { code, output } = await halab.run('fault', kind, 'node1', '--for', '60');
    // The VMs in this test do not respond.
    expect(output).toContain('on node1: the machine is unreachable');
    expect(code).toBe(2);
  });

  it.each([
    ['fault --for 60', 'The option --for can only be used when injecting a fault.'],
    ['fault --undo --for 60', 'The option --for can only be used when injecting a fault.'],
    [
      'fault --undo block node1 --for 60',
      'The option --for can only be used when injecting a fault.',
    ],
    ['fault --unit apache2', '--unit can only be used when injecting the fault "stop-service"'],
    [
      'fault block node1 --unit apache2',
      '--unit can only be used when injecting the fault "stop-service"',
    ],
    [
      'fault --undo stop-service --unit apache2',
      '--unit can only be used when injecting the fault "stop-service"',
    ],
    ['fault block --for 0', 'The value must be a positive integer.'],
    ['fault block --for 86401', 'The duration must be at most 86400 seconds (one day).'],
  ])(
    'rejects halab %s, where the option has no effect or is out of range',
    async (args, message) => {
      const { code, output } = await halab.run(...args.split(' '));
      expect(code).toBe(2);
      expect(output).toContain(message);
    },
  );
});

describe('halab fault without a kind', () => {
  it('says that no faults are active', async () => {
    expect((await halab.run('fault')).output).toContain('No faults are active.');
  });

  it('lists the active faults', async () => {
    const fault = {
      kind: 'block',
      machine: 'node2',
      units: [],
      parameters: {},
      since: new Date().toISOString(),
      drill: null,
      until: null,
      timer: null,
      timerStarted: null,
    };
    writeLab({ ...readLab('default').state, activeFaults: [fault] });
    expect((await halab.run('fault')).output).toContain('Active faults: block on node2.');
  });
});
