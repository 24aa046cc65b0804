// Copies the records of `npm run verify` into the pages that show results.
// Usage: node scripts/write-result-pages.ts
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { listBuiltInCourses } from '../src/course/model/courses.ts';
import { listBuiltInScenarios, loadScenario } from '../src/course/scenario/load.ts';
import { packageRoot } from '../src/util/paths.ts';
import {
  drawComparisonChart,
  drawOutageChart,
  formatComparisons,
  formatOutages,
  type MeasuredDrill,
} from './docs/failover-times.ts';
import { formatResults } from './docs/results.ts';
import { replaceSections } from './docs/sections.ts';
import { formatSurvival } from './docs/survival.ts';
import { listRuns, loadBuiltInCourse } from './verify/plan.ts';
import { findLatestAttempt, readAttempts, recordsFile, type Speed } from './verify/records.ts';

const jobs = listRuns().flatMap((run) => run.jobs);
const attempts = readAttempts(recordsFile);

function findAttempt(id: string) {
  const job = jobs.find((candidate) => candidate.id === id);
  return job && findLatestAttempt(job, attempts);
}

function updatePage(path: string, sections: Record<string, string>): void {
  const file = join(packageRoot, path);
  writeFileSync(file, replaceSections(readFileSync(file, 'utf8'), sections));
}

const listDrills = (course: string): MeasuredDrill[] =>
  loadBuiltInCourse(course).course.lessons.flatMap(({ id: lesson, drills }) =>
    drills.map((drill) => {
      const findOutage = (speed: Speed) =>
        findAttempt(`lesson:${course}/${lesson}@${speed}`)?.drills?.find(
          (outage) => outage.drill === drill.id,
        );
      const measured = { laptop: findOutage('laptop'), emulated: findOutage('emulated') };
      return { ...drill, course, lesson, measured };
    }),
  );

function writeSurvival(path: string): void {
  // "keepalived" is only the template of `halab scenario new`.
  const scenarios = listBuiltInScenarios()
    .filter((name) => name !== 'keepalived')
    .map(loadScenario);
  const findSummary = (scenario: string, trial: string) =>
    findAttempt(`scenario:${scenario}/${trial}@emulated`)?.summary;
  updatePage(path, { survival: formatSurvival(scenarios, findSummary) });
}

function writeFailoverTimes(path: string): void {
  const drills = listBuiltInCourses().flatMap(listDrills);
  const stem = join(packageRoot, path.replace(/\.md$/, ''));
  updatePage(path, { outages: formatOutages(drills), compared: formatComparisons(drills) });
  writeFileSync(`${stem}.svg`, drawOutageChart(drills));
  writeFileSync(`${stem}-compared.svg`, drawComparisonChart(drills));
}

updatePage('docs/tested.md', { results: formatResults(jobs, attempts) });

// The jobs take days, so a page of measurements keeps its figures until it can replace them all.
for (const [path, kind, write] of [
  ['docs/ci/survival.md', 'scenario', writeSurvival],
  ['docs/learners/failover-times.md', 'lesson', writeFailoverTimes],
] as const) {
  const missing = jobs.filter(({ id }) => id.startsWith(`${kind}:`) && !findAttempt(id));
  if (missing.length === 0) write(path);
  else console.log(`Kept ${path}, because ${missing.length} ${kind} jobs have no current result.`);
}
