import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { LabView } from '../../app/live/lab-view.ts';
import { messages } from '../../app/live/messages.ts';
import type { FormattedVerdict } from '../../checks/verdict.ts';
import { canBeEntered } from '../../course/progress/progress.ts';
import type { LessonView, TaskView } from '../protocol.ts';
import { useAction } from './actions.ts';
import { ErrorPanel } from './error-panel.tsx';
import { FlavourButtons } from './flavour.tsx';
import { Prose } from './prose.tsx';
import { useReveal } from './reveal.ts';
import { SolutionButton, SolutionText } from './solution.tsx';
import { StatusIcon } from './status-icon.tsx';
import { VERDICT_ICONS, Verdicts } from './verdicts.tsx';
import { PendingCommands } from './walk-through.tsx';

interface TaskProps {
  readonly lesson: LessonView;
  readonly task: TaskView;
  readonly lab: LabView;
  /** Null for a challenge. */
  readonly number: number | null;
  readonly isCurrent: boolean;
  readonly isBusy: boolean;
  /** The title of the task or drill that comes next. */
  readonly next?: string | undefined;
  /** The drills that follow the task. */
  readonly children?: ComponentChildren;
}

/**
 * Renders a lesson task as a collapsible list item. The item expands when the learner reaches the
 * task. The item stays expanded after the task is done, so that the learner can read its debrief.
 */
export function TaskItem(props: TaskProps) {
  const { lesson, task, lab, number, isCurrent, next, children } = props;
  const [isOpen, setOpen] = useState(isCurrent);
  const wasCurrent = useRef(false);
  useEffect(() => {
    if (isCurrent) setOpen(true);
    wasCurrent.current ||= isCurrent;
  }, [isCurrent]);
  const isJustDone = task.done && wasCurrent.current;
  const debriefRef = useReveal<HTMLElement>(isJustDone ? task.id : null);
  const sign = task.done ? 'good' : isCurrent ? 'started' : 'open';
  const statusLabel = task.solvedBy
    ? messages.taskSolved(task.solvedBy)
    : isCurrent
      ? messages.taskCurrent
      : '';
  return (
    <li class={isCurrent ? 'current' : ''}>
      <details open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
        <summary>
          <StatusIcon name={sign} />
          <span class="title">{task.title}</span>
          <small>
            <span class="visually-hidden">{messages.taskNumber(number, lesson.tasks.length)}</span>{' '}
            {statusLabel}
          </small>
        </summary>
        {isCurrent && task.needsFlavour && (
          <div class="note">
            {messages.flavourQuestion}
            <FlavourButtons chosen={null} />
          </div>
        )}
        <Prose markdown={task.text} />
        {isOpen && task.hasPendingCommands && canBeEntered(lesson.status) && (
          <PendingCommands lesson={lesson.id} task={task.id} />
        )}
        {(isJustDone || task.debrief !== '') && (
          <section class="task-debrief" ref={debriefRef}>
            <h3>{messages.taskDebrief}</h3>
            <Prose markdown={task.debrief} />
            {isJustDone && next !== undefined && <p>{messages.nextBelow(next)}</p>}
          </section>
        )}
      </details>
      {isCurrent && <CurrentTask {...props} checks={getLiveChecks(lab, lesson, task)} />}
      {children}
    </li>
  );
}

/**
 * Returns the latest results of a task's checks, which the server evaluates in the background.
 * Returns null if the server is evaluating a different task or has no results yet.
 */
const getLiveChecks = ({ position }: LabView, lesson: LessonView, task: TaskView) =>
  position?.lesson === lesson.title && position.task?.title === task.title ? position.checks : null;

interface CurrentTaskProps extends Pick<TaskProps, 'lesson' | 'task' | 'number' | 'isBusy'> {
  readonly checks: readonly FormattedVerdict[] | null;
}

