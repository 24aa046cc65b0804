import stringWidth from 'fast-string-width';
import { breakdownInWords } from '../../app/drills/breakdown.ts';
import { type Piece, piecesOf } from '../../app/drills/timeline.ts';
import { newsAt } from '../../app/live/news.ts';
import type { LabNow } from '../../app/live/now.ts';
import { fareIn, lastSilence, silenceIn } from '../../app/live/samples.ts';
import { text as allWords } from '../../app/live/text.ts';
import { switchedInWords } from '../../lab/providers/provider.ts';
import { clock, timeOfDay } from '../../util/clock.ts';
import { gridLines, machineRows, serviceRows } from './lab-grid.ts';
import { cut, pad, plain, type Style, wrap } from './style.ts';

// The lab as it is now, on so many lines. Pure: the same picture, style and height give the same lines.

/** How much is said. short: a check takes one line. least: checks that pass are counted, and a drill's parts have no figures. */
type Length = 'long' | 'short' | 'least';

/** The ways to lay the lab out, the roomiest first, each with what stands between its parts. */
const layouts: readonly (readonly [Length, readonly string[]])[] = [
  ['long', ['']],
  ['short', ['']],
  ['short', []],
  ['least', []],
];

/** The lab as lines, at most so many, none wider than the style says. What does not fit is said shorter, then closer. */
export function renderLabNow(now: LabNow, style: Style, rows: number): string[] {
  const cluster = clusterParts(now, style);
  for (const [length, between] of layouts) {
    const lines = joined([...cluster, ...learnerParts(now, style, length)], between);
    if (lines.length <= rows) return lines;
  }
  // Resources may be any number: they are not to push out the client and the task.
  const above = cluster.flat();
  const below = learnerParts(now, style, 'least').flat();
  const kept = below.slice(0, Math.max(Math.floor(rows / 3), rows - 1 - above.length));
  const shown = above.slice(0, rows - 1 - kept.length);
  const left = above.length + below.length - rows + 1;
  const more = `${style.signs.ellipsis} ${left} more lines in a higher terminal`;
  // A list of checks that is cut off must not look whole.
  return kept.length < below.length ? [...shown, ...kept, more] : [...shown, more, ...kept];
}

const joined = (parts: readonly string[][], between: readonly string[]): string[] =>
  parts
    .filter((lines) => lines.length > 0)
    .flatMap((lines, index) => (index === 0 ? lines : [...between, ...lines]));

const clusterParts = (now: LabNow, style: Style): string[][] => [
  [headLine(now, style), ...warnings(now, style)],
  gridLines(now, machineRows(now), style),
  [...gridLines(now, serviceRows(now), style).slice(1), ...failures(now, style)],
];

const learnerParts = (now: LabNow, style: Style, length: Length): string[][] => [
  workLines(now, style, length),
  clientLines(now, style),
  placeLines(now, style, length),
];

/** One line, cut where there is no room. */
const one = (text: string, { width, signs }: Style, used = 0): string =>
  cut(plain(text).replaceAll('\n', ' '), width - used, signs.ellipsis);

const secondsSince = (moment: string, { at }: LabNow): number =>
  (Date.parse(at) - Date.parse(moment)) / 1000;

/** How old the picture is, and when there is another one if that takes long. */
function ageInWords(now: LabNow): string {
  const { seenAt, againAt, blind } = now;
  if (seenAt === null) return 'not looked at yet';
  const seen = `seen ${Math.round(secondsSince(seenAt, now))} s ago`;
  if (blind !== null) return seen;
  if (againAt === null) return `${seen}, no change since`;
  const wait = -secondsSince(againAt, now);
  return wait > 2 ? `${seen}, again in ${Math.round(wait)} s` : seen;
}

/** Which lab, how old the picture is, and the time. */
function headLine(now: LabNow, style: Style): string {
  const right = `${ageInWords(now)} ${style.signs.between} ${timeOfDay(now.at)}`;
  const room = style.width - stringWidth(right) - 2;
  return `${style.bold(pad(one(`Lab ${now.lab}`, style, style.width - room), room))}  ${right}`;
}

/** What must be known to read the rest: that it is old, or that there are two clusters. */
function warnings(now: LabNow, style: Style): string[] {
  const { blind, noSwitch, seenAt, dcs, faults, machines } = now;
  const said = blind === null ? [] : [`${blind}${seenAt === null ? '' : ' Below: how it was.'}`];
  if (machines.every(({ power }) => power === 'off' || power === 'absent'))
    said.push('All machines are off. Bring them up: halab up');
  if (noSwitch) said.push(allWords.noSwitch);
  if (dcs.length > 1)
    said.push(
      `The cluster has come apart: ${dcs.join(' and ')} each lead a part, and know nothing of the other.`,
    );
  for (const { kind, machine, since } of faults)
    said.push(
      `${machine} is broken since ${timeOfDay(since)} (${kind}). Undo it: halab fault --undo`,
    );
  const sign = style.warning(style.signs.warning);
  return said.flatMap((text) => wrap(plain(text), style.width, `${sign} `, '  ').split('\n'));
}

