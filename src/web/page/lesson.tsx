import { useEffect, useRef, useState } from 'preact/hooks';
import { lessonCells } from '../../app/live/cells.ts';
import type { LabNow } from '../../app/live/now.ts';
import { text } from '../../app/live/text.ts';
import { canBeEntered } from '../../course/progress.ts';
import type { CourseView, LessonView, WorkView } from '../protocol.ts';
import { Begin } from './begin.tsx';
import { isDown } from './drawing.ts';
import { Drills } from './drills.tsx';
import { LessonList } from './lesson-list.tsx';
import { Prose } from './prose.tsx';
import { Reset } from './reset.tsx';
import { ShutDown } from './shut-down.tsx';
import { TaskItem } from './task.tsx';
import { BringUp } from './trouble.tsx';
import { Work } from './work.tsx';

interface LessonProps {
  readonly course: CourseView;
  readonly lesson: LessonView;
  readonly now: LabNow;
  readonly work: WorkView | null;
  /** The lab's time, in milliseconds. */
  readonly at: number;
  readonly onShow: (lesson: string) => void;
}

/** A lesson from its title to its end, and the way to the others. */
export function Lesson({ course, lesson, now, work, at, onShow }: LessonProps) {
  const [isListed, setListed] = useState(false);
  const top = useRef<HTMLElement>(null);
  const { id, title, minutes, status, tasks } = lesson;
  const isUnderWay = tasks.some(({ done }) => done);
  useEffect(() => {
    // Back at a lesson's start, one reads from its top.
    if (!isUnderWay) top.current?.scrollTo(0, 0);
  }, [isUnderWay]);
  useEffect(() => {
    // Who comes back goes on where they were.
    const place = top.current?.querySelector<HTMLElement>('.tasks > .current');
    const head = top.current?.querySelector('header')?.clientHeight ?? 0;
    top.current?.scrollTo(0, isUnderWay && place != null ? place.offsetTop - head : 0);
  }, [id, isListed]);
  const number = course.lessons.findIndex((one) => one.id === id) + 1;
  const isOpen = canBeEntered(status);
  const areOff = now.machines.every(isDown);
  const current = tasks.find(({ done }) => !done);
  const show = (other: string): void => {
    setListed(false);
    onShow(other);
  };
  return (
    <main id="lesson" class="lesson" tabIndex={-1} ref={top}>
      <header>
        <button type="button" aria-expanded={isListed} onClick={() => setListed(!isListed)}>
          {text.lessons}
        </button>
        <span>{text.lessonOf(number, course.lessons.length)}</span>
        {isOpen && <Reset lesson={lesson} isBusy={work !== null} />}
        {!areOff && <ShutDown isBusy={work !== null} />}
      </header>
      {work !== null && <Work work={work} at={at} />}
      {areOff && (
        <div class="note">
          <p>{text.allOff}</p>
          <BringUp isBusy={work !== null} />
        </div>
      )}
      {isListed ? (
        <LessonList course={course} shown={id} onShow={show} />
      ) : (
        <article key={id}>
          <h1>{title}</h1>
          <p class="aside">
            {text.minutes(minutes)}, {lessonCells[status].text}
          </p>
          <Elsewhere course={course} shown={id} onShow={show} />
          <Prose markdown={lesson.intro} />
          {status === 'locked' && <p class="note">{text.locked}</p>}
          {status === 'open' && <Begin lesson={lesson} isBusy={work !== null} />}
          <ol class="tasks">
            {tasks.map((task, index) => (
              <TaskItem
                key={task.id}
                lesson={lesson}
                task={task}
                now={now}
                number={index + 1}
                isCurrent={task === current && status === 'started'}
                isBusy={work !== null}
              />
            ))}
          </ol>
          {lesson.drills.length > 0 && (
            <Drills
              lesson={lesson}
              isBusy={work !== null}
              isOpen={isOpen && current === undefined}
            />
          )}
          {status === 'done' && <End course={course} lesson={lesson} onShow={show} />}
        </article>
      )}
    </main>
  );
}

interface WayProps {
  readonly course: CourseView;
  readonly onShow: (lesson: string) => void;
}

/** Where the learner is, when another lesson is read. The end of a lesson has a way onward of its own. */
function Elsewhere({ course, shown, onShow }: WayProps & { shown: string }) {
  const current = course.lessons.find(({ id }) => id === course.current);
  if (current === undefined || current.id === shown) return null;
  return (
    <p class="note">
      {text.youAreAt(current.title)}{' '}
      <button type="button" class="quiet" onClick={() => onShow(current.id)}>
        {text.goThere}
      </button>
    </p>
  );
}

function End({ course, lesson, onShow }: WayProps & { lesson: LessonView }) {
  const next = course.lessons.find(({ id }) => id === course.current);
  return (
    <section class="end">
      <h2>{text.lessonDone}</h2>
      {lesson.knows.length > 0 && (
        <>
          <h3>{text.knows}</h3>
          <Prose markdown={lesson.knows.map((known) => `- ${known}`).join('\n')} />
        </>
      )}
      {lesson.pages.length > 0 && <p class="aside">{text.readOn(lesson.pages)}</p>}
      {next === undefined ? (
        <p>{text.finished}</p>
      ) : (
        <button type="button" class="main" onClick={() => onShow(next.id)}>
          {text.goOn(next.title)}
        </button>
      )}
    </section>
  );
}