function CurrentTask({ lesson, task, number, checks, isBusy }: CurrentTaskProps) {
  const request = { lesson: lesson.id, task: task.id };
  const check = useAction('check');
  const hint = useAction('hint');
  const solution = useAction('solution');
  useEffect(() => {
    if (solution.response !== null) void solution.run(request);
  }, [lesson.flavour]);
  const isPassing = checks?.every(({ status }) => status === 'passed') === true;
  // A refusal is shown, because the live checks omit expensive checks and so cannot explain it. An
  // error is not shown, because the user did not request this check.
  useAutoCheck(isPassing, isBusy, async () => {
    if ((await check.run(request)).error !== null) check.clear();
  });
  const error = check.error ?? hint.error ?? solution.error;
  const { response } = check;
  const isCoveredByRefusal =
    response?.passed === false &&
    checks?.every((live) => response.verdicts.some((verdict) => isSameVerdict(live, verdict)));
  const resultRef = useReveal(response);
  const hintRef = useReveal<HTMLElement>(hint.response && task.hints.length);
  const endRef = useReveal(error ?? solution.response);
  return (
    <>
      <div class="current-task">
        {!isCoveredByRefusal && <LiveChecks checks={checks} />}
        {/* Screen readers only announce changes in a live region that already exists. */}
        <div aria-live="polite">
          {response?.passed === false && (
            <div class="check-result" ref={resultRef}>
              <p>{messages.taskNotDone}</p>
              <Verdicts verdicts={response.verdicts} />
              {response.commonMistakes.map((mistake) => (
                <p key={mistake}>{messages.noticed(mistake)}</p>
              ))}
            </div>
          )}
          {task.hints.map((markdown, index) => (
            <section
              key={markdown}
              class="hint"
              ref={index === task.hints.length - 1 ? hintRef : null}
            >
              <h3>{messages.hintTitle(index + 1)}</h3>
              <Prose markdown={markdown} />
            </section>
          ))}
        </div>
        <div ref={endRef}>
          {error !== null && <ErrorPanel error={error} isBusy={isBusy} />}
          {solution.response !== null && <SolutionText {...solution.response} />}
        </div>
      </div>
      <div class="buttons task-toolbar">
        <button type="button" class="primary" disabled={isBusy} onClick={() => check.run(request)}>
          {check.isBusy ? messages.checking : messages.check}
        </button>
        <button
          type="button"
          disabled={task.hintsLeft === 0}
          onClick={() => hint.isBusy || hint.run(request)}
        >
          {messages.hint(task.hintsLeft)}
        </button>
        <SolutionButton onShow={() => solution.run(request)} />
        {checks !== null && <CheckSummary checks={checks} number={number} />}
      </div>
    </>
  );
}

const isSameVerdict = (a: FormattedVerdict, b: FormattedVerdict): boolean =>
  a.expectation === b.expectation && a.status === b.status && a.evidence === b.evidence;

const LiveChecks = ({ checks }: Pick<CurrentTaskProps, 'checks'>) => (
  <>
    <h3>{messages.liveChecks}</h3>
    {checks === null ? (
      <p class="muted">{messages.checksPending}</p>
    ) : (
      <Verdicts verdicts={checks} />
    )}
  </>
);

/** Summarises a task's check results. It names the task, whose text may be out of view. */
function CheckSummary({
  checks,
  number,
}: {
  checks: readonly FormattedVerdict[];
  number: number | null;
}) {
  const passedCount = checks.filter(({ status }) => status === 'passed').length;
  return (
    <span class="check-summary">
      {checks.map(({ expectation, status }) => (
        <StatusIcon key={expectation} name={VERDICT_ICONS[status]} />
      ))}
      {number !== null && messages.taskPrefix(number)}
      {messages.passedCount(passedCount, checks.length)}
    </span>
  );
}

/**
 * Completes a lesson task automatically, so that the learner does not have to click a button. The
 * server evaluates the task's checks in the background, and `isPassing` is true when all of them
 * pass. Each time `isPassing` becomes true, this hook calls `runCheck` once to confirm the result,
 * because the checks may have passed only briefly. The call is postponed while `isBusy` is true.
 */
function useAutoCheck(isPassing: boolean, isBusy: boolean, runCheck: () => void): void {
  const latest = useRef(runCheck);
  latest.current = runCheck;
  const hasRequested = useRef(false);
  useEffect(() => {
    if (!isPassing) hasRequested.current = false;
    if (!isPassing || isBusy || hasRequested.current) return;
    const timer = setTimeout(() => {
      hasRequested.current = true;
      latest.current();
    }, 1500);
    return () => clearTimeout(timer);
  }, [isPassing, isBusy]);
}
