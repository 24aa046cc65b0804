import { setTimeout as sleep } from 'node:timers/promises';
import { openAsItIs, openSession } from '../../app/session/open.ts';
import type { Session } from '../../app/session/session.ts';
import { beginFault, defaultTarget } from '../../course/faults/begin.ts';
import type { ForeseenOutcome } from '../../course/faults/foreseen.ts';
import type { Parameters } from '../../course/faults/kind.ts';
import {
  type FaultName,
  faultKind,
  faultNames,
  parameterNames,
} from '../../course/faults/kinds/index.ts';
import { undoFault } from '../../course/faults/undo.ts';
import { watchForeseen } from '../../course/faults/watch.ts';
import { assertMachine, labExists, readLab, type StandingFault } from '../../lab/lab.ts';
import { withLock } from '../../lab/lock.ts';
import { timeOfDay } from '../../util/clock.ts';
import { ExitCode, usageError } from '../../util/errors.ts';
import { renderFaults, renderText } from '../terminal/render.ts';
import { type GlobalOptions, labName, say, sayJson } from './context.ts';
import { interruption, wasInterrupted } from './ctrl-c.ts';
import { withProgress } from './with-progress.ts';

interface FaultOptions {
  readonly undo: boolean;
  readonly for?: number;
  readonly after?: number;
  /** Whether to look on until what it announces has come true. */
  readonly watch: boolean;
  readonly json: boolean;
  /** What a kind is told, by the parameter's name. */
  readonly [parameter: string]: unknown;
}

/** Lists what can be broken, breaks something, or undoes it. */
export async function fault(
  global: GlobalOptions,
  kind: string | undefined,
  machine: string | undefined,
  options: FaultOptions,
): Promise<ExitCode> {
  if (kind !== undefined && !isFaultName(kind)) {
    throw usageError(`There is no fault "${kind}".`, `The kinds: ${faultNames.join(', ')}.`);
  }
  const parameters = parametersIn(options);
  assertOptions(kind, options, parameters);
  if (options.undo) return undo(global, kind, machine, options);
  if (kind === undefined) return list(global, options.json);
  const name = labName(global);
  const lab = readLab(name);
  if (machine !== undefined) assertMachine(lab, machine);
  const signal = interruption();
  const [session, begun] = await withProgress(options.json, async (emit) => {
    const session = await openSession(name, emit);
    const target = machine ?? (await usualTarget(session));
    const begun = await withLock(name, `the fault ${kind} on ${target}`, () =>
      beginFault(session, kind, target, {
        emit,
        signal,
        parameters,
        ...(options.for === undefined ? {} : { lasts: options.for }),
      }),
    );
    return [session, begun] as const;
  });
  // Before the watching, so that the learner knows what to look for meanwhile.
  if (!options.json) say(renderText(whatToExpect(begun.fault)));
  // Whoever only looks on keeps nobody from undoing it, so the lock is free by now.
  const outcome = options.watch
    ? await withProgress(options.json, (emit) => watchForeseen(session, begun, { emit, signal }))
    : null;
  if (options.json) {
    sayJson({ ...begun.fault, expect: faultKind(kind).expect, foreseen: outcome });
    return signal.aborted ? ExitCode.interrupted : exitCodeOf(outcome);
  }
  if (outcome !== null) say(renderText(`${seenWords(outcome)}: ${outcome.sentence}`));
  if (!wasInterrupted()) return exitCodeOf(outcome);
  say(renderText('You ended the watching. The fault stands as it was.'));
  return ExitCode.interrupted;
}

/** The machine that a fault hits when the learner names none. */
async function usualTarget({ lab, observe }: Session): Promise<string> {
  const nodes = lab.machines.filter(({ role }) => role === 'node').map(({ name }) => name);
  return defaultTarget(await observe(), nodes);
}

/** What to expect of a fault that stands, and how it ends. */
function whatToExpect({ kind, until }: StandingFault): string {
  const end =
    until === null
      ? 'Undo it: halab fault --undo'
      : `It ends by itself at ${timeOfDay(until)}. Undo it before: halab fault --undo`;
  return `Expect: ${faultKind(kind).expect}\n\n${end}`;
}

