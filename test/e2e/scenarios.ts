// Tests `halab scenario run` on VMs, with the variants in scenarios/variants.yaml.
//
// Usage: node test/e2e/scenarios.ts DIRECTORY [VARIANT...]
//
// DIRECTORY receives the reports. A trial does not run again while it has a valid verdict there.
// Each variant runs one trial of the default plan, with and without its change. To look for false
// alarms in the other trials, run the correct scenarios with `halab scenario run`.
import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { parse, stringify } from 'yaml';
import { $ } from 'zx';
import { readReport } from '../../src/app/scenarios/reports/files.ts';
import { hideCommands } from '../../src/app/scenarios/reports/report.ts';
import type { TrialResult } from '../../src/app/scenarios/results.ts';
import { hashConditions } from '../../src/app/scenarios/run.ts';
import { formatBreakdown } from '../../src/cluster/outage/phases.ts';
import { loadScenario } from '../../src/course/scenario/load.ts';
import type { ScenarioTrial } from '../../src/course/scenario/schema.ts';
import { OUTAGE_PHASES, type OutagePhase } from '../../src/util/events.ts';
import { mainScript, packageRoot, scenariosDir } from '../../src/util/paths.ts';
import { findLongest } from '../../src/util/period.ts';

interface Variant {
  readonly scenario: string;
  readonly change: { readonly on: string; readonly run: string };
  readonly trial: string;
}
type Mistake = Variant & { readonly finding: string };
type Delay = Variant & {
  readonly phase: OutagePhase;
  readonly seconds: number;
  readonly cause: string;
};

/** How much a phase varies between two runs under emulation. */
const NOISE_SECONDS = 10;

const fixturesDir = join(packageRoot, 'test/e2e/scenarios');
const { mistakes, delays } = parse(readFileSync(join(fixturesDir, 'variants.yaml'), 'utf8')) as {
  mistakes: Record<string, Mistake>;
  delays: Record<string, Delay>;
};
const variants = Object.entries({ ...mistakes, ...delays }).map(([id, rest]) => ({ id, ...rest }));
const [dirArgument, ...names] = process.argv.slice(2);
assert(dirArgument !== undefined, 'Usage: scenarios.ts DIRECTORY [VARIANT...]');
for (const name of names)
  assert(name in mistakes || name in delays, `variants.yaml has no variant "${name}".`);
const selected = variants.filter(({ id }) => names.length === 0 || names.includes(id));
const dir = resolve(dirArgument);

const findResult = (scenario: string, id: string) =>
  readReport(join(dir, scenario))?.results.findLast(({ trial }) => trial.id === id);

/** Copies a scenario, and adds a trial for each variant. All variants thus share one image. */
function writeScenario(name: string): string {
  const fixture = join(fixturesDir, `${name}.yaml`);
  const source = existsSync(fixture) ? fixture : join(scenariosDir, `${name}.yaml`);
  const plan = loadScenario(source).trials;
  const trials = variants
    .filter(({ scenario }) => scenario === name)
    .map(({ id, change, trial }) => {
      const original = plan.find((candidate) => candidate.id === trial) ?? assert.fail(trial);
      const steps = [{ ...change, seconds: 0 }, { revert: 'all' }, ...original.steps];
      return { ...original, id, steps };
    });
  const content = parse(readFileSync(source, 'utf8'));
  const file = join(dir, 'sources', name, `${name}.yaml`);
  // A scenario can use the files next to it.
  cpSync(dirname(source), dirname(file), { recursive: true });
  writeFileSync(file, stringify({ ...content, trials: [...(content.trials ?? []), ...trials] }));
  return file;
}

async function runMissingTrials(name: string): Promise<void> {
  const file = writeScenario(name);
  const needed = selected.flatMap(({ scenario, id, trial }) =>
    scenario === name ? [id, trial] : [],
  );
  const scenario = loadScenario(file);
  const lab = `variants-${name}`;
  const isStale = readReport(join(dir, name))?.conditions !== hashConditions(scenario, lab);
  const hasVerdict = (trial: ScenarioTrial): boolean => {
    const result = findResult(name, trial.id);
    return (
      isDeepStrictEqual(result?.trial, hideCommands(trial)) &&
      !['error', 'inconclusive'].includes(result?.status ?? '')
    );
  };
  const ids = scenario.trials
    .filter((trial) => isStale || !hasVerdict(trial))
    .map(({ id }) => id)
    .filter((id) => needed.includes(id));
  if (ids.length === 0) return;
  const options = ['--trial', ids.join(','), '--no-keep', '--output', join(dir, name)];
  // The trials of the mistakes fail, so the reports decide instead of the exit code.
  const run = $({ stdio: 'inherit', nothrow: true });
  await run`${process.execPath} ${mainScript} --lab ${lab} scenario run ${file} ${options}`;
}

function verifyMistake(
  { finding: expected }: Mistake,
  original: TrialResult,
  changed: TrialResult,
) {
  assert(
    original.findings.every(({ kind }) => kind !== expected),
    `The correct scenario has the finding "${expected}" too.`,
  );
  const finding = changed.findings.find(({ kind }) => kind === expected);
  assert(finding !== undefined, `The trial has no finding "${expected}".`);
  assert.equal(changed.status, 'failed');
  return finding.message;
}

function verifyDelay(delay: Delay, ...results: TrialResult[]): string {
  const [before, after] = results.map(
    ({ measurements }) => findLongest(measurements?.outages ?? [])?.explanation,
  );
  assert(before && after, 'An outage has no phases.');
  const summary = `${formatBreakdown(before.parts)} became ${formatBreakdown(after.parts)}`;
  for (const phase of OUTAGE_PHASES) {
    const change: number = (after.parts[phase] ?? 0) - (before.parts[phase] ?? 0);
    assert(Math.abs(change - (phase === delay.phase ? delay.seconds : 0)) < NOISE_SECONDS, summary);
  }
  assert(
    after.causes[delay.phase]?.includes(delay.cause),
    `The report does not name "${delay.cause}".`,
  );
  return summary;
}

function verifyVariant(variant: (typeof variants)[number]): string {
  const [original, changed] = [variant.trial, variant.id].map((id) =>
    findResult(variant.scenario, id),
  );
  assert(original && changed, 'A trial has no result.');
  assert.match(original.status, /passed|known limit/);
  const faults = changed.measurements?.events.filter(({ type }) => type === 'fault') ?? [];
  assert(faults.length > 1, 'The change itself has broken the cluster.');
  return 'finding' in variant
    ? verifyMistake(variant, original, changed)
    : verifyDelay(variant, original, changed);
}

for (const name of new Set(selected.map(({ scenario }) => scenario))) await runMissingTrials(name);
const totals = { passed: 0, failed: 0 };
for (const variant of selected) {
  try {
    console.log(`ok ${variant.id}: ${verifyVariant(variant)}`);
    totals.passed += 1;
  } catch (error) {
    console.log(`not ok ${variant.id}: ${(error as Error).message}`);
    totals.failed += 1;
  }
}
console.log(`${totals.passed} passed, ${totals.failed} failed`);
process.exitCode = totals.failed === 0 ? 0 : 1;
