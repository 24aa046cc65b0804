import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { createImageContext } from '../../app/images/context.ts';
import { assertCanReplaceLab } from '../../app/lifecycle/temporary-lab.ts';
import { START_CHECKPOINT, startPlayground } from '../../app/scenarios/lab.ts';
import { assertNoLinks } from '../../app/scenarios/reports/files.ts';
import { formatMarkdown } from '../../app/scenarios/reports/markdown.ts';
import { getExitCode, selectRequested } from '../../app/scenarios/reports/report.ts';
import { runScenario } from '../../app/scenarios/run.ts';
import { RESULTS_DIR } from '../../course/scenario/files.ts';
import { loadScenario, type Scenario } from '../../course/scenario/load.ts';
import { selectTrials, type TrialSelection } from '../../course/scenario/plan.ts';
import { createScenario } from '../../course/scenario/scaffold.ts';
import { scenarioFileSchema } from '../../course/scenario/schema.ts';
import { formatLoginCommand, labExists, readLab } from '../../lab/state/lab.ts';
import { type ExitCode, usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { formatList } from '../../util/format-list.ts';
import { DEFAULT_LAB_NAME, halabCommand } from '../../util/halab-command.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { type GlobalOptions, getLabName, print, printJson, printNotice } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { requireConsent } from '../require-consent.ts';
import { listHostAccess, renderPlan, renderReport } from '../terminal/render/scenario.ts';
import { withProgress } from '../with-progress.ts';

interface RunCommandOptions extends TrialSelection {
  readonly repeat: number;
  readonly output?: string;
  readonly keep: boolean;
  readonly rebuild: boolean;
  readonly json: boolean;
}

/** Returns the name from `--lab`, or `defaultName`. Throws (exit 2) for the course's lab. */
export function chooseLabName(global: GlobalOptions, defaultName: string): string {
  if (!global.isLabExplicit) return defaultName;
  if (global.lab !== DEFAULT_LAB_NAME) return getLabName(global);
  throw usageError(
    `The lab "${DEFAULT_LAB_NAME}" is reserved for your course.`,
    'Omit --lab, or choose another name.',
  );
}

function createLabOptions({ yes }: GlobalOptions, labName: string, emit: Emit) {
  const signal = createInterruptSignal();
  return { ...createImageContext({ emit, signal }), signal, labName, installMissing: yes };
}

/**
 * Shows what a scenario does outside the VMs, and asks if it runs a host command or could send
 * files out. The loader allows neither in a built-in scenario.
 */
async function confirmHostAccess(global: GlobalOptions, scenario: Scenario): Promise<void> {
  const { setup, outsideAccess, source } = scenario;
  if (outsideAccess.length === 0 && setup.every(({ host }) => host === undefined)) return;
  for (const text of listHostAccess(scenario)) printNotice(text);
  await requireConsent(
    global,
    `Do you trust ${source} to do this?`,
    'If you trust the file, run the same command with --yes.',
  );
}

export async function runScenarioNewCommand({ lab }: GlobalOptions, file: string): Promise<void> {
  print(`Created ${formatList(createScenario(file))}.`);
  print(`List the trials: ${halabCommand(null, formatShellCommand(['scenario', 'lint', file]))}`);
  print(`Run them:        ${halabCommand(lab, formatShellCommand(['scenario', 'run', file]))}`);
}

/** Validates a scenario and prints its trials. It starts no VM and runs no host command. */
export async function runScenarioLintCommand(_: GlobalOptions, file: string): Promise<void> {
  print(renderPlan(loadScenario(file)));
}

export async function runScenarioSchemaCommand(): Promise<void> {
  printJson(z.toJSONSchema(scenarioFileSchema, { io: 'input' }));
}

/** Starts a scenario's cluster. Asks before it replaces an existing playground. */
export async function runScenarioUpCommand(
  global: GlobalOptions,
  file: string,
  { rebuild }: { rebuild: boolean },
): Promise<void> {
  const scenario = loadScenario(file);
  const labName = chooseLabName(global, 'playground');
  assertCanReplaceLab({ labName, purpose: 'playground' });
  await confirmHostAccess(global, scenario);
  if (labExists(labName) && readLab(labName).state.complete)
    await requireConsent(
      global,
      `Replace the lab "${labName}"? Your changes on its VMs will be lost.`,
      halabCommand(
        labName,
        formatShellCommand(['--yes', 'scenario', 'up', file, ...(rebuild ? ['--rebuild'] : [])]),
      ),
    );
  const { lab } = await withProgress({ labName: null }, (emit) =>
    startPlayground(scenario, { ...createLabOptions(global, labName, emit), rebuild }),
  );
  print(`The cluster runs in the lab "${labName}".
  Log in:      ${formatLoginCommand(lab)}
  Break it:    ${halabCommand(labName, 'fault')}
  Start over:  ${halabCommand(labName, `checkpoint restore ${START_CHECKPOINT}`)}
  Delete it:   ${halabCommand(labName, 'destroy')}`);
}

/** Runs a scenario's trials. Returns 1 if a trial failed, and 3 if a trial has no verdict. */
export async function runScenarioRunCommand(
  global: GlobalOptions,
  file: string,
  options: RunCommandOptions,
): Promise<ExitCode> {
  const { json, shard } = options;
  const scenario = loadScenario(file);
  const trials = selectTrials(scenario.trials, options);
  // Shards can run side by side on one host.
  const suffix = shard === undefined ? '' : `-${shard.index}`;
  const labName = chooseLabName(global, `scenario${suffix}`);
  const outputDir = options.output || join(RESULTS_DIR, scenario.name + suffix);
  assertNoLinks(outputDir);
  await confirmHostAccess(global, scenario);
  const outputArgs = options.output || shard ? ['--output', outputDir] : [];
  // A repeat in the same lab would delete the VMs of the failure.
  const command = halabCommand(
    'repeat',
    formatShellCommand(['scenario', 'run', file, ...outputArgs, '--no-keep']),
  );
  const report = selectRequested(
    await withProgress({ labName: null, json }, (emit) =>
      runScenario(scenario, {
        ...options,
        ...createLabOptions(global, labName, emit),
        trials,
        outputDir,
        command,
      }),
    ),
  );
  if (json) printJson(report);
  else print(renderReport(report, { page: join(outputDir, 'report.html'), labName }));
  const summaryFile = process.env.GITHUB_STEP_SUMMARY;
  if (summaryFile) appendFileSync(summaryFile, formatMarkdown(report));
  return getExitCode(report);
}
