import { injectManualFault, revertMatchingFaults } from '../../app/drills/manual-faults.ts';
import { type ActiveFault, labExists, readLab } from '../../lab/state/lab.ts';
import type { FaultParameters } from '../../trial/faults/kind.ts';
import {
  type FaultName,
  faultNames,
  getFaultKind,
  parameterNames,
} from '../../trial/faults/kinds/index.ts';
import { formatFaultTarget } from '../../trial/faults/links.ts';
import { describeExpectation, waitForReaction } from '../../trial/reaction.ts';
import { ExitCode, usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { formatTimeOfDay } from '../../util/time-format.ts';
import { type GlobalOptions, getLabName, print, printJson, printText } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { renderFaults } from '../terminal/render/lab.ts';
import { withProgress } from '../with-progress.ts';

interface FaultOptions {
  readonly undo: boolean;
  /** Seconds after which the fault is reverted automatically. */
  readonly for?: number;
  /** Seconds to wait before `--undo`. This hidden option is used by the timer of a fault. */
  readonly after?: number;
  /** Whether to wait until the fault's expected effect is observed. */
  readonly watch: boolean;
  readonly json: boolean;
  /** The interface or network of a network fault. */
  readonly link?: string;
  readonly port?: string;
  readonly path?: string;
  /** The systemd unit of the service that a fault acts on. */
  readonly unit?: string;
  readonly process?: string;
}

/** What the command prints and returns for each status of the cluster's reaction. */
const presentations = {
  passed: { heading: 'Observed', exitCode: ExitCode.success },
  failed: { heading: 'Not as expected', exitCode: ExitCode.failed },
  unknown: { heading: 'Not checked', exitCode: ExitCode.failed },
} as const;

/**
 * Injects a fault into the lab. With `--undo`, reverts active faults instead. If the user does not
 * name a fault and does not pass `--undo`, this function lists the available kinds of fault.
 */
export async function runFaultCommand(
  global: GlobalOptions,
  kind: string | undefined,
  machine: string | undefined,
  options: FaultOptions,
): Promise<ExitCode> {
  if (kind !== undefined && !isFaultName(kind)) {
    throw usageError(
      `There is no kind of fault named "${kind}".`,
      `Choose one of: ${faultNames.join(', ')}.`,
    );
  }
  const labName = getLabName(global);
  assertOptionsApply(labName, kind, options);
  if (options.undo) return revertAndPrint(labName, kind, machine, options);
  if (kind === undefined) return printFaultKinds(labName, options.json);
  return injectAndWatch(labName, kind, machine, options);
}

/**
 * Injects a fault and waits until the cluster reacts as expected, unless `--no-watch` is given.
 * Returns exit code 1 if the expected reaction does not occur.
 */
async function injectAndWatch(
  labName: string,
  kind: FaultName,
  machine: string | undefined,
  options: FaultOptions,
): Promise<ExitCode> {
  const { json } = options;
  const signal = createInterruptSignal();
  const parameters = pickParameters(options);
  const request = { kind, machine, parameters, durationSeconds: options.for };
  const { handle, injection } = await withProgress({ labName, json }, (emit) =>
    injectManualFault(labName, request, { emit, signal }),
  );
  const expectation = describeExpectation(handle.lab.machines, injection);
  // Print this before waiting, so that the learner knows what to look for in the meantime.
  if (!json) printText(formatActiveFaultMessage(labName, injection.fault, expectation));
  const outcome = options.watch
    ? await withProgress({ labName, json }, (emit) =>
        waitForReaction(handle, injection, { emit, signal }),
      ).catch((error: unknown) => {
        if (!signal.aborted) throw error;
        return null;
      })
    : null;
  const { heading, exitCode } = presentations[outcome?.status ?? 'passed'];
  if (json) printJson({ ...injection.fault, expectation, outcome });
  else if (outcome !== null) printText(`${heading}: ${outcome.message}`);
  else if (signal.aborted)
    printText('halab has stopped waiting for the cluster to react. The fault is still active.');
  return signal.aborted ? ExitCode.interrupted : exitCode;
}

/**
 * Formats a message about an active fault. The message says what effect to expect, when the fault
 * ends, and how to undo the fault.
 */
function formatActiveFaultMessage(
  labName: string,
  { kind, until }: ActiveFault,
  expectation: string,
): string {
  const undoCommand = halabCommand(labName, 'fault --undo');
  const ending =
    until === null
      ? `To undo the fault: ${undoCommand}`
      : `The fault ends automatically at ${formatTimeOfDay(until)}. To undo it earlier: ${undoCommand}`;
  return `${kind}: ${getFaultKind(kind).description}\n\nExpected effect: ${expectation}\n\n${ending}`;
}

/**
 * Extracts the command-line options that configure a specific kind of fault. For example, `--unit`
 * names the systemd unit for the fault "stop-service".
 */
const pickParameters = (options: FaultOptions): FaultParameters =>
  Object.fromEntries(Object.entries(options).filter(([name]) => parameterNames.includes(name)));

/**
 * Throws a usage error for an option of `halab fault` that would have no effect, such as `--for`
 * together with `--undo`.
 */
function assertOptionsApply(
  labName: string,
  kind: FaultName | undefined,
  options: FaultOptions,
): void {
  const isInjecting = kind !== undefined && !options.undo;
  const helpCommand = halabCommand(null, 'fault --help');
  if (options.for !== undefined && !isInjecting)
    throw usageError('The option --for can only be used when injecting a fault.', helpCommand);
  for (const optionName of Object.keys(pickParameters(options))) {
    if (optionName === 'link' && options.undo) continue;
    const supportedKinds = faultNames.filter(
      (candidate) => optionName in (getFaultKind(candidate).parameters ?? {}),
    );
    if (!isInjecting || !supportedKinds.includes(kind))
      throw usageError(
        `--${optionName} can only be used when injecting the fault "${supportedKinds.join('" or "')}".`,
        helpCommand,
      );
  }
  if (
    options.for === undefined ||
    kind === undefined ||
    getFaultKind(kind).durationSeconds !== null
  )
    return;
  const timedKinds = faultNames.filter(
    (optionName) => getFaultKind(optionName).durationSeconds !== null,
  );
  throw usageError(
    `The fault "${kind}" does not end automatically, so it does not accept the option --for.`,
    `Omit the option --for, and undo the fault later with "${halabCommand(labName, 'fault --undo')}". Only these faults accept --for: ${timedKinds.join(', ')}.`,
  );
}

const isFaultName = (kind: string): kind is FaultName =>
  (faultNames as readonly string[]).includes(kind);

/** Prints the available kinds of fault and the faults that are active in the lab. */
function printFaultKinds(labName: string, json: boolean): ExitCode {
  const kinds = faultNames.map((kind) => {
    const { description, expectation, durationSeconds } = getFaultKind(kind);
    return { kind, description, expectation, durationSeconds };
  });
  const activeFaults = labExists(labName) ? readLab(labName).state.activeFaults : [];
  if (json) {
    printJson({ kinds, activeFaults });
    return ExitCode.success;
  }
  print(renderFaults(kinds));
  print('');
  printText('The expected effects assume a Pacemaker or Heartbeat cluster.');
  print('');
  const labels = activeFaults.map((fault) => `${fault.kind} on ${formatFaultTarget(fault)}`);
  printText(
    labels.length === 0
      ? `No faults are active. To inject one: ${halabCommand(labName, 'fault KIND [MACHINE]')}`
      : `Active faults: ${labels.join(', ')}. To undo them: ${halabCommand(labName, 'fault --undo')}`,
  );
  return ExitCode.success;
}

async function revertAndPrint(
  labName: string,
  kind: FaultName | undefined,
  machine: string | undefined,
  { after, link, json }: FaultOptions,
): Promise<ExitCode> {
  const reverted = await withProgress({ labName, json }, (emit) =>
    revertMatchingFaults(labName, { kind, machine, link, delaySeconds: after }, emit),
  );
  if (json) printJson(reverted);
  else if (reverted.length === 0)
    printText('No active fault matches your command, so there is nothing to undo.');
  else
    printText(
      `halab has undone the injected faults. To see the state of the cluster: ${halabCommand(labName, 'watch --once')}`,
    );
  return ExitCode.success;
}
