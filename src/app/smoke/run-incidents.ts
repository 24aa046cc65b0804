import { isDeepStrictEqual } from 'node:util';
import { type Flavour, flavours } from '../../course/model/flavours.ts';
import type { Incident, IncidentStep } from '../../course/model/incident.ts';
import { filterIncidents } from '../../course/progress/select-incident.ts';
import { findMissingOutput } from '../../course/text/match-output.ts';
import { readLabOrStub } from '../../lab/state/lab.ts';
import { HalabError } from '../../util/errors.ts';
import { withLock } from '../../util/lock.ts';
import { waitFor } from '../../util/wait.ts';
import { loadCatalog } from '../attempts/catalog.ts';
import { restoreCheckpoint, saveCurrentWork } from '../checkpoints/checkpoints.ts';
import type { Session } from '../course/session.ts';
import { runFailoverTests } from '../incidents/failover-tests.ts';
import { evaluateRepair } from '../incidents/grade.ts';
import { type PrepareOptions, prepareIncident } from '../incidents/prepare.ts';
import type { Grade } from '../incidents/requirements.ts';
import { runIncidentSteps } from '../incidents/steps.ts';
import type { SmokeLab } from './orchestrate.ts';
import type { Outcome } from './results.ts';
import { createCaseRunner } from './run-case.ts';
import { planSeededLab, type SeededSmokeOptions, type SeededSmokeSettings } from './seeded-run.ts';

/**
 * Plans the test of incidents on VMs: the symptom appears, the grading refuses the broken cluster
 * and each wrong fix, and it accepts each repair.
 * @param names Select the incidents. An empty list selects all incidents of the course.
 * @throws HalabError (exit 2) if a name is unknown, or the course has no incidents.
 */
export async function planIncidentSmoke(
  labName: string,
  names: readonly string[],
  settings: SeededSmokeSettings,
): Promise<SmokeLab[]> {
  const all = await loadCatalog(readLabOrStub(labName), settings);
  const filters = names.length === 0 ? [{}] : names.map((name) => ({ name }));
  const incidents = [...new Set(filters.flatMap((filter) => filterIncidents(all, filter)))];
  return [
    planSeededLab(labName, incidents, settings, (incident, options) =>
      withLock(labName, 'running the smoke test', () => testIncident(labName, incident, options)),
    ),
  ];
}

const PLANTED_CHECKPOINT = 'planted';

async function testIncident(labName: string, incident: Incident, options: SeededSmokeOptions) {
  const { emit, signal, flavour } = options;
  const runCase = createCaseRunner(incident.id, options);
  let planted: Session | undefined;
  await runCase('the symptom appears', async () => {
    planted = await prepareIncident(labName, incident, options);
    const detail = `Seed ${options.seed}; the service ran on ${incident.primary}.`;
    return { passed: true, detail };
  });
  const session = planted;
  if (session === undefined) return;
  await runCase("the debrief's evidence is on the VMs", () => verifyEvidence(session, incident));
  await runCase('the grading refuses the broken cluster', async () => {
    let grade = await evaluateRepair(session, incident, options);
    if (grade.status === 'unknown') grade = await evaluateRepair(session, incident, options);
    return { passed: grade.status === 'failed', detail: describeGrade(grade) };
  });
  const isSaved = await runCase('the broken cluster is saved', async () => {
    await saveCurrentWork(session, PLANTED_CHECKPOINT, emit);
    return { passed: true, detail: 'Each fix starts from this checkpoint.' };
  });
  if (!isSaved) return;
  for (const [index, fix] of listFixes(incident, flavour).entries())
    await runCase(fix.name, async () => {
      if (index > 0) await restoreCheckpoint(session, PLANTED_CHECKPOINT, emit);
      const grade = await gradeFix(session, incident, fix, { emit, signal });
      if (!isExpected(grade, fix.refusedBy))
        throw new HalabError(`Expected ${fix.refusedBy ?? 'a pass'}. ${describeGrade(grade)}`);
      return { passed: true, detail: describeGrade(grade) };
    });
}

/** A wrong fix or a repair, as a test case. */
interface Fix {
  readonly name: string;
  readonly steps: readonly IncidentStep[];
  /** The stage that must refuse the fix, or null if the fix must pass. */
  readonly refusedBy: string | null;
  readonly skipsFailoverTests?: boolean;
}

/** Lists the fixes to try. The failover tests take minutes, so the other tool's repair skips them. */
function listFixes({ wrongFixes, repair, otherRepairs }: Incident, flavour: Flavour): Fix[] {
  const otherFlavours = flavours.filter(
    (other) => !isDeepStrictEqual(repair[other], repair[flavour]),
  );
  return [
    ...wrongFixes.map((fix) => ({ ...fix, name: `the grading refuses: ${fix.description}` })),
    ...otherFlavours.map((other) => ({
      name: `the ${other} repair passes the checks`,
      steps: repair[other],
      refusedBy: null,
      skipsFailoverTests: true,
    })),
    { name: 'the reference repair passes', steps: repair[flavour], refusedBy: null },
    ...otherRepairs.map(({ description, steps }) => ({
      name: `the grading accepts: ${description}`,
      steps,
      refusedBy: null,
    })),
  ];
}

/**
 * Runs the commands that a debrief shows, and returns their output.
 * @throws HalabError if the output differs from the debrief's.
 */
async function verifyEvidence({ shell }: Session, { debrief }: Incident): Promise<Outcome> {
  const outputs: string[] = [];
  const missing: string[] = [];
  for (const { on, run, output } of debrief.evidence) {
    const { stdout } = await shell.runAsRoot(on, `exec 2>&1\n${run}`, { timeoutMs: 60_000 });
    outputs.push(`${on}# ${run}\n${stdout.trim()}`);
    missing.push(findMissingOutput(output.split('\n'), stdout) ?? '');
  }
  const transcript = outputs.join('\n');
  if (missing.join('') === '') return { passed: true, detail: transcript };
  throw new HalabError(`The output lacks: ${missing.join(' ').trim()}\n${transcript}`);
}

/** How long a fix may take to have its effect. */
const FIX_TIMEOUT_MS = 150_000;

/** Applies a fix, gives the cluster time to reach the expected grade, and returns the grade. */
export async function gradeFix(
  session: Session,
  incident: Incident,
  { steps, refusedBy, skipsFailoverTests = false }: Omit<Fix, 'name'>,
  options: Pick<PrepareOptions, 'emit' | 'signal'>,
): Promise<Grade> {
  const { signal } = options;
  await runIncidentSteps(session, steps, 'The fix', signal);
  const evaluate = async (): Promise<Grade> => {
    await session.waitForIdle(30);
    return evaluateRepair(session, incident, options);
  };
  const poll = async (): Promise<Grade | null> => {
    const grade = await evaluate();
    return grade.status === 'passed' || isExpected(grade, refusedBy) ? grade : null;
  };
  const grade =
    (await waitFor(poll, { timeoutMs: FIX_TIMEOUT_MS, intervalMs: 3000, signal })) ??
    (await evaluate());
  if (grade.status !== 'passed' || skipsFailoverTests) return grade;
  return runFailoverTests(session, incident, options);
}

const isExpected = (grade: Grade, refusedBy: string | null): boolean =>
  grade.status === 'passed'
    ? refusedBy === null
    : grade.status === 'failed' && grade.stage === refusedBy;

const describeGrade = (grade: Grade): string =>
  grade.status === 'passed'
    ? 'The grading passed.'
    : `The stage "${grade.stage}" is ${grade.status}: ${grade.message}\n${grade.evidence ?? ''}`.trim();
