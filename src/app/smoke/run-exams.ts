import { isUnknown } from '../../checks/verdict.ts';
import { type Exam, listCriteria } from '../../course/model/exam.ts';
import { readLabOrStub } from '../../lab/state/lab.ts';
import { HalabError } from '../../util/errors.ts';
import { withLock } from '../../util/lock.ts';
import { readAttemptFile } from '../attempts/attempt-file.ts';
import { loadExamCatalog } from '../attempts/catalog.ts';
import { chooseExam, giveUpExam, resetToExam, startExam, submitPart } from '../exams/exams.ts';
import { gradeCluster } from '../exams/grade.ts';
import { buildExamReport } from '../exams/report.ts';
import { runIncidentSteps } from '../incidents/steps.ts';
import { openSession } from '../saved-work/open.ts';
import type { SmokeLab } from './orchestrate.ts';
import type { Outcome } from './results.ts';
import { createCaseRunner } from './run-case.ts';
import { gradeFix } from './run-incidents.ts';
import { planSeededLab, type SeededSmokeOptions, type SeededSmokeSettings } from './seeded-run.ts';

/**
 * Returns the exams of a course that the names select, or all of them if there is no name.
 * @throws HalabError (exit 2) if a name is unknown, or the course has no exams.
 */
async function selectSmokeExams(
  labName: string,
  names: readonly string[],
  { course, seed }: Pick<SeededSmokeOptions, 'course' | 'seed'>,
): Promise<Exam[]> {
  const choose = async (name?: string) => (await chooseExam(labName, { name, course, seed })).exam;
  if (names.length > 0) return Promise.all([...new Set(names)].map(choose));
  const all = await loadExamCatalog(readLabOrStub(labName), { course, seed });
  // Without any exam, `choose` throws the error that explains this.
  return all.length > 0 ? all : [await choose()];
}

/**
 * Plans the test of exams on VMs: the reference solution scores 100%, an untouched lab scores 0%,
 * and each mistake loses exactly the criteria that it lists.
 * @throws HalabError (exit 2) if a name is unknown, or the course has no exams.
 */
export async function planExamSmoke(
  labName: string,
  names: readonly string[],
  settings: SeededSmokeSettings,
): Promise<SmokeLab[]> {
  const exams = await selectSmokeExams(labName, names, settings);
  return [
    planSeededLab(labName, exams, settings, (exam, options) => testExam(labName, exam, options)),
  ];
}

async function testExam(labName: string, exam: Exam, options: SeededSmokeOptions): Promise<void> {
  const runCase = createCaseRunner(exam.id, options);
  await runCase('the reference solution scores 100%', () =>
    takeExam(labName, exam, 'solved', options),
  );
  for (const mistake of exam.mistakes)
    await runCase(`a mistake loses its points: ${mistake.description}`, () =>
      testMistake(labName, exam, mistake, options),
    );
  await runCase('an untouched lab scores 0%', () => takeExam(labName, exam, 'untouched', options));
}

/**
 * Takes an exam as a learner does. The detail has one line for each criterion.
 * The case fails unless every criterion passes if solved, or none if untouched.
 */
async function takeExam(
  labName: string,
  exam: Exam,
  mode: 'solved' | 'untouched',
  options: SeededSmokeOptions,
): Promise<Outcome> {
  const { emit, signal, flavour, seed } = options;
  // An earlier test case may have failed in the middle of its exam.
  if (readAttemptFile(readLabOrStub(labName), emit).exam?.endedAt === null)
    await giveUpExam(labName, emit);
  await startExam(labName, { exam, seed }, options);
  const open = () => openSession(labName, emit);
  if (mode === 'solved')
    await runIncidentSteps(await open(), exam.solution[flavour], 'The solution', signal);
  let attempt = await submitPart(labName, 1, options);
  for (const [index, { incident }] of exam.incidents.entries()) {
    const fix = { steps: incident.repair[flavour], refusedBy: null, skipsFailoverTests: true };
    if (mode === 'solved') await gradeFix(await open(), incident, fix, options);
    attempt = await submitPart(labName, index + 2, options);
  }
  const report = buildExamReport(attempt, []);
  const lines = (report?.objectives ?? [])
    .flatMap(({ criteria }) => criteria)
    .map(({ status, description, explanation }) => `${status}: ${description} ${explanation}`)
    .join('\n');
  const passed = report !== null && report.points === (mode === 'solved' ? report.maxPoints : 0);
  return { passed, detail: passed ? lines : `The exam scored ${report?.points} points.\n${lines}` };
}

/**
 * Grades the reference solution with a mistake, and gives one line for each lost criterion.
 * @throws HalabError if other criteria are lost than the mistake lists.
 */
const testMistake = (
  labName: string,
  exam: Exam,
  { steps, loses }: Exam['mistakes'][number],
  options: SeededSmokeOptions,
): Promise<Outcome> =>
  withLock(labName, 'running the smoke test', async () => {
    const grade = async () => {
      const session = await resetToExam(labName, exam, options);
      const allSteps = [...exam.solution[options.flavour], ...steps];
      await runIncidentSteps(session, allSteps, 'The solution', options.signal);
      return gradeCluster(session, listCriteria(exam), options);
    };
    let results = await grade();
    if (Object.values(results).some(isUnknown)) results = await grade();
    const lost = Object.entries(results).filter(([, { status }]) => status !== 'passed');
    const lines = lost.map(([id, { status, evidence }]) => `${id} ${status}: ${evidence}`);
    const lostIds = lost.map(([id]) => id);
    if (Object.values(results).some(isUnknown))
      throw new HalabError(['A criterion could not be checked.', ...lines].join('\n'));
    if (lostIds.toSorted().join() !== loses.toSorted().join())
      throw new HalabError([`Expected to lose ${loses.join(', ')}.`, ...lines].join('\n'));
    return { passed: true, detail: lines.join('\n') };
  });
