import { assertCanReplaceLab } from '../../app/lifecycle/temporary-lab.ts';
import { planLessonSmoke, type SmokeSettings } from '../../app/smoke/lesson-labs.ts';
import { executeSmokeRun } from '../../app/smoke/orchestrate.ts';
import { formatOutageTable } from '../../app/smoke/outage-table.ts';
import { haveAllPassed } from '../../app/smoke/results.ts';
import { planExamSmoke } from '../../app/smoke/run-exams.ts';
import { planIncidentSmoke } from '../../app/smoke/run-incidents.ts';
import { ExitCode } from '../../util/errors.ts';
import { DEFAULT_LAB_NAME } from '../../util/halab-command.ts';
import { Interrupted } from '../../util/interruption.ts';
import { withImportConsent } from '../confirm-import.ts';
import type { GlobalOptions } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { openReports, type ReportTarget } from '../smoke-reports.ts';
import { renderError } from '../terminal/render/error.ts';
import { withProgress } from '../with-progress.ts';
import { resolveCourseOption } from './course.ts';

interface SmokeOptions extends Omit<SmokeSettings, 'allowPlainHttp' | 'allowReplacement'> {
  readonly reporter: readonly ReportTarget[];
  readonly incidents: boolean;
  readonly exams: boolean;
  readonly seed: number;
}

/**
 * Tests lessons, incidents or exams on a dedicated lab, named "smoke" by default. The lab is
 * created for the run, and deleted afterwards unless `--keep` is given. Results go to stdout and
 * progress events to stderr. Returns exit code 1 if any test failed.
 */
export async function runSmokeCommand(
  global: GlobalOptions,
  lessonIds: readonly string[],
  options: SmokeOptions,
): Promise<ExitCode> {
  const { reporter, incidents, exams, ...settings } = options;
  const course = await resolveCourseOption(settings.course);
  const signal = createInterruptSignal();
  const labName = global.lab === DEFAULT_LAB_NAME ? 'smoke' : global.lab;
  const planSeededSmoke = exams ? planExamSmoke : planIncidentSmoke;
  const planSmoke = incidents || exams ? planSeededSmoke : planLessonSmoke;
  const labs = await withImportConsent(global, (consent) =>
    withProgress({ labName: null, json: true }, (emit) =>
      planSmoke(labName, lessonIds, { ...settings, course, ...consent }, { emit, signal }),
    ),
  );
  // Check all labs before the first one starts.
  for (const lab of labs) assertCanReplaceLab(lab);
  const reports = openReports(reporter);
  const { results, errors } = await withProgress({ labName: null, json: true }, (emit) =>
    executeSmokeRun(labs, {
      keep: settings.keep,
      installMissing: global.yes,
      signal,
      emit,
      onResult: (result) => reports.result(result),
      formatError,
    }),
  );
  reports.end(results);
  // The first error is thrown and printed by the caller, so only the others are printed here.
  for (const error of errors.slice(1)) process.stderr.write(`${formatError(error)}\n`);
  if (errors.length > 0) throw errors[0];
  process.stderr.write(formatOutageTable(results));
  return haveAllPassed(results) ? ExitCode.success : ExitCode.failed;
}

const formatError = (error: unknown): string =>
  error instanceof Interrupted ? 'Interrupted.' : renderError(error);
