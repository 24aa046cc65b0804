import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import * as z from 'zod';
import { checkSchema } from '../../../src/checks/index.ts';
import { buildJsonSchema } from '../../../src/course/authoring/json-schema.ts';
import { loadGlossary } from '../../../src/course/load/glossary.ts';
import { lintCourse, loadCourse } from '../../../src/course/load/load.ts';
import { getCourseDir, listBuiltInCourses } from '../../../src/course/model/courses.ts';
import { lessonSchema } from '../../../src/course/model/lesson.ts';
import { listCourseUnits } from '../../../src/course/model/units.ts';
import { formatDiagnostic, LessonError } from '../../../src/course/yaml/diagnostic.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import { lessonsDir } from '../../../src/util/paths.ts';
import { loadBuiltInCourse } from '../../fixtures/built-in-course.ts';

const fixtures = fileURLToPath(new URL('../../fixtures/lessons/', import.meta.url));
const threeVmLab = createStubLab('test');
const twoVmLab = createStubLab('test', { machineCount: 2 });

/** Returns the lint output for a fixture course, with paths relative to the fixtures. */
const lintFixture = (course: string): string =>
  lintCourse(join(fixtures, course))
    .map((problem) => formatDiagnostic({ ...problem, file: problem.file.slice(fixtures.length) }))
    .join('\n');

