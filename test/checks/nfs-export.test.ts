import { describe, expect, it } from 'vitest';
import { findCommonMistakes } from '../../src/checks/common-mistakes.ts';
import { evaluateCheck } from '../../src/checks/index.ts';
import { formatVerdict } from '../../src/checks/verdict.ts';
import { loadBuiltInCourse } from '../fixtures/built-in-course.ts';
import { machines, recordedState } from '../fixtures/load.ts';

const course = loadBuiltInCourse('pacemaker');
const lesson = course.lessons.find(({ id }) => id === 'nfs-export');

/** Returns the evidence of each check of a task that does not pass in a recorded state. */
function formatFailures(name: string, taskId: string): string[] {
  const task = lesson?.tasks.find(({ id }) => id === taskId);
  if (task === undefined) throw new Error(`no task ${taskId}`);
  const state = recordedState(name);
  return task.checks
    .map((check) => evaluateCheck(check, state, machines))
    .filter(({ status }) => status !== 'passed')
    .map((verdict) => formatVerdict(verdict, 'default').evidence);
}

const findMistakes = (name: string): string[] =>
  findCommonMistakes({ state: recordedState(name), machines });

describe('nfs-export', () => {
  it.each(['serve', 'client'])(
    'passes the task %s when it is solved as the lesson describes',
    (task) => {
      expect(formatFailures('nfs-export-done', task)).toEqual([]);
      expect(findMistakes('nfs-export-done')).toEqual([]);
    },
  );

  const wrong: [state: string, task: string, evidence: string][] = [
    ['nfs-mount-done', 'clear', 'web-files'],
    ['nfs-mount-done', 'clear', '/srv/web is mounted on'],
    ['nfs-mount-done', 'clear', 'nfs-server.service'],
    ['nfs-export-unit-enabled', 'serve', 'On node2, nfs-server.service is enabled'],
    ['nfs-export-own-client', 'client', 'www.halab.test:/srv/share'],
    ['nfs-export-not-by-name', 'client', 'not from www.halab.test:/srv/share'],
    ['nfs-export-vip-first', 'serve', 'The order is reversed: vip is started before share.'],
    ['nfs-export-by-chance', 'serve', 'No group or order constraint makes share wai'],
  ];
  it.each(wrong)('fails the state %s in the task %s', (state, task, evidence) => {
    expect(formatFailures(state, task).join('\n')).toContain(evidence);
  });

  it('reports the common mistake behind a failure', () => {
    expect(findMistakes('nfs-export-unit-enabled').join()).toMatch(
      /but the cluster resource \S+ runs the same service/,
    );
    expect(findMistakes('nfs-export-own-client').join()).toContain('must not be its own client');
  });
});
