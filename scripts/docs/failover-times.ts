import { buildOutageRows, outageColumns } from '../../src/app/smoke/outage-table.ts';
import type { SmokeResult } from '../../src/app/smoke/results.ts';
import type { Flavour } from '../../src/course/model/flavours.ts';
import type { Drill, OutageSpec } from '../../src/course/model/lesson.ts';
import { OUTAGE_PHASES, type OutageBreakdown } from '../../src/util/events.ts';
import { drawTimeline, type TimelineRow } from './outage-chart.ts';

/** The page's table also says when each drill was measured, and has a note about the drill. */
const pageColumns = [...outageColumns, 'measured', 'note'];
const NOTE_INDEX = pageColumns.indexOf('note');

/** The note for a drill whose service stays down until halab reverts the fault. */
const PERSISTS_NOTE = 'persists';

/**
 * Parses the Markdown page that lists failover times, and returns the rows of the results table.
 * Each row is an array of cells. The page also contains other tables. To exclude them, this
 * function keeps only the rows whose third cell is a number.
 */
const parseRows = (page: string): string[][] =>
  page
    .split('\n')
    .filter((line) => line.startsWith('| '))
    .map((line) => line.slice(2, -2).split(' | '))
    .filter((cells) => /^[\d.]+$/.test(cells[2] ?? ''));

const formatMarkdownTable = (lines: readonly (readonly string[])[]): string =>
  lines.map((line) => `| ${line.join(' | ')} |`).join('\n');

/**
 * Merges newly measured table rows into the existing ones. A new row replaces the old row for the
 * same lesson and drill. The result is sorted by `lessonOrder`.
 */
function mergeRows(
  oldRows: readonly string[][],
  newRows: readonly string[][],
  lessonOrder: readonly string[],
): string[][] {
  const isSameDrill = (row: readonly string[], other: readonly string[]): boolean =>
    row[0] === other[0] && row[1] === other[1];
  const updated = oldRows.map(
    (row) => newRows.find((candidate) => isSameDrill(candidate, row)) ?? row,
  );
  const added = newRows.filter((row) => !oldRows.some((candidate) => isSameDrill(candidate, row)));
  const getLessonIndex = ([lesson = '']: readonly string[]): number => lessonOrder.indexOf(lesson);
  return [...updated, ...added].sort((a, b) => getLessonIndex(a) - getLessonIndex(b));
}

/**
 * Returns a table row with the note that its drill needs. If the courses lack that drill, the row
 * keeps the note that it has.
 */
function annotateRow(row: readonly string[], courses: CourseDrills): string[] {
  const [lessonId, drillId] = row;
  const drill = courses
    .flatMap(({ lessons }) => lessons)
    .find(({ id }) => id === lessonId)
    ?.drills.find(({ id }) => id === drillId);
  const persists = drill === undefined ? hasPersistsNote(row) : drill.outage?.maxSeconds === null;
  return [...row.slice(0, NOTE_INDEX), persists ? PERSISTS_NOTE : '-'];
}

const hasPersistsNote = (row: readonly string[]): boolean => row[NOTE_INDEX] === PERSISTS_NOTE;

/**
 * Converts one row of the failover times table to the data for one bar of a chart. The row's cells
 * are the lesson, the drill, the total outage, and the duration of each failover phase in seconds.
 */
function toTimelineRow(name: string, row: readonly string[]): TimelineRow {
  const [, , outage, ...cells] = row;
  const phases = OUTAGE_PHASES.map((phase, index) => [phase, parseSeconds(cells[index] ?? '-')]);
  const parts: OutageBreakdown | null = phases.some(([, seconds]) => seconds !== null)
    ? Object.fromEntries(phases)
    : null;
  const recovered = !hasPersistsNote(row);
  return { name, seconds: Number(outage), recovered, parts };
}

/** Draws an SVG bar chart of outage times. `page` is the Markdown text that lists those times. */
export const drawOutageChart = (page: string): string =>
  drawTimeline(
    'Outage in seconds, by drill',
    parseRows(page).map((row) => toTimelineRow(`${row[0]}: ${row[1]}`, row)),
  );