describe('a valid course', () => {
  it('passes lint', () => {
    expect(lintFixture('valid')).toBe('');
  });

  const course = loadCourse(join(fixtures, 'valid'), threeVmLab);
  const [names, service] = course.lessons;

  it('lists its lessons in the order of course.yaml', () => {
    expect(course).toMatchObject({ track: 'practice', title: 'A course for tests' });
    expect(course.lessons.map(({ id }) => id)).toEqual(['names', 'service']);
  });

  it('has variables expanded in both files', () => {
    expect(names?.tasks[0]?.checks[0]).toEqual({
      hosts: { name: 'node1', ip: '192.168.56.11', on: 'all' },
    });
    expect(names?.tasks[0]?.hints[1]).toBe('Add 192.168.56.11.');
    expect(names?.text.intro).toContain('The network is 192.168.56.0/24.');
    expect(service?.text.tasks.vip).toContain('create 192.168.56.100.');
  });

  it('resolves machine selectors and omits what needs another lab size', () => {
    const small = loadCourse(join(fixtures, 'valid'), twoVmLab).lessons[0];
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

  it('uses defaults for omitted keys', () => {
    expect(service?.tasks.map(({ timeoutSeconds }) => timeoutSeconds)).toEqual([60, 30]);
    expect(service?.tasks[1]?.undo).toEqual([]);
    expect(service?.tasks[0]?.undo[0]).toMatchObject({
      on: ['node1', 'node2'],
      redo: 'ping -c 1 192.168.56.100',
    });
    expect(names?.drills).toEqual([]);
  });

  it('prepends the start scripts of the lesson named by start.extends', () => {
    expect(service?.start).toEqual({
      description: 'Sweeping and dusting',
      steps: [
        { on: ['node1', 'node2', 'storage'], run: 'sweep' },
        { on: ['node1'], run: 'dust' },
      ],
    });
  });

  it('keeps only the outage and never checks that fit the lab', () => {
    const [, large] = service?.drills ?? [];
    const [, small] = loadCourse(join(fixtures, 'valid'), twoVmLab).lessons[1]?.drills ?? [];
    expect(large).toMatchObject({ outage: { maxSeconds: null }, never: [{}, {}] });
    expect(small?.outage).toBeUndefined();
    expect(small?.never).toHaveLength(1);
  });

  it('leaves {{active}} unexpanded in drills', () => {
    expect(service?.drills[0]).toMatchObject({
      fault: { kind: 'power-off', machine: '{{active}}' },
      active: { agent: 'ocf:heartbeat:IPaddr2', with: { ip: '192.168.56.100' } },
      outage: { ping: '192.168.56.100', from: 'storage', maxSeconds: 90, minSeconds: 0 },
      repair: [{ on: ['node1', 'node2'], run: 'tell 192.168.56.100 "$since"' }],
    });
    expect(service?.drills[1]?.fault).toEqual({
      kind: 'stop-resource',
      machine: '{{active}}',
      parameters: { agent: 'ocf:heartbeat:IPaddr2', with: '{"ip":"192.168.56.100"}' },
    });
    expect(service?.text.drills).toEqual({ 'power-cut': 'Watch it move.' });
    expect(service?.text.tasks.stickiness).toMatch(/make it stay\..*<!-- \/solution -->$/s);
  });
});

describe('an invalid course', () => {
  const broken = readdirSync(fixtures).filter((name) => name.startsWith('invalid-'));

  it.each(broken)('%s: reports every problem with file, line and column', (name) => {
    const expected = readFileSync(join(fixtures, name, 'expected.txt'), 'utf8').trimEnd();
    expect(expected).not.toBe('');
    expect(lintFixture(name)).toBe(expected);
  });

  it.each(broken)('%s: fails to load', (name) => {
    // One fixture is invalid only in a lab of two VMs.
    const load = () => loadCourse(join(fixtures, name), twoVmLab);
    expect(load).toThrow(LessonError);
    expect(load).toThrow(/has (1 error|\d+ errors)\.$/);
  });

  it('is rejected with all problems, the next step and exit code 2', () => {
    const dir = join(fixtures, 'invalid-requires');
    try {
      loadCourse(dir, threeVmLab);
      expect.unreachable();
    } catch (error) {
      expect(error).toMatchObject({
        message: `The course in ${dir} has 4 errors.`,
        exitCode: 2,
        next: `Fix the course, then check it with: halab lesson lint ${dir}`,
      });
      expect((error as LessonError).reason?.split('\n')).toHaveLength(4);
    }
  });

  it('is reported if its directory does not exist', () => {
    expect(lintCourse(join(fixtures, 'nowhere'))).toMatchObject([
      { message: 'the file does not exist', line: 0 },
    ]);
  });
});

describe('the JSON Schema for editors', () => {
  interface Schema {
    readonly $defs: Readonly<Record<string, { readonly properties: object }>>;
    readonly required: string[];
  }
  const schema = buildJsonSchema('lesson') as Schema;

  it('contains the keys of lesson.yaml and the checks', () => {
    expect(schema.required).toContain('tasks');
    expect(schema.required).not.toContain('drills');
    expect(Object.keys(schema.$defs.check?.properties ?? {})).toContain('no-leftovers');
  });

  it.each([
    ['incident', 'plant'],
    ['clusters', 'clusters'],
    ['tickets', 'tickets'],
    ['exam', 'objectives'],
  ] as const)('also exists for the file kind %s', (kind, key) => {
    expect((buildJsonSchema(kind) as Schema).required).toContain(key);
  });

  it('defines checks once and is equivalent to the inlined schema', () => {
    expect(JSON.stringify(schema, null, 2).split('\n').length).toBeLessThan(
      Object.keys(schema.$defs.check?.properties ?? {}).length * 60,
    );
    const inlineRefs = (value: unknown): unknown => {
      if (Array.isArray(value)) return value.map(inlineRefs);
      if (typeof value !== 'object' || value === null) return value;
      const { $ref, id, $defs, ...rest } = value as Record<string, unknown>;
      if (typeof $ref === 'string')
        return { ...(inlineRefs(schema.$defs[$ref.slice('#/$defs/'.length)]) as object), ...rest };
      const fields =
        typeof id === 'string' ? rest : { ...rest, ...(id === undefined ? {} : { id }) };
      return Object.fromEntries(
        Object.entries(fields).map(([key, child]) => [key, inlineRefs(child)]),
      );
    };
    // The published schema also allows references to named checks.
    expect(inlineRefs(schema)).toMatchObject(z.toJSONSchema(lessonSchema, { io: 'input' }));
  });

  it('is up to date; regenerate with: halab lesson schema > lessons/lesson.schema.json', () => {
    const committed = readFileSync(join(lessonsDir, 'lesson.schema.json'), 'utf8');
    expect(JSON.parse(committed)).toEqual(JSON.parse(JSON.stringify(buildJsonSchema('lesson'))));
  });

  it('is referenced at the top of every lesson', () => {
    const files = listBuiltInCourses().flatMap((course) =>
      readdirSync(getCourseDir(course), { withFileTypes: true })
        .filter(
          (entry) =>
            entry.isDirectory() && !['incidents', 'exams', 'files', 'checks'].includes(entry.name),
        )
        .map(({ name }) => join(getCourseDir(course), name, 'lesson.yaml')),
    );
    expect(files.length).toBeGreaterThan(0);
    for (const file of files) {
      const [, schema = ''] =
        /^# yaml-language-server: \$schema=(\S+)\n/.exec(readFileSync(file, 'utf8')) ?? [];
      expect(join(dirname(file), schema), file).toBe(join(lessonsDir, 'lesson.schema.json'));
    }
  });
});

describe('the built-in courses', () => {
  it.each(listBuiltInCourses())('pass lint: %s', (name) => {
    expect(lintCourse(getCourseDir(name))).toEqual([]);
  });

  it('can share a lesson and its glossary terms', () => {
    const [first] = loadBuiltInCourse('pacemaker', threeVmLab).lessons;
    const classic = loadBuiltInCourse('heartbeat', threeVmLab);
    expect(classic.lessons[0]).toEqual(first);
    const ids = classic.lessons.map(({ id }) => id);
    const entries = loadGlossary(getCourseDir('heartbeat'), ids, threeVmLab.variables);
    const explained = entries.map(({ term }) => term);
    expect(explained).toEqual(expect.arrayContaining(['haresources', 'gratuitous ARP']));
    expect(explained).not.toContain('DC');
  });

  it('are found by name, never by path', () => {
    expect(listBuiltInCourses()[0]).toBe('pacemaker');
    expect(() => getCourseDir('../pacemaker')).toThrow('There is no course "../pacemaker".');
  });
});

describe('listCourseUnits', () => {
  it('lists checked units and all units that can start a resource', () => {
    const course = loadCourse(join(fixtures, 'valid'), threeVmLab);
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
    expect(listCourseUnits(course)).toEqual([]);
    expect(listCourseUnits(withUnits)).toEqual([
      'apache2.service',
      'cups.service',
      'cups.socket',
      'cups.path',
    ]);
  });
});
