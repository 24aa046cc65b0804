import { OUTAGE_PHASES, type OutageBreakdown, type OutagePhase } from '../../util/events.ts';
import { findLongest, getSeconds, type Period, roundToTenths } from '../../util/period.ts';
import { parseDurationSeconds } from '../stacks/pacemaker/parse/duration.ts';
import type { LogLine, NodeLog } from './logs.ts';
import { type LogRule, logRules } from './rules.ts';

/** Says where the time of an outage went. */
export interface OutageExplanation {
  readonly parts: OutageBreakdown;
  /** The settings behind a wait, or the slowest resource of a phase. */
  readonly causes: Readonly<Partial<Record<OutagePhase, string>>>;
  /** The key log lines of all nodes. Their times count from the start of the outage. */
  readonly lines: readonly LogLine[];
}

interface LogEvent
  extends LogLine,
    Pick<LogRule, 'phase' | 'begins' | 'dropsPeer' | 'causeIfFirst'> {
  readonly subject: string | undefined;
  /** The node on which the action ran. Another node may have logged it. */
  readonly actor: string;
  readonly settings: readonly string[];
}

/** The possible error when the clocks of two machines are compared. */
const CLOCK_TOLERANCE_SECONDS = 1;
const EARLIER_FAILURE_SECONDS = 30;
const MAX_LINES = 12;
/** A client needs up to this long just to send its next request. */
const NORMAL_CLIENT_SECONDS = 3;

/**
 * Divides an outage into phases. The time between two log lines belongs to the action that was in
 * progress, and detection lasts until the cluster begins to act. Once the cluster has finished, the
 * rest is client recovery.
 * @param stepTimes When a trial took later steps. No setting explains a phase that outlasts one.
 * @returns Null if no log line marks a phase.
 */
export function explainOutage(
  outage: Period,
  logs: readonly NodeLog[],
  stepTimes: readonly number[] = [],
): OutageExplanation | null {
  const all = logs
    .flatMap(listEvents)
    .filter((event) => !isFenceDeviceOperation(event, logs))
    .toSorted((a, b) => a.at - b.at);
  const events = selectEvents(all, outage);
  if (events.length === 0) return null;
  const totals = new Map<OutagePhase, number>();
  const waitingPhases = new Set<OutagePhase>();
  let position = outage.from;
  const extendPhase = (phase: OutagePhase, until: number): void => {
    const end = Math.min(Math.max(until, position), outage.until);
    totals.set(phase, (totals.get(phase) ?? 0) + end - position);
    if (stepTimes.some((at) => position < at && at < end)) waitingPhases.add(phase);
    position = end;
  };
  for (const [index, event] of events.entries()) {
    const previous = events[index - 1];
    const continuesPrevious = event.begins && (previous?.begins || previous?.phase === 'detection');
    extendPhase(continuesPrevious ? previous.phase : event.phase, event.at);
  }
  extendPhase(findUnfinished(events, all)?.phase ?? 'client', outage.until);
  const parts = OUTAGE_PHASES.map((phase) => {
    const seconds = totals.get(phase);
    return [phase, seconds === undefined ? null : roundToTenths(seconds)];
  });
  const causes = [...totals].map(([phase, seconds]) => [
    phase,
    waitingPhases.has(phase)
      ? 'lasted until after a later step of the trial'
      : describeCause(phase, seconds, events, all),
  ]);
  return {
    parts: Object.fromEntries(parts),
    causes: Object.fromEntries(causes.filter(([, cause]) => cause !== '')),
    lines: selectKeyLines([...findEarlierFailure(all, events), ...events]).map(
      ({ at, node, text }) => ({
        at: roundToTenths(at - outage.from),
        node,
        text,
      }),
    ),
  };
}

const listEvents = ({ lines, settings }: NodeLog): LogEvent[] =>
  lines.flatMap((line) => {
    const rule = logRules.find(({ pattern }) => pattern.test(line.text));
    if (rule === undefined) return [];
    const { subject, peer } = rule.pattern.exec(line.text)?.groups ?? {};
    if (peer === line.node) return [];
    const keys = [rule.settings, `${rule.settings}:${subject}`];
    const texts = settings.filter(({ key }) => keys.includes(key)).map(({ text }) => text);
    return { ...rule, ...line, subject, actor: peer ?? line.node, settings: texts };
  });

/** The service does not wait for the start, stop or monitor of a fence device. */
const isFenceDeviceOperation = ({ phase, subject }: LogEvent, logs: readonly NodeLog[]): boolean =>
  phase !== 'fencing' &&
  logs.some(({ settings }) =>
    settings.some(({ key, text }) => key === 'fence-device' && text === subject),
  );

/** Returns the events that explain an outage. Other daemons may have reacted to the same fault. */
function selectEvents(all: readonly LogEvent[], { from, until }: Period): LogEvent[] {
  const during = all.filter(
    ({ at, begins }) =>
      at >= from - CLOCK_TOLERANCE_SECONDS && at <= until + (begins ? 0 : CLOCK_TOLERANCE_SECONDS),
  );
  // The outage can end just before LVS drops a dead server, because the others still respond.
  const drops = all.filter(
    ({ dropsPeer, at }) => dropsPeer && at >= from && at <= until + NORMAL_CLIENT_SECONDS,
  );
  const events = during.filter(({ dropsPeer }) => !dropsPeer);
  // With resource-and-stonith, DRBD also waits for the fencing.
  const endsWithDrop =
    drops.some(({ at }) => at >= until - NORMAL_CLIENT_SECONDS) &&
    events.every(({ phase }) => phase !== 'fencing');
  if (endsWithDrop || events.length === 0) return drops;
  // A failure that was detected while the cluster acted has not delayed it.
  const actedAt = events.find(({ phase }) => phase !== 'detection')?.at ?? Number.POSITIVE_INFINITY;
  return events.filter(({ phase, at }) => phase !== 'detection' || at <= actedAt);
}

