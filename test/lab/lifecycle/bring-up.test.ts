import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { getBootDirSegments, getCurrentBox } from '../../../src/lab/box/box.ts';
import { bringUp } from '../../../src/lab/lifecycle/bring-up.ts';
import { createLabState, readLab, writeLab } from '../../../src/lab/state/lab.ts';
import { HalabError } from '../../../src/util/errors.ts';
import type { WorkEvent } from '../../../src/util/events.ts';
import { runLocally } from '../../../src/util/local-runner.ts';
import { writeFakeExecutable } from '../../support/fake-executable.ts';

let dir = '';
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-bring-up-'));
  vi.stubEnv('HALAB_HOME', join(dir, 'home'));
  vi.stubEnv('PATH', `${dir}${delimiter}${process.env.PATH}`);
  writeFakeExecutable(dir, 'ssh', 'exit 255');
  // Pretend that Vagrant has the box, so that none is built.
  const vagrantHome = join(dir, 'vagrant-home');
  vi.stubEnv('VAGRANT_HOME', vagrantHome);
  mkdirSync(join(vagrantHome, ...getBootDirSegments(getCurrentBox('virtualbox').name)), {
    recursive: true,
  });
  writeLab(createLabState('default', { provider: 'virtualbox', machineCount: 2 }));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(dir, { recursive: true, force: true });
});

/**
 * Installs a fake vagrant. Its `up` runs the given shell code, and its `status` reports the states
 * in the file `$made`.
 */
const installFakeVagrant = (up: string): void =>
  writeFakeExecutable(
    dir,
    'vagrant',
    `made=${dir}/made
echo "$1" >> ${dir}/ran
touch "$made"
case "$1" in
  up) ${up} ;;
  status) for m in node1 node2; do
    s=$(grep "^$m " "$made" | cut -d ' ' -f 2); echo "1,$m,state,\${s:-not_created}"
  done ;;
  *) echo "no $1 in this test" >&2; exit 1 ;;
esac`,
  );

/** Runs a bring-up that must fail. Returns the error and the final event of each machine's step. */
async function runFailingBringUp(): Promise<{ error: HalabError; shown: string[] }> {
  const events: WorkEvent[] = [];
  try {
    await bringUp(readLab('default'), {
      run: runLocally,
      emit: (event) => events.push(event),
      findAccelerator: async () => 'qemu',
    });
  } catch (error) {
    if (!(error instanceof HalabError)) throw error;
    const stepResults = events.flatMap((event) =>
      event.type === 'step-done' || event.type === 'step-failed'
        ? [`${event.type} ${event.step}`]
        : [],
    );
    return { error, shown: stepResults };
  }
  throw new Error('it did not fail');
}

const printSuccess = 'for m in node1 node2; do echo "1,$m,action,up,end"; done';

describe('when vagrant up exits with 0', () => {
  it.each([
    ['does nothing', 'true'],
    ['reports success without doing anything', printSuccess],
    [
      'leaves the machines off',
      `${printSuccess}; printf 'node1 poweroff\\nnode2 aborted\\n' > "$made"`,
    ],
  ])('fails if Vagrant %s', async (_, up) => {
    installFakeVagrant(up);
    const { error, shown: stepResults } = await runFailingBringUp();
    expect(error.exitCode).toBe(3);
    expect(error.message).toBe('Vagrant reported success, but node1 and node2 are not running.');
    expect(error.reason).toContain('vagrant-up.log');
    expect(stepResults).toEqual(['step-failed node1', 'step-failed node2']);
    // The bring-up does not wait for SSH on missing machines, and the lab stays incomplete.
    expect(readFileSync(join(dir, 'ran'), 'utf8')).toBe('status\nup\nstatus\n');
    expect(readLab('default').state.complete).toBe(false);
  });

  it('marks only the running machines as done', async () => {
    installFakeVagrant(`${printSuccess}; echo 'node2 running' > "$made"`);
    const { error, shown: stepResults } = await runFailingBringUp();
    expect(error.message).toBe('Vagrant reported success, but node1 is not running.');
    expect(stepResults).toEqual(['step-failed node1', 'step-done node2']);
  });

  it('goes on to query the SSH addresses if all machines run', async () => {
    installFakeVagrant(`printf 'node1 running\\nnode2 running\\n' > "$made"`);
    const { error, shown: stepResults } = await runFailingBringUp();
    expect(error.message).toBe('Vagrant did not report an SSH address for node1.');
    expect(stepResults).toEqual(['step-done node1', 'step-done node2']);
  });
});

describe('when vagrant up fails', () => {
  it('marks the machines that Vagrant finished as done', async () => {
    installFakeVagrant(`echo "1,node1,action,up,end"; echo 'node1 running' > "$made"; exit 1`);
    const { error, shown: stepResults } = await runFailingBringUp();
    expect(error.message).toBe('Not all machines could be started.');
    expect(stepResults).toEqual(['step-done node1', 'step-failed node2']);
  });
});
