import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { getPlugName } from '../../lab/engine/definition.ts';
import { listImages, removeImage } from '../../lab/image/store.ts';
import { ensureBox } from '../../lab/lifecycle/box.ts';
import { removeMachines } from '../../lab/lifecycle/tear-down.ts';
import type { Accelerator } from '../../lab/state/accelerator.ts';
import type { Arch } from '../../lab/state/arch.ts';
import { createStubLab, getMachine, type Lab, readLab, writeLab } from '../../lab/state/lab.ts';
import { machineMemoryMiB } from '../../lab/state/topology.ts';
import { HalabError, warnOnFailure } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { forEachMachine } from '../../util/for-each-machine.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { withLock } from '../../util/lock.ts';
import { getHalabHome } from '../../util/paths.ts';
import { runStep } from '../../util/step.ts';
import { scaleTimeout } from '../../util/timeouts.ts';
import { restoreCheckpoint, saveCheckpoint } from '../checkpoints/checkpoints.ts';
import { saveMachines, startBuildMachines } from '../images/build.ts';
import { cloneImage } from '../images/clone.ts';
import type { ImageContext } from '../images/context.ts';
import { createLabHandle, type LabHandle } from '../lab/handle.ts';
import { withTemporaryLab } from '../lifecycle/temporary-lab.ts';
import { collectReport } from './collect-report.ts';

const LAB_NAME = 'self-test';
/** No course has these inputs, so no other lab finds or uses the image of the self-test. */
const IMAGE_INPUTS = createHash('sha256').update(LAB_NAME).digest('hex');
const nodes = ['node1', 'node2'] as const;

export interface SelfTestResult {
  readonly name: string;
  /** A test is skipped after an earlier test has failed. */
  readonly status: 'passed' | 'failed' | 'skipped';
  readonly seconds: number;
  /** Why the test failed, or why its VMs booted from their disks. Otherwise null. */
  readonly detail: string | null;
}

export interface SelfTestReport {
  readonly arch: Arch;
  readonly accelerator: Accelerator;
  readonly results: readonly SelfTestResult[];
  /** The archive with the lab's logs, which halab writes only after a failure. */
  readonly logArchive: string | null;
}

/** Returns the lab of the self-test, without writing anything. */
export const planSelfTestLab = (): Lab =>
  createStubLab(LAB_NAME, {
    purpose: 'self-test',
    machineCount: nodes.length,
    memory: machineMemoryMiB.small,
  });

/**
 * Tests the engine on a temporary lab, and removes the lab and its image. The box is built if
 * necessary, and is kept.
 * @throws HalabError if the box cannot be built, another lab is called "self-test", or the signal
 * aborts. A failed test is a result, not an error.
 */
export const runSelfTest = (context: ImageContext): Promise<SelfTestReport> =>
  withTemporaryLab(
    { labName: LAB_NAME, purpose: 'self-test' },
    { keep: false, emit: context.emit, create: () => writeLab(planSelfTestLab().state) },
    () =>
      withLock(LAB_NAME, 'running the self-test', async () => {
        // A run that was killed may have left its image.
        removeTestImages();
        try {
          await ensureBox(readLab(LAB_NAME), context);
          return await runTests(context);
        } finally {
          await removeMachines(readLab(LAB_NAME), context.run, context.deps);
          removeTestImages();
        }
      }),
  );

function removeTestImages(): void {
  for (const { id, manifest } of listImages())
    if (manifest.inputs === IMAGE_INPUTS) removeImage(id);
}

interface TestContext extends ImageContext {
  /** Returns whether a restore in this test has booted the VMs instead of resuming them. */
  hasBooted(): boolean;
}

/** Each test continues with the VMs of the previous one. In this order, the VMs boot only once. */
const tests: Record<string, (handle: LabHandle, context: TestContext) => Promise<unknown>> = {
  boot: (_, context) => startBuildMachines(LAB_NAME, null, context),
  network: (handle, { emit }) =>
    runStep(emit, { step: 'network', title: 'Testing the network' }, () => pingPeer(handle)),
  clone: testClone,
  checkpoint: testCheckpoint,
  fence: (handle, { emit }) =>
    runStep(emit, { step: 'fence', title: 'Fencing node2' }, () => testFence(handle)),
};

async function runTests(context: ImageContext): Promise<SelfTestReport> {
  const results: SelfTestResult[] = [];
  const hasFailed = (): boolean => results.some(({ status }) => status === 'failed');
  for (const [name, test] of Object.entries(tests)) {
    const skipped = { status: 'skipped', seconds: 0, detail: null } as const;
    results.push({ name, ...(hasFailed() ? skipped : await runTest(test, context)) });
    throwIfAborted(context.signal);
  }
  const { arch, accelerator } = readLab(LAB_NAME).state;
  const logArchive = hasFailed() ? await saveLogs(results, context) : null;
  return { arch, accelerator, results, logArchive };
}

