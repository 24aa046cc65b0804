import { lessonCells } from '../../app/live/cells.ts';
import { text } from '../../app/live/text.ts';
import type { CourseView } from '../protocol.ts';
import { Sign } from './sign.tsx';

interface LessonListProps {
  readonly course: CourseView;
  readonly shown: string;
  readonly onShow: (lesson: string) => void;
}

/** All lessons; any can be read. */
export function LessonList({ course, shown, onShow }: LessonListProps) {
  return (
    <article>
      <h1>{course.title}</h1>
      <ol class="lessons">
        {course.lessons.map(({ id, title, minutes, status }) => (
          <li key={id}>
            <button
              type="button"
              aria-current={id === shown ? 'true' : undefined}
              onClick={() => onShow(id)}
            >
              <Sign name={lessonCells[status].sign} />
              <span>{title}</span>
              <small>
                {lessonCells[status].text}, {text.minutes(minutes)}
              </small>
            </button>
          </li>
        ))}
      </ol>
    </article>
  );
}
