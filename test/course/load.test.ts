import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import * as z from 'zod';
import { checkSchema } from '../../src/course/checks/index.ts';
import { builtInCourses, courseFolder } from '../../src/course/courses.ts';
import { lessonSchema } from '../../src/course/lesson.ts';
import { lessonJsonSchema, lintCourse, loadCourse } from '../../src/course/load.ts';
import { LessonError, problemLine } from '../../src/course/problem.ts';
import { unitsOf } from '../../src/course/units.ts';
import { loadWords } from '../../src/course/words.ts';
import { createStubLab } from '../../src/lab/lab.ts';
import { lessonsDir } from '../../src/util/paths.ts';

const fixtures = fileURLToPath(new URL('../fixtures/lessons/', import.meta.url));
const ofThree = createStubLab('test');
const ofTwo = createStubLab('test', { machineCount: 2 });

/** What is wrong in a fixture, with paths that do not depend on the computer. */
const problemsIn = (course: string): string =>
  lintCourse(join(fixtures, course))
    .map((problem) => problemLine({ ...problem, file: problem.file.slice(fixtures.length) }))
    .join('\n');

describe('a sound course', () => {
  it('has nothing wrong in it', () => {
    expect(problemsIn('valid')).toBe('');
  });

  const course = loadCourse(join(fixtures, 'valid'), ofThree);
  const [names, service] = course.lessons;

  it('is read in the order of course.yaml', () => {
    expect(course).toMatchObject({ track: 'practice', title: 'A course for tests' });
    expect(course.lessons.map(({ id }) => id)).toEqual(['names', 'service']);
  });

  it('has its variables filled in, in both files', () => {
    expect(names?.tasks[0]?.checks[0]).toEqual({
      hosts: { name: 'node1', ip: '192.168.56.11', on: 'all' },
    });
    expect(names?.tasks[0]?.hints[1]).toBe('Add 192.168.56.11.');
    expect(names?.text.intro).toContain('The network is 192.168.56.0/24.');
    expect(service?.text.tasks.vip).toBe('Create 192.168.56.100.');
  });

  it('has its machines resolved, and what is for other labs left out', () => {
    const small = loadCourse(join(fixtures, 'valid'), ofTwo).lessons[0];
    expect(names?.tasks[0]?.checks).toHaveLength(2);
    expect(small?.tasks[0]?.checks).toHaveLength(1);
    expect(names?.tasks[0]?.solution.pcs.map(({ on }) => on)).toEqual([
      ['node1', 'node2', 'storage'],
      ['storage'],
    ]);
    expect(small?.tasks[0]?.solution.crmsh.map(({ on }) => on)).toEqual([['node1', 'node2']]);
    expect(names?.text.intro).toContain('You have three machines.');
    expect(names?.text.intro).not.toContain('You have two machines.');
    expect(small?.text.intro).toContain('You have two machines.');
    expect(small?.text.intro).not.toMatch(/three machines|<!--/);
  });

  it('has a solution for each flavour', () => {
    const { solution } = service?.tasks[0] ?? {};
    expect(solution?.pcs[0]?.run).toMatch(/^pcs resource create vip .* ip=192\.168\.56\.100$/);
    expect(solution?.crmsh[0]).toMatchObject({ on: ['node2'] });
    expect(service?.tasks[1]?.solution.pcs).toEqual(service?.tasks[1]?.solution.crmsh);
  });

  it('has defaults where nothing is written', () => {
    expect(service?.tasks.map(({ within }) => within)).toEqual([60, 30]);
    expect(service?.tasks[1]?.undo).toEqual([]);
    expect(service?.tasks[0]?.undo[0]).toMatchObject({
      on: ['node1', 'node2'],
      redo: 'ping -c 1 192.168.56.100',
    });
    expect(names?.drills).toEqual([]);
  });

  it('begins a lesson as an earlier one, where it says so', () => {
    expect(service?.start).toEqual({
      what: 'Sweeping and dusting',
      steps: [
        { on: ['node1', 'node2', 'storage'], run: 'sweep' },
        { on: ['node1'], run: 'dust' },
      ],
    });
  });

  it('measures and forbids in a drill what fits the lab', () => {
    const [, large] = service?.drills ?? [];
    const [, small] = loadCourse(join(fixtures, 'valid'), ofTwo).lessons[1]?.drills ?? [];
    expect(large).toMatchObject({ outage: { below: null }, never: [{}, {}] });
    expect(small?.outage).toBeUndefined();
    expect(small?.never).toHaveLength(1);
  });

  it('has its drills, {{active}} left for the drill to fill', () => {
    expect(service?.drills[0]).toMatchObject({
      fault: { kind: 'power-off', machine: '{{active}}' },
      active: { agent: 'ocf:heartbeat:IPaddr2', with: { ip: '192.168.56.100' } },
      outage: { ping: '192.168.56.100', from: 'storage', below: 90, above: 0 },
      mend: [{ on: ['node1', 'node2'], run: 'tell 192.168.56.100 "$since"' }],
    });
    expect(service?.drills[1]?.fault).toEqual({
      kind: 'stop-resource',
      machine: '{{active}}',
      parameters: { agent: 'ocf:heartbeat:IPaddr2', with: '{"ip":"192.168.56.100"}' },
    });
    expect(service?.text.drills).toEqual({ 'power-cut': 'Watch it move.' });
    expect(service?.text.tasks.stickiness).toBe('Make it stay.');
  });
});

