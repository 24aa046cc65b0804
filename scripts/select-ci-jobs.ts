// Prints the tool and the jobs that .ci/run tests for this commit, as "FLAVOUR JOB...".
import { packageRoot } from '../src/util/paths.ts';
import { listCourseJobs, readRecentChanges, readSeed, selectJobs } from './ci/jobs.ts';

const seed = readSeed(packageRoot);
const changes = readRecentChanges(packageRoot);
const { selected, omitted } = selectJobs(listCourseJobs(), changes, Math.floor(seed / 2));
if (changes.flat().length === 0)
  console.error('The history shows no change. In a shallow clone, run: git fetch --unshallow');
if (omitted.length > 0)
  console.error(
    `Recent changes also concern these jobs, which do not fit into CI: ${omitted.join(' ')}\n` +
      "To run some of them: HALAB_CI_JOBS='JOB...' .ci/run",
  );
console.log(seed % 2 === 0 ? 'pcs' : 'crmsh', ...selected);