const failures = ({ resources }: LabNow, style: Style): string[] =>
  resources.flatMap(({ id, failures }) =>
    failures.map(
      (failure) =>
        `${style.warning(style.signs.warning)} ${one(`${id} has failed: ${failure}`, style, 2)}`,
    ),
  );

/** The drill that goes on with its clock, or how the last one ended; and what else halab does. */
function workLines(now: LabNow, style: Style, length: Length): string[] {
  const { drill, steps } = now;
  const { switching, lastDrill } = newsAt(Date.parse(now.at), now);
  const { signs } = style;
  const running = (text: string, since: string): string => {
    const time = `${signs.between} ${clock(secondsSince(since, now))}`;
    return `${style.warning(signs.started)} ${one(text, style, time.length + 3)} ${time}`;
  };
  const lines = steps.map(({ title, text, since }) =>
    running(text === '' ? title : `${title}: ${text}`, since),
  );
  if (drill !== null) lines.unshift(running(`Drill: ${drill.title}`, drill.since));
  if (switching !== null)
    lines.push(
      `${style.warning(signs.warning)} ${one(`${switchedInWords(switching)} at ${timeOfDay(switching.at)}`, style, 2)}`,
    );
  if (lines.length > 0 || lastDrill === null) return lines;
  const { title, at, seconds, parts, failure } = lastDrill;
  const end = failure === null ? 'passed' : 'failed';
  const sign = failure === null ? style.good(signs.good) : style.bad(signs.bad);
  const silence = seconds === null ? '' : `: ${seconds.toFixed(1)} s without an answer`;
  const isDivided = parts !== null && seconds !== null;
  const details = [
    failure ?? '',
    isDivided ? bar(piecesOf({ seconds, parts }), style.width - 2) : '',
    parts === null || length === 'least' ? '' : breakdownInWords(parts),
  ];
  return [
    `${sign} ${one(`Drill ${end} at ${timeOfDay(at)}${silence} (${title})`, style, 2)}`,
    ...details.filter((text) => text !== '').map((text) => `  ${one(text, style, 2)}`),
  ];
}

/** An outage on so many columns, each piece as long as it took and with as much of its name as fits: `|detection-----|pro|start---|`. */
function bar(pieces: readonly Piece[], columns: number): string {
  const whole = pieces.reduce((sum, { seconds }) => sum + seconds, 0);
  const at = (seconds: number): number => Math.round((seconds / whole) * (columns - 1));
  const drawn = pieces.map(({ phase, from, seconds }) =>
    `|${phase}`.padEnd(columns, '-').slice(0, at(from + seconds) - at(from)),
  );
  return pieces.length === 0 ? '' : `${drawn.join('')}|`;
}

/** How a client fares: a stroke for each second with an answer, a low line for each without. */
function clientLines({ client, address }: LabNow, style: Style): string[] {
  const marks = client?.marks ?? [];
  const shown = marks.slice(16 - style.width);
  const row = shown.map((mark) => ({ answered: '|', lost: '_', unseen: ' ' })[mark]).join('');
  if (client === null || row.trim() === '') return [];
  const silence = lastSilence(marks, shown.length);
  const before = silence > 0 ? `; it was silent for ${silence} s` : '';
  const words = {
    answered: `${style.good(style.signs.good)} ${address.ip} answers${before}`,
    silent: `${style.bad(style.signs.bad)} no answer from ${address.ip} for ${silenceIn(marks)} s`,
    unseen: 'nobody can ask just now',
  }[fareIn(marks)];
  return [
    `${pad(`${client.from} asks`, 16)}${row.replaceAll(/_+/g, (gap) => style.bad(gap))}`,
    `${' '.repeat(16)}${words}`,
  ];
}

/** Where the learner is, and the task's checks as they stand. */
function placeLines({ place }: LabNow, style: Style, length: Length): string[] {
  const isShort = length !== 'long';
  const { lesson, task, checks, next } = place;
  if (lesson === null) return [allWords.finished];
  const heading = style.bold(one(`Lesson: ${lesson}`, style));
  if (task === null) return [heading, one(`Next: ${next}`, style)];
  const shown = (checks ?? []).filter(({ passed }) => !passed || length !== 'least');
  const lines = shown.flatMap(({ passed, expectation, evidence }) => {
    const sign = passed ? style.good(style.signs.good) : style.bad(style.signs.bad);
    if (isShort) return [`${sign} ${one(expectation, style, 2)}`];
    const seen = passed ? [] : wrap(plain(evidence), style.width, '    ').split('\n');
    return [...wrap(plain(expectation), style.width, `${sign} `, '  ').split('\n'), ...seen];
  });
  if (checks === null) lines.push('Not looked at yet.');
  else if (checks.every(({ passed }) => passed))
    lines.push(one('All is as it should be. To have it recorded: halab check', style));
  const met = (checks?.length ?? 0) - shown.length;
  const count = met === 0 ? '' : ` ${style.good(style.signs.good)} ${met} of ${checks?.length} met`;
  const title = one(`Task ${task.number} of ${task.of}: ${task.title}`, style, stringWidth(count));
  return [...(isShort ? [] : [heading]), `${style.bold(title)}${count}`, ...lines];
}
