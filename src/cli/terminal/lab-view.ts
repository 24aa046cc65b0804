import stringWidth from 'fast-string-width';
import { getPhaseSegments, type PhaseSegment } from '../../app/drills/timeline.ts';
import type { LabView } from '../../app/live/lab-view.ts';
import { messages } from '../../app/live/messages.ts';
import { getRecentEvents } from '../../app/live/recent-events.ts';
import {
  getCurrentOutageSeconds,
  getLastOutageSeconds,
  getVirtualIpStatus,
} from '../../app/live/samples.ts';
import { isPassed } from '../../checks/verdict.ts';
import { formatBreakdown } from '../../cluster/outage/phases.ts';
import { stripControlChars } from '../../util/sanitize.ts';
import { formatDuration, formatTimeOfDay } from '../../util/time-format.ts';
import { buildMachineRows, buildServiceRows, LABEL_COLUMNS, renderGrid } from './lab-grid.ts';
import { renderStatusSymbol } from './render/verdicts.ts';
import { pad, type Style, truncate, wrap } from './style.ts';

/**
 * The level of detail. `compact` gives each check one line. `minimal` also replaces the passing
 * checks with a count and leaves out the durations of a drill's phases.
 */
type Detail = 'full' | 'compact' | 'minimal';

/** The layouts to try, tallest first, each with the lines that separate its sections. */
const layouts: readonly (readonly [Detail, readonly string[]])[] = [
  ['full', ['']],
  ['compact', ['']],
  ['compact', []],
  ['minimal', []],
];

/**
 * Renders the `halab watch` screen, without side effects. The result is at most `maxRows` lines
 * high and `style.width` columns wide. If the content is too tall, the function first reduces
 * detail and spacing, then merges the rows of healthy clones, and then omits lines.
 */
export function renderLabView(view: LabView, style: Style, maxRows: number): string[] {
  const cluster = renderClusterSections(view, style, false);
  for (const [detail, separator] of layouts) {
    const lines = joinSections(
      [...cluster, ...renderLearnerSections(view, style, detail)],
      separator,
    );
    if (lines.length <= maxRows) return lines;
  }
  // A long list of resources must not push the client and the task off the screen.
  const allTop = renderClusterSections(view, style, true).flat();
  const allBottom = renderLearnerSections(view, style, 'minimal').flat();
  if (allTop.length + allBottom.length <= maxRows) return [...allTop, ...allBottom];
  const bottom = allBottom.slice(0, Math.max(Math.floor(maxRows / 3), maxRows - 1 - allTop.length));
  const top = allTop.slice(0, maxRows - 1 - bottom.length);
  const hiddenCount = allTop.length + allBottom.length - maxRows + 1;
  const more = `${style.symbols.ellipsis} ${messages.watch.moreLines(hiddenCount)}`;
  // If checks were cut, the notice goes last so that their list does not appear complete.
  return bottom.length < allBottom.length ? [...top, ...bottom, more] : [...top, more, ...bottom];
}

const joinSections = (sections: readonly string[][], separator: readonly string[]): string[] =>
  sections
    .filter((lines) => lines.length > 0)
    .flatMap((lines, index) => (index === 0 ? lines : [...separator, ...lines]));

function renderClusterSections(view: LabView, style: Style, isCondensed: boolean): string[][] {
  const machineRows = buildMachineRows(view);
  const grid = renderGrid(view, [...machineRows, ...buildServiceRows(view, isCondensed)], style);
  const firstServiceLine = 1 + machineRows.length;
  return [
    [renderHeader(view, style), ...renderWarnings(view, style)],
    grid.slice(0, firstServiceLine),
    [...grid.slice(firstServiceLine), ...renderFailedActions(view, style)],
  ];
}

const renderLearnerSections = (view: LabView, style: Style, detail: Detail): string[][] => [
  renderActivity(view, style, detail),
  renderClientPings(view, style),
  renderCurrentTask(view, style, detail),
];

/**
 * Joins text into a single line and truncates it to fit the terminal. `usedColumns` is the number
 * of columns that other text on the same line occupies.
 */
const fitLine = (text: string, { width, symbols }: Style, usedColumns = 0): string =>
  truncate(stripControlChars(text).replaceAll('\n', ' '), width - usedColumns, symbols.ellipsis);

const wrapLines = (text: string, style: Style, firstPrefix: string, restPrefix: string): string[] =>
  wrap(stripControlChars(text), style.width, firstPrefix, restPrefix).split('\n');

const secondsSince = (time: string, { at }: LabView): number =>
  (Date.parse(at) - Date.parse(time)) / 1000;

