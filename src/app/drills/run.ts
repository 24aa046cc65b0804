import { isLate, settlingReason } from '../../cluster/settling.ts';
import type { ClusterState } from '../../cluster/state.ts';
import { findActiveNode, judge } from '../../course/checks/index.ts';
import type { Verdict } from '../../course/checks/verdict.ts';
import { asFarAsCan, beginFault } from '../../course/faults/begin.ts';
import { undoDrills } from '../../course/faults/undo.ts';
import type { Drill } from '../../course/lesson.ts';
import { noteEvent } from '../../lab/event-log.ts';
import type { Lab } from '../../lab/lab.ts';
import { ExitCode, HalabError } from '../../util/errors.ts';
import type { Breakdown, Emit } from '../../util/events.ts';
import { assertGoesOn } from '../../util/interruption.ts';
import { pressureInWords, readPressure, watchPressure } from '../../util/pressure.ts';
import { inStep } from '../../util/step.ts';
import { waitFor } from '../../util/wait.ts';
import type { Session } from '../session/session.ts';
import { pauseAfter, settle } from '../session/settle.ts';
import { faultInWords, withActive } from './break.ts';
import {
  judgeOutage,
  type Looking,
  type Measured,
  partsOf,
  startMeasuring,
  untilHit,
  untilRecovered,
} from './client.ts';
import { keepVigil, type Vigil } from './never.ts';
import type { Outage } from './outage.ts';

export interface DrillResult {
  readonly drill: string;
  readonly title: string;
  readonly passed: boolean;
  /** What was broken, in a sentence. */
  readonly fault: string;
  /** What the client saw; null for a drill that measures none. */
  readonly outage:
    | (Outage & {
        readonly client: string;
        /** null: none was allowed to be short; there had to be no answer as long as the fault stood. */
        readonly limitSeconds: number | null;
        readonly verdict: Verdict;
        /** What its time went to; null when the nodes' logs do not tell. */
        readonly parts: Breakdown | null;
      })
    | null;
  /** What held while the fault stood, and after the machines were put back. */
  readonly verdicts: readonly Verdict[];
  /** What this computer was short of, in a sentence; null when the drill passed, or that explains nothing. */
  readonly overload: string | null;
}

export interface DrillOptions {
  readonly emit: Emit;
  readonly signal?: AbortSignal | undefined;
}

/** Seconds after which a fault that ends by itself does so in a drill, which undoes it before: as long as a client measures. */
const longest = 900;

/**
 * Runs a drill: breaks what it names, measures the outage on a client's clock, judges the cluster,
 * and puts the machines back whatever happened. A halab that is killed meanwhile leaves the fault in
 * the lab's record, and the next one puts it back.
 * @throws HalabError when the drill cannot start, when the machines cannot be put back, or when it is interrupted.
 */
export async function runDrill(
  session: Session,
  drill: Drill,
  options: DrillOptions,
): Promise<DrillResult> {
  const { emit, signal } = options;
  const { state: before, active } = await quietState(session, drill, signal);
  const kind = asFarAsCan(session.provider, drill.fault.kind);
  const fault = withActive({ ...drill.fault, kind }, active);
  const words = faultInWords(fault);
  const measured = await startMeasuring(session, drill, fault.machine, emit);
  const vigil = keepVigil(session, drill.never ?? []);
  let seen: Seen;
  let overload: string | null;
  const worstPressure = watchPressure(readPressure);
  try {
    seen = await inStep(emit, { step: 'drill', title: words.doing }, async (say) => {
      await beginFault(session, fault.kind, fault.machine, {
        emit,
        signal,
        parameters: fault.parameters,
        lasts: longest,
        drill: { id: drill.id, before, ...(drill.mend === undefined ? {} : { mend: drill.mend }) },
      });
      return lookOn(vigil, drill, measured, { say, signal });
    });
  } catch (error) {
    // A probe that cannot be stopped now (its machine is gone) ends by itself.
    await measured?.probe.stop().catch(() =>
      emit({
        type: 'note',
        code: 'probe-not-stopped',
        text: 'The measurement on the client ends by itself in 15 minutes.',
      }),
    );
    throw error;
  } finally {
    overload = pressureInWords(worstPressure());
    await undoDrills(session, emit);
  }
  assertGoesOn(signal, interrupted);
  const after = await judgeAfter(vigil.session, drill, options);
  const verdicts = [...seen.verdicts, ...vigil.verdicts(), ...after];
  const passed =
    verdicts.every((verdict) => verdict.passed) && (seen.outage?.verdict.passed ?? true);
  const result = {
    drill: drill.id,
    title: drill.title,
    passed,
    fault: words.done,
    outage: seen.outage,
    verdicts,
    overload: passed ? null : (overload ?? pressureInWords(readPressure())),
  };
  noteResult(session.lab, result);
  return result;
}

/** What was seen while the fault stood. */
type Seen = Pick<DrillResult, 'outage' | 'verdicts'>;

/** Judges what must hold while the fault stands, and measures the outage to its end. */
async function lookOn(
  { session, look }: Vigil,
  drill: Drill,
  measured: Measured | null,
  looking: Looking,
): Promise<Seen> {
  // From here the limits count: what it took to break it is not the cluster's time.
  const hit = performance.now();
  if (measured === null)
    return { outage: null, verdicts: await judgeDuring(session, drill, looking) };
  const { client, probe, spec, started } = measured;
  await untilHit(probe, spec, hit, looking, look);
  const verdicts = await judgeDuring(session, drill, looking);
  const outage =
    spec.below === null
      ? await probe.stop()
      : await untilRecovered(probe, spec.below, hit, looking.signal);
  const parts = await partsOf(session, outage, (performance.now() - started) / 1000);
  const verdict = judgeOutage(outage, spec, client);
  return { verdicts, outage: { ...outage, client, limitSeconds: spec.below, verdict, parts } };
}

