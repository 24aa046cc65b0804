import { lessonCells } from '../../app/live/cells.ts';
import { messages } from '../../app/live/messages.ts';
import type { CourseView } from '../protocol.ts';
import { StatusIcon } from './status-icon.tsx';

interface LessonListProps {
  readonly course: CourseView;
  readonly shown: string;
  readonly onShow: (lesson: string) => void;
}

/** Lists the lessons of each part. Every lesson can be opened for reading, even a locked one. */
export function LessonList({ course, shown, onShow }: LessonListProps) {
  return (
    <article>
      <h1>{course.title}</h1>
      <ol class="lessons">
        {course.lessons.map(({ id, title, minutes, status, part }, index) => (
          <li key={id}>
            {part !== (course.lessons[index - 1]?.part ?? '') && <h2>{part}</h2>}
            <button
              type="button"
              aria-current={id === shown ? 'true' : undefined}
              onClick={() => onShow(id)}
            >
              <StatusIcon name={lessonCells[status].sign} />
              <span>
                {index + 1}. {title}
              </span>
              <small>
                {lessonCells[status].text}, {messages.shortMinutes(minutes)}
              </small>
            </button>
          </li>
        ))}
      </ol>
    </article>
  );
}
