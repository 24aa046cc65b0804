// Copies the outages from a JSON report of `halab smoke` into docs/learners/failover-times.md, and
// redraws that page's charts. Run this on the host that ran the smoke test.
// Usage: node --import tsx scripts/record-failover-times.ts REPORT pcs|crmsh kvm|hvf|tcg
import assert from 'node:assert/strict';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { availableParallelism, cpus } from 'node:os';
import { join } from 'node:path';
import type { SmokeResult } from '../src/app/smoke/results.ts';
import { createCourseStubLab } from '../src/course/load/course-topology.ts';
import { loadCourse } from '../src/course/load/load.ts';
import { getCourseDir, listBuiltInCourses } from '../src/course/model/courses.ts';
import { flavours, hasCommonSolution } from '../src/course/model/flavours.ts';
import { acceleratorNames, accelerators } from '../src/lab/state/accelerator.ts';
import { getPackageVersion, packageRoot } from '../src/util/paths.ts';
import {
  buildFailoverTimesPage,
  drawComparisonChart,
  drawOutageChart,
} from './docs/failover-times.ts';

/** Matches the lines of packages.lock whose packages affect a failover. */
const LISTED_PACKAGES =
  /^(corosync|drbd-utils|haproxy|heartbeat|keepalived|linux-image-amd64|pacemaker|resource-agents)=.*/gm;

const [report, flavourName, acceleratorName] = process.argv.slice(2);
const flavour = flavours.find((name) => name === flavourName);
const accelerator = acceleratorNames.find((name) => name === acceleratorName);
assert(report && flavour && accelerator, 'Expected the arguments: REPORT pcs|crmsh kvm|hvf|tcg');

const { results }: { results: SmokeResult[] } = JSON.parse(readFileSync(report, 'utf8'));
const courses = listBuiltInCourses().map((name) =>
  loadCourse(getCourseDir(name), createCourseStubLab('docs', name)),
);
const course = courses.find(({ lessons }) =>
  lessons.some(({ id }) => results.some(({ lesson, drill }) => lesson === id && drill)),
);
assert(course, `${report} has no drill of a built-in course.`);

const lock = readFileSync(join(packageRoot, 'vagrant/box/packages.lock'), 'utf8');
const environment = {
  at: statSync(report).mtime,
  halab: getPackageVersion(),
  flavour: course.lessons.every(({ tasks }) => tasks.every(hasCommonSolution)) ? null : flavour,
  processor: cpus()[0]?.model ?? 'an unknown processor',
  cores: availableParallelism(),
  accelerator: accelerators[accelerator].title,
  software: (lock.match(LISTED_PACKAGES) ?? []).map((line) => line.replace('=', ': ')),
};

const name = 'failover-times';
const stem = join(packageRoot, 'docs/learners', name);
const previousPage = readFileSync(`${stem}.md`, 'utf8');
const page = buildFailoverTimesPage(results, environment, { previousPage, courses, name });
const comparisonChart = drawComparisonChart(page, courses);
writeFileSync(`${stem}.md`, page);
writeFileSync(`${stem}.svg`, drawOutageChart(page));
if (comparisonChart !== null) writeFileSync(`${stem}-compared.svg`, comparisonChart);
