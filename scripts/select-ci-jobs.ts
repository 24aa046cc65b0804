// Prints the tool and the jobs that .ci/run tests for this commit, as "FLAVOUR JOB [JOB]".
import { packageRoot } from '../src/util/paths.ts';
import { readSeed, selectJobs } from './ci/jobs.ts';

const { flavour, changed, sampled } = selectJobs(packageRoot, readSeed(packageRoot));
if (changed === undefined)
  console.error(
    'The history shows no changed lesson or incident. In a shallow clone, run: git fetch --unshallow',
  );
console.log([flavour, changed, sampled].filter(Boolean).join(' '));
