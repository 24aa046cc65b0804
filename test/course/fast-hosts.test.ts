import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { getCourseDir } from '../../src/course/model/courses.ts';
import { loadCourseScripts } from '../fixtures/course-scripts.ts';

// The production course builds every cluster on its first lesson, which has a task for the delay.
it.each(['pacemaker', 'load-balancing'])(
  'delays the start of Corosync wherever the course %s creates a fence device',
  (course) => {
    const scripts = loadCourseScripts(course);
    const listFiles = (pattern: RegExp) =>
      scripts.filter(({ run }) => pattern.test(run)).map(({ file }) => file);
    const fencing = listFiles(/(create fence |primitive fence stonith:)fence_virt/);
    const delaying = listFiles(/ExecStartPre=.*\/proc\/uptime/);
    expect(fencing).not.toEqual([]);
    expect(fencing.filter((file) => !delaying.includes(file))).toEqual([]);
  },
  120_000,
);

const PEER_LOST =
  '1000.400000 node1 kernel: block drbd0: peer( Secondary -> Unknown ) conn( Connected -> NetworkFailure ) pdsk( UpToDate -> DUnknown )';

it.each([
  { state: 'WFConnection', log: PEER_LOST, acknowledged: '1004 1', status: 0 },
  { state: 'WFConnection', log: PEER_LOST, acknowledged: '990 1', status: 1 },
  { state: 'WFConnection', log: PEER_LOST, acknowledged: '', status: 1 },
  { state: 'WFConnection', log: '', acknowledged: '1004 1', status: 1 },
  { state: 'Connected', log: PEER_LOST, acknowledged: '1004 1', status: 1 },
])(
  'accepts only a record from after the cut: $state, "$acknowledged" exits with $status',
  ({ state, log, acknowledged, status }) => {
    const path = join(getCourseDir('pacemaker'), 'files/check-record-after-cut.sh');
    const stubs = `
      drbdadm() { echo '${state}'; }
      journalctl() { echo '${log}'; }
      tail() { if [ -n "$3" ]; then echo '${acknowledged}'; else command tail "$@"; fi; }
    `;
    expect(spawnSync('bash', ['-c', stubs + readFileSync(path, 'utf8')]).status).toBe(status);
  },
);
