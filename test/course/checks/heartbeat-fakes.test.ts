import { expect, it } from 'vitest';
import { judge } from '../../../src/course/checks/index.ts';
import { courseFolder } from '../../../src/course/courses.ts';
import { loadCourse } from '../../../src/course/load.ts';
import { createStubLab } from '../../../src/lab/lab.ts';
import { machines, recordedState } from '../../fixtures/load.ts';

const { lessons } = loadCourse(courseFolder('heartbeat'), createStubLab('test'));

/** What a learner reads who has a task checked while the machines are in a recorded state. */
function refusals(path: string, name: string): string {
  const [lesson, id] = path.split('/');
  const task = lessons.find((one) => one.id === lesson)?.tasks.find((one) => one.id === id);
  if (task === undefined) throw new Error(`There is no task ${path}.`);
  const state = recordedState(name, 'heartbeat-3.0.6');
  return task.checks
    .map((check) => judge(check, state, machines))
    .filter(({ passed }) => !passed)
    .map(({ evidence }) => evidence)
    .join('\n');
}

// What people do in place of a task, or nearly.
it.each([
  ['the-pair/ha-cf', 'port-after-bcast', 'udpport'],
  ['home-or-not/gone', 'home-sent-by-standby', 'It has not been started since'],
  ['services-and-two-lines/apache', 'services-apache-by-hand', 'IPaddr2::192.168.56.100/24/eth1"'],
  [
    'services-and-two-lines/second-line',
    'services-second-address-by-hand',
    'No line of haresources on node1 has 192.168.56.101',
  ],
  [
    'services-and-two-lines/second-line',
    'services-both-at-home-on-node1',
    'begins with node1, so that is its home',
  ],
  ['by-itself-or-by-hand/watch', 'manual-started-again', 'watch-web has never given it away'],
  ['by-itself-or-by-hand/watch', 'manual-sent-by-hand', 'watch-web has never given it away'],
  [
    'by-itself-or-by-hand/ask-first',
    'manual-not-read',
    'Heartbeat goes by what it has read before',
  ],
  ['by-itself-or-by-hand/silence', 'manual-stopped-in-order', 'It waits for nobody.'],
  [
    'by-itself-or-by-hand/confirm',
    'manual-confirmed-too-early',
    'two machines answer for one address',
  ],
  ['to-pacemaker/stuck', 'pacemaker-power-cut', 'knows nothing of that'],
  ['to-pacemaker/goodbye', 'pacemaker-back-at-boot', 'it starts at boot'],
])('%s is refused: %s', (task, state, why) => {
  expect(refusals(task, state)).toContain(why);
});
