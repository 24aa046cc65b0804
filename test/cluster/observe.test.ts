import { describe, expect, it } from 'vitest';
import { observe } from '../../src/cluster/observe.ts';
import { parseObservation } from '../../src/cluster/parse-observation.ts';
import type { ReachableMachine } from '../../src/cluster/state.ts';
import type { Machine, Shell, ShellResult } from '../../src/lab/state/machine.ts';
import { machines, recordedRaw } from '../fixtures/load.ts';

const shellResult = (overrides: Partial<ShellResult>): ShellResult => ({
  reached: true,
  exitCode: 0,
  stdout: '',
  stderr: '',
  durationMs: 1,
  ...overrides,
});
const parseToken = (script: string): string =>
  /^collect_state '([0-9a-f]+)'/m.exec(script)?.[1] ?? '';

/** Returns a shell that replays a recorded state's output with the token of each request. */
function createReplayShell(
  name: string,
  change: (output: string) => string = (output) => output,
): Shell {
  const { responses, token } = recordedRaw(name);
  return {
    async runAsRoot(machine, script) {
      const recorded = responses[machine];
      if (!recorded?.reached)
        return shellResult({ reached: false, stderr: 'the connection was refused' });
      return shellResult({
        stdout: change(
          recorded.output.replaceAll(`@@halab-${token}`, `@@halab-${parseToken(script)}`),
        ),
      });
    },
  };
}

const node1 = [machines[0] as Machine];
const observeNode1 = async (shell: Shell, options = {}): Promise<ReachableMachine> => {
  const { node1: machine } = (await observe(shell, node1, options)).machines;
  if (!machine?.reachable) throw new Error(`unreachable: ${machine?.reason}`);
  return machine;
};

describe('observe', () => {
  it('queries every machine once and in parallel', async () => {
    const queried: string[] = [];
    let release = (): void => {};
    const all = new Promise<void>((resolve) => {
      release = resolve;
    });
    const inner = createReplayShell('two-online');
    const shell: Shell = {
      async runAsRoot(machine, script, options) {
        queried.push(machine);
        if (queried.length === machines.length) release();
        await all;
        return inner.runAsRoot(machine, script, options);
      },
    };
    const before = Date.now();
    const state = await observe(shell, machines);
    expect(queried.sort()).toEqual(['node1', 'node2', 'storage']);
    expect(Object.values(state.machines).every(({ reachable }) => reachable)).toBe(true);
    expect(state.observedAt).toBeGreaterThanOrEqual(before);
  });

  it('freezes the state deeply', async () => {
    const machine = await observeNode1(createReplayShell('vip-started'));
    expect(Object.isFrozen(machine.cib?.resources[0]?.parameters)).toBe(true);
    expect(() => (machine.addresses as unknown[]).push(1)).toThrow(TypeError);
  });

  it('queries additional units', async () => {
    let script = '';
    const shell: Shell = {
      async runAsRoot(_, text) {
        script = text;
        return shellResult({});
      },
    };
    await observe(shell, node1, { units: ['smbd.service'] });
    expect(script).toContain("'smbd.service'");
    expect(script).toContain("'corosync.service'");
  });

  it.each<[string, Partial<ShellResult>, string]>([
    [
      'is off',
      { reached: false, stderr: 'the connection was refused\n' },
      'the connection was refused',
    ],
    ['gives no error message', { reached: false }, 'no response'],
    [
      'refuses sudo',
      { exitCode: 1, stderr: 'sudo: a password is required\n' },
      'commands cannot run as root: sudo: a password',
    ],
  ])('reports a machine that %s as unreachable, with the reason', async (_, result, reason) => {
    const shell: Shell = { runAsRoot: async () => shellResult(result) };
    expect((await observe(shell, node1)).machines.node1).toMatchObject({
      name: 'node1',
      reachable: false,
      reason: expect.stringContaining(reason),
    });
  });

  it('times out on a machine that never responds', async () => {
    const shell: Shell = { runAsRoot: () => new Promise(() => {}) };
    expect((await observe(shell, node1, { timeoutMs: 50 })).machines.node1).toEqual({
      name: 'node1',
      reachable: false,
      reason: 'no response within 0.05 s',
    });
  });

  it('reports an unparsable part as a problem and keeps the other parts', async () => {
    const machine = await observeNode1(
      createReplayShell('vip-started', (output) =>
        output.replace('<cib ', '<crib ').replace('[{"ifindex"', '{"'),
      ),
    );
    expect(machine.problems.map(({ part }) => part)).toEqual(['addresses', 'cib']);
    expect(machine.problems[1]?.message).toContain('invalid XML');
    expect(machine).toMatchObject({
      cib: null,
      addresses: [],
      pacemaker: { dc: expect.any(String) },
    });
  });

  it('reports a command that timed out or failed', async () => {
    const machine = await observeNode1(
      createReplayShell('vip-started', (output) =>
        output.replace(/ crm_mon 0\n/, ' crm_mon 137\n').replace(/ quorum 0\n/, ' quorum 1\n'),
      ),
    );
    expect(machine.problems).toEqual([
      { part: 'corosync', message: expect.stringContaining('exit code 1: ') },
      { part: 'pacemaker', message: 'the command timed out', isUnanswered: true },
    ]);
    expect(machine).toMatchObject({
      corosync: null,
      pacemaker: null,
      cib: { version: expect.any(String) },
    });
  });

  it('reports truncated output', async () => {
    const machine = await observeNode1(
      createReplayShell('vip-started', (output) => output.slice(0, output.indexOf(' cib 0'))),
    );
    expect(machine.problems.at(-1)).toMatchObject({
      part: 'collector',
      message: expect.stringMatching(/ends early, after the section "(crm_mon|dc)"/),
    });
    expect(machine.cib).toBeNull();
  });
});

describe('the clock offset', () => {
  const raw = (start: number, end: number) => ({
    token: 't',
    observedAt: 0,
    responses: {
      node1: {
        reached: true,
        stderr: '',
        exitCode: 0,
        sentAt: 10_000,
        receivedAt: 11_000,
        output: `${start}\n@@halab-t clock.start 0\n${end}\n@@halab-t clock.end 0`,
      } as const,
    },
  });
  it.each([
    [10.2, 10.8, 0],
    [15.2, 15.8, 5000],
    [9.1, 9.7, -1100],
  ])('for readings of %d and %d is %d ms', (start, end, expected) => {
    expect(parseObservation(raw(start, end)).machines.node1).toMatchObject({
      clockOffsetMs: expected,
    });
  });
});
