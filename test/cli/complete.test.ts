import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { CommandUnknownOpts as Command } from '@commander-js/extra-typings';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { openCourseState } from '../../src/app/course/course-state.ts';
import { complete, completers } from '../../src/cli/complete.ts';
import { buildProgram } from '../../src/cli/program.ts';
import { markLessonEntered } from '../../src/course/progress/progress.ts';
import { createLabState, getLabDir, writeLab } from '../../src/lab/state/lab.ts';
import { shareCourseCache } from '../support/global-setup.ts';

/** Returns the values that completion offers at the end of a command line. */
const listCompletions = async (...args: string[]): Promise<string[]> =>
  (await complete(args))
    .split('\n')
    .flatMap((line) => line.split('\t')[0] ?? [])
    .slice(0, -1);

let home = '';
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'halab-complete-'));
  vi.stubEnv('HALAB_HOME', home);
  shareCourseCache(home);
  writeLab(createLabState('default', { machineCount: 2 }));
  writeLab(createLabState('three'));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true, force: true });
});

it('completes the tickets of incidents, but not the incidents, whose names reveal the cause', async () => {
  const names = await listCompletions('incident', 'start', '');
  expect(names).toContain('failed-switchover');
  expect(names).not.toContain('leftover-ban');
});

describe('tab completion', () => {
  it.each([
    [
      ['box', ''],
      ['build', 'show', 'export', 'import', 'serve', 'remove', 'help'],
    ],
    [
      ['--lab', ''],
      ['default', 'three'],
    ],
    [
      ['up', '--lab', ''],
      ['default', 'three'],
    ],
    [
      ['up', '--machines', ''],
      ['2', '3'],
    ],
    [
      ['completion', ''],
      ['bash', 'zsh', 'fish'],
    ],
    [
      ['shell', ''],
      ['node1', 'node2'],
    ],
    [
      ['--lab', 'three', 'shell', ''],
      ['node1', 'node2', 'storage'],
    ],
    [
      ['--lab=three', 'fault', 'crash', ''],
      ['node1', 'node2', 'storage'],
    ],
    [
      ['fault', '--lab', '=', 'three', 'crash', ''],
      ['node1', 'node2', 'storage'],
    ],
    [['--lab', 'none', 'shell', ''], []],
    [['shell', 'node1', '--', ''], []],
    [['status', ''], []],
    [['destory', ''], []],
    [['report', ''], ['']],
  ])('offers the right values after "halab %j"', async (args, expected) => {
    expect(await listCompletions(...args)).toEqual(expected);
  });

  it('offers all commands, options, faults and lessons', async () => {
    expect(await listCompletions('')).toEqual(
      expect.arrayContaining(['up', 'check', 'completion']),
    );
    expect(await listCompletions('help', '')).toEqual(
      expect.arrayContaining(['boxes', 'up', 'box']),
    );
    expect((await listCompletions('help', '')).filter((value) => value === 'courses')).toHaveLength(
      1,
    );
    expect(await listCompletions('help', 'box', '')).toContain('build');
    expect(await listCompletions('fault', '-')).toEqual(
      expect.arrayContaining(['--undo', '--lab']),
    );
    expect(await listCompletions('fault', '-')).not.toContain('--after');
    expect(await listCompletions('fault', '')).toEqual(
      expect.arrayContaining(['power-off', 'unplug']),
    );
    const { course } = await openCourseState('default');
    const lessons = course.lessons.map(({ id }) => id);
    for (const args of [
      ['learn'],
      ['reset'],
      ['smoke', 'one'],
      ['check', '--lesson'],
      ['up', '--at'],
    ])
      expect(await listCompletions(...args, '')).toEqual(lessons);
  });

  it('offers built-in and added courses, and file names for a path', async () => {
    const added = join(home, 'courses', 'friday');
    mkdirSync(added, { recursive: true });
    writeFileSync(join(added, 'course.yaml'), '');
    for (const args of [
      ['up', '--course'],
      ['course', 'remove'],
    ])
      expect(await listCompletions(...args, '')).toEqual([
        'pacemaker',
        'heartbeat',
        'load-balancing',
        'production',
        'friday',
      ]);
    expect(await listCompletions('smoke', '--course', './fr')).toEqual(['']);
    expect(await listCompletions('course', 'add', '')).toEqual(['']);
  });

  it('offers the tasks and drills of the current or the selected lesson', async () => {
    const courseState = await openCourseState('default');
    const [first, second, third] = courseState.course.lessons;
    if (first === undefined || second === undefined || third === undefined) throw new Error();
    const listIds = (items: readonly { id: string }[]): string[] => items.map(({ id }) => id);
    expect(await listCompletions('check', '')).toEqual(listIds(first.tasks));
    expect(await listCompletions('check', '--lesson', second.id, '')).toEqual(
      listIds(second.tasks),
    );
    expect(await listCompletions('drill', '--lesson', third.id, '')).toEqual(listIds(third.drills));
    courseState.update((progress) =>
      markLessonEntered({ ...progress, lessons: { [first.id]: skipped } }, second.id, new Date()),
    );
    expect(await listCompletions('hint', '')).toEqual(listIds(second.tasks));
    expect(await listCompletions('--lab', 'three', 'hint', '')).toEqual(listIds(first.tasks));
  });

  it("offers the lab's checkpoints, except names with control characters", async () => {
    const checkpoints = ['mine', "it's odd", 'two\nlines'].map((name) => ({ name, createdAt: '' }));
    writeFileSync(join(getLabDir('three'), 'checkpoints.json'), JSON.stringify({ checkpoints }));
    const args = ['checkpoint', 'restore', ''];
    expect(await listCompletions('--lab', 'three', ...args)).toEqual(['mine', "it's odd"]);
    expect(await listCompletions(...args)).toEqual([]);
  });

  it('offers nothing if a state file is corrupt, and leaves the file in place', async () => {
    for (const file of ['lab.json', 'progress.json', 'checkpoints.json'])
      writeFileSync(join(getLabDir('default'), file), '{"format":');
    const before = readdirSync(getLabDir('default'));
    const commandLines = [['shell'], ['learn'], ['check'], ['drill'], ['checkpoint', 'delete']];
    for (const args of commandLines) expect(await complete([...args, '']), args.join()).toBe('');
    expect(readdirSync(getLabDir('default'))).toEqual(before);
  });
});

