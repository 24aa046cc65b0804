import { randomInt } from 'node:crypto';
import type { Incident } from '../../course/model/incident.ts';
import {
  filterIncidents,
  findUnsolvedSeed,
  getIncidentKey,
  type IncidentFilter,
  pickIncident,
} from '../../course/progress/select-incident.ts';
import { releaseImages } from '../../lab/image/store.ts';
import { hasPendingCheckpoint, type Lab, readLabOrStub } from '../../lab/state/lab.ts';
import { defaultCourse } from '../../lab/state/layout.ts';
import { deleteStashes } from '../../lab/state/stashes.ts';
import type { TrialOptions } from '../../trial/cluster-handle.ts';
import { usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { withLock } from '../../util/lock.ts';
import { announcePlan } from '../../util/plan.ts';
import {
  type Attempt,
  assertNoOpenExam,
  readAttemptFile,
  updateAttemptFile,
} from '../attempts/attempt-file.ts';
import { loadCatalog } from '../attempts/catalog.ts';
import { defaultHandleDeps } from '../lab/handle.ts';
import { incidentCommand } from '../lab/incident-lab.ts';
import { openSession } from '../saved-work/open.ts';
import { type ClientReport, readClientReport } from './client.ts';
import { evaluateRepair, planRepairTests, testRepair } from './grade.ts';
import {
  ensureIncidentLab,
  type PrepareOptions,
  planIncident,
  prepareIncident,
} from './prepare.ts';
import type { Grade } from './requirements.ts';

// What a learner does with an incident: start it, read hints, have the repair checked, or give up.

/** An attempt, together with the incident that it is about. */
export interface IncidentAttempt {
  readonly lab: Lab;
  readonly incident: Incident;
  readonly attempt: Attempt;
}

export interface IncidentRequest extends IncidentFilter {
  /** The default is the default course, or every course if `name` is given. */
  readonly course?: string | undefined;
  /** The default is a random seed that selects an unsolved incident. */
  readonly seed?: number | undefined;
}

/** An incident that has been selected but not started. */
export interface IncidentChoice {
  readonly incident: Incident;
  readonly seed: number;
  readonly startArgs: string;
}

/**
 * Selects the incident that a request describes, without changing anything.
 * @throws HalabError (exit 2) if no incident matches.
 */
export async function chooseIncident(
  labName: string,
  request: IncidentRequest,
  emit: Emit,
): Promise<IncidentChoice> {
  const { name, level } = request;
  const lab = readLabOrStub(labName);
  const course = request.course ?? (name === undefined ? defaultCourse : undefined);
  const loadCandidates = async (seed: number): Promise<Incident[]> =>
    filterIncidents(await loadCatalog(lab, { course, seed }), request);
  const { solved } = readAttemptFile(lab, emit);
  const seed =
    request.seed ?? findUnsolvedSeed(await loadCandidates(1), solved, randomInt(1, 100_000));
  const args = [
    name,
    request.course && `--course ${request.course}`,
    level && `--level ${level}`,
    `--seed ${seed}`,
  ];
  const startArgs = args.filter((arg) => arg !== undefined).join(' ');
  return { incident: pickIncident(await loadCandidates(seed), seed), seed, startArgs };
}

/**
 * Prepares an incident in a lab, and opens an attempt. Any earlier attempt is discarded.
 * @throws HalabError if the lab is busy or has an open exam, the incident cannot be prepared or the
 * signal aborts.
 */
export const startIncident = (
  labName: string,
  { incident, seed, startArgs }: IncidentChoice,
  options: PrepareOptions,
): Promise<IncidentAttempt> =>
  withLock(labName, 'preparing an incident', async () => {
    const { emit } = options;
    assertNoOpenExam(labName, emit);
    updateAttemptFile(ensureIncidentLab(labName), emit, (file) => ({ ...file, attempt: null }));
    // A killed start of an exam leaves its images reserved.
    releaseImages(readLabOrStub(labName));
    deleteStashes(readLabOrStub(labName));
    const plan = await planIncident(labName, incident);
    const { lab } = await prepareIncident(labName, incident, announcePlan(plan, options));
    const attempt: Attempt = {
      course: incident.course,
      incident: incident.id,
      seed,
      startArgs,
      startedAt: new Date().toISOString(),
      hintsShownAt: [],
      refusals: [],
      gradingPeriods: [],
      end: null,
    };
    updateAttemptFile(lab, emit, (file) => ({ ...file, attempt }));
    return { lab, incident, attempt };
  });

/**
 * Loads a lab's latest attempt, open or finished, without contacting a VM.
 * @throws HalabError (exit 2) if there is none, or its incident has been removed from the course.
 */
export async function loadAttempt(labName: string, emit: Emit): Promise<IncidentAttempt> {
  assertNoOpenExam(labName, emit);
  const lab = readLabOrStub(labName);
  const { attempt } = readAttemptFile(lab, emit);
  const next = `Start one: ${incidentCommand(labName, 'start')}`;
  if (attempt === null) throw usageError('No incident has been started.', next);
  const incident = (await loadCatalog(lab, attempt)).find(({ id }) => id === attempt.incident);
  if (incident === undefined)
    throw usageError(`The course "${attempt.course}" no longer has your incident.`, next);
  return { lab, incident, attempt };
}

/** Like `loadAttempt`, but also throws a usage error if the attempt is finished. */
export async function loadOpenAttempt(labName: string, emit: Emit): Promise<IncidentAttempt> {
  const current = await loadAttempt(labName, emit);
  if (current.attempt.end === null) return current;
  throw usageError(
    'The last incident is over.',
    `Read its debrief with "${incidentCommand(labName, 'show')}", or start another one: ${incidentCommand(labName, 'start')}`,
  );
}

/** Applies a change to the attempt in the lab's file, which another process may have updated. */
function updateAttempt(
  current: IncidentAttempt,
  emit: Emit,
  change: (attempt: Attempt) => Partial<Attempt>,
): IncidentAttempt {
  const key = getIncidentKey(current.incident);
  const { attempt } = updateAttemptFile(current.lab, emit, (file) => {
    if (file.attempt?.startedAt !== current.attempt.startedAt) return file;
    const changed = { ...file.attempt, ...change(file.attempt) };
    const isNewlySolved = changed.end?.outcome === 'solved' && !file.solved.includes(key);
    return {
      ...file,
      solved: isNewlySolved ? [...file.solved, key] : file.solved,
      attempt: changed,
    };
  });
  return { ...current, attempt: attempt ?? current.attempt };
}

/** Records that the learner has read one more hint, unless all have been read. */
export async function revealHint(labName: string, emit: Emit): Promise<IncidentAttempt> {
  const current = await loadOpenAttempt(labName, emit);
  return updateAttempt(current, emit, ({ hintsShownAt }) => ({
    hintsShownAt: [...hintsShownAt, new Date().toISOString()].slice(
      0,
      current.incident.hints.length,
    ),
  }));
}

/** Describes the failover tests without revealing which of them the incident needs. */
export const FAILOVER_TEST_WARNING =
  'halab now tests the repair. It moves the service to another node twice, and it may cut the power to a node. If a test fails, halab restores the VMs to how you left them.';

export interface CheckOptions extends TrialOptions {
  /** Called before the cluster is disturbed. If it throws, the check ends without a result. */
  readonly confirmTests: () => Promise<void>;
}

/**
 * Grades the learner's repair. A pass ends the attempt, and a failure is added to its timeline. A
 * repair that could not be checked is not recorded.
 * @throws HalabError if no attempt is open, the lab is busy or fails, or the signal aborts.
 */
export async function checkRepair(
  labName: string,
  options: CheckOptions,
): Promise<IncidentAttempt & { readonly grade: Grade }> {
  const { emit } = options;
  await loadOpenAttempt(labName, emit);
  return withLock(labName, 'checking the repair', async () => {
    const current = await loadOpenAttempt(labName, emit);
    const submittedAt = new Date().toISOString();
    try {
      return await gradeAttempt(current, submittedAt, options);
    } finally {
      // An interrupted check is not repair time either. A solved attempt ends at `submittedAt`.
      const period = { from: submittedAt, until: new Date().toISOString() };
      updateAttempt(current, emit, ({ end, gradingPeriods }) =>
        end === null ? { gradingPeriods: [...gradingPeriods, period] } : {},
      );
    }
  });
}

async function gradeAttempt(
  current: IncidentAttempt,
  at: string,
  options: CheckOptions,
): Promise<IncidentAttempt & { readonly grade: Grade }> {
  const { lab, incident, attempt } = current;
  const { emit } = options;
  const session = await openSession(lab.state.name, emit, { isLocked: true });
  let grade = await evaluateRepair(session, incident, options);
  if (grade.status === 'passed') {
    // Read the report now, because the failover tests cause downtime of their own.
    const report = await readClientReport(session.shell, incident.cluster.clientMachine, {
      ...attempt,
      endedAt: at,
    });
    await options.confirmTests();
    const plan = planRepairTests(lab, incident);
    grade = await testRepair(session, incident, announcePlan(plan, options));
    if (grade.status === 'passed')
      return { ...endAttempt(current, { outcome: 'solved', at }, report, emit), grade };
  }
  const refusal = grade.status === 'failed' ? [{ at, message: grade.message }] : [];
  const updated = updateAttempt(current, emit, ({ refusals }) => ({
    refusals: [...refusals, ...refusal],
  }));
  return { ...updated, grade };
}

/**
 * Ends the open attempt without a repair. The cluster stays broken, so that the learner can follow
 * the debrief on it. This works even if the VMs are off.
 */
export async function giveUp(labName: string, emit: Emit): Promise<IncidentAttempt> {
  await loadOpenAttempt(labName, emit);
  return withLock(labName, 'ending the incident', async () => {
    const current = await loadOpenAttempt(labName, emit);
    // A killed check leaves the VMs in the middle of a test, whose downtime must not count.
    if (hasPendingCheckpoint(current.lab.state))
      await openSession(labName, emit, { isLocked: true });
    const at = new Date().toISOString();
    const shell = defaultHandleDeps.createShell(current.lab);
    const report = await readClientReport(shell, current.incident.cluster.clientMachine, {
      ...current.attempt,
      endedAt: at,
    });
    return endAttempt(current, { outcome: 'given-up', at }, report, emit);
  });
}

const endAttempt = (
  current: IncidentAttempt,
  end: Pick<NonNullable<Attempt['end']>, 'outcome' | 'at'>,
  { outages, lostRecords }: ClientReport,
  emit: Emit,
): IncidentAttempt =>
  updateAttempt(current, emit, () => ({
    end: { ...end, outages: outages && [...outages], lostRecords },
  }));
