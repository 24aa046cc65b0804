import { useEffect, useRef, useState } from 'preact/hooks';
import type { LabNow } from '../../app/live/now.ts';
import { text } from '../../app/live/text.ts';
import type { Verdict } from '../../course/checks/verdict.ts';
import type { Flavour } from '../../course/flavours.ts';
import type { LessonView, TaskView } from '../protocol.ts';
import { ask, useDeed } from './deeds.ts';
import { Prose } from './prose.tsx';
import { Sign } from './sign.tsx';
import { SolutionButton, SolutionText } from './solution.tsx';
import { Trouble } from './trouble.tsx';
import { Verdicts } from './verdicts.tsx';

interface TaskProps {
  readonly lesson: LessonView;
  readonly task: TaskView;
  readonly now: LabNow;
  readonly number: number;
  readonly isCurrent: boolean;
  readonly isBusy: boolean;
}

/** A task: open while it is at hand, and left as it is when it is done, since its text may go on after that. */
export function TaskItem({ lesson, task, now, number, isCurrent, isBusy }: TaskProps) {
  const [isOpen, setOpen] = useState(isCurrent);
  useEffect(() => {
    if (isCurrent) setOpen(true);
  }, [isCurrent]);
  const sign = task.done ? 'good' : isCurrent ? 'started' : 'open';
  const word = task.done ? text.done : isCurrent ? text.now : '';
  return (
    <li class={isCurrent ? 'current' : ''}>
      <details open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
        <summary>
          <Sign name={sign} />
          <span class="title">{task.title}</span>
          <small>
            <span class="unseen">{text.task(number, lesson.tasks.length)}</span> {word}
          </small>
        </summary>
        <Prose markdown={task.text} />
        {isCurrent && (
          <AtHand
            lesson={lesson}
            task={task}
            isBusy={isBusy}
            checks={checksOf(now, lesson, task)}
          />
        )}
      </details>
    </li>
  );
}

/** The checks as they stand, when they are this task's. */
const checksOf = ({ place }: LabNow, lesson: LessonView, task: TaskView) =>
  place.lesson === lesson.title && place.task?.title === task.title ? place.checks : null;

interface AtHandProps extends Pick<TaskProps, 'lesson' | 'task' | 'isBusy'> {
  readonly checks: readonly Verdict[] | null;
}

function AtHand({ lesson, task, checks, isBusy }: AtHandProps) {
  const of = { lesson: lesson.id, task: task.id };
  const check = useDeed('check');
  const hint = useDeed('hint');
  const solution = useDeed('solution');
  const show = (flavour: Flavour): void => void solution.run({ ...of, flavour });
  const isMet = checks?.every(({ passed }) => passed) === true;
  // Nobody has asked for it: that it could not be done is seen by the task's staying open.
  useRecording(isMet, isBusy, () => void ask('check', of));
  const error = check.error ?? hint.error;
  const { answer } = check;
  return (
    <>
      <div class="at-hand">
        <h3>{text.checks}</h3>
        {checks === null ? <p class="aside">{text.notLooked}</p> : <Verdicts verdicts={checks} />}
        {/* There before what comes into it: only then a screen reader reads that. */}
        <div aria-live="polite">
          {answer?.passed === false && (
            <div class="answer">
              <p>{text.notYet}</p>
              <Verdicts verdicts={answer.verdicts} />
              {answer.noticed.map((what) => (
                <p key={what}>{text.noticed(what)}</p>
              ))}
            </div>
          )}
          {task.hints.map((markdown, index) => (
            <section key={markdown} class="hint">
              <h3>{text.hintTitle(index + 1)}</h3>
              <Prose markdown={markdown} />
            </section>
          ))}
        </div>
        {error !== null && <Trouble error={error} isBusy={isBusy} />}
        <SolutionText task={task} onShow={show} answer={solution.answer} error={solution.error} />
      </div>
      {/* In sight as long as the task's text is. */}
      <div class="buttons at-hand-bar">
        <button type="button" class="main" disabled={isBusy} onClick={() => check.run(of)}>
          {check.isBusy ? text.checking : text.check}
        </button>
        <button
          type="button"
          disabled={isBusy || task.hintsLeft === 0}
          onClick={() => hint.run(of)}
        >
          {text.hint(task.hintsLeft)}
        </button>
        <SolutionButton task={task} onShow={show} />
        {checks !== null && <Met checks={checks} />}
      </div>
    </>
  );
}

/** How many of the checks are met, and a sign for each. */
function Met({ checks }: { checks: readonly Verdict[] }) {
  const met = checks.filter(({ passed }) => passed).length;
  return (
    <span class="met">
      {checks.map(({ expectation, passed }) => (
        <Sign key={expectation} name={passed ? 'good' : 'bad'} />
      ))}
      {text.met(met, checks.length)}
    </span>
  );
}

/** Has a task recorded that is met, once each time that it comes to be so: what is seen in passing may not last. */
function useRecording(isMet: boolean, isBusy: boolean, record: () => void): void {
  const latest = useRef(record);
  latest.current = record;
  const isAsked = useRef(false);
  useEffect(() => {
    if (!isMet) isAsked.current = false;
    if (!isMet || isBusy || isAsked.current) return;
    const timer = setTimeout(() => {
      isAsked.current = true;
      latest.current();
    }, 1500);
    return () => clearTimeout(timer);
  }, [isMet, isBusy]);
}
