import { join } from 'node:path';
import { bootFiles, isAdded, isBuilt, takesBaseBox, wantedBox } from '../../lab/box.ts';
import { readComputer } from '../../lab/host/computer.ts';
import type { ExamineOptions } from '../../lab/host/examination.ts';
import { examine } from '../../lab/host/examine.ts';
import { type Finding, isBlocking, isToMend } from '../../lab/host/findings.ts';
import { applyFix, type FixPlan, planFix, planSentence } from '../../lab/host/fix.ts';
import { findKvm, type GuestKernel } from '../../lab/host/kvm.ts';
import { acceleratorByAsking, isTriedByGuest } from '../../lab/host/needs/acceleration.ts';
import { scarceMemory } from '../../lab/host/needs/computer.ts';
import { readOs } from '../../lab/host/os.ts';
import { streamLocally } from '../../lab/host/stream.ts';
import type { Lab, LabState } from '../../lab/lab.ts';
import { kindOf } from '../../lab/providers/index.ts';
import { ExitCode, HalabError, usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { runLocally } from '../../util/local-runner.ts';
import { getHalabHome, userVagrantHome, vagrantHome } from '../../util/paths.ts';
import type { Runner } from '../../util/run.ts';
import { agree, Interrupted } from '../terminal/prompt.ts';
import { canAsk } from './context.ts';

/** What this computer has and lacks for a lab, and the plan to mend it. */
export interface Readiness {
  readonly findings: readonly Finding[];
  readonly plan: FixPlan;
  /** What the plan would do, in a sentence; null when halab can do nothing by itself. */
  readonly sentence: string | null;
}

function examineOptions(lab: Lab): ExamineOptions {
  const { provider, arch, machineCount, memory, complete, box: given } = lab.record;
  const { ownVagrant } = kindOf(lab).needs;
  const wanted = wantedBox(provider, arch);
  const kernel = ownVagrant && isAdded(wanted) ? kernelOf(wanted.name) : null;
  const home = ownVagrant ? vagrantHome() : userVagrantHome();
  return {
    provider,
    arch,
    dataDir: getHalabHome(),
    vagrantHome: home,
    runDir: lab.runFolder,
    machines: machineCount,
    memory,
    areMade: complete,
    // Machines that the user's own Vagrant has made need their box no more, and a box that was given needs no building.
    needBox:
      (ownVagrant || !complete) &&
      (given === '' || given === wanted.name) &&
      !isBuilt(wanted) &&
      !isAdded(wanted, home),
    ...(kernel === null ? {} : { guestKernel: kernel }),
  };
}

/** The kernel of a box that Vagrant has. */
function kernelOf(boxName: string): GuestKernel {
  const folder = join(vagrantHome(), ...bootFiles(boxName));
  return { kernel: join(folder, 'vmlinuz'), initrd: join(folder, 'initrd.img') };
}

/** Runs programs until Ctrl-C, and starts none after it: to ask on, such as apt, would take seconds more. */
const untilStopped =
  (signal: AbortSignal | undefined): Runner =>
  async (command, options) =>
    signal?.aborted === true
      ? { command, exitCode: null, stdout: '', stderr: '', timedOut: false, milliseconds: 0 }
      : runLocally(command, options);

/**
 * Looks at this computer for that lab.
 * @throws Interrupted after Ctrl-C, which also ends the programs that are asked: what seems to lack then may be there.
 */
export async function readiness(lab: Lab, signal?: AbortSignal): Promise<Readiness> {
  const options = examineOptions(lab);
  const findings = await examine(untilStopped(signal), options);
  if (signal?.aborted === true) throw new Interrupted();
  const computer = readComputer(options);
  const plan = planFix(findings.filter(isToMend), readOs(computer.platform, computer.osRelease));
  return { findings, plan, sentence: planSentence(plan) };
}

/** Carries a plan out, and looks again. @throws HalabError when it cannot be. */
export const mend = (
  lab: Lab,
  plan: FixPlan,
  emit: Emit,
  signal: AbortSignal,
): Promise<readonly Finding[]> =>
  applyFix(streamLocally, plan, emit, {
    uid: process.getuid?.() ?? null,
    terminal: canAsk(),
    examine: async () => [...(await readiness(lab)).findings],
    signal,
  });

/**
 * Makes sure that this computer can run the lab: with `yes` what is missing is installed, otherwise
 * the error says how.
 * @throws HalabError (exit 3) when something is missing.
 */
export async function makeReady(
  lab: Lab,
  options: { yes: boolean; emit: Emit; signal: AbortSignal },
): Promise<void> {
  if (lab.record.complete) return;
  const found = await readiness(lab, options.signal);
  let missing = found.findings.filter(isBlocking);
  if (missing.length > 0 && options.yes && found.sentence !== null) {
    missing = (await mend(lab, found.plan, options.emit, options.signal)).filter(isBlocking);
  }
  if (missing.length === 0) {
    const text = scarceMemory(found.findings);
    if (text !== null) options.emit({ type: 'note', code: 'memory-scarce', text });
    return;
  }
  throw new HalabError('This computer cannot run the lab yet.', {
    reason: missing
      .map(({ title, found, needed }) => `${title}: ${found}. Needed: ${needed}.`)
      .join('\n'),
    next: 'halab doctor --fix',
    exitCode: ExitCode.error,
  });
}

/** KVM when it really runs a guest, a Mac's own hypervisor, software emulation otherwise. The guest is the box's kernel, where that lies beside its disk. */
export async function findAccelerator(lab: Lab): Promise<LabState['accelerator']> {
  const computer = readComputer({ dataDir: getHalabHome(), runDir: '/tmp' });
  const { arch } = lab.record;
  if (!isTriedByGuest(computer, arch)) return acceleratorByAsking(runLocally, computer, arch);
  const version = await runLocally(['qemu-system-x86_64', '--version']);
  const kvm = await findKvm({
    run: runLocally,
    computer,
    qemuVersion: version.stdout.split('\n')[0] ?? '',
    dataDir: getHalabHome(),
    ...(takesBaseBox(lab.record.provider) ? { guestKernel: kernelOf(lab.record.box) } : {}),
  });
  return kvm.usable ? 'kvm' : 'qemu';
}

/** Asks whether a plan may be carried out. @throws HalabError (exit 2) without a terminal, Interrupted on Ctrl-C. */
export async function agreeTo(sentence: string): Promise<boolean> {
  if (!canAsk()) throw usageError('Installing needs your consent.', 'halab doctor --fix --yes');
  return agree(sentence);
}