async function runTest(test: (typeof tests)[string], context: ImageContext) {
  let status: SelfTestResult['status'] = 'passed';
  let detail: string | null = null;
  const emit: Emit = (event) => {
    if (event.type === 'note' && event.code === 'memory-unusable') detail = event.text;
    context.emit(event);
  };
  const handle = createLabHandle(readLab(LAB_NAME), emit, context.handleDeps);
  const startedMs = performance.now();
  const hasBooted = (): boolean => detail !== null;
  await warnOnFailure(test(handle, { ...context, emit, hasBooted }), (text) => {
    status = 'failed';
    detail = text;
  });
  return { status, seconds: Math.round((performance.now() - startedMs) / 100) / 10, detail };
}

/** Returns the path of the archive, or null after a note if the archive cannot be written. */
async function saveLogs(results: readonly SelfTestResult[], { emit, run, deps }: ImageContext) {
  const lab = readLab(LAB_NAME);
  const archive = join(getHalabHome(), `${LAB_NAME}-failed.tar.gz`);
  const saving = runStep(emit, { step: 'report', title: 'Saving the logs' }, async () => {
    await collectReport(lab, archive, { shell: deps.createShell(lab, run), facts: { results } });
    return archive;
  });
  return warnOnFailure(saving, (text) => emit({ type: 'note', code: 'report-failed', text }));
}

/** Runs a command on a node. Throws HalabError, starting with `failure`, unless it succeeds. */
async function runOnNode({ shell }: LabHandle, node: string, command: string, failure: string) {
  const { exitCode, stdout, stderr } = await shell.runAsRoot(node, command, { timeoutMs: 120_000 });
  if (exitCode === 0) return;
  const output = (stderr.trim() || stdout.trim()).split('\n').at(-1);
  throw new HalabError(failure, { reason: `\`${command}\` failed on ${node}. ${output}` });
}

function pingPeer(handle: LabHandle): Promise<void> {
  const command = `ping -c 1 -w ${scaleTimeout(30)} ${getMachine(handle.lab, 'node2').ip}`;
  return runOnNode(handle, 'node1', command, 'node1 cannot reach node2.');
}

/** /run is a tmpfs, so its marker survives only if the memory is restored. */
const markerFiles = { disk: '/var/tmp/self-test', memory: '/run/self-test' } as const;

async function writeMarkers(handle: LabHandle, value: string): Promise<void> {
  const command = `echo ${value} | tee ${markerFiles.disk} ${markerFiles.memory} && sync`;
  await forEachMachine(nodes, (node) => runOnNode(handle, node, command, 'Cannot write a file.'));
}

async function assertRestored(handle: LabHandle, value: string, context: TestContext) {
  for (const part of context.hasBooted() ? (['disk'] as const) : (['disk', 'memory'] as const)) {
    const command = `grep -x ${value} ${markerFiles[part]}`;
    await forEachMachine(nodes, (node) =>
      runOnNode(handle, node, command, `The ${part} of ${node} was not restored.`),
    );
  }
  await pingPeer(handle);
}

async function testClone(handle: LabHandle, context: TestContext): Promise<void> {
  await writeMarkers(handle, 'image');
  const image = await saveMachines(
    handle,
    { lessonId: null, parent: null, inputs: IMAGE_INPUTS },
    context,
  );
  throwIfAborted(context.signal);
  await assertRestored(await cloneImage(LAB_NAME, image, context), 'image', context);
}

async function testCheckpoint(handle: LabHandle, context: TestContext): Promise<void> {
  await writeMarkers(handle, 'checkpoint');
  await saveCheckpoint(handle, { name: LAB_NAME, lesson: null, builtFrom: null }, context.emit);
  await writeMarkers(handle, 'later');
  await restoreCheckpoint(handle, LAB_NAME, context.emit);
  await assertRestored(handle, 'checkpoint', context);
}

async function testFence(handle: LabHandle): Promise<void> {
  for (const [action, expected] of Object.entries({ off: 'off', on: 'running' })) {
    const command = `fence_virt -D /dev/ttyS1 -t ${scaleTimeout(60)} -n ${getPlugName('node2')} -o ${action}`;
    await runOnNode(handle, 'node1', command, `node1 cannot power node2 ${action}.`);
    const { node2: power } = await handle.engine.getStates();
    if (power !== expected)
      throw new HalabError(`The fence device confirmed "${action}", but node2 is ${power}.`);
  }
}
