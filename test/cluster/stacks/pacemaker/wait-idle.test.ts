import { describe, expect, it } from 'vitest';
import { waitForIdle } from '../../../../src/cluster/stacks/pacemaker/wait-idle.ts';
import type { Shell } from '../../../../src/lab/state/machine.ts';
import { machines } from '../../../fixtures/load.ts';

/** Returns a shell that responds with the given exit code per machine. Null means unreachable. */
function createShell(exitCodes: Readonly<Record<string, number | null>>) {
  const calls: { machine: string; script: string; timeout: number | undefined }[] = [];
  const shell: Shell = {
    runAsRoot: async (machine, script, options = {}) => {
      calls.push({ machine, script, timeout: options.timeoutMs });
      const exitCode = exitCodes[machine] ?? null;
      return { reached: exitCode !== null, exitCode, stdout: '', stderr: '', durationMs: 1 };
    },
  };
  return { shell, calls, getMachines: () => calls.map(({ machine }) => machine) };
}

describe('waitForIdle', () => {
  it('uses the first node that runs Pacemaker and never another machine', async () => {
    const first = createShell({ node1: 0, node2: 0 });
    await waitForIdle(first.shell, machines, 20);
    expect(first.getMachines()).toEqual(['node1']);
    const second = createShell({ node1: 33, node2: 0 });
    await waitForIdle(second.shell, machines, 20);
    expect(second.getMachines()).toEqual(['node1', 'node2']);
    const none = createShell({ node1: 33, node2: 33, storage: 0 });
    await waitForIdle(none.shell, machines, 20);
    expect(none.getMachines()).toEqual(['node1', 'node2']);
  });

  it('tries the next node if one is unreachable', async () => {
    const { shell, getMachines } = createShell({ node1: null, node2: 0 });
    await waitForIdle(shell, machines, 20);
    expect(getMachines()).toEqual(['node1', 'node2']);
  });

  it('does not try another node if the cluster does not become idle', async () => {
    const { shell, getMachines } = createShell({ node1: 1, node2: 0 });
    await waitForIdle(shell, machines, 20);
    expect(getMachines()).toEqual(['node1']);
  });

  it('rounds the timeout up to full seconds and gives the shell a longer one', async () => {
    const { shell, calls } = createShell({ node1: 0 });
    await waitForIdle(shell, machines, 6.2);
    await waitForIdle(shell, machines, 0.1);
    expect(calls[0]?.script).toContain("timeout_seconds='7'");
    expect(calls[0]?.timeout).toBe(17_000);
    expect(calls[1]?.script).toContain("timeout_seconds='1'");
  });

  it('passes the last known DC to the script only if the lab has such a machine', async () => {
    const { shell, calls } = createShell({ node1: 0 });
    await waitForIdle(shell, machines, 20, 'node2');
    await waitForIdle(shell, machines, 20, 'a; b');
    await waitForIdle(shell, machines, 20);
    expect(calls.map(({ script }) => /^dc=.*$/m.exec(script)?.[0])).toEqual([
      "dc='node2'",
      "dc=''",
      "dc=''",
    ]);
  });
});
