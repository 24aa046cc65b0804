// Runs everything that a release must have passed on VMs, and records each attempt.
// See "Verifying a release" in docs/contributors/testing.md.

import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { Command, InvalidArgumentError } from '@commander-js/extra-typings';
import { findAccelerator } from '../src/app/lab/preflight.ts';
import { shardOption } from '../src/cli/commands/define/options.ts';
import { createInterruptSignal } from '../src/cli/interrupt.ts';
import { createStubLab } from '../src/lab/state/lab.ts';
import { LabBusyError, withLock } from '../src/util/lock.ts';
import { packageRoot } from '../src/util/paths.ts';
import { executeRun, getLabName, OUTPUT_FILE } from './verify/execute.ts';
import { readOutcome } from './verify/outcomes.ts';
import { listRuns, type Run } from './verify/plan.ts';
import {
  appendAttempts,
  getStatus,
  type Job,
  readAttempts,
  recordsFile,
} from './verify/records.ts';

function parseMinutes(text: string): number {
  if (Number(text) > 0) return Number(text);
  throw new InvalidArgumentError('Expected a positive number.');
}

const program = new Command('npm run verify --')
  .description('run the jobs that are missing, have failed or have changed')
  .argument('[jobs...]', 'the ids of the jobs; * stands for any text (default: all)')
  .option('--status', 'list the outstanding jobs without running any')
  .option('--again', 'also run the selected jobs that have passed')
  .option('--minutes <count>', 'stop after this time', parseMinutes)
  .addOption(shardOption('jobs'))
  .option('--records <file>', 'the file of the attempts', relative('.', recordsFile))
  .exitOverride(({ exitCode }) => process.exit(exitCode && 2))
  .parse();
const { status, again, minutes, shard, records } = program.opts();
const startedAt = new Date().toISOString();

function exitWithUsage(message: string): never {
  console.error(message);
  process.exit(2);
}

const matchesJob = ({ id }: Job, pattern: string): boolean =>
  new RegExp(`^${pattern.replaceAll(/[^\w*]/g, '\\$&').replaceAll('*', '.*')}$`).test(id);

function selectRuns(patterns: readonly string[]): Run[] {
  const all = listRuns();
  for (const pattern of patterns)
    if (!all.some(({ jobs }) => jobs.some((job) => matchesJob(job, pattern))))
      exitWithUsage(`No job matches "${pattern}". An id looks like ${all[0]?.name}.`);
  const isWanted = (job: Job) =>
    patterns.length === 0 || patterns.some((pattern) => matchesJob(job, pattern));
  const runs = all
    .map((run) => ({ ...run, jobs: run.jobs.filter(isWanted) }))
    .filter(({ jobs }) => jobs.length > 0);
  const { index, count } = shard ?? { index: 1, count: 1 };
  // Consecutive runs share their lab images.
  return runs.filter((_, position) => Math.floor((position * count) / runs.length) === index - 1);
}

/** Another process may have attempted a job since this one began, and so may have failed it. */
function listDueJobs({ jobs }: Run): Job[] {
  const attempts = readAttempts(records);
  const isAttempted = ({ id }: Job) =>
    attempts.some((attempt) => attempt.id === id && attempt.endedAt >= startedAt);
  return jobs.filter(
    (job) => !isAttempted(job) && (again || getStatus(job, attempts) !== 'passed'),
  );
}

/** Returns the current commit. Exits if the files differ from it, because a record names it. */
function readCommit(): string {
  const git = (...args: string[]) =>
    execFileSync('git', args, { cwd: packageRoot, encoding: 'utf8' }).trim();
  const changes = git('status', '--short', '--', '.', `:!${relative(packageRoot, recordsFile)}`);
  if (changes) exitWithUsage(`A record names its commit, so commit these first:\n${changes}`);
  return git('rev-parse', '--short=12', 'HEAD');
}

async function attemptRun(run: Run, signal: AbortSignal): Promise<void> {
  const jobs = listDueJobs(run);
  if (jobs.length === 0) return;
  const { name, speed, tool } = run;
  const [commit, start] = [readCommit(), new Date()];
  const dirName = `${start.toISOString().slice(0, 19)}-${name}`.replaceAll(/[^\w-]/g, '-');
  const dir = join(packageRoot, 'halab-results/verify', dirName);
  console.log(`Running ${name}. Its output goes to ${relative('.', join(dir, OUTPUT_FILE))}`);
  const ending = await executeRun(run, jobs, { dir, signal });
  const seconds = Math.round((Date.now() - start.getTime()) / 1000);
  const common = { commit, speed, tool, endedAt: new Date().toISOString(), seconds };
  const attempts = jobs.flatMap((job) => {
    const outcome = readOutcome(run, job, ending);
    return outcome === null ? [] : { ...job, ...common, ...outcome };
  });
  appendAttempts(records, attempts);
  for (const { id, failure } of attempts)
    console.log(failure === null ? `ok ${id}` : `not ok ${id}: ${failure}`);
  if (ending.failure === null) rmSync(dir, { recursive: true });
}

async function attemptRuns(runs: readonly Run[]): Promise<void> {
  const deadline = minutes === undefined ? [] : [AbortSignal.timeout(Math.ceil(minutes * 60_000))];
  const signal = AbortSignal.any([createInterruptSignal(), ...deadline]);
  if ((await findAccelerator(createStubLab('verify'), { emit: () => {}, signal })) !== 'tcg')
    exitWithUsage('The records describe emulated VMs. Run this as a user who cannot use KVM.');
  for (const run of runs) {
    if (signal.aborted) return;
    // Several processes can work through the same jobs, because each skips a run that is locked.
    await withLock(`verify.${getLabName(run)}`, `verifying ${run.name}`, () =>
      attemptRun(run, signal),
    ).catch((error: unknown) => {
      if (!(error instanceof LabBusyError)) throw error;
    });
  }
}

const runs = selectRuns(program.args);
if (!status) await attemptRuns(runs);
const attempts = readAttempts(records);
const states = runs.flatMap(({ jobs }) => jobs.map((job) => [getStatus(job, attempts), job.id]));
const outstanding = states.filter(([state]) => state !== 'passed');
if (status) for (const [state = '', id] of outstanding) console.log(`${state.padEnd(8)}${id}`);
console.log(`${states.length - outstanding.length} passed, ${outstanding.length} outstanding`);
process.exitCode = outstanding.length === 0 ? 0 : 1;
