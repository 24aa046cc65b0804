// Tests `halab scenario run` on VMs, with the variants in scenarios/variants.yaml.
//
// Usage: node --import tsx test/e2e/scenarios.ts DIRECTORY [VARIANT...]
//
// DIRECTORY receives the reports, and its name becomes the name of the lab. A mistake runs only the
// trial of the default plan that should reveal it. To look for false alarms, run the correct
// scenarios with `halab scenario run`.
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parse } from 'yaml';
import { $ } from 'zx';
import { readReport } from '../../src/app/scenarios/reports/files.ts';
import { formatBreakdown } from '../../src/cluster/outage/phases.ts';
import { OUTAGE_PHASES, type OutagePhase } from '../../src/util/events.ts';
import { mainScript, packageRoot, scenariosDir } from '../../src/util/paths.ts';
import { findLongest } from '../../src/util/period.ts';

interface Variant {
  readonly scenario: string;
  readonly replace: readonly [string, string];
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
const [dirArgument, ...names] = process.argv.slice(2);
assert(dirArgument !== undefined, 'Usage: scenarios.ts DIRECTORY [VARIANT...]');
const dir = resolve(dirArgument);
mkdirSync(dir, { recursive: true });

const findResult = (name: string, id: string) =>
  readReport(join(dir, name))?.results.find(({ trial }) => trial.id === id);

async function runVariant(name: string, { scenario, replace: [before, after], trial }: Variant) {
  const source = [fixturesDir, scenariosDir]
    .map((parent) => join(parent, `${scenario}.yaml`))
    .find(existsSync);
  const text = readFileSync(source ?? scenario, 'utf8');
  assert(text.includes(before), `${scenario}.yaml does not contain "${before}".`);
  const file = join(dir, `${name}.yaml`);
  writeFileSync(
    file,
    text.replace(before, () => after),
  );
  const options = [
    '--lab',
    basename(dir),
    '--trial',
    trial,
    '--no-keep',
    '--output',
    join(dir, name),
  ];
  const { exitCode } = await $({
    stdio: 'inherit',
    nothrow: true,
  })`${process.execPath} ${mainScript} scenario run ${file} ${options}`;
  assert(exitCode === 0 || exitCode === 1, `The trial has no verdict (exit code ${exitCode}).`);
  return findResult(name, trial);
}

async function testMistake(name: string, mistake: Mistake): Promise<string> {
  const result = await runVariant(name, mistake);
  const finding = result?.findings.find(
    ({ kind, limit }) => kind === mistake.finding && limit === null,
  );
  assert(finding !== undefined, `The trial has no finding "${mistake.finding}".`);
  return finding.message;
}

async function testDelay(name: string, delay: Delay): Promise<string> {
  const { scenario, trial } = delay;
  const results = [
    findResult(scenario, trial) ?? (await runVariant(scenario, { ...delay, replace: ['', ''] })),
    await runVariant(name, delay),
  ];
  const [before, after] = results.map(
    (result) => findLongest(result?.measurements?.outages ?? [])?.explanation,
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

const totals = { passed: 0, failed: 0 };
for (const name of names.length > 0 ? names : Object.keys({ ...mistakes, ...delays })) {
  const [mistake, delay] = [mistakes[name], delays[name]];
  const test = (mistake && testMistake(name, mistake)) ?? (delay && testDelay(name, delay));
  assert(test !== undefined, `variants.yaml has no variant "${name}".`);
  try {
    console.log(`ok ${name}: ${await test}`);
    totals.passed += 1;
  } catch (error) {
    console.log(`not ok ${name}: ${(error as Error).message}`);
    totals.failed += 1;
  }
}
console.log(`${totals.passed} passed, ${totals.failed} failed`);
process.exitCode = totals.failed === 0 ? 0 : 1;
