import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { LabNow } from '../../app/live/now.ts';
import { text } from '../../app/live/text.ts';
import { clock } from '../../util/clock.ts';
import { labInWords } from './in-words.ts';
import { type Notice, noticesIn } from './notices.ts';
import { Picture } from './picture.tsx';
import { Sign } from './sign.tsx';

interface LabProps {
  readonly now: LabNow;
  /** The lab's time, in milliseconds. */
  readonly at: number;
  /** The page would hear of a change. */
  readonly isTold: boolean;
}

/** The lab as it is: what is going on in a line, how old that is, and the picture. */
export function Lab({ now, at, isTold }: LabProps) {
  const { ref, width } = useWidth();
  const notices = noticesIn(now, at);
  return (
    <section id="lab" class="lab" aria-label={text.picture} tabIndex={-1}>
      <header>
        <strong>{text.lab(now.lab)}</strong>
        <Notices notices={notices} at={at} />
        <Age now={now} at={at} isTold={isTold} />
      </header>
      <div ref={ref} class={isTold && now.blind === null ? 'room' : 'room old'}>
        {width > 0 && <Picture now={now} width={width} />}
      </div>
      <ul class="unseen">
        {labInWords(now).map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
    </section>
  );
}

/** The width of an element in units of which 16 are as high as the page's letters; 0 until it is known. */
function useWidth() {
  const ref = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const element = ref.current as HTMLDivElement;
    const measure = (): void => {
      const letter = Number.parseFloat(getComputedStyle(document.documentElement).fontSize);
      setWidth(Math.round((element.clientWidth * 16) / letter));
    };
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return { ref, width };
}

function Notices({ notices, at }: { notices: readonly Notice[]; at: number }) {
  const [first, ...others] = notices;
  if (first === undefined) return <div class="notices" />;
  if (others.length === 0)
    return (
      <div class="notices">
        <Line notice={first} at={at} />
      </div>
    );
  return (
    <details class="notices">
      <summary>
        <Line notice={first} at={at} />
        <span class="count">{text.otherNotices(others.length)}</span>
      </summary>
      <ul>
        {notices.map((notice) => (
          <li key={notice.text}>
            <Line notice={notice} at={at} />
          </li>
        ))}
      </ul>
    </details>
  );
}

function Line({ notice: { sign, text: words, since }, at }: { notice: Notice; at: number }) {
  return (
    <span class={`notice ${sign}`}>
      <Sign name={sign} />
      <span class="words">{words}</span>
      {since !== null && <time>{clock((at - Date.parse(since)) / 1000)}</time>}
    </span>
  );
}

function Age({ now: { seenAt, againAt, blind }, at, isTold }: LabProps) {
  if (seenAt === null) return <span class="age">{text.notSeen}</span>;
  const ago = Math.max(0, at - Date.parse(seenAt)) / 1000;
  const isStill = isTold && againAt === null && blind === null && ago >= 1.5;
  return (
    <span class="age">
      {text.seen(ago)}
      {isStill && `, ${text.unchanged}`}
    </span>
  );
}
