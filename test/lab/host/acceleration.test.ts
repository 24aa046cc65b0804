import { expect, test } from 'vitest';
import { evaluateCpuComparison, type KvmResult } from '../../../src/lab/host/kvm.ts';
import { identifyOs } from '../../../src/lab/host/os.ts';
import type { HostContext } from '../../../src/lab/host/requirement.ts';
import { checkAcceleration } from '../../../src/lab/host/requirements/acceleration.ts';
import { createRecordedRunner, readRecording } from './recording.ts';

const recording = readRecording('debian-12-complete');

const checkWithKvmResult = (kvm: KvmResult): ReturnType<typeof checkAcceleration> => {
  const { facts } = recording;
  const host: HostContext = {
    run: createRecordedRunner(recording),
    options: { labName: 'default', provider: 'rootless', dataDir: '/d', machines: 3, runDir: '/r' },
    facts,
    os: identifyOs(facts.platform, facts.osRelease),
    deps: { readFacts: () => facts, checkKvm: async () => kvm },
  };
  return checkAcceleration(host);
};

test("warns with libvirt's error if libvirt rejects the CPU model", async () => {
  const refused = evaluateCpuComparison({
    command: [],
    exitCode: 1,
    stdout: '',
    stderr:
      'error: Failed to compare host CPU with cpu.xml\nerror: the CPU is incompatible with host CPU: Host CPU does not provide required features: nx\n',
    timedOut: false,
    durationMs: 0,
  });
  if (refused === null) throw new Error('libvirt accepted the CPU model');
  expect(await checkWithKvmResult(refused)).toEqual({
    id: 'acceleration',
    title: 'Hardware acceleration',
    status: 'warning',
    found:
      'KVM is not usable: libvirt rejects the VMs\' CPU model ("Host CPU does not provide required features: nx"). Software emulation works but is 3 to 5 times slower',
    needed: 'KVM (optional, for speed)',
    fix: null,
  });
});
