import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Command } from 'commander';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { openStudy } from '../../../src/app/session/study.ts';
import { complete, lists } from '../../../src/cli/commands/complete.ts';
import { allDefinitions } from '../../../src/cli/commands/define/index.ts';
import { commandTree } from '../../../src/cli/commands/program.ts';
import { lessonEntered } from '../../../src/course/progress.ts';
import { getLabDir, newRecord, writeLab } from '../../../src/lab/lab.ts';
import { shareCourses } from '../../support/global-setup.ts';

/** The words that are offered at the end of a command line. */
const offered = async (...words: string[]): Promise<string[]> =>
  (await complete(words))
    .split('\n')
    .flatMap((line) => line.split('\t')[0] ?? [])
    .slice(0, -1);

let home = '';
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'halab-complete-'));
  vi.stubEnv('HALAB_HOME', home);
  shareCourses(home);
  writeLab(newRecord('default', { machineCount: 2 }));
  writeLab(newRecord('three'));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true, force: true });
});

describe('what Tab offers', () => {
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
  ])('after "halab %j"', async (words, expected) => {
    expect(await offered(...words)).toEqual(expected);
  });

  it('are all commands, options, faults and lessons, from where each list stands', async () => {
    expect(await offered('')).toEqual(expect.arrayContaining(['up', 'check', 'completion']));
    expect(await offered('help', '')).toEqual(expect.arrayContaining(['boxes', 'up', 'box']));
    expect((await offered('help', '')).filter((word) => word === 'courses')).toHaveLength(1);
    expect(await offered('help', 'box', '')).toContain('build');
    expect(await offered('fault', '-')).toEqual(expect.arrayContaining(['--undo', '--lab']));
    expect(await offered('fault', '-')).not.toContain('--after');
    expect(await offered('fault', '')).toEqual(expect.arrayContaining(['power-off', 'unplug']));
    const { course } = await openStudy('default');
    const lessons = course.lessons.map(({ id }) => id);
    for (const words of [['learn'], ['reset'], ['smoke', 'one'], ['check', '--lesson']])
      expect(await offered(...words, '')).toEqual(lessons);
  });

  it('are the courses, added ones too; one that lies elsewhere is a path', async () => {
    const added = join(home, 'courses', 'friday');
    mkdirSync(added, { recursive: true });
    writeFileSync(join(added, 'course.yaml'), '');
    for (const words of [
      ['up', '--course'],
      ['course', 'remove'],
    ])
      expect(await offered(...words, '')).toEqual(['pacemaker', 'heartbeat', 'friday']);
    expect(await offered('smoke', '--course', './fr')).toEqual(['']);
    expect(await offered('course', 'add', '')).toEqual(['']);
  });

  it("are the current lesson's tasks and drills, or those of the lesson that is named", async () => {
    const study = await openStudy('default');
    const [first, second, third] = study.course.lessons;
    if (first === undefined || second === undefined || third === undefined) throw new Error();
    const ids = (all: readonly { id: string }[]): string[] => all.map(({ id }) => id);
    expect(await offered('check', '')).toEqual(ids(first.tasks));
    expect(await offered('check', '--lesson', second.id, '')).toEqual(ids(second.tasks));
    expect(await offered('drill', '--lesson', third.id, '')).toEqual(ids(third.drills));
    study.update((progress) =>
      lessonEntered({ ...progress, lessons: { [first.id]: skipped } }, second.id, new Date()),
    );
    expect(await offered('hint', '')).toEqual(ids(second.tasks));
    expect(await offered('--lab', 'three', 'hint', '')).toEqual(ids(first.tasks));
  });

  it('are the checkpoints of the lab, but for a name that is no word', async () => {
    const checkpoints = ['mine', "it's odd", 'two\nlines'].map((name) => ({ name, madeAt: '' }));
    writeFileSync(join(getLabDir('three'), 'checkpoints.json'), JSON.stringify({ checkpoints }));
    const words = ['checkpoint', 'restore', ''];
    expect(await offered('--lab', 'three', ...words)).toEqual(['mine', "it's odd"]);
    expect(await offered(...words)).toEqual([]);
  });

  it('is nothing where a record cannot be read, and that stays as it is', async () => {
    for (const file of ['lab.json', 'progress.json', 'checkpoints.json'])
      writeFileSync(join(getLabDir('default'), file), '{"format":');
    const before = readdirSync(getLabDir('default'));
    const asked = [['shell'], ['learn'], ['check'], ['drill'], ['checkpoint', 'delete']];
    for (const words of asked) expect(await complete([...words, '']), words.join()).toBe('');
    expect(readdirSync(getLabDir('default'))).toEqual(before);
  });
});

/** A lesson that a reset went past. */
const skipped = {
  enteredAt: null,
  skippedAt: '2026-01-01T00:00:00.000Z',
  tasks: {},
  drills: {},
  hints: {},
};

it('knows for each argument and value whether halab has a list of them', async () => {
  const all = (command: Command): Command[] => [command, ...command.commands.flatMap(all)];
  const commands = all(commandTree('', await allDefinitions(), async () => undefined));
  const names = commands.flatMap(({ registeredArguments, options }) => [
    ...registeredArguments.filter((one) => one.argChoices === undefined).map((one) => one.name()),
    ...options
      .filter((one) => one.required && one.argChoices === undefined && !one.hidden)
      .map((one) => one.attributeName()),
  ]);
  // A new name: is there a list for it in complete.ts, or is it the user's own choice?
  const own = [
    'command',
    'cpus',
    'for',
    'id',
    'labs',
    'listen',
    'memory',
    'name',
    'shard',
    'timeline',
    'unit',
  ];
  const ofBoxes = ['address', 'port', 'sha256'];
  // The words of the course are YAML, which takes too long to load at a Tab.
  const tooSlow = ['word'];
  expect([...new Set(names)].sort()).toEqual(
    [...Object.keys(lists), ...own, ...ofBoxes, ...tooSlow].sort(),
  );
});
