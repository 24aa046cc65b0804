import type { ClusterState } from '../../cluster/state.ts';
import { changeLab, readLab, type StandingFault } from '../../lab/lab.ts';
import type { Provider } from '../../lab/providers/provider.ts';
import { ExitCode, HalabError, usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { assertGoesOn } from '../../util/interruption.ts';
import { inStep } from '../../util/step.ts';
import { faultAtWork } from './at-work.ts';
import { groupsOn } from './foreseen.ts';
import type { FaultKind, LabAtHand, Parameters } from './kind.ts';
import { type FaultName, faultKind } from './kinds/index.ts';
import { startTimer } from './timer.ts';
import { undoFault } from './undo.ts';
import { runningUnits } from './units.ts';

interface BeginOptions {
  readonly emit: Emit;
  /** Heeded until the fault is on record. */
  readonly signal?: AbortSignal | undefined;
  readonly parameters?: Parameters;
  /** Seconds until it is undone by itself; the kind's own time unless given. */
  readonly lasts?: number;
  /** The drill that it belongs to, which tells of it as a step of its own, how the cluster stands, and what is to be mended afterwards. */
  readonly drill?: {
    readonly id: string;
    readonly before: ClusterState;
    readonly mend?: readonly { readonly on: readonly string[]; readonly run: string }[];
  };
}

/** A fault that has hit. */
export interface BegunFault {
  readonly fault: StandingFault;
  /** The cluster before it. */
  readonly before: ClusterState;
}

/**
 * Breaks something on a machine, and notes it before, so that whoever comes next can undo it. Returns when it has hit.
 * @throws HalabError when the fault does not apply (exit 2) or does not work (exit 3); then it is undone.
 */
export async function beginFault(
  session: LabAtHand,
  name: FaultName,
  machine: string,
  { emit, signal, parameters: given = {}, lasts, drill }: BeginOptions,
): Promise<BegunFault> {
  const { lab, provider, shell } = session;
  const kind = faultKind(name);
  const { standing } = readLab(lab.record.name).record;
  if (standing.some((fault) => fault.kind === name && fault.machine === machine))
    throw usageError(`${machine} has that fault already.`, 'halab fault --undo');
  assertCan(provider, kind, machine);
  const before = drill?.before ?? (await session.observe({ fencing: true }));
  // Ctrl-C ends ssh too: that is no machine that does not answer.
  assertGoesOn(signal, interrupted);
  if (before.machines[machine]?.reachable !== true)
    throw usageError(`${machine} does not answer, so it cannot be broken.`, 'halab up');
  const parameters =
    (await kind.prepare?.({ machine, state: before, shell }, given)) ?? withoutExcess(kind, given);
  assertGoesOn(signal, interrupted);
  const seconds = kind.lasts === null ? null : (lasts ?? kind.lasts);
  const since = new Date();
  const fault: StandingFault = {
    kind: name,
    machine,
    since: since.toISOString(),
    until: seconds === null ? null : new Date(since.getTime() + seconds * 1000).toISOString(),
    units: runningUnits(before, machine),
    ran: Object.fromEntries(
      lab.machines
        .map(({ name }) => [name, runningUnits(before, name)] as const)
        .filter(([, units]) => units.length > 0),
    ),
    parameters,
    drill: drill?.id ?? null,
    ...(drill?.mend === undefined
      ? {}
      : { mend: drill.mend.map(({ on, run }) => ({ on: [...on], run })) }),
    ...(seconds === null || kind.endsInside === true
      ? { timer: null, timerStarted: null }
      : startTimer(lab.record.name, name, machine, seconds)),
  };
  changeLab(lab, { standing: [...standing, fault] });
  try {
    const begin = (): Promise<void> =>
      kind.begin(faultAtWork(session, fault, seconds, () => undefined));
    await (drill === undefined
      ? inStep(emit, { step: 'fault', title: `${machine}: ${name}` }, begin)
      : begin());
  } catch (error) {
    await undoFault(session, fault, emit);
    throw error;
  }
  return { fault, before };
}

const interrupted = (): HalabError =>
  new HalabError('Interrupted. Nothing was broken.', { exitCode: ExitCode.interrupted });

const withoutExcess = ({ parameters = {} }: FaultKind, given: Parameters): Parameters =>
  Object.fromEntries(Object.entries(given).filter(([name]) => name in parameters));

/** What a drill breaks in place of what the hypervisor cannot: to the cluster it is the same. */
export const asFarAsCan = (
  { canUnplug }: Pick<Provider, 'canUnplug'>,
  name: FaultName,
): FaultName => (faultKind(name).needs === 'unplug' && !canUnplug ? 'block' : name);

/** The one place that refuses what a hypervisor cannot. @throws HalabError (exit 2) when it cannot do what a fault needs. */
function assertCan(
  { canUnplug }: Pick<Provider, 'canUnplug'>,
  { needs }: FaultKind,
  machine: string,
): void {
  if (needs !== 'unplug' || canUnplug) return;
  throw usageError(
    `halab cannot pull the cable of ${machine}: with this provider everything goes through Vagrant, which has no command for it.`,
    `Block its network from inside in its place: halab fault block ${machine}`,
  );
}

/** The machine that a fault hits when none is named: the node that runs the most, or else the first. */
export function defaultTarget(state: ClusterState, nodes: readonly string[]): string {
  const runs = (name: string): number =>
    Object.values(state.machines)
      .flatMap((machine) => (machine.reachable ? (machine.pacemaker?.resources ?? []) : []))
      .filter(({ active, nodes: where }) => active && where.includes(name)).length +
    groupsOn(state, name).length;
  return nodes.toSorted((one, other) => runs(other) - runs(one))[0] ?? '';
}
