import type { AttemptView } from '../../app/incidents/views.ts';
import { messages } from '../../app/live/messages.ts';
import { formatDuration, formatTimeOfDay } from '../../util/time-format.ts';
import { Prose } from './prose.tsx';
import { StatusIcon } from './status-icon.tsx';

interface IncidentResultProps {
  readonly title: string;
  readonly result: NonNullable<AttemptView['result']>;
  readonly onNext: (() => void) | null;
}

/** Renders the outcome, the figures, the timeline and the debrief of a finished attempt. */
export function IncidentResult({ title, result, onNext }: IncidentResultProps) {
  const { repairSeconds, downtimeSeconds, lostRecords, hintsUsed, timeline, debrief } = result;
  const isSolved = result.outcome === 'solved';
  const text = messages.incidents;
  const { timeToRepair, timeSpent, downtime, unknown } = text.figures;
  const figures = [
    [isSolved ? timeToRepair : timeSpent, formatDuration(repairSeconds)],
    [downtime, downtimeSeconds === null ? unknown : formatDuration(downtimeSeconds)],
    [text.figures.lostRecords, lostRecords ?? unknown],
    [text.figures.hintsUsed, hintsUsed],
  ];
  return (
    <article>
      <h1>{title}</h1>
      <div class={isSolved ? 'outcome passed' : 'outcome'}>
        <StatusIcon name={isSolved ? 'good' : 'open'} />
        <p>
          <strong>{isSolved ? text.results.passed : text.givenUp}</strong>
        </p>
      </div>
      <dl class="figures">
        {figures.map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      <h2>{text.timeline}</h2>
      <ol class="events">
        {timeline.map((event) => (
          <li key={`${event.at} ${event.text}`}>
            <time dateTime={event.at}>{formatTimeOfDay(event.at)}</time>
            {event.text}
          </li>
        ))}
      </ol>
      <h2>{text.debrief}</h2>
      <Prose markdown={debrief} />
      {onNext !== null && (
        <button type="button" class="primary" onClick={onNext}>
          {text.startAnother}
        </button>
      )}
    </article>
  );
}
