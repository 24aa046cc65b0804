import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { getOrphanTestCommand } from '../../../src/lab/host/requirements/reaping.ts';
import { runLocally } from '../../../src/util/local-runner.ts';

/** Runs a command as PID 1 of a new PID namespace. */
const inNamespace = ['unshare', '--user', '--map-root-user', '--pid', '--fork', '--mount-proc'];

const hasNamespaces = (() => {
  try {
    execFileSync('unshare', [...inNamespace.slice(1), 'true'], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
})();

describe.skipIf(!hasNamespaces)('the orphan test', () => {
  test('reports a zombie if PID 1 does not reap', async () => {
    // cat(1) never reaps children, like the command of a container without an init.
    const { stdout } = await runLocally([
      ...inNamespace,
      'bash',
      '-c',
      'exec cat <("$@")',
      'bash',
      ...getOrphanTestCommand(),
    ]);
    expect(stdout).toMatch(/^State:\s+Z \(zombie\)\nPPid:\s+1$/m);
  });

  test('prints nothing if PID 1 reaps', async () => {
    const { stdout, exitCode } = await runLocally([
      ...inNamespace,
      'sh',
      '-c',
      // A waiting shell reaps every process that it inherits.
      '"$@" & wait',
      'sh',
      ...getOrphanTestCommand(),
    ]);
    expect({ stdout, exitCode }).toEqual({ stdout: '', exitCode: 0 });
  });
});
