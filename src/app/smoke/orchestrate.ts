import { withEventLog } from '../../lab/state/event-log.ts';
import type { Emit } from '../../util/events.ts';
import { type TemporaryLab, withTemporaryLab } from '../lifecycle/temporary-lab.ts';
import { saveFailureReport } from './failure-report.ts';
import type { SmokeResult } from './results.ts';
import type { CaseOptions } from './run-case.ts';

export interface SmokeContext extends CaseOptions {
  /** Installs missing host packages instead of failing. */
  readonly installMissing: boolean;
  readonly signal: AbortSignal;
  readonly emit: Emit;
  /** Formats the error that stopped a lab, for the detail of its failed result. */
  readonly formatError: (error: unknown) => string;
}

/** One lab of a smoke test, with the lessons, incidents or exams that it tests. */
export interface SmokeLab extends TemporaryLab {
  /** Writes the state file of the new lab. */
  readonly create: () => void;
  readonly runTests: (context: SmokeContext, isReused: boolean) => Promise<void>;
  /** Returns a skipped result for each test that has no result after the lab stopped early. */
  readonly listSkipped: (results: readonly SmokeResult[]) => SmokeResult[];
}

/**
 * Runs a smoke test on all labs in parallel, and deletes the labs unless `keep` is set. A lab that
 * fails does not stop the others.
 * @returns The results, grouped by lab, and the errors that stopped labs early.
 */
export async function executeSmokeRun(
  labs: readonly SmokeLab[],
  { keep, ...context }: Omit<SmokeContext, 'onFailure'> & { readonly keep: boolean },
): Promise<{ results: SmokeResult[]; errors: unknown[] }> {
  const errors: unknown[] = [];
  const runLab = async (lab: SmokeLab): Promise<SmokeResult[]> => {
    const { labName, create } = lab;
    const results: SmokeResult[] = [];
    const onResult = (result: SmokeResult): void => {
      results.push(result);
      context.onResult(result);
    };
    const emit = withEventLog(
      labName,
      labs.length === 1 ? context.emit : prefixEvents(labName, context.emit),
    );
    // Later failures may follow from the first, so they do not replace its report.
    let report: Promise<void> | undefined;
    const onFailure = () => (report ??= saveFailureReport(labName, emit));
    try {
      await withTemporaryLab(lab, { keep, emit, create }, (isReused) =>
        lab.runTests({ ...context, emit, onResult, onFailure }, isReused),
      );
    } catch (error) {
      errors.push(error);
      // Without these results, the report would look complete.
      const detail = context.formatError(error);
      onResult({ lesson: labName, name: 'runs to completion', passed: false, detail, seconds: 0 });
      for (const skipped of lab.listSkipped(results)) onResult(skipped);
    }
    return results;
  };
  return { results: (await Promise.all(labs.map(runLab))).flat(), errors };
}

/**
 * Wraps the progress callback `emit`. The wrapper adds the lab's name to the beginning of every
 * message, step title and step id. When several labs run in parallel, this prefix shows which lab
 * produced a line of output.
 */
const prefixEvents =
  (labName: string, emit: Emit): Emit =>
  (event) => {
    if (event.type === 'note') return emit({ ...event, text: `${labName}: ${event.text}` });
    if (!('step' in event)) return emit(event);
    const step = `${labName}/${event.step}`;
    if (event.type === 'step-started')
      return emit({ ...event, step, title: `${labName}: ${event.title}` });
    return emit({ ...event, step });
  };
