import { join } from 'node:path';
import { collectReport } from '../../app/report/collect.ts';
import { courseOf } from '../../app/session/kept-course.ts';
import { openSession } from '../../app/session/open.ts';
import { dropStaleStarts } from '../../app/session/reset.ts';
import type { Session } from '../../app/session/session.ts';
import { isHalfDone } from '../../app/session/standing.ts';
import { renderOutages } from '../../app/smoke/outages.ts';
import { lessonsToPlay, type Shard, sharedByLabs } from '../../app/smoke/parts.ts';
import { notPlayed, type Way } from '../../app/smoke/plan.ts';
import { playLessons } from '../../app/smoke/play.ts';
import { beginReports, type ReportWanted } from '../../app/smoke/reports.ts';
import { isGreen, type SmokeResult } from '../../app/smoke/results.ts';
import { writeTimes } from '../../app/smoke/times.ts';
import type { Lesson } from '../../course/lesson.ts';
import { type Box, wantedBox } from '../../lab/box.ts';
import { bringUp } from '../../lab/bring-up.ts';
import { recorded } from '../../lab/event-log.ts';
import { createStubLab, labExists, readLab } from '../../lab/lab.ts';
import { machineMemory } from '../../lab/layout.ts';
import { withLock } from '../../lab/lock.ts';
import { usualProvider } from '../../lab/providers/index.ts';
import type { ProviderName } from '../../lab/providers/names.ts';
import { destroy } from '../../lab/tear-down.ts';
import { ExitCode, warnOnFailure } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { runLocally } from '../../util/local-runner.ts';
import { type InTurn, oneAtATime } from '../../util/one-at-a-time.ts';
import { getHalabHome } from '../../util/paths.ts';
import { Interrupted } from '../terminal/prompt.ts';
import { renderError } from '../terminal/render.ts';
import type { GlobalOptions } from './context.ts';
import { nameOfCourse } from './course.ts';
import { interruption } from './ctrl-c.ts';
import { findAccelerator, makeReady } from './make-ready.ts';
import { boxGiven, labToBringUp } from './up.ts';
import { withProgress } from './with-progress.ts';

interface SmokeOptions extends Way {
  readonly course: string;
  readonly reporter: readonly ReportWanted[];
  readonly machines: 2 | 3;
  readonly provider?: ProviderName;
  /** Where a box is that was built elsewhere, as for `halab up`. */
  readonly box?: string;
  /** MiB of each machine; unless given the usual, or as much more as a lesson of the course needs. */
  readonly memory?: number;
  readonly keep: boolean;
  /** How many labs share the lessons, side by side. */
  readonly labs: number;
  readonly shard?: Shard;
  /** A file for the document on failover times. */
  readonly times?: string;
}

/**
 * Plays lessons on a lab of its own ("smoke"), made anew and removed afterwards; with `keep` the lab
 * stays, and the next smoke with `keep` goes on with its checkpoints. Several labs ("smoke-1" and so
 * on) share the lessons among them and play at the same time. Results go to standard output, what
 * happens meanwhile to standard error. Exit code 1 when something failed.
 */
export async function smoke(
  global: GlobalOptions,
  named: readonly string[],
  given: SmokeOptions,
): Promise<ExitCode> {
  const courseName = await nameOfCourse(given.course);
  const signal = interruption();
  const name = global.lab === 'default' ? 'smoke' : global.lab;
  const read = await courseOf(
    createStubLab(name, { course: courseName, machineCount: given.machines }),
  );
  const memory =
    given.memory ??
    Math.max(machineMemory.usual, ...read.lessons.map((lesson) => lesson.memory ?? 0));
  const options = { ...given, course: courseName, memory };
  const course = { ...read, memory };
  const parts = sharedByLabs(course, lessonsToPlay(course, named, options.shard), options.labs);
  const reports = beginReports(options.reporter);
  const found = parts.map((): SmokeResult[] => []);
  const tell = (at: number, result: SmokeResult): void => {
    found[at]?.push(result);
    reports.result(result);
  };
  const labOf = (at: number): string => (parts.length === 1 ? name : `${name}-${at + 1}`);
  const inTurn = oneAtATime();
  const played = await withProgress(
    true,
    async (emit) => {
      const box = await boxGiven(name, options, emit, signal);
      return Promise.allSettled(
        parts.map((lessons, at) => {
          const lab = labOf(at);
          return playOn(lab, lessons, {
            ...options,
            given: box,
            yes: global.yes,
            signal,
            inTurn,
            emit: recorded(lab, parts.length === 1 ? emit : emitAs(lab, emit)),
            onResult: (result) => tell(at, result),
          });
        }),
      );
    },
    null,
  );
  // A lab that could not go on is told only now, when the others are done: they lose nothing by it. Who reads only the
  // results must not take them for all.
  for (const [at, part] of played.entries()) {
    if (part.status !== 'rejected') continue;
    tell(at, stoppedBy(part.reason, labOf(at)));
    for (const lesson of parts[at] ?? [])
      for (const left of notPlayed(lesson, options, found.flat(), 'its lab did not go on'))
        tell(at, left);
  }
  const results = found.flat();
  reports.end(results);
  const [stopped, ...others] = played.filter((part) => part.status === 'rejected');
  for (const { reason } of others) process.stderr.write(`${whyStopped(reason)}\n`);
  if (stopped !== undefined) throw stopped.reason;
  process.stderr.write(renderOutages(results));
  return isGreen(results) ? ExitCode.success : ExitCode.failed;
}

