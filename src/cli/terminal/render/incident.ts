import type { AttemptView, TicketSummary } from '../../../app/incidents/views.ts';
import { formatDuration, formatTimeOfDay } from '../../../util/time-format.ts';
import { renderMarkdown } from '../markdown.ts';
import { renderTable, type Style } from '../style.ts';

export const renderTickets = (tickets: readonly TicketSummary[], style: Style): string =>
  renderTable(
    ['Name', 'Ticket', 'Levels', 'Solved'],
    tickets.map(({ name, title, levels, solved, incidents }) => [
      name,
      title,
      levels.join(', '),
      `${solved}/${incidents}`,
    ]),
    style,
  );

export const renderTicket = ({ title, level, ticket }: AttemptView, style: Style): string =>
  renderMarkdown(`## ${title} (${level})\n\n${ticket}`, style);

/** Renders the hints that the learner has asked for. */
export const renderIncidentHints = ({ hints, hintCount }: AttemptView, style: Style): string =>
  renderMarkdown(
    hints.map((hint, index) => `### Hint ${index + 1} of ${hintCount}\n\n${hint}`).join('\n\n'),
    style,
  );

/** Renders the debrief, the timeline and the figures of a finished attempt. */
export function renderIncidentResult(
  result: NonNullable<AttemptView['result']>,
  style: Style,
): string {
  const { outcome, repairSeconds, downtimeSeconds, lostRecords, hintsUsed, timeline } = result;
  const events = timeline.map(({ at, text }) => [formatTimeOfDay(at), text]);
  const figures = [
    formatDuration(repairSeconds),
    downtimeSeconds === null ? 'unknown' : formatDuration(downtimeSeconds),
    String(lostRecords ?? 'unknown'),
    String(hintsUsed),
  ];
  const timeTitle = outcome === 'solved' ? 'Time to repair' : 'Time spent';
  return [
    renderMarkdown(result.debrief, style),
    renderTable(['Time', 'Event'], events, style),
    renderTable(
      [`${timeTitle} (without checks)`, 'Client downtime', 'Records lost', 'Hints used'],
      [figures],
      style,
    ),
  ].join('\n\n');
}
