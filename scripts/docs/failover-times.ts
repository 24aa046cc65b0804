import type { Drill, OutageSpec } from '../../src/course/model/lesson.ts';
import { OUTAGE_PHASES } from '../../src/util/events.ts';
import type { DrillOutage, Speed } from '../verify/records.ts';
import { formatMarkdownTable } from './markdown-table.ts';
import { drawTimeline, type TimelineRow } from './outage-chart.ts';

/** A drill of a built-in course, with its outage at each speed at which it has run. */
export interface MeasuredDrill extends Pick<Drill, 'id' | 'compare'> {
  readonly course: string;
  readonly lesson: string;
  readonly outage?: Pick<OutageSpec, 'maxSeconds'> | undefined;
  readonly measured: Readonly<Record<Speed, DrillOutage | undefined>>;
}

/** The outages of the drills that share a `compare` label. */
interface Comparison {
  readonly heading: string;
  readonly outages: readonly (TimelineRow & { readonly course: string })[];
}

/** Returns true if the service stays down until halab reverts the fault. */
const isPersistent = ({ outage }: MeasuredDrill): boolean => outage?.maxSeconds === null;

const formatSeconds = (seconds: number | null | undefined): string => seconds?.toFixed(1) ?? '-';

/** Returns the bar of a drill at laptop speed, or no bar if it has not run at that speed. */
function listBars(name: string, drill: MeasuredDrill): TimelineRow[] {
  const { outageSeconds: seconds, breakdown } = drill.measured.laptop ?? {};
  if (seconds === undefined) return [];
  return [{ name, seconds, recovered: !isPersistent(drill), parts: breakdown ?? null }];
}

/** Omits persistent outages, which are no failover times, and groups with fewer than two. */
function listComparisons(drills: readonly MeasuredDrill[]): Comparison[] {
  return [...new Set(drills.flatMap(({ compare }) => compare ?? []))].flatMap((heading) => {
    const group = drills.filter((drill) => drill.compare === heading && !isPersistent(drill));
    const outages = group.flatMap((drill) => {
      const hasSibling = group.some((other) => other !== drill && other.lesson === drill.lesson);
      const bars = listBars(hasSibling ? drill.id : drill.lesson, drill);
      return bars.map((bar) => ({ ...bar, course: drill.course }));
    });
    return outages.length < 2 ? [] : [{ heading, outages }];
  });
}

const COLUMNS_NOTE = `\
The figures come from the [runs that verify a release](../tested.md#results). **emulated** is the
outage in software emulation, and **laptop** the outage at
[laptop speed](../contributors/testing.md#laptop-speed). That speed is simulated with a slowed clock.
It is not a run on KVM or HVF. The phases, the charts and the comparison show laptop speed.`;

/** Formats a Markdown table with the outage of each drill that has run, after a note on its source. */
export function formatOutages(drills: readonly MeasuredDrill[]): string {
  const numberColumns = ['emulated', 'laptop', ...OUTAGE_PHASES];
  const rows = drills
    .filter(({ measured }) => measured.laptop ?? measured.emulated)
    .map((drill) => {
      const { emulated, laptop } = drill.measured;
      const phases = OUTAGE_PHASES.map((phase) => laptop?.breakdown?.[phase]);
      const cells = [emulated?.outageSeconds, laptop?.outageSeconds, ...phases].map(formatSeconds);
      return [drill.lesson, drill.id, ...cells, isPersistent(drill) ? 'persists' : '-'];
    });
  const head = ['lesson', 'drill', ...numberColumns, 'note'];
  return `${COLUMNS_NOTE}\n\n${formatMarkdownTable(head, rows, numberColumns)}`;
}

/** Formats a Markdown table with a row for each kind of failure and a column for each course. */
export function formatComparisons(drills: readonly MeasuredDrill[]): string {
  const comparisons = listComparisons(drills);
  const outages = comparisons.flatMap((comparison) => comparison.outages);
  const courses = [...new Set(outages.map(({ course }) => course))];
  const formatCell = (comparison: Comparison, course: string): string =>
    comparison.outages
      .filter((outage) => outage.course === course)
      .map(({ seconds, name }) => `${formatSeconds(seconds)} (${name})`)
      .join(', ') || '-';
  return formatMarkdownTable(
    ['failure', ...courses],
    comparisons.map((each) => [each.heading, ...courses.map((name) => formatCell(each, name))]),
  );
}

/** Draws an SVG bar chart of all outages at laptop speed. */
export const drawOutageChart = (drills: readonly MeasuredDrill[]): string =>
  drawTimeline(
    'Outage in seconds at laptop speed, by drill',
    drills.flatMap((drill) => listBars(`${drill.lesson}: ${drill.id}`, drill)),
  );

/** Draws an SVG bar chart of the outages at laptop speed, grouped by kind of failure. */
export const drawComparisonChart = (drills: readonly MeasuredDrill[]): string =>
  drawTimeline(
    'Outage in seconds at laptop speed, for comparable drills',
    listComparisons(drills).flatMap(({ heading, outages }) => [
      { heading },
      ...outages.map(({ course, ...bar }) => ({ ...bar, name: `${course}: ${bar.name}` })),
    ]),
  );
