import { useEffect, useMemo, useRef } from 'preact/hooks';
import { text } from '../../app/live/text.ts';
import type { Deeds, DrillView, LessonView, TimelineView } from '../protocol.ts';
import { useDeed } from './deeds.ts';
import { Prose } from './prose.tsx';
import { addressOf, pngOf, save } from './save.ts';
import { Sign } from './sign.tsx';
import { Trouble } from './trouble.tsx';
import { Verdicts } from './verdicts.tsx';

interface DrillsProps {
  readonly lesson: LessonView;
  readonly isBusy: boolean;
  /** All tasks are done. */
  readonly isOpen: boolean;
}

/** A lesson's drills, each with its button and what it measured. */
export function Drills({ lesson, isBusy, isOpen }: DrillsProps) {
  return (
    <section class="drills">
      <h2>{text.drills}</h2>
      <p class="aside">
        {text.drillWhat} {!isOpen && text.drillLater}
      </p>
      {lesson.drills.map((drill) => (
        <DrillItem key={drill.id} lesson={lesson} drill={drill} isBusy={isBusy} isOpen={isOpen} />
      ))}
    </section>
  );
}

function DrillItem({ lesson, drill, isBusy, isOpen }: DrillsProps & { drill: DrillView }) {
  const { answer, error, run, forget, isBusy: isRunning } = useDeed('drill');
  // Several lessons have a drill of one name.
  const name = `${lesson.id}-${drill.id}`;
  const kept = drill.timeline;
  const hasPassed = drill.passedAt !== null;
  useEffect(() => {
    // The record has changed by another run, in a terminal perhaps, or by a reset: what this page was answered is old.
    if (answer !== null && answer.timeline?.svg !== kept?.svg) forget();
  }, [kept?.svg]);
  return (
    <section class="drill">
      <h3>
        <Sign name={hasPassed ? 'good' : 'open'} />
        <span>{drill.title}</span>
        {hasPassed && <small>{text.drillPassed(drill.outageSeconds)}</small>}
      </h3>
      {drill.text !== '' && <Prose markdown={drill.text} />}
      {isOpen && (
        <button
          type="button"
          class={hasPassed ? '' : 'main'}
          disabled={isBusy}
          onClick={() => run({ lesson: lesson.id, drill: drill.id })}
        >
          {hasPassed ? text.runAgain : text.runDrill}
        </button>
      )}
      {error !== null && <Trouble error={error} isBusy={isBusy} />}
      {answer !== null && <Result {...answer} name={name} />}
      {answer === null && !isRunning && kept !== null && <Timeline {...kept} name={name} />}
    </section>
  );
}

function Result({ result, timeline, name }: Deeds['drill']['answers'] & { name: string }) {
  const { passed, fault, outage, verdicts, overload } = result;
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => {
    // The button is often the last thing in sight, and the result below it. Who reads elsewhere meanwhile is left there.
    const top = box.current?.getBoundingClientRect().top ?? 0;
    if (top > 0 && top < innerHeight + 48) box.current?.scrollIntoView({ block: 'nearest' });
  }, [result]);
  return (
    <div class="result" ref={box}>
      <h4>
        <Sign name={passed ? 'good' : 'bad'} />
        {text.drillResult(passed)}
      </h4>
      <p>{text.wasBroken(fault)}</p>
      {outage !== null && (
        <>
          <p>
            <strong>{text.outage(outage.seconds, outage.recovered)}</strong>{' '}
            <span class="aside">{text.limit(outage.limitSeconds)}</span>
          </p>
          {timeline !== null && <Timeline {...timeline} name={name} />}
        </>
      )}
      <Verdicts verdicts={outage === null ? verdicts : [outage.verdict, ...verdicts]} />
      {overload !== null && <p>{overload}</p>}
    </div>
  );
}

/** What the outage went to: drawn, and in words. `name`: of the files that it is saved in. */
function Timeline({ svg, caption, name }: TimelineView & { name: string }) {
  // Not addressOf: Chromium keeps each picture that it was given as a data: address.
  const shown = useMemo(
    () => URL.createObjectURL(new Blob([svg], { type: 'image/svg+xml' })),
    [svg],
  );
  useEffect(() => () => URL.revokeObjectURL(shown), [shown]);
  return (
    <figure class="timeline">
      <img src={shown} alt="" />
      <figcaption>
        {caption}{' '}
        <button type="button" class="quiet" onClick={() => save(addressOf(svg), `${name}.svg`)}>
          {text.timeline.saveAs('SVG')}
        </button>
        <button
          type="button"
          class="quiet"
          onClick={async () => save(await pngOf(svg), `${name}.png`)}
        >
          {text.timeline.saveAs('PNG')}
        </button>
      </figcaption>
    </figure>
  );
}