const whyStopped = (reason: unknown): string =>
  reason instanceof Interrupted ? 'Interrupted.' : renderError(reason);

/** The result that says why a lab did not come to its end. */
const stoppedBy = (reason: unknown, lab: string): SmokeResult => ({
  lesson: lab,
  name: 'goes on to the end',
  passed: false,
  detail: whyStopped(reason),
  seconds: 0,
});

interface PartOptions extends SmokeOptions {
  /** The box that `box` names. */
  readonly given: Box | null;
  readonly memory: number;
  readonly yes: boolean;
  readonly signal: AbortSignal;
  readonly emit: Emit;
  readonly onResult: (result: SmokeResult) => void;
  readonly inTurn: InTurn;
}

/** Plays lessons on one lab. */
function playOn(
  name: string,
  lessons: readonly Lesson[],
  options: PartOptions,
): Promise<SmokeResult[]> {
  const { emit, signal, inTurn, given: box } = options;
  const provider = options.provider ?? box?.for ?? usualProvider();
  // Labs come up one after another: what is missing is installed once, and no port is found free twice.
  const build = (): Promise<Session> =>
    inTurn(async () => {
      if (labExists(name)) await destroy(name, { run: runLocally, emit });
      const { course, machines, memory } = options;
      const lab = labToBringUp(name, { course, machines, memory, provider }, box);
      await makeReady(lab, { yes: options.yes, emit, signal });
      await bringUp(lab, { run: runLocally, emit, signal, findAccelerator });
      return openSession(name, emit, { isLocked: true });
    });
  return withLock(name, 'the smoke', async () => {
    try {
      const kept = options.keep
        ? await keptSession(name, options, box ?? wantedBox(provider), emit)
        : null;
      const session = kept ?? (await build());
      /** Whether nothing was played yet on machines that were just made. */
      let isNew = kept === null;
      const ids = lessons.map(({ id }) => id);
      return await playLessons(session, lessonsToPlay(session.course, ids), {
        by: options.by,
        flavour: options.flavour,
        emit,
        signal,
        keepStarts: options.keep,
        rebuild: async () => {
          if (!isNew) return build();
          isNew = false;
          return session;
        },
        onResult: async (result) => {
          options.onResult(result);
          // Row by row: a smoke that is cut short has measured what it has measured.
          if (options.times !== undefined && result.outageSeconds !== undefined)
            await writeTimes(options.times, session, [result], options.flavour);
        },
        onFailure: async (failed) => {
          await warnOnFailure(keepEvidence(failed, emit), (why) =>
            emit({
              type: 'note',
              code: 'evidence-not-kept',
              text: `What the machines said of themselves was not kept. ${why}`,
            }),
          );
        },
      });
    } finally {
      if (!options.keep && labExists(name)) await destroy(name, { run: runLocally, emit });
    }
  });
}

/** Says of everything in which lab it happens. */
const emitAs =
  (lab: string, emit: Emit): Emit =>
  (event) => {
    if (event.type === 'note') return emit({ ...event, text: `${lab}: ${event.text}` });
    if (!('step' in event)) return emit(event);
    const step = `${lab}/${event.step}`;
    if (event.type === 'step-started')
      return emit({ ...event, step, title: `${lab}: ${event.title}` });
    return emit({ ...event, step });
  };

/** Collects a report before the machines of a failed smoke are gone. */
async function keepEvidence({ lab, shell, observe, provider }: Session, emit: Emit): Promise<void> {
  const archive = join(getHalabHome(), `${lab.record.name}-failed.tar.gz`);
  const facts = { power: await provider.states(), state: await observe() };
  await collectReport(lab, archive, { shell, run: runLocally, facts });
  emit({
    type: 'note',
    code: 'evidence-kept',
    text: `What the machines said of themselves is in ${archive}.`,
  });
}

/** The lab that an earlier smoke kept, if it is whole and of the same kind; its machines may be off. */
async function keptSession(
  name: string,
  { course, machines, memory }: PartOptions,
  box: Box,
  emit: Emit,
): Promise<Session | null> {
  if (!labExists(name)) return null;
  const { record } = readLab(name);
  const usable =
    record.complete &&
    !isHalfDone(record) &&
    record.box === box.name &&
    record.course === course &&
    record.machineCount === machines &&
    record.memory === memory;
  if (!usable) return null;
  const session = await openSession(name, emit, { isLocked: true });
  await dropStaleStarts(session);
  return session;
}