const seenWords = ({ cameTrue }: ForeseenOutcome): string =>
  cameTrue === false ? 'Not as expected' : 'Seen';

/** A fault whose announcement does not come true tells of a cluster that does not do what it is there for. */
const exitCodeOf = (outcome: ForeseenOutcome | null): ExitCode =>
  outcome?.cameTrue === false ? ExitCode.failed : ExitCode.success;

const parametersIn = (options: FaultOptions): Parameters =>
  Object.fromEntries(
    parameterNames
      .filter((name) => options[name] !== undefined)
      .map((name) => [name, String(options[name])]),
  );

/** Refuses an option that nothing would come of: who types it expects something else than what would happen. */
function assertOptions(
  kind: FaultName | undefined,
  { undo, for: lasts }: FaultOptions,
  parameters: Parameters,
): void {
  const breaks = kind !== undefined && !undo;
  if (lasts !== undefined && !breaks)
    throw usageError('--for says how long a fault lasts that is begun now.', 'halab fault --help');
  for (const name of Object.keys(parameters)) {
    const takers = faultNames.filter((one) => name in (faultKind(one).parameters ?? {}));
    if (!breaks || !takers.includes(kind))
      throw usageError(
        `--${name} is for beginning the fault ${takers.join(' or ')}, and for nothing else.`,
        'halab fault --help',
      );
  }
  if (lasts === undefined || kind === undefined || faultKind(kind).lasts !== null) return;
  const timed = faultNames.filter((name) => faultKind(name).lasts !== null);
  throw usageError(
    `The fault ${kind} does not end by itself, so --for has no use.`,
    `Undo it when you like: halab fault --undo. Those that end by themselves: ${timed.join(', ')}.`,
  );
}

const isFaultName = (kind: string): kind is FaultName =>
  (faultNames as readonly string[]).includes(kind);

function list(global: GlobalOptions, json: boolean): ExitCode {
  const kinds = faultNames.map((kind) => {
    const { does, expect, lasts } = faultKind(kind);
    return { kind, does, expect, lasts };
  });
  const name = labName(global);
  const standing = labExists(name) ? readLab(name).record.standing : [];
  if (json) {
    sayJson({ kinds, standing });
    return ExitCode.success;
  }
  say(renderFaults(kinds));
  say('');
  const broken = standing.map(({ kind, machine }) => `${kind} on ${machine}`);
  say(
    renderText(
      broken.length === 0
        ? 'Nothing is broken now. Break something: halab fault KIND [MACHINE]'
        : `Broken now: ${broken.join(', ')}. Undo it: halab fault --undo`,
    ),
  );
  return ExitCode.success;
}

/** Milliseconds for which a timer waits for a halab that is at work: longer than a drill or a reset takes. */
const timerMayWait = 3_600_000;

async function undo(
  global: GlobalOptions,
  kind: FaultName | undefined,
  machine: string | undefined,
  options: FaultOptions,
): Promise<ExitCode> {
  const name = labName(global);
  const isTimer = options.after !== undefined;
  if (options.after !== undefined) await sleep(options.after * 1000);
  const wanted = (fault: StandingFault): boolean =>
    (kind === undefined || fault.kind === kind) &&
    (machine === undefined || fault.machine === machine);
  const undone = await withProgress(options.json, (emit) =>
    withLock(
      name,
      'undoing a fault',
      async () => {
        // A timer may outlive its lab.
        if (isTimer && !labExists(name)) return [];
        // One fault does not wait for a drill to be put back; but a checkpoint may have left its machine paused.
        const isAlone = kind !== undefined && readLab(name).record.checkpointing === null;
        const open = isTimer || isAlone ? openAsItIs : openSession;
        const session = await open(name, emit, { isLocked: true });
        const faults = readLab(name).record.standing.filter(wanted);
        for (const fault of faults) await undoFault(session, fault, emit);
        return faults;
      },
      // A timer is not turned away by a halab that happens to be at work when its time has come.
      { isTimer, patience: isTimer ? timerMayWait : 0 },
    ),
  );
  if (options.json) sayJson(undone);
  else if (undone.length === 0) say('There is no such fault: nothing to undo.');
  else say('Undone. How the cluster is now: halab watch --once');
  return ExitCode.success;
}
