import { execFileSync } from 'node:child_process';
import { appendFileSync, cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { selectJobs } from '../../scripts/ci/jobs.ts';
import { packageRoot } from '../../src/util/paths.ts';

let root = '';
const git = (...args: string[]) => execFileSync('git', args, { cwd: root, stdio: 'pipe' });

/** Changes files below lessons/, and commits them. */
function commit(...files: string[]): void {
  for (const file of files) appendFileSync(join(root, 'lessons', file), '\n');
  git('add', 'lessons');
  git('-c', 'user.name=Test', '-c', 'user.email=test@example.com', 'commit', '-m', 'change');
}
const listChanged = () => new Set([0, 2, 4, 6].map((seed) => selectJobs(root, seed).changed));

beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), 'halab-ci-jobs-'));
  cpSync(join(packageRoot, 'lessons'), join(root, 'lessons'), { recursive: true });
  git('init');
  commit();
});
afterAll(() => rmSync(root, { recursive: true }));

it.each([
  [['pacemaker/drbd-fencing/lesson.yaml'], ['lesson:pacemaker/drbd-fencing']],
  [['pacemaker/files/create-wiki-group.sh'], ['lesson:pacemaker/active-active']],
  [['heartbeat/dopd/lesson.md'], ['lesson:heartbeat/dopd']],
  [['pacemaker/incidents/split-brain.yaml'], ['incident:pacemaker/split-brain']],
  [
    ['pacemaker/drbd/lesson.yaml', 'load-balancing/vrrp/lesson.yaml'],
    ['lesson:pacemaker/drbd', 'lesson:load-balancing/vrrp'],
  ],
])('after a change to %j, selects from %j', (files, jobs) => {
  commit(...files);
  expect(listChanged()).toEqual(new Set(jobs));
});

it('selects a lesson whose named check includes a changed file of another course', () => {
  commit('pacemaker/files/describe-drbd-fencing.sh');
  const jobs = Array.from({ length: 16 }, (_, index) => selectJobs(root, 2 * index).changed);
  expect(jobs).toContain('lesson:heartbeat/dopd');
  expect(jobs).not.toContain('lesson:heartbeat/haresources');
});

it('selects an incident of the course whose clusters changed', () => {
  commit('heartbeat/incidents/clusters.yaml');
  for (const job of listChanged()) expect(job).toMatch(/^incident:heartbeat\/(?!clusters|tickets)/);
});

it('names the slow lessons that have changed since the selected one', () => {
  commit('pacemaker/quorum/lesson.yaml');
  commit('heartbeat/dopd/lesson.yaml');
  commit('production/gfs2/lesson.yaml');
  expect(selectJobs(root, 0)).toMatchObject({
    changed: 'lesson:heartbeat/dopd',
    skipped: ['lesson:production/gfs2'],
  });
});

it('ignores other files, deleted incidents and the lessons that always run', () => {
  commit('pacemaker/web-server/lesson.yaml');
  git('rm', 'lessons/pacemaker/incidents/port-in-use.yaml');
  commit('pacemaker/glossary.yaml', 'pacemaker/node-setup/lesson.yaml');
  expect(listChanged()).toEqual(new Set(['lesson:pacemaker/web-server']));
});

it.each([
  [1, undefined],
  [2, 'lesson:pacemaker/drbd'],
])('in a clone of depth %i, finds the change %s', (depth, changed) => {
  commit('pacemaker/drbd/lesson.yaml');
  git('clone', `--depth=${depth}`, `file://${root}`, `clone${depth}`);
  const selection = selectJobs(join(root, `clone${depth}`), 1);
  expect(selection).toEqual({ flavour: 'crmsh', changed, skipped: [], sampled: 'host:debian13' });
});

it('samples every kind of job, but neither the changed one nor the production course', () => {
  commit('pacemaker/drbd/lesson.yaml');
  const jobs = Array.from({ length: 150 }, (_, index) => selectJobs(root, 2 * index).sampled);
  expect(new Set(jobs.map((job) => job?.split(':')[0]))).toEqual(
    new Set(['host', 'lesson', 'hints', 'as-printed', 'incident']),
  );
  expect(jobs).not.toContain('lesson:pacemaker/drbd');
  expect(jobs.join()).not.toContain('production/');
});
