import { expect, test } from 'vitest';
import type { AcceleratorResult } from '../../../src/lab/host/accelerator.ts';
import { checkHost } from '../../../src/lab/host/check-host.ts';
import { type DoctorResult, isInstallable } from '../../../src/lab/host/doctor-result.ts';
import type { Runner } from '../../../src/util/run.ts';
import { hosts } from './hosts.ts';
import { createRecordedRunner, getCommandKey } from './recording.ts';

/**
 * Checks a host on which everything is installed. `getDurationMs` says how long each command takes;
 * a command that takes longer than its limit times out.
 */
async function checkSlowHost(
  getDurationMs: (key: string) => number,
  { name = 'debian-13', kvm }: { name?: string; kvm?: AcceleratorResult } = {},
): Promise<DoctorResult[]> {
  const host = hosts[name];
  if (host === undefined) throw new Error(`no host ${name}`);
  const { recording } = host;
  const replay = createRecordedRunner(recording);
  const run: Runner = async (command, options) => {
    const limitMs = options?.timeoutMs ?? 0;
    return getDurationMs(getCommandKey(command)) <= limitMs
      ? replay(command, options)
      : { command, exitCode: null, stdout: '', stderr: '', timedOut: true, durationMs: limitMs };
  };
  const options = { arch: 'amd64', needsBoxBuild: true, ...host.options } as const;
  return checkHost(
    run,
    { ...options, labName: 'b', machines: 3, dataDir: '/data' },
    { readFacts: () => recording.facts, testAccelerator: async () => kvm ?? recording.kvm },
  );
}

const hangs = (hangingKey: string) => (key: string) =>
  key === hangingKey ? Number.POSITIVE_INFINITY : 0;
const listProblems = (results: DoctorResult[]): DoctorResult[] =>
  results.filter(({ status }) => status !== 'ok');

test('finds everything on a host where each command takes 90 s', async () => {
  expect(listProblems(await checkSlowHost(() => 90_000))).toEqual([]);
});

test('reports a timeout as unknown and suggests checking the same lab again', async () => {
  expect(listProblems(await checkSlowHost(hangs('vagrant --version')))).toEqual([
    {
      id: 'vagrant',
      title: 'Vagrant',
      status: 'unknown',
      found: '`vagrant --version` timed out after 120 s',
      needed: 'Vagrant 2.3 or newer',
      fix: {
        explanation: expect.stringContaining('does not mean that any software is missing'),
        packages: [],
        commands: ['halab --lab b doctor'],
      },
    },
  ]);
});

test.each(['debian-13', 'mac-with-apple-silicon-complete'])(
  'reports the timeout of any command as unknown, and never as missing, on %s',
  async (name) => {
    const keys = new Set<string>();
    const recordKey = (key: string): number => {
      keys.add(key);
      return 0;
    };
    await checkSlowHost(recordKey, { name });
    expect(keys.size).toBeGreaterThan(5);
    for (const key of keys) {
      const problems = listProblems(await checkSlowHost(hangs(key), { name }));
      expect(new Set(problems.map(({ status }) => status)), key).toEqual(new Set(['unknown']));
      expect(problems.filter(isInstallable), key).toEqual([]);
    }
  },
);

test('reports a KVM test that timed out as unknown', async () => {
  const kvm = { accelerator: 'kvm', status: 'unknown', reason: 'slow' } as const;
  expect(listProblems(await checkSlowHost(() => 0, { kvm }))).toMatchObject([
    { id: 'acceleration', status: 'unknown', found: 'KVM may not work: slow' },
  ]);
});
