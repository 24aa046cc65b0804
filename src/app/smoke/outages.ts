import type { Flavour } from '../../course/flavours.ts';
import type { Drill } from '../../course/lesson.ts';
import { drawTimeline, type TimelineRow } from '../drills/timeline.ts';
import type { SmokeResult } from './results.ts';

const columns = ['lesson', 'drill', 'outage', 'detection', 'fencing', 'promotion', 'start'];

/** A row for each outage that was measured: lesson, drill, seconds without an answer, and what they went to. */
function rows(results: readonly SmokeResult[]): string[][] {
  return results.flatMap(({ lesson, name, outageSeconds, parts }) => {
    if (outageSeconds === undefined) return [];
    const seconds = [
      outageSeconds,
      parts?.detection ?? null,
      parts?.fencing ?? null,
      parts?.promotion ?? null,
      parts?.start ?? null,
    ];
    const cells = seconds.map((one) => (one === null ? '-' : one.toFixed(1)));
    return [[lesson, name.replace(/^drill /, ''), ...cells]];
  });
}

/** The measured outages as a table for a terminal, in seconds; "" when none was measured. */
export function renderOutages(results: readonly SmokeResult[]): string {
  const lines = rows(results);
  if (lines.length === 0) return '';
  const all = [columns, ...lines];
  const widths = columns.map((_, index) =>
    Math.max(...all.map((line) => line[index]?.length ?? 0)),
  );
  return all
    .map((line) =>
      line
        .map((cell, index) =>
          index < 2 ? cell.padEnd(widths[index] ?? 0) : cell.padStart(widths[index] ?? 0),
        )
        .join('  ')
        .trimEnd(),
    )
    .map((line) => `${line}\n`)
    .join('');
}

/** The rows of such a document: the cells of its table of all drills, which begin with a lesson and a drill. */
const rowsOf = (document: string): string[][] =>
  document
    .split('\n')
    .filter((line) => line.startsWith('| '))
    .map((line) => line.slice(2, -2).split(' | '))
    .filter((cells) => /^[\d.]+$/.test(cells[2] ?? ''));

const tableOf = (lines: readonly (readonly string[])[]): string =>
  lines.map((line) => `| ${line.join(' | ')} |`).join('\n');

/** New rows in the places of those for the same drill; all of them lesson by lesson, in that order. */
function mergedRows(
  old: readonly string[][],
  fresh: readonly string[][],
  order: readonly string[],
): string[][] {
  const isFor = (row: readonly string[], other: readonly string[]): boolean =>
    row[0] === other[0] && row[1] === other[1];
  const kept = old.map((row) => fresh.find((one) => isFor(one, row)) ?? row);
  const added = fresh.filter((row) => !old.some((one) => isFor(one, row)));
  const place = ([lesson = '']: readonly string[]): number => order.indexOf(lesson);
  return [...kept, ...added].sort((one, other) => place(one) - place(other));
}

/** A row of the table as what is drawn. */
function outageIn(name: string, [, , outage, ...cells]: readonly string[]): TimelineRow {
  const [detection = '', fencing = '', promotion = '', start = ''] = cells;
  const parts = {
    detection: secondsOf(detection),
    fencing: secondsOf(fencing),
    promotion: secondsOf(promotion),
    start: Number(start),
  };
  return { name, seconds: Number(outage), recovered: true, parts: start === '-' ? null : parts };
}

/** The outages of such a document as a picture (SVG). */
export const drawTimes = (document: string): string =>
  drawTimeline(
    'Seconds without an answer, drill by drill',
    rowsOf(document).map((row) => outageIn(`${row[0]}: ${row[1]}`, row)),
  );

/** Courses with their drills, in the order in which their lessons stand in the document. */
export type Measurable = readonly {
  readonly track: string;
  readonly lessons: readonly {
    readonly id: string;
    readonly drills: readonly Pick<Drill, 'id' | 'compare'>[];
  }[];
}[];

/** The same failure, measured in several lessons. */
interface Comparison {
  readonly heading: string;
  readonly outages: readonly (TimelineRow & { readonly track: string })[];
}

/** Those outages of such a document that lessons compare, each by its lesson's name. */
function comparisonsIn(document: string, courses: Measurable): Comparison[] {
  const measured = rowsOf(document);
  const drills = courses.flatMap(({ track, lessons }) =>
    lessons.flatMap(({ id, drills }) => drills.map((drill) => ({ track, lesson: id, drill }))),
  );
  const headings = new Set(drills.flatMap(({ drill }) => drill.compare ?? []));
  return [...headings].flatMap((heading) => {
    const outages = drills.flatMap(({ track, lesson, drill }) => {
      const row = measured.find((one) => one[0] === lesson && one[1] === drill.id);
      if (drill.compare !== heading || row === undefined) return [];
      return [{ ...outageIn(lesson, row), track }];
    });
    return outages.length < 2 ? [] : [{ heading, outages }];
  });
}

/** Those outages of such a document that lessons compare, side by side as a picture (SVG); null when there are none. */
export function drawCompared(document: string, courses: Measurable): string | null {
  const drawn = comparisonsIn(document, courses).flatMap(({ heading, outages }) => [
    { heading },
    ...outages.map(({ track, ...outage }) => ({ ...outage, name: `${track}: ${outage.name}` })),
  ]);
  return drawn.length === 0 ? null : drawTimeline('Seconds without an answer, side by side', drawn);
}