/** Courses and their drills, in the order in which the page lists their lessons. */
export type CourseDrills = readonly {
  readonly name: string;
  readonly lessons: readonly {
    readonly id: string;
    readonly drills: readonly (Pick<Drill, 'id' | 'compare'> & {
      readonly outage?: Pick<OutageSpec, 'maxSeconds'> | undefined;
    })[];
  }[];
}[];

/** The outages of drills that share a `compare` label. */
interface Comparison {
  readonly heading: string;
  readonly outages: readonly (TimelineRow & { readonly course: string })[];
}

/**
 * Reads outage times from a Markdown page and groups them by kind of failure. A drill (a failure
 * test) declares its kind of failure with the `compare` key in lesson.yaml. Groups with fewer than
 * two measurements are omitted. An outage that persists is not a failover time, so it is left out.
 */
function findComparisons(page: string, courses: CourseDrills): Comparison[] {
  const measured = parseRows(page).filter((row) => !hasPersistsNote(row));
  const drills = courses.flatMap(({ name: course, lessons }) =>
    lessons.flatMap(({ id, drills }) => drills.map((drill) => ({ course, lesson: id, drill }))),
  );
  const headings = new Set(drills.flatMap(({ drill }) => drill.compare ?? []));
  return [...headings].flatMap((heading) => {
    const outages = drills.flatMap(({ course, lesson, drill }) => {
      const row = measured.find(
        (candidate) => candidate[0] === lesson && candidate[1] === drill.id,
      );
      if (drill.compare !== heading || row === undefined) return [];
      const hasSibling = drills.some(
        (other) =>
          other.lesson === lesson && other.drill.id !== drill.id && other.drill.compare === heading,
      );
      return [{ ...toTimelineRow(hasSibling ? drill.id : lesson, row), course }];
    });
    return outages.length < 2 ? [] : [{ heading, outages }];
  });
}

/**
 * Draws an SVG bar chart that compares outage times, grouped by kind of failure. A drill (a failure
 * test) declares its kind of failure with the `compare` key in lesson.yaml. Returns null if every
 * group has fewer than two measurements.
 */
export function drawComparisonChart(page: string, courses: CourseDrills): string | null {
  const chartRows = findComparisons(page, courses).flatMap(({ heading, outages }) => [
    { heading },
    ...outages.map(({ course, ...outage }) => ({ ...outage, name: `${course}: ${outage.name}` })),
  ]);
  return chartRows.length === 0
    ? null
    : drawTimeline('Outage in seconds, for comparable drills', chartRows);
}

/**
 * Formats outage times as a Markdown table. The table has one row for each kind of failure and one
 * column for each course.
 */
function formatComparisonTable(comparisons: readonly Comparison[]): string {
  const courses = [...new Set(comparisons.flatMap(({ outages }) => outages.map((o) => o.course)))];
  const lines = comparisons.map(({ heading, outages }) => [
    heading,
    ...courses.map(
      (course) =>
        outages
          .filter((outage) => outage.course === course)
          .map(({ seconds, name }) => `${seconds.toFixed(1)} (${name})`)
          .join(', ') || '-',
    ),
  ]);
  const head = ['failure', ...courses];
  return formatMarkdownTable([head, head.map(() => '---'), ...lines]);
}

const parseSeconds = (cell: string): number | null => (cell === '-' ? null : Number(cell));

/** The host and software on which outages were measured. */
export interface MeasurementEnvironment {
  readonly at: Date;
  readonly halab: string;
  /** The tool whose solutions ran, or null if the course has only common solutions. */
  readonly flavour: Flavour | null;
  readonly processor: string;
  readonly cores: number;
  /** Either "software emulation" or "KVM". */
  readonly accelerator: string;
  /** The versions of the box's packages, each as "name: version". */
  readonly software: readonly string[];
}

/**
 * Builds the Markdown page that lists the failover time of each drill. If a drill is not in
 * `results`, its row is copied from `previousPage`. A course can therefore be measured in several
 * runs.
 *
 * The `name` option is the page's file name without the extension. The file names of the linked
 * charts are derived from that name.
 */
