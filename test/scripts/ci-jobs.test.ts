import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  BUDGET_MINUTES,
  listCourseJobs,
  readRecentChanges,
  selectJobs,
} from '../../scripts/ci/jobs.ts';

const jobs = listCourseJobs();
const defaultLesson = 'lesson:pacemaker/virtual-ip';

/** Selects the jobs for commits that each changed one file, newest commit first. */
const select = (...files: string[]) =>
  selectJobs(
    jobs,
    files.map((file) => [file]),
    0,
  );

/** Lists the jobs that a change to a file concerns, whether they fit into the budget or not. */
function listConcerned(file: string): string[] {
  const { selected, omitted } = select(file);
  return [...selected, ...omitted];
}

describe('selectJobs', () => {
  it.each([
    ['pacemaker/drbd-fencing/lesson.yaml', 'pacemaker/drbd-fencing'],
    ['pacemaker/files/create-wiki-group.sh', 'pacemaker/active-active'],
    ['heartbeat/dopd/lesson.md', 'heartbeat/dopd'],
    ['load-balancing/vrrp/lesson.yaml', 'load-balancing/vrrp'],
  ])('after a change to %s, begins with the lesson %s', (file, lesson) => {
    expect(select('src/main.ts', `lessons/${file}`).selected[0]).toBe(`lesson:${lesson}`);
  });

  it('runs only the default lesson if the changes concern no job', () => {
    const files = ['README.md', 'lessons/pacemaker/incidents/deleted.yaml'];
    expect(select(...files)).toEqual({ selected: [defaultLesson], omitted: [] });
  });

  it.each([
    ['src/main.ts', ['web-ui', 'package']],
    ['src/web/page/main.tsx', ['web-ui', 'package', 'memory-leaks']],
    ['test/e2e/host.ts', ['host:debian13']],
    ['lessons/pacemaker/incidents/split-brain.yaml', ['incident:pacemaker/split-brain']],
    [
      'lessons/pacemaker/node-setup/lesson.yaml',
      ['lesson:pacemaker/node-setup', 'hints:pacemaker/node-setup'],
    ],
    ['lessons/pacemaker/virtual-ip/lesson.md', ['as-printed:pacemaker/virtual-ip']],
  ])('after a change to %s, adds %j to the default lesson', (file, added) => {
    expect(listConcerned(file)).toEqual([defaultLesson, ...added]);
  });

  it('finds a lesson whose named check includes a changed file of another course', () => {
    const concerned = listConcerned('lessons/pacemaker/files/describe-drbd-fencing.sh');
    expect(concerned).toContain('lesson:heartbeat/dopd');
    expect(concerned).not.toContain('lesson:heartbeat/haresources');
  });

  it('finds the incidents of the course whose clusters changed', () => {
    const [, ...incidents] = listConcerned('lessons/heartbeat/incidents/clusters.yaml');
    expect(incidents.length).toBeGreaterThan(1);
    for (const job of incidents) expect(job).toMatch(/^incident:heartbeat\/(?!clusters|tickets)/);
  });

  it('names a changed lesson that is too slow, and runs an earlier one', () => {
    expect(select('lessons/production/gfs2/lesson.md', 'lessons/heartbeat/dopd/lesson.md')).toEqual(
      {
        selected: ['lesson:heartbeat/dopd'],
        omitted: ['lesson:production/gfs2'],
      },
    );
  });

  it('prefers newer changes, and gives extra jobs only the time that is left', () => {
    const courseJobs = [
      { name: 'oldest', paths: ['d'], minutes: 10 },
      { name: 'older', paths: ['c'], minutes: 10 },
      { name: 'lesson', paths: ['b'], minutes: BUDGET_MINUTES - 12, hasDrill: true },
      { name: 'long extra', paths: ['a'], minutes: 3, isExtra: true },
      { name: 'short extra', paths: ['a'], minutes: 2, isExtra: true },
    ];
    expect(selectJobs(courseJobs, [['a'], ['b'], ['c'], ['d']], 0)).toEqual({
      selected: ['lesson', 'older', 'short extra'],
      omitted: ['oldest', 'long extra'],
    });
  });

  it('keeps to the budget if one commit changed every lesson, and varies the lesson', () => {
    const changes = [jobs.flatMap(({ paths }) => paths)];
    const lessons = [0, 20, 40].map((seed) => {
      const { selected } = selectJobs(jobs, changes, seed);
      const chosen = jobs.filter(({ name }) => selected.includes(name));
      const total = chosen.reduce((sum, { minutes }) => sum + minutes, 0);
      expect(total).toBeLessThanOrEqual(BUDGET_MINUTES);
      expect(chosen.find(({ name }) => name === selected[0])?.hasDrill).toBe(true);
      return selected[0];
    });
    expect(new Set(lessons).size).toBe(3);
  });
});

describe('readRecentChanges', () => {
  it.each([
    [1, [[]]],
    [3, [['c'], ['b'], []]],
  ])('in a clone of depth %i, returns %j', (depth, changes) => {
    const root = mkdtempSync(join(tmpdir(), 'halab-ci-jobs-'));
    onTestFinished(() => rmSync(root, { recursive: true }));
    const git = (...args: string[]) => execFileSync('git', args, { cwd: root, stdio: 'pipe' });
    git('init');
    for (const file of ['a', 'b', 'c']) {
      writeFileSync(join(root, file), file);
      git('add', file);
      git('-c', 'user.name=Test', '-c', 'user.email=test@example.com', 'commit', '-m', file);
    }
    git('clone', `--depth=${depth}`, `file://${root}`, 'clone');
    expect(readRecentChanges(join(root, 'clone'))).toEqual(changes);
  });
});
