import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { DRILL_HEADINGS } from '../../app/drills/drill-status.ts';
import { comparePrediction, type Prediction } from '../../app/drills/predictions.ts';
import { messages } from '../../app/live/messages.ts';
import type { Actions, DrillView, LessonView, TimelineView } from '../protocol.ts';
import { useAction } from './actions.ts';
import { ColdStartEvidence } from './cold-start.tsx';
import { download, renderPng, toSvgDataUrl } from './download.ts';
import { ErrorPanel } from './error-panel.tsx';
import { PredictionForm, PredictionTable } from './prediction.tsx';
import { Prose } from './prose.tsx';
import { StatusIcon } from './status-icon.tsx';
import { VERDICT_ICONS, Verdicts } from './verdicts.tsx';

interface DrillsProps {
  readonly lesson: LessonView;
  readonly isBusy: boolean;
  /** Whether all tasks are done, which unlocks the drills. */
  readonly isUnlocked: boolean;
}

/**
 * Lists a lesson's drills (automated failure tests). Each entry has a run button and shows the
 * drill's last result.
 */
export function Drills({ lesson, isBusy, isUnlocked }: DrillsProps) {
  return (
    <section class="drills">
      <h2>{messages.drills}</h2>
      <p class="muted">
        {messages.drillsIntro} {!isUnlocked && messages.drillsLocked}
      </p>
      {lesson.drills.map((drill) => (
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

function DrillItem({ lesson, drill, isBusy, isUnlocked }: DrillsProps & { drill: DrillView }) {
  const { response, error, run, clear, isBusy: isRunning } = useAction('drill');
  const [prediction, setPrediction] = useState<Prediction>({});
  // Drill ids are only unique within a lesson.
  const name = `${lesson.id}-${drill.id}`;
  const storedTimeline = drill.timeline;
  const hasPassed = drill.passedAt !== null;
  useEffect(() => {
    // Another run or a reset has changed the stored result, so this page's response is outdated.
    if (response !== null && response.timeline?.svg !== storedTimeline?.svg) clear();
  }, [storedTimeline?.svg]);
  return (
    <section class="drill">
      <h3>
        <StatusIcon name={hasPassed ? 'good' : 'open'} />
        <span>{drill.title}</span>
        {hasPassed && <small>{messages.drillPassed(drill.outageSeconds)}</small>}
      </h3>
      {drill.text !== '' && <Prose markdown={drill.text} />}
      {isUnlocked && !hasPassed && response === null && (
        <PredictionForm
          questions={drill.questions}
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
      {error !== null && <ErrorPanel error={error} isBusy={isBusy} />}
      {response !== null && <DrillOutcome {...response} name={name} prediction={prediction} />}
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
  prediction,
}: Actions['drill']['response'] & { name: string; prediction: Prediction }) {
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
      <PredictionTable rows={comparePrediction(prediction, result.answers)} />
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
  return (
    <figure class="timeline">
      <img src={imageUrl} alt="" onLoad={revoke} onError={revoke} />
      <figcaption>
        {caption}{' '}
        <button
          type="button"
          class="link-button"
          onClick={() => download(toSvgDataUrl(svg), `${name}.svg`)}
        >
          {messages.timeline.saveAs('SVG')}
        </button>
        <button
          type="button"
          class="link-button"
          onClick={async () => download(await renderPng(svg), `${name}.png`)}
        >
          {messages.timeline.saveAs('PNG')}
        </button>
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
