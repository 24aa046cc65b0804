import { spawn } from 'node:child_process';
import { rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { writeFileDurably } from '../../util/durable-file.ts';
import { onAbort } from '../../util/interruption.ts';
import { runLocally } from '../../util/local-runner.ts';
import { englishLocaleEnv } from '../../util/locale.ts';
import { makeDir } from '../../util/paths.ts';
import { tryParseJson, tryReadText } from '../../util/read-file.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import { makeTempDir } from '../../util/temp-dir.ts';
import { scaleTimeout } from '../../util/timeouts.ts';
import { buildTestGuestCommand, qemuPrograms } from '../qemu/command.ts';
import { type Accelerator, acceleratorNames, accelerators } from '../state/accelerator.ts';
import type { Arch } from '../state/arch.ts';
import { type HostFacts, isNativeArch } from './facts.ts';
import { buildTestProgram, TEST_PROGRAM_MESSAGE } from './test-program.ts';

const resultSchema = z.object({
  accelerator: z.enum(acceleratorNames),
  /** "unknown" means that the test guest timed out. */
  status: z.enum(['usable', 'unusable', 'unknown']),
  /** A clause for use inside a sentence, such as "/dev/kvm does not exist". */
  reason: z.string(),
});

/**
 * The result of testing whether an accelerator can run a guest. Access to /dev/kvm proves little:
 * on a cloud VM the device may open without error and then fail on the first real kernel.
 */
export type AcceleratorResult = Readonly<z.infer<typeof resultSchema>>;

type Outcome = Omit<AcceleratorResult, 'accelerator'>;
type GuestKind = keyof typeof guests;

/** The test guests. On an idle host, the program needs a fraction of a second, and Linux a few. */
const guests = {
  program: { name: 'a test program', successText: TEST_PROGRAM_MESSAGE },
  // The guest has no disk, and mounting one is the last thing that the kernel does before init.
  kernel: { name: 'a Linux kernel', successText: 'VFS: Unable to mount root fs' },
} as const;

/** The test ends as soon as its output is conclusive, so this matters only on a busy host. */
const TIMEOUT_SECONDS = 90;

/** Messages that show that the test has failed, with their meaning. */
const failures: readonly (readonly [pattern: RegExp, meaning: string])[] = [
  [/KVM internal error.*/, 'a test VM failed to run'],
  [/failed to set MSR .*/, 'QEMU cannot set up a virtual CPU with KVM on this host'],
  [
    /(?:ioctl\(KVM_CREATE_VM\) failed: 16 |failed to initialize kvm: Device or resource busy).*/,
    'another hypervisor, probably VirtualBox, is using hardware virtualisation; power off its VMs',
  ],
  [/Kernel panic - .*/, 'the guest kernel panicked'],
];

/**
 * Evaluates what QEMU and a test guest have printed so far. Returns null if the complete lines show
 * neither success nor failure yet.
 */
export function evaluateGuestOutput(output: string, kind: GuestKind): Outcome | null {
  const { successText, name } = guests[kind];
  const lines = output.slice(0, output.lastIndexOf('\n') + 1);
  if (lines.includes(successText)) return { status: 'usable', reason: `it ran ${name}` };
  for (const [pattern, meaning] of failures) {
    const message = pattern.exec(lines)?.[0].trim();
    if (message !== undefined) return { status: 'unusable', reason: `${meaning} ("${message}")` };
  }
  return null;
}

interface TestGuest {
  readonly arch: Arch;
  readonly accelerator: Accelerator;
  /** The path of a Linux kernel. Without it, the guest is the test program. */
  readonly kernel?: string | undefined;
  readonly timeoutSeconds?: number;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Runs a temporary VM with the machine type and CPU model of a lab's VMs. Returns only after QEMU
 * has exited.
 * @throws The signal's reason if the signal aborts.
 */
export async function runTestGuest(guest: TestGuest): Promise<AcceleratorResult> {
  const { arch, accelerator, kernel, timeoutSeconds = TIMEOUT_SECONDS, signal } = guest;
  const kind = kernel === undefined ? 'program' : 'kernel';
  const dir = makeTempDir('guest');
  try {
    const file = kernel ?? join(dir, 'program');
    if (kernel === undefined) writeFileSync(file, buildTestProgram(arch));
    const isBootSector = kind === 'program' && arch === 'amd64';
    const command = buildTestGuestCommand(arch, accelerator, { file, isBootSector });
    const outcome = await runQemuUntilOutcome(command, kind, scaleTimeout(timeoutSeconds), signal);
    return { accelerator, ...outcome };
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

/** Runs QEMU until its output shows success or failure, it exits, or the timeout expires. */
function runQemuUntilOutcome(
  command: readonly string[],
  kind: GuestKind,
  timeoutSeconds: number,
  signal?: AbortSignal,
): Promise<Outcome> {
  const wrapper = loadShellScript('util/scripts/exec-until-parent-exits.sh');
  const child = spawn('/bin/sh', ['-c', wrapper, 'sh', ...command], {
    env: { ...process.env, ...englishLocaleEnv },
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
    timeout: Math.round(timeoutSeconds * 1000),
    killSignal: 'SIGKILL',
    // If Ctrl-C reached QEMU, its early exit could be cached as a failure of the accelerator.
    detached: true,
  });
  const lifeline = child.stdio[3] as NodeJS.WritableStream;
  // The pipe has no reader if the wrapper was killed while it started.
  lifeline.on('error', () => {});
  child.once('exit', () => lifeline.end('\n'));
  return new Promise((resolve, reject) => {
    let output = '';
    let outcome: Outcome | null = null;
    const onData = (chunk: Buffer): void => {
      if (outcome !== null) return;
      output += chunk.toString('latin1');
      outcome = evaluateGuestOutput(output, kind);
      if (outcome !== null) child.kill('SIGKILL');
    };
    child.stdout.on('data', onData);
    child.stderr.on('data', onData);
    const removeAbortListener = onAbort(signal, () => child.kill('SIGKILL'));
    child.once('error', (error) => {
      removeAbortListener();
      reject(error);
    });
    child.once('close', (code, exitSignal) => {
      removeAbortListener();
      if (signal?.aborted === true) return reject(signal.reason);
      if (outcome !== null) return resolve(outcome);
      const { name } = guests[kind];
      if (child.killed)
        return resolve({
          status: 'unknown',
          reason: `${name} timed out after ${timeoutSeconds} s`,
        });
      // After a failed assertion, the cause precedes the last line.
      const lines = output.match(/\S.*/g)?.slice(-3) ?? [];
      const quote = lines.length === 0 ? '' : ` ("${lines.join(' ')}")`;
      const ending = code === null ? `was killed by ${exitSignal}` : `exited with code ${code}`;
      resolve({ status: 'unusable', reason: `QEMU ${ending} instead of running ${name}${quote}` });
    });
  });
}

type AcceleratorFacts = Pick<HostFacts, 'platform' | 'arch' | 'kvm' | 'user'>;

/** Returns the hardware accelerator of the host's operating system. */
const getHostAccelerator = ({ platform }: AcceleratorFacts): Accelerator =>
  platform === 'darwin' ? 'hvf' : 'kvm';

/**
 * Returns a failed result if the facts show that the host cannot accelerate VMs of an architecture.
 * This needs no QEMU. Null does not prove that the accelerator works.
 */
export function ruleOutAccelerator(facts: AcceleratorFacts, arch: Arch): AcceleratorResult | null {
  const accelerator = getHostAccelerator(facts);
  const fail = (reason: string) => ({ accelerator, status: 'unusable', reason }) as const;
  if (!isNativeArch(facts, arch)) return fail(`this host's CPU cannot run ${arch} code`);
  if (accelerator === 'hvf' || facts.kvm === 'accessible') return null;
  return facts.kvm === 'absent'
    ? fail('/dev/kvm does not exist')
    : fail(`${facts.user} has no permission to open /dev/kvm`);
}

/** Describes a result in a sentence without its full stop, such as "KVM works: ...". */
export function describeAcceleratorResult({ accelerator, status, reason }: AcceleratorResult) {
  const verdicts = {
    usable: 'works:',
    unusable: 'is not usable, because',
    unknown: 'may not work:',
  };
  return `${accelerators[accelerator].title} ${verdicts[status]} ${reason}`;
}

const cacheEntrySchema = z.object({ key: z.string(), result: resultSchema });

/**
 * Tests whether the host's accelerator can run VMs. The test program runs every time, because the
 * host may have changed. The kernel boots only if the program has run, and its conclusive result is
 * cached until the host reboots, or QEMU or the kernel changes.
 * @throws The signal's reason if the signal aborts.
 */
export async function testAccelerator(
  options: Pick<TestGuest, 'arch' | 'kernel' | 'signal'> & {
    facts: AcceleratorFacts & Pick<HostFacts, 'kernelRelease' | 'bootId' | 'dataWritable'>;
    dataDir: string;
  },
): Promise<AcceleratorResult> {
  const { facts, arch, kernel, signal } = options;
  const guest = { arch, accelerator: getHostAccelerator(facts), signal };
  const basic = ruleOutAccelerator(facts, arch) ?? (await runTestGuest(guest));
  if (basic.status !== 'usable' || kernel === undefined) return basic;
  const { stdout: version } = await runLocally([qemuPrograms[arch], '--version']);
  const key = [facts.kernelRelease, facts.bootId, version, kernel, statSync(kernel).mtimeMs].join();
  const dir = join(options.dataDir, 'doctor');
  const file = join(dir, 'accelerator.json');
  const cached = cacheEntrySchema.safeParse(tryParseJson(tryReadText(file) ?? '')).data;
  if (cached?.key === key) return cached.result;
  const result = await runTestGuest({ ...guest, kernel });
  // Without a boot ID, a cached failure would outlast a reboot.
  const isLasting = result.status === 'usable' || (result.status === 'unusable' && facts.bootId);
  if (facts.dataWritable && isLasting) {
    makeDir(dir);
    writeFileDurably(file, `${JSON.stringify({ key, result }, null, 2)}\n`);
  }
  return result;
}