/**
 * Formats the time since halab last read the cluster state from the VMs. If the next update is more
 * than 2 seconds away, the text also says when that update is due.
 */
function formatUpdateAge(view: LabView): string {
  const { polledAt, nextPollAt, pausedReason } = view;
  if (polledAt === null) return messages.notPolledYet;
  const updated = messages.watch.updated(Math.round(secondsSince(polledAt, view)));
  if (pausedReason !== null) return updated;
  if (nextPollAt === null) return `${updated}, ${messages.unchanged}`;
  const waitSeconds = -secondsSince(nextPollAt, view);
  return waitSeconds > 2
    ? `${updated}, ${messages.watch.nextUpdate(Math.round(waitSeconds))}`
    : updated;
}

/**
 * Renders the top line of `halab watch`. The lab's name is on the left. The time since the last
 * update and the current time are on the right.
 */
function renderHeader(view: LabView, style: Style): string {
  const right = `${formatUpdateAge(view)} ${style.symbols.separator} ${formatTimeOfDay(view.at)}`;
  const leftWidth = style.width - stringWidth(right) - 2;
  const left = fitLine(messages.lab(view.lab), style, style.width - leftWidth);
  return `${style.bold(pad(left, leftWidth))}  ${right}`;
}

/**
 * Renders the warnings at the top of `halab watch`. For example, a warning appears if the cluster
 * is partitioned, if an injected fault is active, or if updates are paused.
 */
function renderWarnings(view: LabView, style: Style): string[] {
  const { lab, pausedReason, isLabDaemonDown, polledAt, dcs, faults, machines } = view;
  const warnings: string[] = [];
  if (pausedReason !== null)
    warnings.push(
      polledAt === null ? pausedReason : `${pausedReason} ${messages.watch.showingLastState}`,
    );
  if (machines.every(({ power }) => power === 'off' || power === 'absent'))
    warnings.push(`${messages.allOff} ${messages.watch.startMachines(lab)}`);
  if (isLabDaemonDown)
    warnings.push(`${messages.labDaemonDown} ${messages.watch.startLabDaemon(lab)}`);
  warnings.push(...view.stateWarnings);
  if (view.isInspecting) warnings.push(messages.coldStart.inspecting);
  if (dcs.length > 1) warnings.push(messages.partitioned(dcs));
  for (const { kind, target, since } of faults)
    warnings.push(messages.watch.activeFault(lab, target, kind, formatTimeOfDay(since)));
  const symbol = style.warning(style.symbols.warning);
  return warnings.flatMap((text) => wrapLines(text, style, `${symbol} `, '  '));
}

const renderWarningLine = (text: string, style: Style): string =>
  `${style.warning(style.symbols.warning)} ${fitLine(text, style, 2)}`;

const renderFailedActions = ({ resources }: LabView, style: Style): string[] =>
  resources.flatMap(({ id, failures }) =>
    failures.map((failure) => renderWarningLine(messages.failedAction(id, failure), style)),
  );

/**
 * Renders the activity section of `halab watch`. The section lists the running operations, such as
 * a drill, with their elapsed times. It also reports if a node was recently fenced. If there is no
 * activity, the section shows the result of the last drill.
 */
function renderActivity(view: LabView, style: Style, detail: Detail): string[] {
  const { drill, steps } = view;
  const { lastFenceEvent, lastDrill } = getRecentEvents(Date.parse(view.at), view);
  const { symbols } = style;
  const renderRunning = (text: string, since: string): string => {
    const time = `${symbols.separator} ${formatDuration(secondsSince(since, view))}`;
    return `${style.warning(symbols.started)} ${fitLine(text, style, time.length + 3)} ${time}`;
  };
  const lines = steps.map(({ title, text, since }) =>
    renderRunning(messages.step(title, text), since),
  );
  if (drill !== null) lines.unshift(renderRunning(messages.drillRunning(drill.title), drill.since));
  if (lastFenceEvent !== null) {
    const time = formatTimeOfDay(lastFenceEvent.at);
    const text = messages.watch.eventAt(messages.fenceEvent(lastFenceEvent), time);
    lines.push(renderWarningLine(text, style));
  }
  return lines.length > 0 || lastDrill === null ? lines : renderLastDrill(lastDrill, style, detail);
}

