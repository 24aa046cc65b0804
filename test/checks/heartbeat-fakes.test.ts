import { expect, it } from 'vitest';
import { evaluateCheck } from '../../src/checks/index.ts';
import { formatVerdict } from '../../src/checks/verdict.ts';
import { loadBuiltInCourse } from '../fixtures/built-in-course.ts';
import { machines, recordedState } from '../fixtures/load.ts';

const { lessons } = loadBuiltInCourse('heartbeat');

/** Returns the evidence of each check of a task that does not pass in a recorded state. */
function formatFailures(path: string, name: string): string {
  const [lesson, id] = path.split('/');
  const task = lessons.find((item) => item.id === lesson)?.tasks.find((item) => item.id === id);
  if (task === undefined) throw new Error(`There is no task ${path}.`);
  const state = recordedState(name, 'heartbeat-3.0.6');
  return task.checks
    .map((check) => evaluateCheck(check, state, machines))
    .filter(({ status }) => status !== 'passed')
    .map((verdict) => formatVerdict(verdict, 'default').evidence)
    .join('\n');
}

// Shortcuts and near misses that learners try instead of the task.
it.each([
  ['heartbeat-setup/ha-cf', 'port-after-bcast', 'udpport'],
  ['auto-failback/gone', 'home-sent-by-standby', 'It has not been started since'],
  [
    'resource-groups/second-line',
    'services-second-address-by-hand',
    'No line of haresources on node1 has an IPaddr or IPaddr2 resource for 192.168.56.101',
  ],
  [
    'resource-groups/second-line',
    'services-both-at-home-on-node1',
    'begins with node1, but it should begin with the preferred node node2',
  ],
  [
    'monitoring-and-stonith/watch',
    'manual-started-again',
    'watch-web has never triggered a handover',
  ],
  [
    'monitoring-and-stonith/watch',
    'manual-sent-by-hand',
    'watch-web has never triggered a handover',
  ],
  ['monitoring-and-stonith/ask-first', 'manual-not-read', 'changed after Heartbeat read it'],
  [
    'monitoring-and-stonith/silence',
    'manual-stopped-in-order',
    'Heartbeat is not waiting for a fencing confirmation.',
  ],
  ['monitoring-and-stonith/confirm', 'manual-confirmed-too-early', 'This is an address conflict'],
  ['migrate-to-pacemaker/stuck', 'pacemaker-power-cut', 'shows no cancelled standby request'],
  [
    'migrate-to-pacemaker/goodbye',
    'pacemaker-back-at-boot',
    'heartbeat.service is enabled, but it should not start at boot',
  ],
])('fails the task %s in the state %s', (task, state, evidence) => {
  expect(formatFailures(task, state)).toContain(evidence);
});