it('completes the names of the exams', async () => {
  expect(await listCompletions('exam', 'start', '')).toContain('one-hour');
});

/** Progress of a lesson that a reset skipped. */
const skipped = {
  enteredAt: null,
  skippedAt: '2026-01-01T00:00:00.000Z',
  tasks: {},
  drills: {},
  hints: {},
};

it('classifies every argument and option value as completed or free-form', async () => {
  const items = (command: Command): Command[] => [command, ...command.commands.flatMap(items)];
  const commands = items(buildProgram('', async () => undefined));
  const names = commands.flatMap(({ registeredArguments, options }) => [
    ...registeredArguments
      .filter((entry) => entry.argChoices === undefined)
      .map((entry) => entry.name()),
    ...options
      .filter((entry) => entry.required && entry.argChoices === undefined && !entry.hidden)
      .map((entry) => entry.attributeName()),
  ]);
  // A new name needs either a completer in complete.ts or an entry in this list.
  const freeForm = [
    'command',
    'cpus',
    'for',
    'id',
    'labs',
    'listen',
    'memory',
    'seed',
    'shard',
    'timeline',
    'path',
    'process',
    'repeat',
    'trial',
    'unit',
  ];
  const freeFormForBoxes = ['address', 'port', 'sha256'];
  const freeFormForClassrooms = [
    'idleMinutes',
    'metricsPort',
    'oidcClientId',
    'oidcGroups',
    'oidcIssuer',
    'oidcUsers',
    'trustedProxy',
    'parallel',
    'part',
    'seats',
    'url',
    'warm',
  ];
  // The glossary's YAML and the schema of the images take too long to load on a Tab press.
  const tooSlow = ['term', 'images'];
  expect([...new Set(names)].sort()).toEqual(
    [
      ...Object.keys(completers),
      ...freeForm,
      ...freeFormForBoxes,
      ...freeFormForClassrooms,
      ...tooSlow,
    ].sort(),
  );
});