function renderLastDrill(
  drill: NonNullable<LabView['lastDrill']>,
  style: Style,
  detail: Detail,
): string[] {
  const { at, outageSeconds, breakdown, failure } = drill;
  const symbol = renderStatusSymbol(drill.status, style);
  const hasPhases = breakdown !== null && outageSeconds !== null;
  const details = [
    failure ?? '',
    hasPhases
      ? renderPhaseBar(
          getPhaseSegments({ seconds: outageSeconds, parts: breakdown }),
          style.width - 2,
        )
      : '',
    breakdown === null || detail === 'minimal' ? '' : formatBreakdown(breakdown),
  ];
  return [
    `${symbol} ${fitLine(messages.watch.drillEnded(drill, formatTimeOfDay(at)), style, 2)}`,
    ...details.filter((text) => text !== '').map((text) => `  ${fitLine(text, style, 2)}`),
  ];
}

/**
 * Renders the phases of an outage as a bar, such as `|detection-----|pro|start---|`. Each segment's
 * width is proportional to its duration, and its name is cut to fit.
 */
function renderPhaseBar(phases: readonly PhaseSegment[], columns: number): string {
  const totalSeconds = phases.reduce((sum, { seconds }) => sum + seconds, 0);
  const toColumn = (seconds: number): number =>
    Math.round((seconds / totalSeconds) * (columns - 1));
  const segments = phases.map(({ phase, from, seconds }) =>
    `|${phase}`.padEnd(columns, '-').slice(0, toColumn(from + seconds) - toColumn(from)),
  );
  return phases.length === 0 ? '' : `${segments.join('')}|`;
}

const sampleChars = { answered: '|', lost: '_', skipped: ' ' } as const;

/**
 * Renders the ping history in `halab watch`. The client machine keeps pinging the cluster's virtual
 * IP address. Each ping is shown as one character: "|" for a reply and "_" for no reply. A second
 * line says whether the address is reachable now.
 */
function renderClientPings({ client, address }: LabView, style: Style): string[] {
  const results = client?.results ?? [];
  const visible = results.slice(LABEL_COLUMNS - style.width);
  const row = visible.map((result) => sampleChars[result]).join('');
  if (client === null || row.trim() === '') return [];
  const lastOutageSeconds = getLastOutageSeconds(results, visible.length);
  const lastOutage = lastOutageSeconds > 0 ? `; ${messages.lastOutage(lastOutageSeconds)}` : '';
  const noReply = messages.watch.unreachableFor(address.ip, getCurrentOutageSeconds(results));
  const status = {
    reachable: `${style.good(style.symbols.good)} ${messages.watch.reachable(address.ip)}${lastOutage}`,
    unreachable: `${style.bad(style.symbols.bad)} ${noReply}`,
    unknown: messages.cannotPing,
  }[getVirtualIpStatus(results)];
  const label = pad(
    truncate(messages.watch.pingFrom(client.from), LABEL_COLUMNS - 1, style.symbols.ellipsis),
    LABEL_COLUMNS,
  );
  return [
    `${label}${row.replaceAll(/_+/g, (gap) => style.bad(gap))}`,
    `${' '.repeat(LABEL_COLUMNS)}${status}`,
  ];
}

/**
 * Renders the learner's current lesson and task, with the latest result of each of the task's
 * checks.
 */
function renderCurrentTask({ lab, position }: LabView, style: Style, detail: Detail): string[] {
  if (position === null) return [];
  const isCompact = detail !== 'full';
  const { lesson, task, checks, nextCommand } = position;
  if (lesson === null) return [messages.noLessonsLeft];
  const heading = style.bold(fitLine(messages.watch.lesson(lesson), style));
  if (task === null) return [heading, fitLine(messages.next(nextCommand ?? ''), style)];
  const listed = (checks ?? []).filter((verdict) => !isPassed(verdict) || detail !== 'minimal');
  const lines = listed.flatMap(({ status, expectation, evidence }) => {
    const symbol = renderStatusSymbol(status, style);
    if (isCompact) return [`${symbol} ${fitLine(expectation, style, 2)}`];
    const evidenceLines = status === 'passed' ? [] : wrapLines(evidence, style, '    ', '    ');
    return [...wrapLines(expectation, style, `${symbol} `, '  '), ...evidenceLines];
  });
  if (checks === null) lines.push(fitLine(messages.checksPending, style));
  else if (checks.every(isPassed)) lines.push(fitLine(messages.watch.allChecksPass(lab), style));
  const total = checks?.length ?? 0;
  const omitted = total - listed.length;
  const count =
    omitted === 0
      ? ''
      : ` ${style.good(style.symbols.good)} ${messages.passedCount(omitted, total)}`;
  const title = `${messages.taskNumber(task.number, task.total)}: ${task.title}`;
  const titleLine = `${style.bold(fitLine(title, style, stringWidth(count)))}${count}`;
  return [...(isCompact ? [] : [heading]), titleLine, ...lines];
}
