import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { getAddedBoxDir, getCourseBox, isBoxAdded, isBoxBuilt } from '../../lab/box/box.ts';
import { describeAcceleratorResult, testAccelerator } from '../../lab/host/accelerator.ts';
import { checkHost } from '../../lab/host/check-host.ts';
import { type DoctorResult, isBlocking } from '../../lab/host/doctor-result.ts';
import { readHostFacts } from '../../lab/host/facts.ts';
import { type FixPlan, planFix } from '../../lab/host/fix.ts';
import { identifyOs } from '../../lab/host/os.ts';
import type { HostCheckOptions } from '../../lab/host/requirement.ts';
import { describeAccelerationFix } from '../../lab/host/requirements/acceleration.ts';
import { describeLowMemory } from '../../lab/host/requirements/system.ts';
import { isClone } from '../../lab/image/link.ts';
import { listImages } from '../../lab/image/store.ts';
import { machineAliases } from '../../lab/qemu/command.ts';
import type { Lab, LabState } from '../../lab/state/lab.ts';
import { ExitCode, HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { formatList } from '../../util/format-list.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { Interrupted, throwIfAborted } from '../../util/interruption.ts';
import { runLocally } from '../../util/local-runner.ts';
import { getHalabHome } from '../../util/paths.ts';
import type { Runner } from '../../util/run.ts';
import { runStep, type Step } from '../../util/step.ts';
import { isInteractive } from '../../util/tty.ts';

/** Result of checking the host against a lab's requirements, with a plan to fix what is missing. */
export interface HostAssessment {
  readonly results: readonly DoctorResult[];
  /** Null if halab has nothing to install. */
  readonly plan: FixPlan | null;
}

function buildHostCheckOptions({ state }: Lab, needsBox: boolean): HostCheckOptions {
  const currentBox = getCourseBox(state);
  return {
    labName: state.name,
    arch: state.arch,
    dataDir: getHalabHome(),
    topology: state.topology,
    machines: state.machineCount,
    memory: state.memory,
    vmsExist: state.complete,
    // An imported box does not have to be built.
    needsBoxBuild:
      needsBox &&
      (state.box === '' || state.box === currentBox.name) &&
      !isBoxBuilt(currentBox) &&
      !isBoxAdded(currentBox),
    guestKernel: locateGuestKernel({ ...state, box: state.box || currentBox.name }),
  };
}

/**
 * Returns the path of a kernel with which to test the accelerator. It comes from the lab's box in
 * halab's Vagrant home directory, or else from a lab image, if there is one.
 */
function locateGuestKernel({ box, arch }: LabState): string | undefined {
  if (isBoxAdded({ name: box })) return join(getAddedBoxDir(box), 'vmlinuz');
  return listImages()
    .filter(({ manifest }) => manifest.hardware.machineType.startsWith(machineAliases[arch]))
    .map(({ dir, manifest }) => join(dir, manifest.kernel.sha256))
    .find(existsSync);
}

/**
 * Creates a command runner that launches no more commands after the signal aborts. This lets halab
 * exit quickly on Ctrl-C, instead of spending seconds on the remaining host checks, such as apt
 * queries.
 */
const createAbortableRunner =
  (signal: AbortSignal | undefined): Runner =>
  async (command, options) =>
    signal?.aborted === true
      ? { command, exitCode: null, stdout: '', stderr: '', timedOut: false, durationMs: 0 }
      : runLocally(command, options);

/**
 * Checks the host against a lab's requirements and plans how to fix those that are not met.
 * @param needsBox False if the VMs come from a lab image, so that the box need not be built.
 * @throws Interrupted if the signal aborts. Partial results are not returned, because Ctrl-C also
 * kills the check commands and installed tools could then appear to be missing.
 */
export async function assessHost(
  lab: Lab,
  signal?: AbortSignal,
  needsBox = !isClone(lab),
): Promise<HostAssessment> {
  const options = buildHostCheckOptions(lab, needsBox);
  const results = await checkHost(createAbortableRunner(signal), { ...options, signal }).finally(
    () => {
      if (signal?.aborted === true) throw new Interrupted();
    },
  );
  return { results, plan: planFix(results, identifyOs(readHostFacts(options.dataDir))) };
}

/**
 * Installs the software of a plan, checks the host again, and returns the new results.
 * @throws HalabError if the installation fails. For optional software, a failure only emits a note.
 */
export async function fixHost(
  lab: Lab,
  plan: FixPlan,
  emit: Emit,
  signal: AbortSignal,
): Promise<readonly DoctorResult[]> {
  const { installSoftware } = await import('../../lab/host/install.ts');
  const user = { isRoot: process.getuid?.() === 0, hasTerminal: isInteractive() };
  try {
    await installSoftware(plan, { labName: lab.state.name, ...user, emit, signal });
  } catch (error) {
    if (!plan.isOptional || signal.aborted || !(error instanceof HalabError)) throw error;
    const outcome = `halab continues without ${formatList(plan.packages)}.`;
    const text = [error.message, error.reason, outcome].filter(Boolean).join('\n');
    emit({ type: 'note', code: 'optional-packages-skipped', text });
  }
  return runStep(emit, recheckStep, async () => (await assessHost(lab, signal)).results);
}

const recheckStep: Step<readonly DoctorResult[]> = {
  step: 'verify',
  title: 'Checking the host again',
  outcome: () => 'nothing is missing',
  failure(results) {
    const missing = results.filter(isBlocking).map(({ title }) => title);
    return missing.length === 0 ? null : `still missing: ${formatList(missing)}`;
  },
};

/**
 * Checks that the host can run a lab. Does nothing if the lab's VMs have already been created. With
 * `installMissing`, this first installs the missing host packages. A note tells the user how to get
 * hardware acceleration, if that is possible.
 * @throws HalabError (exit 3) if a requirement is still not met.
 */
export async function ensureHostReady(
  lab: Lab,
  options: { installMissing: boolean; needsBox?: boolean; emit: Emit; signal: AbortSignal },
): Promise<void> {
  if (lab.state.complete) return;
  let { results, plan } = await assessHost(lab, options.signal, options.needsBox);
  if (options.installMissing && plan !== null)
    results = await fixHost(lab, plan, options.emit, options.signal);
  const advice = describeAccelerationFix(results);
  if (advice !== null && lab.state.requestedAccelerator !== 'tcg')
    options.emit({ type: 'note', code: 'acceleration-possible', text: advice });
  const missing = results.filter(isBlocking);
  if (missing.length === 0) {
    for (const { title, status, found } of results) {
      if (status !== 'unknown') continue;
      const text = `The host requirement "${title}" could not be checked: ${found}. Continuing anyway.`;
      options.emit({ type: 'note', code: 'host-check-timeout', text });
    }
    const text = describeLowMemory(results);
    if (text !== null) options.emit({ type: 'note', code: 'memory-scarce', text });
    return;
  }
  throw new HalabError('This host cannot run the lab yet.', {
    reason: missing
      .map(({ title, found, needed }) => `${title}: ${found}. Needed: ${needed}.`)
      .join('\n'),
    next: halabCommand(lab.state.name, 'doctor --fix'),
    exitCode: ExitCode.error,
  });
}

/**
 * Returns the accelerator for a lab: the host's if it runs a test guest, and else software
 * emulation. If the test times out, a lab that was using the host's accelerator keeps it.
 * @throws HalabError if the user has asked for KVM, but this host cannot use it.
 */
export async function findAccelerator(
  { state }: Pick<Lab, 'state'>,
  { emit, signal }: { emit: Emit; signal?: AbortSignal | undefined },
): Promise<LabState['accelerator']> {
  const { name, arch, requestedAccelerator } = state;
  if (requestedAccelerator === 'tcg') return 'tcg';
  const dataDir = getHalabHome();
  const isRequested = requestedAccelerator === 'kvm';
  // A request overrides the test with a kernel, but KVM must at least run the test program.
  const kernel = isRequested ? undefined : locateGuestKernel(state);
  const test = { facts: readHostFacts(dataDir), arch, kernel, dataDir, signal };
  const result = await testAccelerator(test).finally(() => throwIfAborted(signal));
  const { accelerator, status } = result;
  if (isRequested && (accelerator !== 'kvm' || status === 'unusable'))
    throw new HalabError('You asked for KVM, but this host cannot use it.', {
      reason: accelerator === 'kvm' ? `${describeAcceleratorResult(result)}.` : 'KVM needs Linux.',
      next: `Look for a fix with "${halabCommand(name, 'doctor')}", or let halab choose: ${halabCommand(name, 'up --accelerator auto')}`,
    });
  if (status !== 'unknown') return status === 'usable' ? accelerator : 'tcg';
  if (isRequested || (state.complete && state.accelerator === accelerator)) return accelerator;
  const text = `${describeAcceleratorResult(result)}. halab repeats this test whenever the lab starts. To skip it: ${halabCommand(name, 'up --accelerator tcg')}`;
  emit({ type: 'note', code: 'accelerator-test-timeout', text });
  return 'tcg';
}
