import { expect, it } from 'vitest';
import { checkHost } from '../../../src/lab/host/check-host.ts';
import { qemuPrograms } from '../../../src/lab/qemu/command.ts';
import { archNames } from '../../../src/lab/state/arch.ts';
import { runLocally } from '../../../src/util/local-runner.ts';
import type { Runner } from '../../../src/util/run.ts';
import { isInstalled } from '../temp-lab.ts';
import { createRecordedRunner, readRecording } from './recording.ts';

const recording = readRecording('debian-12-complete');

it.for(archNames)("accepts this host's QEMU for %s", async (arch, { skip }) => {
  skip(![qemuPrograms[arch], 'qemu-img'].every(isInstalled), 'QEMU is not installed');
  const replay = createRecordedRunner(recording);
  const run: Runner = (command, options) =>
    (command[0]?.startsWith('qemu') ? runLocally : replay)(command, options);
  const results = await checkHost(
    run,
    { labName: 'default', arch, dataDir: '/data', machines: 2 },
    { readFacts: () => recording.facts, testAccelerator: async () => recording.kvm },
  );
  expect(results.filter(({ id }) => id.startsWith('qemu'))).toMatchObject([
    { id: 'qemu', status: 'ok' },
    { id: 'qemu-img', status: 'ok' },
  ]);
});
