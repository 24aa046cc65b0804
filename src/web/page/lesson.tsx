import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { lessonCells } from '../../app/live/cells.ts';
import type { LabView } from '../../app/live/lab-view.ts';
import { messages } from '../../app/live/messages.ts';
import { COLD_START_ID } from '../../course/model/cold-start.ts';
import { canBeEntered } from '../../course/progress/progress.ts';
import type { ActionView, CourseView, LessonView } from '../protocol.ts';
import { ActionProgress } from './action-progress.tsx';
import { useAction } from './actions.ts';
import { BeginLesson } from './begin-lesson.tsx';
import { Challenge } from './challenge.tsx';
import { ColdStartEvidence, InspectionOffer } from './cold-start.tsx';
import { isDown } from './diagram-layout.ts';
import { DrillItem, Drills } from './drills.tsx';
import { FlavourButtons } from './flavour.tsx';
import { LessonList } from './lesson-list.tsx';
import { PowerNote } from './power-note.tsx';
import { Prose } from './prose.tsx';
import { ResetButton } from './reset.tsx';
import { ShutDownButton } from './shut-down.tsx';
import { TaskItem } from './task.tsx';
import { WalkThroughSetting } from './walk-through.tsx';

interface LessonProps {
  readonly course: CourseView;
  readonly lesson: LessonView;
  readonly lab: LabView;
  readonly action: ActionView | null;
  /** The server's current time in milliseconds. */
  readonly nowMs: number;
  readonly isInClassroom: boolean;
  readonly onShow: (lesson: string) => void;
}

/**
 * Renders the lesson pane. The pane shows a toolbar, the progress of any running action, and either
 * one lesson or the list of lessons.
 */
export function LessonPane(props: LessonProps) {
  const { course, lesson, lab, action, nowMs, onShow } = props;
  const [isListOpen, setListOpen] = useState(false);
  const pane = useRef<HTMLElement>(null);
  const { id, title, minutes, status, tasks } = lesson;
  const doneCount = tasks.filter(({ done }) => done).length;
  const hasColdStart = lesson.drills.some((drill) => drill.id === COLD_START_ID);
  const isInProgress = doneCount > 0;
  useEffect(() => {
    // After a reset to the lesson's start, scroll to the top.
    if (!isInProgress) pane.current?.scrollTo(0, 0);
  }, [isInProgress]);
  useEffect(() => {
    // When the learner returns to a lesson in progress, scroll to the current task or drill.
    const currentItem = pane.current?.querySelector<HTMLElement>('.tasks .current');
    const headerHeight = pane.current?.querySelector('header')?.clientHeight ?? 0;
    pane.current?.scrollTo(
      0,
      isInProgress && currentItem != null ? currentItem.offsetTop - headerHeight : 0,
    );
  }, [id, isListOpen]);
  const number = course.lessons.findIndex((entry) => entry.id === id) + 1;
  const work = course.lessons[number - 1]?.work;
  const isOpen = canBeEntered(status);
  const isBusy = action !== null;
  const isInChallenge = status === 'done' && course.current === id;
  const areAllOff = lab.machines.every(isDown);
  const show = (other: string): void => {
    setListOpen(false);
    onShow(other);
  };
  return (
    <main id="lesson" class="lesson" tabIndex={-1} ref={pane}>
      <header>
        <button type="button" aria-expanded={isListOpen} onClick={() => setListOpen(!isListOpen)}>
          {messages.lessons}
        </button>
        <span>{messages.lessonNumber(number, course.lessons.length)}</span>
        {course.hasFlavours && <FlavourButtons chosen={lesson.flavour} />}
        {isOpen && <ResetButton lesson={lesson} isBusy={isBusy} />}
        {!areAllOff && <ShutDownButton isBusy={isBusy} />}
        <progress
          max={tasks.length}
          value={doneCount}
          aria-label={messages.tasksDone(doneCount, tasks.length)}
        />
      </header>
      {action !== null && <ActionProgress action={action} nowMs={nowMs} />}
      <PowerNote lab={lab} isBusy={isBusy} />
      {isListOpen ? (
        <LessonList course={course} shown={id} onShow={show} />
      ) : (
        <article key={id}>
          <h1>{title}</h1>
          <p class="muted">
            {messages.minutes(minutes)}, {lessonCells[status].text}
            {work && `. ${work}`}
          </p>
          <CurrentLessonLink course={course} shown={id} onShow={show} />
          {status === 'open' && <BeginLesson lesson={lesson} isBusy={isBusy} />}
          <Prose markdown={lesson.intro} />
          {status === 'locked' && <p class="note">{messages.lessonLocked}</p>}
          {isOpen && <WalkThroughSetting isOn={course.isWalkThrough} />}
          <h2 class="visually-hidden">{messages.tasks}</h2>
          <Tasks lesson={lesson} lab={lab} isBusy={isBusy || isInChallenge} />
          <Drills
            lesson={lesson}
            isBusy={isBusy || isInChallenge}
            isUnlocked={isOpen && doneCount === tasks.length}
          />
          {hasColdStart && lab.failedColdStartLogs !== null && (
            <>
              <ColdStartEvidence logs={lab.failedColdStartLogs} />
              {!lab.isInspecting && <InspectionOffer />}
            </>
          )}
          {status === 'done' && (
            <LessonSummary {...props} onShow={show}>
              {lesson.challenge !== null && (
                <Challenge lesson={lesson} challenge={lesson.challenge} lab={lab} isBusy={isBusy} />
              )}
            </LessonSummary>
          )}
        </article>
      )}
    </main>
  );
}

