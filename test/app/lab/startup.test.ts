import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  createLabState,
  labFiles,
  readLab,
  updateLab,
  writeLab,
} from '../../../src/lab/state/lab.ts';
import { withLock } from '../../../src/util/lock.ts';
import { removeRunDir } from '../../../src/util/private-dir.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../../cli/isolated-halab.ts';
import { writeFakeExecutable } from '../../support/fake-executable.ts';

vi.mock('../../../src/lab/host/check-host.ts', async (original) => ({
  ...(await original<object>()),
  checkHost: async () => [],
}));

const SSH_ERROR = "Can't open user config file";

let halab: IsolatedHalab;
const getSshMarker = (): string => join(halab.binDir, 'ssh-was-run');

beforeEach(() => {
  halab = createIsolatedHalab();
  writeLab(createLabState('classic', { machineCount: 2 }));
  writeFakeExecutable(
    halab.binDir,
    'ssh',
    `touch ${getSshMarker()}; echo "${SSH_ERROR}" >&2; exit 255`,
  );
});
afterEach(() => {
  // The runtime directory is outside the temporary home.
  removeRunDir(readLab('classic').runDir);
  halab.remove();
});

const run = (commandLine: string) => halab.run('--lab', 'classic', ...commandLine.split(' '));

/** Runs a command while the lab's lock is held, as it is during `halab up`. */
const runDuringUp = (commandLine: string) =>
  withLock('classic', 'starting the lab', () => run(commandLine));

const commandsAndExitCodes = [
  ['status', 0],
  ['shell node1 -- true', 3],
  ['check', 3],
  ['learn', 3],
  ['drill', 3],
  ['fault power-off node1', 3],
  ['solution --run', 3],
  ['checkpoint save mine', 3],
] as const;

describe('during the first "halab up"', () => {
  it.each([...commandsAndExitCodes, ['doctor', 0] as const])(
    'halab %s says that the lab is starting and does not run ssh',
    async (commandLine, exitCode) => {
      const { code, output } = await runDuringUp(commandLine);
      expect(output).toContain('The lab "classic" is starting.');
      expect(output).not.toContain(SSH_ERROR);
      expect(existsSync(getSshMarker())).toBe(false);
      expect(code).toBe(exitCode);
    },
  );

  it('halab watch --once names the running operation and does not run ssh', async () => {
    const { code, output } = await runDuringUp('watch --once');
    expect(output).toContain('starting the lab');
    expect(existsSync(getSshMarker())).toBe(false);
    expect(code).toBe(0);
  });

  it('halab status --json reports the phase and leaves reachability open', async () => {
    expect(JSON.parse((await runDuringUp('status --json')).output)).toMatchObject({
      startup: 'starting',
      machines: [
        { power: 'absent', reachable: null },
        { power: 'absent', reachable: null },
      ],
    });
  });

  it('halab shell tries to log in once the SSH configuration exists', async () => {
    writeFileSync(labFiles.sshConfig(readLab('classic')), '');
    const { output } = await runDuringUp('shell node1 -- true');
    expect(existsSync(getSshMarker())).toBe(true);
    expect(output).toContain('The lab "classic" is starting.');
  });
});

describe('after an interrupted first "halab up"', () => {
  it.each(commandsAndExitCodes)('halab %s says how to continue', async (commandLine, exitCode) => {
    const { code, output } = await run(commandLine);
    expect(output).toContain('The lab "classic" is not ready.');
    expect(output).toContain('Start the lab: halab --lab classic up');
    expect(existsSync(getSshMarker())).toBe(false);
    expect(code).toBe(exitCode);
  });
});

it('halab status polls the VMs once the lab has been created', async () => {
  updateLab(readLab('classic'), { complete: true });
  expect(JSON.parse((await runDuringUp('status --json')).output)).toMatchObject({
    startup: null,
    machines: [{ reachable: false }, { reachable: false }],
  });
});
