import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { DRILL_HEADINGS } from '../../app/drills/drill-status.ts';
import { type Comparison, comparePrediction } from '../../app/drills/predictions.ts';
import { messages } from '../../app/live/messages.ts';
import type { Actions, DrillView, LessonView, TimelineView } from '../protocol.ts';
import { useAction } from './actions.ts';
import { ColdStartEvidence } from './cold-start.tsx';
import { download, renderPng, toSvgDataUrl } from './download.ts';
import { ErrorPanel } from './error-panel.tsx';
import { PredictionForm, PredictionResult } from './prediction.tsx';
import { Prose } from './prose.tsx';
import { StatusIcon } from './status-icon.tsx';
import { VERDICT_ICONS, Verdicts } from './verdicts.tsx';

interface DrillsProps {
  readonly lesson: LessonView;
  readonly isBusy: boolean;
  /** Whether the tasks that precede the drills are done. */
  readonly isUnlocked: boolean;
}

/** Lists the drills that follow the last task, and points to any earlier one that is pending. */
export function Drills({ lesson, isBusy, isUnlocked }: DrillsProps) {
  const drills = lesson.drills.filter(({ follows }) => follows === null);
  const postponed = lesson.drills.find(({ follows, passedAt }) => follows && passedAt === null);
  return (
    <section class="drills">
      {isUnlocked && postponed && <p class="note">{messages.drillPostponed(postponed.title)}</p>}
      {drills.length > 0 && (
        <>
          <h2>{messages.drills}</h2>
          <p class="muted">
            {messages.drillsIntro} {!isUnlocked && messages.drillsLocked}
          </p>
        </>
      )}
      {drills.map((drill) => (
        <DrillItem
          key={drill.id}
          lesson={lesson}
          drill={drill}
          isBusy={isBusy}
          isUnlocked={isUnlocked}
        />
      ))}
    </section>
  );
}

interface DrillItemProps extends DrillsProps {
  readonly drill: DrillView;
  /** Present if the drill is the next step. It lets the learner continue with the next task. */
  readonly onPostpone?: (() => void) | undefined;
}

/** Shows a drill with its question, a run button and its last result. */
export function DrillItem({ lesson, drill, isBusy, isUnlocked, onPostpone }: DrillItemProps) {
  const { response, error, run, clear, isBusy: isRunning } = useAction('drill');
  const [prediction, setPrediction] = useState<string | null>(null);
  // Drill ids are only unique within a lesson.
  const name = `${lesson.id}-${drill.id}`;
  const { question, timeline: storedTimeline } = drill;
  const hasPassed = drill.passedAt !== null;
  const isProven = hasPassed && response?.result.passed === true;
  const comparison =
    question && prediction ? comparePrediction(question, prediction, isProven) : null;
  useEffect(() => {
    // Another run or a reset has changed the stored result, so this page's response is outdated.
    if (response !== null && response.timeline?.svg !== storedTimeline?.svg) clear();
  }, [storedTimeline?.svg]);
  return (
    <section class={onPostpone ? 'drill current' : 'drill'}>
      <h3>
        <StatusIcon name={hasPassed ? 'good' : 'open'} />
        <span>{drill.follows === null ? drill.title : messages.drillRunning(drill.title)}</span>
        {hasPassed && <small>{messages.drillPassed(drill.outageSeconds)}</small>}
      </h3>
      {drill.text !== '' && <Prose markdown={drill.text} />}
      {isUnlocked && !hasPassed && response === null && question !== null && (
        <PredictionForm
          name={name}
          question={question}
          prediction={prediction}
          isDisabled={isRunning}
          onChange={setPrediction}
        />
      )}
      {isUnlocked && (
        <button
          type="button"
          class={hasPassed ? '' : 'primary'}
          disabled={isBusy}
          onClick={() => run({ lesson: lesson.id, drill: drill.id })}
        >
          {hasPassed ? messages.runAgain : messages.runDrill}
        </button>
      )}
      {onPostpone && (
        <button type="button" class="link-button" disabled={isBusy} onClick={onPostpone}>
          {messages.postponeDrill}
        </button>
      )}
      {error !== null && <ErrorPanel error={error} isBusy={isBusy} />}
      {response !== null && <DrillOutcome {...response} name={name} comparison={comparison} />}
      {response === null && !isRunning && storedTimeline !== null && (
        <Timeline {...storedTimeline} name={name} />
      )}
      {drill.debrief !== '' && <Prose markdown={drill.debrief} />}
    </section>
  );
}