/** After a false alarm, the outage begins only when the cluster stops the working service. */
const findEarlierFailure = (all: readonly LogEvent[], [first]: readonly LogEvent[]): LogEvent[] =>
  first === undefined || first.phase === 'detection'
    ? []
    : all
        .filter(
          ({ phase, at }) =>
            phase === 'detection' && at < first.at && at > first.at - EARLIER_FAILURE_SECONDS,
        )
        .slice(-1);

const findResult = (begin: LogEvent, all: readonly LogEvent[]): LogEvent | undefined =>
  all.find(
    ({ begins, at, actor, phase, subject }) =>
      !begins &&
      at >= begin.at &&
      actor === begin.actor &&
      phase === begin.phase &&
      subject === begin.subject,
  );

/** Returns an action that was still running when the client got a response again. */
const findUnfinished = (events: readonly LogEvent[], all: readonly LogEvent[]) =>
  events.findLast((event) => {
    if (!event.begins) return false;
    const result = findResult(event, all);
    // A node that is fenced during an action never logs the result.
    return result === undefined ? event === events.at(-1) : !events.includes(result);
  });

function describeCause(
  phase: OutagePhase,
  seconds: number,
  events: readonly LogEvent[],
  all: readonly LogEvent[],
): string {
  if (phase === 'client')
    return seconds > NORMAL_CLIENT_SECONDS
      ? 'possibly TCP retries, an open session, a stale ARP entry or a grace period'
      : '';
  const [first] = events;
  if (first?.phase === phase && first.causeIfFirst) return first.causeIfFirst;
  const own = events.filter((event) => event.phase === phase);
  const texts = [...new Set(own.flatMap(({ settings }) => settings))];
  if (phase === 'detection') return texts.join(', ');
  if (phase === 'fencing') return texts.filter((text) => fitsFencing(text, seconds)).join(', ');
  const slowest = findLongest(
    own.flatMap((event) => {
      const result = event.begins && event.subject ? findResult(event, all) : undefined;
      return result === undefined ? [] : { ...result, from: event.at, until: result.at };
    }),
  );
  if (slowest === undefined) return '';
  return `${slowest.subject} on ${slowest.actor} ${describeResult(slowest)} ${getSeconds(slowest).toFixed(1)} s`;
}

/**
 * Returns whether a setting such as "pcmk_delay_base=5s" can have delayed the fencing. A fixed wait
 * that exceeds the whole phase belongs to another level or target. pcmk_delay_max is not fixed.
 */
function fitsFencing(setting: string, fencingSeconds: number): boolean {
  const [name, value = ''] = setting.split('=');
  const minWaitSeconds = name === 'pcmk_delay_max' ? 0 : (parseDurationSeconds(value) ?? 0);
  return minWaitSeconds <= fencingSeconds + CLOCK_TOLERANCE_SECONDS;
}

function describeResult({ text }: LogLine): string {
  if (/timed out/i.test(text)) return 'timed out after';
  return text.includes('fail-count') ? 'failed after' : 'took';
}

/** Prefers results to beginnings, and then the lines that end the longest waits. */
function selectKeyLines(events: readonly LogEvent[]): LogEvent[] {
  const lines = events.filter(
    (event) => !(event.begins && event.subject && findResult(event, events)),
  );
  return lines
    .map((event, index) => ({ event, waitSeconds: event.at - (lines[index - 1]?.at ?? 0) }))
    .toSorted((a, b) => b.waitSeconds - a.waitSeconds)
    .slice(0, MAX_LINES)
    .map(({ event }) => event)
    .toSorted((a, b) => a.at - b.at);
}

export const formatPhase = (phase: OutagePhase): string =>
  phase === 'client' ? 'client recovery' : phase;

/** Formats the phases that occurred, as in "detection 11.0 s, promotion 2.1 s, start 4.0 s". */
export const formatBreakdown = (parts: OutageBreakdown): string =>
  OUTAGE_PHASES.filter((phase) => parts[phase])
    .map((phase) => `${formatPhase(phase)} ${parts[phase]?.toFixed(1)} s`)
    .join(', ');

/** Returns two tables: the phases that occurred with their causes, and the key log lines. */
export const tabulateExplanation = ({ parts, causes, lines }: OutageExplanation) => [
  {
    head: ['Phase', 'Time', 'Setting or slowest resource'],
    rows: OUTAGE_PHASES.filter((phase) => parts[phase]).map((phase) => [
      formatPhase(phase),
      `${parts[phase]?.toFixed(1)} s`,
      causes[phase] ?? '',
    ]),
  },
  {
    head: ['At', 'Node', 'Log'],
    rows: lines.map(({ at, node, text }) => [`${at.toFixed(1)} s`, node, text]),
  },
];
