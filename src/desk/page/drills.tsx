import { breakdownInWords } from '../../drills/breakdown.ts';
import { text } from '../../live/text.ts';
import type { Breakdown } from '../../system/events.ts';
import type { Deeds, DrillView, LessonView } from '../protocol.ts';
import { useDeed } from './deeds.ts';
import { Prose } from './prose.tsx';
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
  const { answer, error, run } = useDeed('drill');
  return (
    <section class="drill">
      <h3>
        <Sign name={drill.passed ? 'good' : 'open'} />
        <span>{drill.title}</span>
        {drill.passed && <small>{text.drillPassed(drill.outageSeconds)}</small>}
      </h3>
      {drill.text !== '' && <Prose markdown={drill.text} />}
      {isOpen && (
        <button
          type="button"
          class={drill.passed ? '' : 'main'}
          disabled={isBusy}
          onClick={() => run({ lesson: lesson.id, drill: drill.id })}
        >
          {drill.passed ? text.runAgain : text.runDrill}
        </button>
      )}
      {error !== null && <Trouble error={error} isBusy={isBusy} />}
      {answer !== null && <Result {...answer} />}
    </section>
  );
}

function Result({ result, timeline }: Deeds['drill']['answers']) {
  const { passed, fault, outage, verdicts, overload } = result;
  return (
    <div class="result">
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
          {timeline !== null && outage.parts !== null && (
            <Timeline svg={timeline} parts={outage.parts} name={result.drill} />
          )}
        </>
      )}
      <Verdicts verdicts={outage === null ? verdicts : [outage.verdict, ...verdicts]} />
      {overload !== null && <p>{overload}</p>}
    </div>
  );
}

interface TimelineProps {
  readonly svg: string;
  readonly parts: Breakdown;
  readonly name: string;
}

/** What the outage went to: drawn, and in words. */
function Timeline({ svg, parts, name }: TimelineProps) {
  const file = `data:image/svg+xml,${encodeURIComponent(svg)}`;
  return (
    <figure class="timeline">
      <img src={file} alt="" />
      <figcaption>
        {text.wentTo(breakdownInWords(parts))}{' '}
        <a href={file} download={`${name}.svg`}>
          {text.savePicture}
        </a>
      </figcaption>
    </figure>
  );
}
