// Prints the tool and the jobs that .ci/run tests for this commit, as "FLAVOUR JOB [JOB]".
import { packageRoot } from '../src/util/paths.ts';
import { readSeed, selectJobs } from './ci/jobs.ts';

const { flavour, changed, skipped, sampled } = selectJobs(packageRoot, readSeed(packageRoot));
for (const job of skipped)
  console.error(`${job} has changed, but is too slow for CI. Run: HALAB_CI_JOB=${job} .ci/run`);
if (changed === undefined && skipped.length === 0)
  console.error(
    'The history shows no changed lesson or incident. In a shallow clone, run: git fetch --unshallow',
  );
console.log([flavour, changed, sampled].filter(Boolean).join(' '));
