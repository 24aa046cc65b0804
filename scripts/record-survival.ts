// Copies the results of built-in scenarios into the table of docs/ci/survival.md.
// After a change to a design, run its whole plan again, or the table keeps the old results.
// Usage: node --import tsx scripts/record-survival.ts REPORT_DIRECTORY...
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readReport } from '../src/app/scenarios/reports/files.ts';
import { formatOutage } from '../src/app/scenarios/reports/text.ts';
import { evaluateTrial, type TrialResult } from '../src/app/scenarios/results.ts';
import { listBuiltInScenarios, loadScenario, type Scenario } from '../src/course/scenario/load.ts';
import { packageRoot } from '../src/util/paths.ts';

const MARKER = '<!-- scripts/record-survival.ts generates the rest of this page. -->';

const file = join(packageRoot, 'docs/ci/survival.md');
const [introduction, generated = ''] = readFileSync(file, 'utf8').split(MARKER);
const oldRows = (generated.match(/^\| .* \|$/gm) ?? []).map((line) =>
  line.slice(2, -2).split(' | '),
);
const reports = process.argv
  .slice(2)
  .map((dir) => readReport(dir) ?? assert.fail(`${dir} has no report.`));
// "keepalived" is only the template of `halab scenario new`.
const scenarios = listBuiltInScenarios()
  .filter((name) => name !== 'keepalived')
  .map(loadScenario);

function formatResult({ status, findings, measurements }: TrialResult): string {
  if (status === 'passed') return formatOutage(measurements);
  if (status === 'error' || status === 'inconclusive') return status;
  return `**${status}:** ${findings.map(({ kind }) => kind).join(', ')}`;
}

/** A trial without a new result keeps its cell, so that a long plan can run in parts. */
function formatCell(scenario: Scenario, id: string): string {
  if (!scenario.trials.some((trial) => trial.id === id)) return '-';
  const cells = reports
    .filter(({ name }) => name === scenario.name)
    .flatMap(({ results }) => results)
    .filter(({ trial }) => trial.id === id)
    .map((run) => formatResult(evaluateTrial(run, scenario)));
  if (cells.length > 0) return cells.join('; ');
  const oldCell = oldRows.find((row) => row[0] === id)?.[oldRows[0]?.indexOf(scenario.name) ?? -1];
  return oldCell === undefined || oldCell === '-' ? 'not run' : oldCell;
}

// The longest plan sets the order, so that similar trials stay together.
const plans = scenarios.map(({ trials }) => trials).toSorted((a, b) => b.length - a.length);
const ids = new Set(plans.flat().map(({ id }) => id));
const head = ['Trial', ...scenarios.map(({ name }) => name)];
const rows = [
  head,
  head.map(() => '---'),
  ...[...ids].map((id) => [id, ...scenarios.map((scenario) => formatCell(scenario, id))]),
];
const legend = scenarios.flatMap(({ name, title, limits }) => [
  `- **${name}:** ${title}.`,
  ...limits.map(({ trials, reason }) => `  - Known limit in ${trials.join(', ')}: ${reason}`),
]);
const table = rows.map((cells) => `| ${cells.join(' | ')} |`);
writeFileSync(file, `${introduction}${MARKER}\n\n${table.join('\n')}\n\n${legend.join('\n')}\n`);