export function buildFailoverTimesPage(
  results: readonly SmokeResult[],
  environment: MeasurementEnvironment,
  {
    previousPage,
    courses,
    name,
  }: {
    readonly previousPage: string | null;
    readonly courses: CourseDrills;
    readonly name: string;
  },
): string {
  const day = environment.at.toISOString().slice(0, 10);
  const measured = [day, environment.flavour, `${environment.cores} cores`, environment.accelerator]
    .filter(Boolean)
    .join(', ');
  const lines = mergeRows(
    parseRows(previousPage ?? ''),
    buildOutageRows(results).map((row) => [...row, measured]),
    courses.flatMap(({ lessons }) => lessons.map(({ id }) => id)),
  ).map((row) => annotateRow(row, courses));
  const align = pageColumns.map((_, index) =>
    index < 2 || index >= outageColumns.length ? '---' : '---:',
  );
  const table = formatMarkdownTable([pageColumns, align, ...lines]);
  const comparisons = findComparisons(table, courses);
  return `# Failover times

This page shows how long a client could not reach the service during each drill. It is generated
from real runs, so do not edit it by hand. To measure on your own host, run these commands in a
clone of halab:

    npm run smoke -- --flavour pcs --reporter json:smoke.json
    node --import tsx scripts/record-failover-times.ts smoke.json pcs kvm

Replace kvm with the accelerator that ran the VMs: kvm, hvf or tcg.
A run of selected lessons updates only their rows.

## Test environment

Last updated on ${day} by halab ${environment.halab}: ${environment.cores} cores of ${environment.processor}.
Each row names its own date, configuration tool and host.

The box had these packages at the last update:

${environment.software.map((version) => `- ${version}\n`).join('')}
Under software emulation, starting, stopping and promoting a resource takes about ten times as long
as on real hardware. Timers are not affected: the token and consensus timeouts, and the intervals
and timeouts of operations.

## Results

All times are in seconds. Two kinds of result need care:

- A row with the note **${PERSISTS_NOTE}** is not a failover time. The service stays down until halab
  reverts the fault, so the number only shows how long halab watched the outage.
- In the drills named deaf, the client only reads a web page. A client that writes has to wait while
  DRBD cannot reach its peer, even if the reader sees no outage.

![Bar chart of the outages in the table below, split into phases](${name}.svg)

${table}
${comparisons.length === 0 ? '' : formatComparisonSection(comparisons, name)}
## Method

One VM acts as the client. It pings the service ten times a second, or runs the drill's command once
a second. A gap is the time between two replies with at least one lost or late sample between them,
measured on the client's clock. **outage** is the sum of the gaps, ignoring jitter.

The phases describe the longest gap, and come from the logs of the reachable nodes. "-" means that a
phase did not occur.

- **detection**: until the cluster noticed the failure and began to act.
- **fencing**: until the cluster knew that the node was fenced.
- **stop**, **promotion** and **start**: the resource operations of that kind.
- **client**: from the cluster's last action until the client got a response.

Rows dated before 2026-12-31 have no phases "stop" and "client". They count that time as promotion
or start. The clocks of two VMs can be compared to within about 0.3 s.
`;
}

const formatComparisonSection = (comparisons: readonly Comparison[], name: string): string => `
## Comparison

This table compares the same failure of the same service across the courses, with and without
fencing. The Pacemaker and Heartbeat courses use similar timeouts. Corosync declares a node lost after
about 10 seconds (the 5 s token timeout set in first-cluster, plus the consensus timeout), and so
does Heartbeat (deadtime). The rest depends on the speed and load of the host, and can take several
times as long when other labs are running.

Each column is a course, and each time names its lesson, or its drill if the lesson has several.
A drill that has not been measured is left out.
The lessons in one row differ in how they recover:

- After a power cut, web-server and resource-groups take over without fencing. The lessons fencing
  and drbd-fencing wait for the fence device, and quorum waits for the watchdog.
- When Apache crashes, Pacemaker restarts it in web-server and in migrate-to-pacemaker. In
  monitoring-and-stonith, monit makes Heartbeat move the resources to the other node.
- The static site compares three designs. In vrrp, keepalived moves the address. In haproxy, a back
  end fails and the balancer retries on another. In choosing-a-design, Pacemaker restarts Apache, or
  fences the node and takes over.

${formatComparisonTable(comparisons)}

![Bar chart of the comparable outages](${name}-compared.svg)
`;