/** The same as a table: a row a failure, a column a stack. */
function comparedTable(comparisons: readonly Comparison[]): string {
  const tracks = [...new Set(comparisons.flatMap(({ outages }) => outages.map((o) => o.track)))];
  const lines = comparisons.map(({ heading, outages }) => [
    heading,
    ...tracks.map(
      (track) =>
        outages
          .filter((outage) => outage.track === track)
          .map(({ seconds, name }) => `${seconds.toFixed(1)} (${name})`)
          .join(', ') || '-',
    ),
  ]);
  const head = ['failure', ...tracks];
  return tableOf([head, head.map(() => '---'), ...lines]);
}

const secondsOf = (cell: string): number | null => (cell === '-' ? null : Number(cell));

/** On what the outages were measured. */
export interface Measured {
  readonly at: Date;
  readonly halab: string;
  /** Whose solutions were played; null where there is one way alone. */
  readonly flavour: Flavour | null;
  readonly processor: string;
  readonly cores: number;
  /** "software emulation" or "KVM". */
  readonly accelerator: string;
  readonly provider: string;
  /** What ran on a node, with versions: a line a fact, "name: value". */
  readonly software: string;
}

/** What such a document says of the software on a node: a line a fact, below the point that begins with "on a node". */
const softwareOf = (document: string): string =>
  (/^- on a node.*\n((?: {2}- .*\n)*)/m.exec(document)?.[1] ?? '').replaceAll(/^ {2}- /gm, '');

/**
 * Facts by name, the later ones in the places of earlier ones. No run tells all: DRBD is loaded by some lessons alone, and Corosync
 * does not run in the classic.
 */
function mergedFacts(...texts: readonly string[]): string[] {
  const lines = texts.flatMap((text) => text.split('\n')).filter((line) => line.includes(': '));
  return [...new Map(lines.map((line) => [line.slice(0, line.indexOf(': ')), line])).values()];
}

/**
 * The measured outages as a document, with how and on what they were measured. A course may be measured
 * in parts: drills that this run did not play keep the row that they have in the document `before`.
 * `name`: that of its file, without ending; its pictures have the same.
 */
export function timesDocument(
  results: readonly SmokeResult[],
  on: Measured,
  {
    before,
    courses,
    name,
  }: { readonly before: string | null; readonly courses: Measurable; readonly name: string },
): string {
  const day = on.at.toISOString().slice(0, 10);
  const measured = [day, on.flavour, `${on.cores} cores`, on.accelerator]
    .filter(Boolean)
    .join(', ');
  const lines = mergedRows(
    rowsOf(before ?? ''),
    rows(results).map((row) => [...row, measured]),
    courses.flatMap(({ lessons }) => lessons.map(({ id }) => id)),
  );
  const head = [...columns, 'measured'];
  const align = head.map((_, index) => (index < 2 || index === columns.length ? '---' : '---:'));
  const software = mergedFacts(softwareOf(before ?? ''), on.software);
  const table = tableOf([head, align, ...lines]);
  const comparisons = comparisonsIn(table, courses);
  return `# Failover times

Seconds without an answer, as a client saw them, drill by drill. Written by

    halab smoke --times docs/learners/failover-times.md

so it can be written anew on any computer. Do not edit it by hand. A smoke of some lessons renews their rows alone.

## On what

- last on ${day} by halab ${on.halab}: ${on.cores} cores of ${on.processor}, provider ${on.provider}; each row says when, with
  which tool's solutions, and on what it was measured
- on a node, ${software.length === 0 ? 'which did not answer: not known' : 'each as it was last seen:'}
${software.map((fact) => `  - ${fact}\n`).join('')}
Under software emulation everything that the nodes *do* takes about ten times as long as on a real processor: starts, stops,
promotions. What they *wait for* does not: the token, the consensus, the intervals and timeouts of operations.

## Figures

![The outages of the table below as bars, with what their time went to](${name}.svg)

${table}
${comparisons.length === 0 ? '' : sideBySide(comparisons, name)}
## How it was measured

A machine of the lab asks for the service again and again: ten times a second by ping, or once by the command that the drill
names. **outage** is the longest time between two answers with at least one lost sample between them, on that machine's own clock.

The parts come from the logs of Corosync and Pacemaker, or of Heartbeat, on the nodes that answered:

- **detection**: until a monitor operation had failed, or Corosync had formed a ring without the lost node, or Heartbeat had called it
  dead. "-": nothing failed, somebody had asked for the move; then stops are part of the promotion.
- **fencing**: from then until Pacemaker knew a node to be fenced. "-": fencing was off, or not needed.
- **promotion**: from then until a clone was promoted. "-": there was no clone. Heartbeat has none: its drbddisk is part of the start.
- **start**: the rest. Stops, starts, and the client's way to the service.

The clocks of two machines are read to about 0.3 s. A drill without parts is one in which the logs named no moment of detection.
`;
}

const sideBySide = (comparisons: readonly Comparison[], name: string): string => `
## Side by side

The same failure of the same service: in each course, and without and with fencing. The lessons give both clusters the same patience.
Corosync takes a node for lost after some 10 seconds (the token of 5 s that first-cluster sets, and the consensus), and so does Heartbeat (deadtime).
What comes after that depends on how fast the computer was on that day, and on what else it ran: beside other labs it can take several times as long.
Of the power cuts, web-server's is without fencing, fencing's with the power switch, and quorum's with the watchdog alone.

${comparedTable(comparisons)}

![Outages that can be compared, as bars](${name}-compared.svg)
`;