describe('an unsound course', () => {
  const broken = readdirSync(fixtures).filter((name) => name.startsWith('invalid-'));

  it.each(broken)('%s: every problem is told, with file, line and column', (name) => {
    const expected = readFileSync(join(fixtures, name, 'expected.txt'), 'utf8').trimEnd();
    expect(expected).not.toBe('');
    expect(problemsIn(name)).toBe(expected);
  });

  it.each(broken)('%s: is not loaded', (name) => {
    // One of them is sound in a lab of three machines alone.
    const load = () => loadCourse(join(fixtures, name), ofTwo);
    expect(load).toThrow(LessonError);
    expect(load).toThrow(/has (a mistake|\d+ mistakes)\.$/);
  });

  it('is refused with all problems, the next step and exit code 2', () => {
    const folder = join(fixtures, 'invalid-requires');
    try {
      loadCourse(folder, ofThree);
      expect.unreachable();
    } catch (error) {
      expect(error).toMatchObject({
        message: `The course in ${folder} has 4 mistakes.`,
        exitCode: 2,
        next: `Mend it, then: halab lesson lint ${folder}`,
      });
      expect((error as LessonError).reason?.split('\n')).toHaveLength(4);
    }
  });

  it('may be no course at all', () => {
    expect(lintCourse(join(fixtures, 'nowhere'))).toMatchObject([
      { message: 'there is no such file', line: 0 },
    ]);
  });
});

describe('the JSON Schema for editors', () => {
  interface Schema {
    readonly $defs: Readonly<Record<string, { readonly properties: object }>>;
    readonly required: string[];
  }
  const schema = lessonJsonSchema() as Schema;

  it('knows the keys of lesson.yaml, and the checks', () => {
    expect(schema.required).toContain('tasks');
    expect(schema.required).not.toContain('drills');
    expect(Object.keys(schema.$defs.check?.properties ?? {})).toContain('no-leftovers');
  });

  it('says what a check is once, and says the same as if it were written out each time', () => {
    expect(JSON.stringify(schema, null, 2).split('\n').length).toBeLessThan(
      Object.keys(schema.$defs.check?.properties ?? {}).length * 60,
    );
    const writtenOut = (value: unknown): unknown => {
      if (Array.isArray(value)) return value.map(writtenOut);
      if (typeof value !== 'object' || value === null) return value;
      const { $ref, id, $defs, ...rest } = value as Record<string, unknown>;
      if (typeof $ref === 'string')
        return { ...(writtenOut(schema.$defs[$ref.slice('#/$defs/'.length)]) as object), ...rest };
      const kept = typeof id === 'string' ? rest : { ...rest, ...(id === undefined ? {} : { id }) };
      return Object.fromEntries(Object.entries(kept).map(([key, one]) => [key, writtenOut(one)]));
    };
    expect(writtenOut(schema)).toEqual(z.toJSONSchema(lessonSchema, { io: 'input' }));
  });

  it('is in the lessons folder as it is today: halab lesson schema > lessons/lesson.schema.json', () => {
    const kept = readFileSync(join(lessonsDir, 'lesson.schema.json'), 'utf8');
    expect(JSON.parse(kept)).toEqual(JSON.parse(JSON.stringify(lessonJsonSchema())));
  });

  it('is named at the top of every lesson', () => {
    const files = builtInCourses().flatMap((course) =>
      readdirSync(courseFolder(course), { withFileTypes: true })
        .filter((entry) => entry.isDirectory())
        .map(({ name }) => join(courseFolder(course), name, 'lesson.yaml')),
    );
    expect(files.length).toBeGreaterThan(0);
    for (const file of files) {
      const [, schema = ''] =
        /^# yaml-language-server: \$schema=(\S+)\n/.exec(readFileSync(file, 'utf8')) ?? [];
      expect(join(dirname(file), schema), file).toBe(join(lessonsDir, 'lesson.schema.json'));
    }
  });
});

describe('the courses that halab comes with', () => {
  it.each(builtInCourses())('has nothing wrong in it: %s', (name) => {
    expect(lintCourse(courseFolder(name))).toEqual([]);
  });

  it('share a lesson, with the words that it explains', () => {
    const [first] = loadCourse(courseFolder('pacemaker'), ofThree).lessons;
    const classic = loadCourse(courseFolder('heartbeat'), ofThree);
    expect(classic.lessons[0]).toEqual(first);
    const ids = classic.lessons.map(({ id }) => id);
    const words = loadWords(courseFolder('heartbeat'), ids, ofThree.variables);
    const explained = words.map(({ word }) => word);
    expect(explained).toEqual(expect.arrayContaining(['haresources', 'gratuitous ARP']));
    expect(explained).not.toContain('DC');
  });

  it('are called by name', () => {
    expect(builtInCourses()[0]).toBe('pacemaker');
    expect(() => courseFolder('../pacemaker')).toThrow('There is no course "../pacemaker".');
  });
});

describe('unitsOf', () => {
  it('names the units that the checks look at, and all that start what a resource starts', () => {
    const course = loadCourse(join(fixtures, 'valid'), ofThree);
    const [lesson] = course.lessons;
    if (lesson === undefined) throw new Error('no lesson');
    const withUnits = {
      ...course,
      lessons: [
        {
          ...lesson,
          entry: [
            { unit: { name: 'apache2', active: false, on: 'node1' as const } },
            checkSchema.parse({ resource: { agent: 'systemd:cups', started: 'once' } }),
          ],
          drills: [],
        },
      ],
    };
    expect(unitsOf(course)).toEqual([]);
    expect(unitsOf(withUnits)).toEqual([
      'apache2.service',
      'cups.service',
      'cups.socket',
      'cups.path',
    ]);
  });
});
