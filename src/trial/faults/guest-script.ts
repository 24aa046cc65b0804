import { HalabError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { shellQuote } from '../../util/quote.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import type { FaultContext, FaultKind, FaultParameters } from './kind.ts';

/**
 * The root shell scripts of a fault that acts inside the guest. They receive `devices` and the
 * fault's parameters as shell variables.
 */
export interface GuestScripts {
  /** Returns the script that injects the fault. It runs with `set -e`. */
  readonly buildInject: () => string;
  /**
   * A one-line script that must be harmless when the fault is not active. The expiry timer passes
   * it to systemd-run, which would expand `${name}` itself, so write variables as `"$name"`.
   */
  readonly revert: string;
  /** Set if a reboot would end the fault. Unless the fault expires, each boot then injects it. */
  readonly repeatsAtBoot?: true;
  /** A script that succeeds if the fault has had an effect, and the sentence for the other case. */
  readonly effect?: { readonly test: string; readonly missing: string };
}

/** The values that a guest script receives as shell variables. */
export interface ScriptInputs {
  /** The interfaces on which a network fault acts. The script gets them separated by spaces. */
  readonly devices: readonly string[];
  readonly parameters: FaultParameters;
}

const formatVariables = ({ devices, parameters }: ScriptInputs): string =>
  Object.entries({ devices: devices.join(' '), ...parameters })
    .map(([name, value]) => `${name}=${shellQuote(value)}`)
    .join(' ');

/** Returns a name that distinguishes a fault from the others on its machine. */
const getFaultId = (kind: string, { parameters: { link, port = link } }: ScriptInputs): string =>
  port === undefined ? kind : `${kind}_${port}`;

/**
 * Builds the shell script that injects a fault. If the fault has a duration, the script first
 * starts a systemd timer in the VM. The timer reverts the fault after that duration.
 */
export function buildInjectScript(
  kind: string,
  { buildInject, revert, repeatsAtBoot }: GuestScripts,
  inputs: ScriptInputs,
  durationSeconds: number | null,
): string {
  const [id, variables] = [getFaultId(kind, inputs), formatVariables(inputs)];
  const inject = `set -e\n${buildInject()}\n`;
  if (durationSeconds !== null) {
    const arm = loadShellScript('trial/faults/scripts/arm-timer.sh', {
      timer_unit: `halab-undo-${id}`,
      duration_seconds: durationSeconds,
      revert_script: `${variables}; ${revert}`,
    });
    return `${variables}\n${arm}${inject}`;
  }
  const script = `${variables}\n${inject}`;
  const unit = `halab-fault-${id}`;
  return repeatsAtBoot
    ? script + loadShellScript('trial/faults/scripts/repeat-at-boot.sh', { unit, script })
    : script;
}

/** Builds the script that reverts a fault, and cancels its expiry timer or its unit. */
export function buildRevertScript(
  kind: string,
  { revert, repeatsAtBoot }: GuestScripts,
  inputs: ScriptInputs,
): string {
  const id = getFaultId(kind, inputs);
  const script = `/var/lib/halab/halab-fault-${id}`;
  // A power cut must not bring the script back.
  const disarm = repeatsAtBoot
    ? `if [ -e ${script} ]; then : > ${script}; sync ${script}; fi\n`
    : '';
  return `${formatVariables(inputs)}\n${disarm}${revert}\nsystemctl stop halab-undo-${id}.timer 2>/dev/null || true\n`;
}

/**
 * Runs a shell script as root in the VM that a fault targets.
 * @throws HalabError if the script fails. The error includes the script's output.
 */
export async function runGuestScript(
  { shell, machine }: Pick<FaultContext, 'shell' | 'machine'>,
  script: string,
  { message, next, ...options }: { message: string; next: string; timeoutMs?: number },
): Promise<void> {
  const result = await shell.runAsRoot(machine, script, options);
  if (result.reached && result.exitCode === 0) return;
  throw new HalabError(message, { reason: (result.stderr || result.stdout).trim(), next });
}

/**
 * Creates the `inject` function for a type of fault that is injected by a shell script. The
 * function runs the script as root in the target VM, and throws a HalabError if the script fails.
 */
export const createGuestInjector =
  (kind: string, scripts: GuestScripts): FaultKind['inject'] =>
  (fault) =>
    runGuestScript(fault, buildInjectScript(kind, scripts, fault, fault.durationSeconds), {
      message: `The fault ${kind} could not be injected on ${fault.machine}.`,
      next: halabCommand(fault.labName, 'fault --undo'),
      timeoutMs: 60_000,
    });

/**
 * Builds the `inject` and `revert` functions for a type of fault that needs only shell scripts
 * inside the VM. If such a fault has a duration, a timer in the VM reverts it.
 */
export const defineGuestFault = (
  kind: string,
  scripts: GuestScripts,
): Pick<FaultKind, 'inject' | 'revert' | 'expiresInGuest' | 'findMissingEffect'> => ({
  expiresInGuest: true,
  inject: createGuestInjector(kind, scripts),
  // The cluster may have fenced the VM, so the script must wait until the VM is reachable.
  revert: (fault) => fault.waitForRecovery([], buildRevertScript(kind, scripts, fault)),
  async findMissingEffect(fault) {
    if (scripts.effect === undefined) return null;
    // A reboot erases the evidence, but a machine that goes down has felt the fault.
    const hasRebooted = `[ -e /run/halab-fault-${getFaultId(kind, fault)} ]`;
    const script = `${formatVariables(fault)}\n${hasRebooted} && exit\n${scripts.effect.test}`;
    const { reached, exitCode } = await fault.shell.runAsRoot(fault.machine, script);
    return reached && exitCode !== 0 ? scripts.effect.missing : null;
  },
});