function DrillOutcome({
  result,
  timeline,
  name,
  comparison,
}: Actions['drill']['response'] & { name: string; comparison: Comparison | null }) {
  const { status, fault, outage, verdicts, overload } = result;
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => {
    // The result often appears just below the visible area. Do not scroll if the user is elsewhere.
    const top = box.current?.getBoundingClientRect().top ?? 0;
    if (top > 0 && top < innerHeight + 48) box.current?.scrollIntoView({ block: 'nearest' });
  }, [result]);
  return (
    <div class="result" ref={box}>
      <h4>
        <StatusIcon name={VERDICT_ICONS[status]} />
        {DRILL_HEADINGS[status]}
      </h4>
      <p>{messages.injectedFault(fault)}</p>
      {comparison !== null && <PredictionResult {...comparison} />}
      {outage !== null && (
        <>
          <p>
            <strong>
              {messages.outage(outage.seconds, outage.recovered, outage.longestSeconds)}
            </strong>{' '}
            <span class="muted">{messages.outageLimit(outage.limitSeconds)}</span>
          </p>
          {timeline !== null && <Timeline {...timeline} name={name} />}
        </>
      )}
      <Verdicts verdicts={outage === null ? verdicts : [...verdicts, outage.verdict]} />
      {overload !== null && <p>{overload}</p>}
      {/* The lesson shows the journals of a saved failure, so that they survive a reload. */}
      {result.failure?.canInspect === false && <ColdStartEvidence {...result.failure} />}
    </div>
  );
}

/** Shows an outage timeline with its caption and download buttons. `name` is the base file name. */
function Timeline({ svg, caption, tables, name }: TimelineView & { name: string }) {
  // Use a blob URL, because Chromium never frees images that were loaded from data URLs.
  const imageUrl = useMemo(
    () => URL.createObjectURL(new Blob([svg], { type: 'image/svg+xml' })),
    [svg],
  );
  // In a tab of its own, a blob's SVG could run scripts with this page's origin. In a classroom, the
  // SVG comes from a seat, so its URL must end as soon as the image has been read.
  const revoke = (): void => URL.revokeObjectURL(imageUrl);
  useEffect(() => revoke, [imageUrl]);
  const save = async (format: string): Promise<void> =>
    download(format === 'svg' ? toSvgDataUrl(svg) : await renderPng(svg), `${name}.${format}`);
  return (
    <figure class="timeline">
      <img src={imageUrl} alt="" onLoad={revoke} onError={revoke} />
      <figcaption>
        <div>{caption}</div>
        {['svg', 'png'].map((format) => (
          <button key={format} type="button" class="link-button" onClick={() => save(format)}>
            {messages.timeline.saveAs(format.toUpperCase())}
          </button>
        ))}
        {tables.length > 0 && <Explanation tables={tables} />}
      </figcaption>
    </figure>
  );
}

function Explanation({ tables }: Pick<TimelineView, 'tables'>) {
  return (
    <details>
      <summary>{messages.timeline.explanation}</summary>
      {tables.map(({ head, rows }) => (
        <table key={head[0]}>
          <thead>
            <tr>
              {head.map((cell) => (
                <th key={cell}>{cell}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((cells) => (
              <tr key={cells.join()}>
                {cells.map((cell, index) => (
                  <td key={head[index]}>{cell}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      ))}
    </details>
  );
}
