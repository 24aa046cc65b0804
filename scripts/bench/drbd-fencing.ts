import assert from 'node:assert/strict';
import { runDrill } from '../../src/app/drills/run.ts';
import { openSession } from '../../src/app/saved-work/open.ts';
import { runSteps } from '../../src/app/tasks/solve.ts';
import { getLesson } from '../../src/course/progress/pick.ts';
import { assertLabNamed } from '../protect-labs.ts';
import { type BenchOptions, measureAlternately, median } from './measure.ts';

/**
 * Returns the outage after a power cut with DRBD's resource-level fencing, divided by the outage
 * without it. The lab must have the cluster that the lesson drbd-fencing builds.
 */
export async function benchDrbdFencing({ lab, print }: BenchOptions): Promise<number> {
  assertLabNamed();
  const session = await openSession(lab, () => {});
  const drill = getLesson(session.course, 'drbd-fencing').drills.find(
    ({ id }) => id === 'power-cut',
  );
  assert(drill !== undefined, 'The lesson drbd-fencing has no drill "power-cut".');
  const setPolicy = (policy: string) => {
    const run = `sed -i -E 's/fencing [a-z-]+;/fencing ${policy};/' /etc/drbd.d/r0.res && drbdadm adjust r0`;
    return runSteps(session, [{ on: ['node1', 'node2'], run }], 'Setting the fencing policy');
  };
  const measureOutageSeconds = async (policy: string): Promise<number> => {
    await setPolicy(policy);
    const { passed, outage } = await runDrill(session, drill, { emit: () => {} });
    assert(passed && outage !== null, `The drill failed with the policy ${policy}.`);
    print(`fencing ${policy}: ${outage.seconds.toFixed(1)} s`);
    return outage.seconds;
  };
  try {
    const [withFencing, without] = await measureAlternately(
      3,
      ['resource-and-stonith', 'dont-care'],
      measureOutageSeconds,
    );
    return median(withFencing) / median(without);
  } finally {
    await setPolicy('resource-and-stonith');
  }
}
