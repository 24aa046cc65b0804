import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { getAddedBoxDir, getCourseBox, isBoxAdded, isBoxBuilt } from '../../lab/box/box.ts';
import { checkHost } from '../../lab/host/check-host.ts';
import { readHostFacts } from '../../lab/host/facts.ts';
import { type Finding, isBlocking } from '../../lab/host/findings.ts';
import { type FixPlan, planFix } from '../../lab/host/fix.ts';
import { checkKvm, type GuestKernel } from '../../lab/host/kvm.ts';
import { identifyOs } from '../../lab/host/os.ts';
import type { HostCheckOptions } from '../../lab/host/requirement.ts';
import { canTestKvm, queryAccelerator } from '../../lab/host/requirements/acceleration.ts';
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
  readonly findings: readonly Finding[];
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
    guestKernel: locateGuestKernel(currentBox.name),
  };
}

/**
 * Returns the paths of a kernel and an initrd with which to test KVM. They come from a Vagrant box
 * in halab's Vagrant home directory, or else from a lab image, if there is one.
 */
function locateGuestKernel(boxName: string): GuestKernel | undefined {
  if (isBoxAdded({ name: boxName })) {
    const dir = getAddedBoxDir(boxName);
    return { kernel: join(dir, 'vmlinuz'), initrd: join(dir, 'initrd.img') };
  }
  return listImages()
    .filter(({ manifest }) => manifest.hardware.machineType.startsWith(machineAliases.amd64))
    .map(({ dir, manifest: { kernel, initrd } }) => ({
      kernel: join(dir, kernel.sha256),
      initrd: join(dir, initrd.sha256),
    }))
    .find((files) => Object.values(files).every(existsSync));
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
  const findings = await checkHost(createAbortableRunner(signal), { ...options, signal }).finally(
    () => {
      if (signal?.aborted === true) throw new Interrupted();
    },
  );
  return { findings, plan: planFix(findings, identifyOs(readHostFacts(options.dataDir))) };
}

/**
 * Installs the software of a plan, checks the host again, and returns the new findings.
 * @throws HalabError if the installation fails. For optional software, a failure only emits a note.
 */
export async function fixHost(
  lab: Lab,
  plan: FixPlan,
  emit: Emit,
  signal: AbortSignal,
): Promise<readonly Finding[]> {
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
  return runStep(emit, recheckStep, async () => (await assessHost(lab, signal)).findings);
}

const recheckStep: Step<readonly Finding[]> = {
  step: 'verify',
  title: 'Checking the host again',
  outcome: () => 'nothing is missing',
  failure(findings) {
    const missing = findings.filter(isBlocking).map(({ title }) => title);
    return missing.length === 0 ? null : `still missing: ${formatList(missing)}`;
  },
};

/**
 * Checks that the host can run a lab. Does nothing if the lab's VMs have already been created. With
 * `installMissing`, this first installs the missing host packages.
 * @throws HalabError (exit 3) if a requirement is still not met.
 */
export async function ensureHostReady(
  lab: Lab,
  options: { installMissing: boolean; needsBox?: boolean; emit: Emit; signal: AbortSignal },
): Promise<void> {
  if (lab.state.complete) return;
  const assessment = await assessHost(lab, options.signal, options.needsBox);
  let missing = assessment.findings.filter(isBlocking);
  if (options.installMissing && assessment.plan !== null) {
    missing = (await fixHost(lab, assessment.plan, options.emit, options.signal)).filter(
      isBlocking,
    );
  }
  if (missing.length === 0) {
    for (const { title, status, found } of assessment.findings) {
      if (status !== 'unknown') continue;
      const text = `The host requirement "${title}" could not be checked: ${found}. Continuing anyway.`;
      options.emit({ type: 'note', code: 'host-check-timeout', text });
    }
    const text = describeLowMemory(assessment.findings);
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
 * Chooses the QEMU accelerator for a lab: KVM, the native macOS hypervisor, or software emulation.
 *
 * To find out whether KVM works, halab boots a test VM with KVM. The test VM uses the kernel from
 * the Vagrant box. If the test times out, this emits a note and chooses software emulation, which
 * always works. If the user has asked for an accelerator, there is no test.
 * @throws HalabError if the user has asked for KVM, but /dev/kvm is not available.
 */
export async function findAccelerator(
  lab: Lab,
  { emit, signal }: { emit: Emit; signal?: AbortSignal | undefined },
): Promise<LabState['accelerator']> {
  const facts = readHostFacts(getHalabHome());
  const { arch, box, requestedAccelerator } = lab.state;
  if (requestedAccelerator === 'tcg') return 'tcg';
  if (requestedAccelerator === 'kvm') {
    if ((await queryAccelerator(runLocally, facts, arch)) === 'kvm') return 'kvm';
    throw new HalabError('You asked for KVM, but this host cannot use it.', {
      reason: `KVM needs Linux, access to /dev/kvm, and VMs with the host's CPU architecture.`,
      next: `Find the cause with "${halabCommand(lab.state.name, 'doctor')}", or let halab choose: ${halabCommand(lab.state.name, 'up --accelerator auto')}`,
    });
  }
  // Ctrl-C also ends the test VM, which must not count as a failure of the accelerator.
  if (!canTestKvm(facts, arch))
    return queryAccelerator(runLocally, facts, arch).finally(() => throwIfAborted(signal));
  const version = await runLocally(['qemu-system-x86_64', '--version']);
  const kvm = await checkKvm({
    facts,
    qemuVersion: version.stdout.split('\n')[0] ?? '',
    dataDir: getHalabHome(),
    signal,
    guestKernel: locateGuestKernel(box),
  }).finally(() => throwIfAborted(signal));
  if (kvm.transient === 'timeout') {
    const text = `halab could not tell whether KVM works (${kvm.reason}), so this lab will use software emulation. To test KVM again, destroy and recreate the lab when the host is less busy.`;
    emit({ type: 'note', code: 'kvm-test-timeout', text });
  }
  return kvm.usable ? 'kvm' : 'tcg';
}