/** Whether the cluster is whole again once the machines are put back. */
async function judgeAfter(
  session: Session,
  drill: Drill,
  { emit, signal }: DrillOptions,
): Promise<readonly Verdict[]> {
  const after = await settle({
    observe: session.observe,
    checks: drill.after,
    machines: session.lab.machines,
    within: 180,
    patient: true,
    expected: 'pass',
    untilRest: session.untilRest,
    onWait: (reason) =>
      emit({
        type: 'note',
        code: 'waiting',
        text: `Waiting until the cluster is whole: ${reason}`,
      }),
    signal,
  });
  if (!after.passed) assertGoesOn(signal, interrupted);
  return after.verdicts;
}

/** Notes for who follows the lab's events what was measured and judged. */
export function noteResult(lab: Lab, { drill, outage, verdicts }: DrillResult): void {
  const { name } = lab.record;
  if (outage !== null) {
    const { client, samples, lost, seconds, parts } = outage;
    const answered = samples - lost;
    noteEvent(name, { type: 'sampled', drill, client, answered, lost, seconds, parts });
  }
  for (const { expectation, passed, evidence } of [
    ...(outage === null ? [] : [outage.verdict]),
    ...verdicts,
  ])
    noteEvent(name, { type: 'judged', of: { drill }, expectation, passed, evidence });
}

const interrupted = (): HalabError =>
  new HalabError('The drill was interrupted. The machines are put back.', {
    next: 'halab drill',
    exitCode: ExitCode.interrupted,
  });

/** What holds while the fault stands, and for as long as it must. */
async function judgeDuring(
  session: Session,
  drill: Drill,
  { say, signal }: Looking,
): Promise<readonly Verdict[]> {
  const { machines } = session.lab;
  const settled = await settle({
    observe: session.observe,
    checks: drill.then,
    machines,
    within: drill.within,
    patient: true,
    expected: 'pass',
    untilRest: session.untilRest,
    onWait: say,
    signal,
  });
  if (drill.hold === null || !settled.passed) return settled.verdicts;
  say(`watching for ${drill.hold} s that it stays so`);
  const { hold } = drill;
  const since = performance.now();
  const held = await waitFor(
    async () => {
      const state = await session.observe({ checks: drill.then });
      const seconds = (performance.now() - since) / 1000;
      const verdicts = drill.then.map((check) => judge(check, state, machines));
      if (verdicts.every(({ passed }) => passed)) return seconds >= hold ? verdicts : null;
      // An answer that is late on a busy machine shows nothing; it is asked again.
      if (isLate(state) && seconds < hold + latest) return null;
      const until = ` It had held for ${Math.round(seconds)} s.`;
      return verdicts.map((verdict) =>
        verdict.passed ? verdict : { ...verdict, evidence: `${verdict.evidence}${until}` },
      );
    },
    {
      timeoutMs: Number.POSITIVE_INFINITY,
      intervalMs: (took) => pauseAfter(took, { patient: true }),
      signal,
    },
  );
  // null: interrupted, and runDrill says so.
  return held ?? settled.verdicts;
}

/** Seconds for which an answer that came too late is asked for again. */
const latest = 60;

/** Seconds that a cluster is given to come to rest. */
const restWithin = 90;
/** Looks at one at rest in which it must show the active node: a busy node may not tell at once. */
const looksForActive = 5;

/** A cluster that a drill can begin with; `active`: null when the drill needs no active node. */
interface Quiet {
  readonly state: ClusterState;
  readonly active: string | null;
}

/**
 * The cluster's state once it is quiet, and the active node when the drill needs one.
 * @throws HalabError when a machine is missing, the cluster does not come to rest (exit 3), or no node is the active one (exit 1).
 */
async function quietState(session: Session, drill: Drill, signal?: AbortSignal): Promise<Quiet> {
  const message = `The drill "${drill.title}" cannot start.`;
  let reason = '';
  let withoutActive = 0;
  const look = async (): Promise<Quiet | null> => {
    const state = await session.observe();
    const gone = Object.values(state.machines).find((machine) => !machine.reachable);
    reason = gone === undefined ? (settlingReason(state) ?? '') : `${gone.name} cannot be reached.`;
    if (reason !== '') return null;
    if (drill.active === undefined) return { state, active: null };
    const found = findActiveNode(drill.active, state, session.lab.machines);
    if (found.node !== null) return { state, active: found.node };
    reason = found.why;
    withoutActive += 1;
    if (withoutActive < looksForActive) return null;
    throw new HalabError(message, {
      reason,
      next: 'halab check',
      exitCode: ExitCode.failed,
    });
  };
  const quiet = await waitFor(look, { timeoutMs: restWithin * 1000, intervalMs: 1000, signal });
  if (quiet !== null) return quiet;
  assertGoesOn(signal, interrupted);
  throw new HalabError(message, {
    reason: `It needs a cluster at rest with all machines up. ${reason}`,
    next: 'halab up, then halab check',
  });
}