/** Lists the tasks, each with the drills that follow it. */
function Tasks({ lesson, lab, isBusy }: Pick<LessonProps, 'lesson' | 'lab'> & { isBusy: boolean }) {
  const postpone = useAction('postpone-drill');
  const { tasks, drills, status, dueDrill } = lesson;
  const current = drills.find(({ id }) => id === dueDrill) ?? tasks.find(({ done }) => !done);
  const getNextTitle = (index: number): string | undefined => {
    const drill = drills.find(({ follows }) => (follows ?? tasks.at(-1)?.id) === tasks[index]?.id);
    return drill ? messages.drillRunning(drill.title) : tasks[index + 1]?.title;
  };
  return (
    <ol class="tasks">
      {tasks.map((task, index) => (
        <TaskItem
          key={task.id}
          lesson={lesson}
          task={task}
          lab={lab}
          number={index + 1}
          next={getNextTitle(index)}
          isCurrent={task === current && status === 'started'}
          isBusy={isBusy}
        >
          {drills
            .filter(({ follows }) => follows === task.id)
            .map((drill) => (
              <DrillItem
                key={drill.id}
                lesson={lesson}
                drill={drill}
                isBusy={isBusy}
                isUnlocked={task.done && canBeEntered(status)}
                onPostpone={
                  drill === current ? () => void postpone.run({ lesson: lesson.id }) : undefined
                }
              />
            ))}
        </TaskItem>
      ))}
    </ol>
  );
}

interface NavigationProps {
  readonly course: CourseView;
  readonly onShow: (lesson: string) => void;
}

/**
 * Renders a link back to the lesson that the learner is working on. The link appears only while a
 * different lesson is displayed.
 */
function CurrentLessonLink({ course, shown, onShow }: NavigationProps & { shown: string }) {
  const current = course.lessons.find(({ id }) => id === course.current);
  if (current === undefined || current.id === shown) return null;
  return (
    <p class="note">
      {messages.currentLesson(current.title)}{' '}
      <button type="button" class="link-button" onClick={() => onShow(current.id)}>
        {messages.goToCurrentLesson}
      </button>
    </p>
  );
}

function LessonSummary(props: LessonProps & { children: ComponentChildren }) {
  const { course, lesson, isInClassroom, onShow, children } = props;
  // The summary's own command starts the incident in a terminal, so the page replaces it.
  const advice = isInClassroom ? messages.incidents.askInstructor : messages.incidents.openDesk;
  const summary = lesson.summary.replace(/^> .* incident start .*/m, advice);
  const next = course.lessons.find(({ id }) => id === course.current);
  return (
    <section class="lesson-summary">
      <h2>{messages.lessonDone}</h2>
      {lesson.takeaways.length > 0 && (
        <>
          <h3>{messages.takeaways}</h3>
          <Prose markdown={lesson.takeaways.map((takeaway) => `- ${takeaway}`).join('\n')} />
        </>
      )}
      {summary !== '' && <Prose markdown={summary} />}
      {lesson.manPages.length > 0 && <p class="muted">{messages.manPages(lesson.manPages)}</p>}
      {lesson.partEnd !== '' && <Prose markdown={lesson.partEnd} />}
      {children}
      {next === undefined && <p>{messages.noLessonsLeft}</p>}
      {/* A finished lesson is the current one during its challenge. */}
      {next !== undefined && next.id !== lesson.id && (
        <button type="button" class="primary" onClick={() => onShow(next.id)}>
          {messages.nextLesson(next.title)}
        </button>
      )}
    </section>
  );
}
