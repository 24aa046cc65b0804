import type { Verdict } from '../../course/checks/verdict.ts';
import type { Drill, OutageSpec } from '../../course/lesson.ts';
import type { Lab } from '../../lab/lab.ts';
import type { Breakdown, Emit } from '../../util/events.ts';
import type { Say } from '../../util/step.ts';
import { waitFor } from '../../util/wait.ts';
import type { Session } from '../session/session.ts';
import { breakdown, readClusterLogs } from './breakdown.ts';
import { type Outage, type Probe, startProbe, whatIsAsked } from './outage.ts';

// The client of a drill: it asks for the service while something is broken, and what it saw is judged.

/** How somebody looks on while a fault stands. */
export interface Looking {
  readonly say: Say;
  readonly signal?: AbortSignal | undefined;
}

/** A client that keeps asking for a service. */
export interface Measured {
  readonly client: string;
  readonly probe: Probe;
  readonly spec: OutageSpec;
  readonly started: number;
}

/** Lets a client ask for the drill's service; null for a drill that measures no outage. */
export async function startMeasuring(
  { lab, shell }: Session,
  drill: Drill,
  victim: string,
  emit: Emit,
): Promise<Measured | null> {
  const client = clientOf(lab, drill, victim);
  const { outage: spec } = drill;
  if (spec === undefined || client === null) return null;
  emit({ type: 'note', code: 'client-asks', text: `${client} keeps asking: ${whatIsAsked(spec)}` });
  const started = performance.now();
  return { client, spec, started, probe: await startProbe(shell, client, spec) };
}

/**
 * The machine that plays the client: the one that the drill names, or else the node that keeps its power. A script may run on the
 * client itself: what it breaks is elsewhere, or meant so.
 */
function clientOf(lab: Lab, { outage, fault }: Drill, victim: string): string | null {
  if (outage === undefined) return null;
  const named = lab.machines.find(
    ({ name }) => name === outage.from && (name !== victim || fault.kind === 'script'),
  );
  return (named ?? lab.machines.find(({ name }) => name !== victim))?.name ?? null;
}

/**
 * Waits until the client has felt the fault and has an answer again, for a fault that must be felt: what
 * has not hit yet leaves everything as it should be afterwards. At most as long as the outage may last.
 * `meanwhile` is done before each question.
 */
export async function untilHit(
  probe: Probe,
  { below, above }: OutageSpec,
  started: number,
  { say, signal }: Looking,
  meanwhile: () => Promise<void>,
): Promise<void> {
  if (below === null || above === null) return;
  say('until the client has an answer again');
  await waitFor(
    async () => {
      await meanwhile();
      const { recovered, seconds } = await probe.read();
      return recovered && seconds > above ? true : null;
    },
    { timeoutMs: started + below * 1000 - performance.now(), intervalMs: askAgain, signal },
  );
}

/** Ends the measurement as soon as the service answers again, or when the limit and a little more are over. */
export async function untilRecovered(
  probe: Probe,
  limit: number,
  started: number,
  signal?: AbortSignal,
): Promise<Outage> {
  await waitFor(async () => ((await probe.read()).recovered ? true : null), {
    timeoutMs: started + (limit + 5) * 1000 - performance.now(),
    intervalMs: askAgain,
    signal,
  });
  return probe.stop();
}

/** Milliseconds between two looks at what a client has measured so far. */
const askAgain = 2000;

/** Judges an outage against the drill's limits; also refuses one in which nothing was broken at all. */
export function judgeOutage(outage: Outage, spec: OutageSpec, client: string): Verdict {
  const { below, above } = spec;
  const from = spec.ping === undefined ? '' : ` from ${spec.ping}`;
  const expectation =
    below === null
      ? `${client} gets no answer${from} as long as the fault stands`
      : `${client} gets no answer${from} for less than ${below} s`;
  const often = spec.ping === undefined ? 'one' : 'ten';
  const measured = `${client} had no answer for ${outage.seconds.toFixed(1)} s (${outage.lost} of ${outage.samples} samples lost, ${often} a second, on its own clock)`;
  const refuse = (why: string): Verdict => ({
    passed: false,
    expectation,
    evidence: `${measured}${why}`,
  });
  if (below === null) {
    if (outage.recovered) return refuse(', but has one now: something mended it.');
    return { passed: true, expectation, evidence: `${measured}, and has none now.` };
  }
  if (!outage.recovered) return refuse(', and has none now.');
  if (outage.seconds >= below) return refuse(': too long.');
  if (above !== null && outage.seconds <= above) {
    return refuse(': nothing was interrupted, so the fault did not hit what the drill is about.');
  }
  return { passed: true, expectation, evidence: `${measured}.` };
}

/** What an outage that has just been read went to. */
export async function partsOf(
  { shell, lab }: Session,
  { seconds, endedAgo, recovered }: Outage,
  sinceStart: number,
): Promise<Breakdown | null> {
  if (!recovered || seconds === 0) return null;
  const until = Date.now() / 1000 - endedAgo;
  const names = lab.machines.filter(({ role }) => role === 'node').map(({ name }) => name);
  const lines = await readClusterLogs(shell, names, sinceStart + 30);
  return breakdown({ from: until - seconds, until }, lines);
}
