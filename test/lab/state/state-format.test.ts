import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  createLabState,
  type Lab,
  labFiles,
  readLab,
  writeLab,
} from '../../../src/lab/state/lab.ts';
import { writeVagrantConfig } from '../../../src/lab/vagrant/config.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../../cli/isolated-halab.ts';
import { spawnIdleQemu } from '../../support/fake-vm-host.ts';

let halab: IsolatedHalab;
beforeEach(() => {
  halab = createIsolatedHalab();
});
afterEach(() => halab.remove());

const run = (...args: string[]) => halab.run('--lab', 'old', ...args);

/** Rewrites lab.json with another format number and without fields that the current one needs. */
function changeFormat(lab: Lab, format: number): void {
  const { activeFaults: _faults, dir: _dir, ...state } = lab.state;
  writeFileSync(labFiles.state(lab), JSON.stringify({ ...state, format }));
}

describe.each([
  [4, 'an older'],
  [99, 'a newer'],
])('a lab with state format %i', (format, age) => {
  it('is rejected with the commands to recreate it, although it has a backup', () => {
    const lab = writeLab(createLabState('old'));
    writeVagrantConfig(lab);
    changeFormat(lab, format);
    expect(() => readLab('old')).toThrow(
      expect.objectContaining({
        message: `The lab "old" was created by ${age} halab version.`,
        next: expect.stringMatching(
          /recreate this lab.*halab --lab old destroy, then halab --lab old up$/i,
        ),
      }),
    );
  });

  it.each(['status', 'up', 'check', 'reset', 'down', 'learn', 'lessons', '--yes'])(
    'is rejected by "halab %s"',
    async (command) => {
      changeFormat(writeLab(createLabState('old')), format);
      expect(await run(command)).toEqual({
        code: 3,
        output: expect.stringContaining(`${age} halab version`),
      });
    },
  );

  it('is removed by halab destroy, with its running VMs', async () => {
    const lab = writeLab(createLabState('old'));
    changeFormat(lab, format);
    const exited = once(spawnIdleQemu(`${lab.runDir}/sw/node1`), 'exit');
    expect(await run('--yes', 'destroy')).toMatchObject({ code: 0 });
    expect(await exited).toEqual([null, 'SIGTERM']);
    expect(existsSync(lab.dir)).toBe(false);
  });
});
