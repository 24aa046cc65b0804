import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createLabState, writeLab } from '../../../src/lab/state/lab.ts';
import { writeFakeExecutable } from '../../support/fake-executable.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../isolated-halab.ts';

let halab: IsolatedHalab;
beforeEach(() => {
  halab = createIsolatedHalab();
  const ports = { node1: 2201, node2: 2202 };
  writeLab({ ...createLabState('default', { machineCount: 2, complete: true }), ports });
  writeFakeExecutable(halab.binDir, 'vagrant', 'printf %s "$*" > "$0.args"; exit 7');
});
afterEach(() => halab.remove());

describe('halab vagrant', () => {
  it.each([
    ['vagrant ssh node1 -c hostname', 'ssh node1 -c hostname'],
    ['vagrant halt --force node2 --lab default', 'halt --force node2'],
    ['vagrant -- halt --help', 'halt --help'],
  ])('passes on the arguments and the exit code: %s', async (line, args) => {
    const { code } = await halab.run(...line.split(' '));
    expect(code).toBe(7);
    expect(readFileSync(join(halab.binDir, 'vagrant.args'), 'utf8')).toBe(args);
  });
});
