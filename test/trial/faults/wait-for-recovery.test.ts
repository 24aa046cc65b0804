import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Shell } from '../../../src/lab/state/machine.ts';
import { waitForRecovery } from '../../../src/trial/faults/wait-for-recovery.ts';
import { writeFakeExecutable } from '../../support/fake-executable.ts';

/** A directory of fake guest commands. Each one logs its arguments to the file `calls`. */
let binDir = '';
const calls = (): string[] => readFileSync(join(binDir, 'calls'), 'utf8').trim().split('\n');

const fakeCommand = (name: string, body: string): void =>
  writeFakeExecutable(binDir, name, `echo ${name} "$@" >> ${binDir}/calls\n${body}`);

/** A fake machine: the host's bash with only the fake commands on its PATH. */
const shell: Shell = {
  runAsRoot: async (_machine, input) => {
    const { status, stdout, stderr } = spawnSync('/bin/bash', ['-s'], {
      input,
      env: { PATH: binDir },
      encoding: 'utf8',
    });
    return { reached: true, exitCode: status, stdout, stderr, durationMs: 1 };
  },
};

beforeEach(() => {
  binDir = mkdtempSync(join(tmpdir(), 'halab-recovery-'));
  writeFileSync(join(binDir, 'calls'), '');
  fakeCommand('systemctl', '');
  fakeCommand('sleep', '');
  fakeCommand('uname', 'echo node1');
});

afterEach(() => rmSync(binDir, { recursive: true }));

const units = ['corosync.service', 'pacemaker.service'];

// The script runs on the lab's VMs, which have Linux and bash 5.
describe.skipIf(process.platform !== 'linux')('the recovery script', () => {
  it('waits until Pacemaker has joined the cluster', async () => {
    const states = ['', 'S_STARTING', 'S_PENDING', 'S_NOT_DC', 'S_NOT_DC'];
    writeFileSync(join(binDir, 'states'), states.join('\n'));
    fakeCommand(
      'crmadmin',
      `mapfile -t states < ${binDir}/states
printf '%s\\n' "\${states[@]:1}" > ${binDir}/states
[ -n "\${states[0]}" ] || exit 102
echo "Controller on node1 in state \${states[0]}: ok"`,
    );
    await waitForRecovery(shell, 'node1', { labName: 'test', units }, () => {});
    const loggedCalls = calls();
    expect(loggedCalls[0]).toBe('systemctl start corosync.service pacemaker.service');
    expect(loggedCalls.filter((call) => call.startsWith('crmadmin'))).toHaveLength(4);
    expect(loggedCalls).toContain('crmadmin --status node1 --timeout=2s');
  });

  it('does not query Pacemaker if it is not among the units', async () => {
    fakeCommand('crmadmin', 'exit 102');
    await waitForRecovery(
      shell,
      'node1',
      { labName: 'test', units: ['apache2.service'] },
      () => {},
    );
    await waitForRecovery(
      shell,
      'node1',
      { labName: 'test', units: [], revertScript: 'systemctl daemon-reload' },
      () => {},
    );
    expect(calls()).toEqual(['systemctl start apache2.service', 'systemctl daemon-reload']);
  });

  it('is retried until both the revert script and the unit start succeed', async () => {
    fakeCommand('crmadmin', 'echo "Controller on node1 in state S_IDLE: ok"');
    fakeCommand('undo', `[ -e ${binDir}/undone ] || { echo > ${binDir}/undone; exit 4; }`);
    fakeCommand('systemctl', `[ -e ${binDir}/started ] || { echo > ${binDir}/started; exit 1; }`);
    const reasons: string[] = [];
    await waitForRecovery(
      shell,
      'node1',
      { labName: 'test', units, revertScript: 'undo' },
      (reason) => reasons.push(reason),
    );
    expect(calls().map((call) => call.split(' ')[0])).toEqual([
      ...['undo', 'undo', 'systemctl', 'undo', 'systemctl'],
      ...['uname', 'crmadmin'],
    ]);
    expect(reasons).toHaveLength(2);
  });
});

describe('a machine that does not recover', () => {
  const createShell = (overrides: Partial<Awaited<ReturnType<Shell['runAsRoot']>>>): Shell => ({
    runAsRoot: async () => ({
      ...{ reached: true, exitCode: 0, stdout: '', stderr: '', durationMs: 1 },
      ...overrides,
    }),
  });
  /**
   * Runs waitForRecovery and returns "recovered" or the error. Limits that are not given are
   * infinite.
   */
  const wait = (
    machine: Shell,
    limits: { timeoutSeconds?: number; retrySeconds?: number },
  ): Promise<unknown> =>
    waitForRecovery(machine, 'node1', { labName: 'test', units }, () => {}, {
      ...{
        timeoutSeconds: Number.POSITIVE_INFINITY,
        retrySeconds: Number.POSITIVE_INFINITY,
        intervalSeconds: 0.02,
      },
      ...limits,
    }).then(
      () => 'recovered',
      (error: unknown) => error,
    );

  it('fails early if its units keep failing, and suggests how to diagnose and reset the lab', async () => {
    const failing = createShell({ exitCode: 91, stderr: 'Job for corosync.service failed' });
    const error = await wait(failing, { retrySeconds: 0.1 });
    expect(error).toMatchObject({
      message: 'node1 is running, but its services could not be restored.',
      reason: 'Job for corosync.service failed',
      next: expect.stringMatching(
        /halab --lab test shell node1 -- systemctl status corosync\.service pacemaker\.service.*halab --lab test reset/,
      ),
    });
  });

  it('gets the full timeout while it is unreachable', async () => {
    const unreachable = createShell({ reached: false, exitCode: 255, stderr: 'No route to host' });
    const error = await wait(unreachable, { timeoutSeconds: 0.4, retrySeconds: 0 });
    expect(error).toMatchObject({
      message: 'node1 did not come back up.',
      reason: 'No route to host',
      next: expect.stringMatching(
        /power-cycle it with "halab --lab test up".*halab --lab test reset/,
      ),
    });
  });

  it('is not reported after a temporary failure', async () => {
    let tries = 0;
    const machine: Shell = {
      runAsRoot: async () => ({
        ...{ reached: true, stdout: '', stderr: '', durationMs: 1 },
        exitCode: ++tries < 4 ? 91 : 0,
      }),
    };
    expect(await wait(machine, {})).toBe('recovered');
  });
});
