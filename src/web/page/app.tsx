import { useEffect, useReducer, useRef, useState } from 'preact/hooks';
import { text } from '../../app/live/text.ts';
import { keepConnected } from './connection.ts';
import { newsInWords } from './in-words.ts';
import { Lab } from './lab.tsx';
import { Lesson } from './lesson.tsx';
import { afterHappening, type Desk, knownIn, newDesk, newsIn } from './state.ts';
import { Terminals } from './terminals.tsx';

/** The whole page. Until it has been told everything there is nothing on it that could be wrong. */
export function App() {
  const [desk, happen] = useReducer(afterHappening, newDesk);
  useEffect(
    () =>
      keepConnected(() => 'live', {
        onOpen: () => happen({ kind: 'link', link: 'open' }),
        onMessage: (data) =>
          happen({ kind: 'told', told: JSON.parse(data as string), at: Date.now() }),
        onLost: () => happen({ kind: 'link', link: 'lost' }),
      }),
    [],
  );
  const time = useTime();
  const news = useNews(desk);
  useLeavingByKey();
  const known = knownIn(desk);
  if (known === null) return <p class="waiting">{text.connecting}</p>;
  const { now, course, lesson } = known;
  return (
    <>
      <nav class="skip">
        <a href="#lab">{text.toLab}</a>
        <a href="#lesson">{text.toLesson}</a>
        <a href="#terminals">{text.toTerminals}</a>
      </nav>
      <p class="unseen" role="status">
        {/* A new element each time: the same words again would be no change, and not be read. */}
        <span key={news.count}>{news.words}</span>
      </p>
      {desk.link === 'lost' && (
        <p class="lost">
          {desk.end === null ? text.lost : `${desk.end.error?.message ?? ''} ${text.ended}`}
        </p>
      )}
      <Lab
        now={now}
        at={Math.max(time - desk.ahead, Date.parse(now.at))}
        isTold={desk.link === 'open'}
      />
      <Lesson
        course={course}
        lesson={lesson}
        now={now}
        work={desk.work}
        at={time - desk.ahead}
        onShow={(id) => happen({ kind: 'show', lesson: id })}
      />
      <Terminals machines={now.machines.map(({ name }) => name)} />
    </>
  );
}

/** This browser's time in milliseconds, told anew each second. */
function useTime(): number {
  const [time, setTime] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setTime(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  return time;
}

/** What was last worth an interruption, and how often something was. */
function useNews(desk: Desk) {
  const before = useRef(desk);
  const said = useRef({ words: '', count: 0 });
  const news = newsIn(before.current, desk);
  before.current = desk;
  if (news.length > 0)
    said.current = { words: news.map(newsInWords).join('. '), count: said.current.count + 1 };
  return said.current;
}

/** F6 goes from part to part, out of a terminal too, which takes every other key. */
function useLeavingByKey(): void {
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      if (event.key !== 'F6') return;
      event.preventDefault();
      const parts = ['lab', 'lesson', 'terminals'].flatMap(
        (id) => document.getElementById(id) ?? [],
      );
      const at = parts.findIndex((part) => part.contains(document.activeElement));
      const step = event.shiftKey ? parts.length - 1 : 1;
      parts[(Math.max(at, 0) + step) % parts.length]?.focus();
    };
    addEventListener('keydown', onKey, { capture: true });
    return () => removeEventListener('keydown', onKey, { capture: true });
  }, []);
}
