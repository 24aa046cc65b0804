import { execFileSync } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { packCourse } from '../../../src/course/authoring/archive.ts';
import { createLabState, writeLab } from '../../../src/lab/state/lab.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../../cli/isolated-halab.ts';
import { shopDir } from '../../fixtures/shop.ts';
import {
  ALIAS_BOMB,
  buildArchive,
  createCanary,
  buildEntry as entry,
  expectRefusal,
} from '../../support/hostile-input.ts';

const validCourse = fileURLToPath(new URL('../../fixtures/lessons/valid', import.meta.url));

let halab: IsolatedHalab;
/** The parent of HALAB_HOME, where a path traversal would write. */
let sandbox = '';
/** A copy of a valid course that a test may modify. */
let course = '';
let canary = '';
beforeEach(() => {
  halab = createIsolatedHalab();
  sandbox = dirname(halab.home);
  canary = createCanary(halab);
  course = join(sandbox, 'friday');
  cpSync(validCourse, course, { recursive: true });
  vi.spyOn(process, 'cwd').mockReturnValue(sandbox);
});
afterEach(() => {
  vi.restoreAllMocks();
  halab.remove();
});

const text = (file: string): string => readFileSync(join(validCourse, file), 'utf8');

/** Builds the tar entries of a valid course, with `overrides` replacing file contents. */
const validEntries = (
  name = 'friday',
  overrides: Readonly<Record<string, string>> = {},
): Buffer[] =>
  [
    'course.yaml',
    'names/lesson.yaml',
    'names/lesson.md',
    'service/lesson.yaml',
    'service/lesson.md',
  ].map((file) => entry(`${name}/${file}`, overrides[file] ?? text(file)));

const end = Buffer.alloc(1024);

describe('rejects a malicious archive without writing anything', () => {
  const evil = 'evil';
  it.each<[string, () => Buffer, string]>([
    [
      'a path with ..',
      () => buildArchive(...validEntries(), entry('friday/../../../evil', evil)),
      '"friday/../../../evil" points outside the course directory.',
    ],
    [
      'a path that starts with ..',
      () => buildArchive(entry('../friday/course.yaml', evil), ...validEntries()),
      '"../friday/course.yaml" points outside the course directory.',
    ],
    [
      'an absolute path',
      () => buildArchive(...validEntries(), entry(join(sandbox, 'evil'), evil)),
      'evil" points outside the course directory.',
    ],
    [
      'a path with .. in a pax header',
      () => {
        const record = ' path=friday/../../evil\n';
        const pax = `${record.length + 2}${record}`;
        return buildArchive(
          ...validEntries(),
          entry('x', pax, { type: 'ExtendedHeader' }),
          entry('x', evil),
        );
      },
      '"friday/../../evil" points outside the course directory.',
    ],
    [
      'a symbolic link to a host file',
      () =>
        buildArchive(
          ...validEntries(),
          entry('friday/extra/lesson.md', '', { type: 'SymbolicLink', linkpath: canary }),
        ),
      '"friday/extra/lesson.md" is a link, but a course may contain only files and directories.',
    ],
    [
      'a link to a directory, with a file below it',
      () =>
        buildArchive(
          ...validEntries(),
          entry('friday/out', '', { type: 'SymbolicLink', linkpath: sandbox }),
          entry('friday/out/lesson.md', evil),
        ),
      '"friday/out" is a link, but a course may contain only files and directories.',
    ],
    [
      'a hard link',
      () =>
        buildArchive(
          ...validEntries(),
          entry('friday/extra/lesson.md', '', { type: 'Link', linkpath: canary }),
        ),
      '"friday/extra/lesson.md" is a link, but a course may contain only files and directories.',
    ],
    [
      'a character device',
      () =>
        buildArchive(
          ...validEntries(),
          entry('friday/zero', '', { type: 'CharacterDevice', devmaj: 1 }),
        ),
      '"friday/zero" is a device, but a course may contain only files and directories.',
    ],
    [
      'a block device',
      () =>
        buildArchive(
          ...validEntries(),
          entry('friday/sda', '', { type: 'BlockDevice', devmaj: 8 }),
        ),
      '"friday/sda" is a device, but a course may contain only files and directories.',
    ],
    [
      'a pipe',
      () => buildArchive(...validEntries(), entry('friday/pipe', '', { type: 'FIFO' })),
      '"friday/pipe" is a named pipe, but a course may contain only files and directories.',
    ],
    [
      'a gzip bomb',
      () => buildArchive(...validEntries(), entry('friday/big', Buffer.alloc(40 * 1024 * 1024))),
      'The archive is larger than 32 MiB when unpacked, which is the limit for a course.',
    ],
    [
      'a nested gzip bomb',
      () => gzipSync(gzipSync(Buffer.alloc(40 * 1024 * 1024))),
      'The file is damaged or not a tar.gz archive.',
    ],
    [
      'nested gzip data that looks like a tar header',
      () => {
        const inner = buildArchive(...validEntries());
        // The flag 8 announces a file name, which puts "ustar" where a tar header has it.
        const header = Buffer.from(inner.subarray(0, 10)).fill(8, 3, 4);
        const fileName = Buffer.from(`${'x'.repeat(247)}ustar\0`);
        return gzipSync(Buffer.concat([header, fileName, inner.subarray(10)]));
      },
      'The archive is damaged: ',
    ],
    [
      'a sparse file',
      () =>
        buildArchive(...validEntries(), entry('friday/a/lesson.md', evil, { type: 'SparseFile' })),
      '"friday/a/lesson.md" is a sparse file, but a course may contain only files and directories.',
    ],
    [
      'one lesson that is too large',
      () => buildArchive(...validEntries('friday', { 'names/lesson.md': 'x '.repeat(200_000) })),
      'friday/names/lesson.md: the file cannot be read: the file has 400000 bytes',
    ],
    [
      'too many files',
      () =>
        buildArchive(...Array.from({ length: 2000 }, (_, at) => entry(`friday/a${at}/lesson.md`))),
      'The archive has 2000 files and directories; the limit is 1000.',
    ],
    [
      'a name with an escape sequence',
      () => buildArchive(...validEntries(), entry('friday/\u001b[2Jall is well', evil)),
      '"friday/\\u001b[2Jall is well" has control characters in its name.',
    ],
    [
      'a duplicate entry',
      () => buildArchive(...validEntries(), entry('friday/names/lesson.yaml', evil)),
      '"friday/names/lesson.yaml" occurs twice.',
    ],
    [
      'a name that is an option',
      () => buildArchive(...validEntries('-rf')),
      'The directory name "-rf" is not a valid course name.',
    ],
    [
      'the name of a built-in course',
      () => buildArchive(...validEntries('pacemaker')),
      'is the name of a built-in course',
    ],
    [
      'two top-level directories',
      () => buildArchive(...validEntries(), ...validEntries('saturday')),
      'The archive must contain exactly one top-level directory.',
    ],
    [
      'no top-level directory',
      () => buildArchive(entry('course.yaml', text('course.yaml'))),
      'is not a valid course name',
    ],
    [
      'a truncated tar',
      () => gzipSync(Buffer.concat(validEntries()).subarray(0, 2000)),
      'The archive is damaged: ',
    ],
    [
      'a truncated gzip stream',
      () => buildArchive(...validEntries()).subarray(0, 600),
      'The file is damaged or not a tar.gz archive',
    ],
    [
      'a corrupt header',
      () => {
        const [first = end, ...others] = validEntries();
        first[3] = 0x78;
        return buildArchive(first, ...others);
      },
      'The archive is damaged: ',
    ],
    [
      'an executable',
      () => readFileSync(process.execPath).subarray(0, 100_000),
      'The file is damaged or not a tar.gz archive',
    ],
    ['an empty file', () => Buffer.alloc(0), 'The file is damaged or not a tar.gz archive'],
    [
      'lesson text with an escape sequence',
      () =>
        buildArchive(
          ...validEntries('friday', { 'names/lesson.md': 'All is \u001b]0;well\u0007.' }),
        ),
      'control characters are not allowed in a course; found U+001B',
    ],
    [
      'a YAML alias bomb',
      () => buildArchive(...validEntries('friday', { 'course.yaml': ALIAS_BOMB })),
      'friday/course.yaml',
    ],
    [
      'a lesson id that is a path',
      () =>
        buildArchive(
          ...validEntries('friday', {
            'course.yaml': text('course.yaml').replace('[names', '[../../../etc, names'),
          }),
        ),
      'expected a lesson id',
    ],
    ...[
      ['a machine name with a QEMU option', 'a,file=x', 'lan', 'a', 'expected a host name'],
      [
        'a machine name that is an SSH option',
        '-oProxyCommand',
        'lan',
        'a',
        'expected a host name',
      ],
      ['a network name that is a path', 'a', '../x', 'a', 'expected up to 12 lowercase'],
      ['an add-on that is a path', 'a', 'lan', '../x', 'expected up to 12 lowercase'],
    ].map(([title = '', name, network, addon, message = '']): [string, () => Buffer, string] => {
      const machines = [name, 'b'].map((name) => ({ name, role: 'node' }));
      const topology = JSON.stringify({ networks: [network], machines, addons: [addon] });
      const yaml = `${text('course.yaml')}topology: ${topology}\n`;
      return [
        title,
        () => buildArchive(...validEntries('friday', { 'course.yaml': yaml })),
        message,
      ];
    }),
    [
      'a script that includes a host file',
      () => {
        const yaml = text('names/lesson.yaml').replace(
          'run: sweep',
          `run: "{{run ../../../../../../../..${canary}}}"`,
        );
        return buildArchive(...validEntries('friday', { 'names/lesson.yaml': yaml }));
      },
      'expected the name of a file in files/',
    ],
    [
      'a course that needs a newer halab version',
      () =>
        buildArchive(
          ...validEntries('friday', { 'course.yaml': `${text('course.yaml')}halab: 99.0.0\n` }),
        ),
      'The course "friday" needs halab 99.0.0 or newer, but this is halab ',
    ],
  ])('%s', async (_, archive, message) => {
    const file = join(sandbox, 'it.tar.gz');
    writeFileSync(file, archive());
    await expectRefusal(halab, ['course', 'add', file], message);
  });
});

describe('extra content in an archive', () => {
  it('is dropped: other files, names that differ by case, permissions and owners', async () => {
    const file = join(sandbox, 'it.tgz');
    writeFileSync(
      file,
      buildArchive(
        ...validEntries(),
        entry('friday/run.sh', 'touch evil', { mode: 0o6755, uid: 0 }),
        entry('friday/Names/lesson.md', 'evil'),
        entry('friday/__proto__/lesson.md', 'evil'),
        entry('friday/constructor/lesson.md', 'evil', { mode: 0o6777, uid: 0 }),
      ),
    );
    expect(await halab.run('course', 'add', file)).toMatchObject({ code: 0 });
    const courseDir = join(halab.home, 'courses', 'friday');
    const files = readdirSync(courseDir, { recursive: true, encoding: 'utf8' });
    expect(files.sort()).toEqual([
      ...['constructor', 'constructor/lesson.md', 'course.yaml'],
      ...['names', 'names/lesson.md', 'names/lesson.yaml'],
      ...['service', 'service/lesson.md', 'service/lesson.yaml'],
    ]);
    for (const name of files) expect(statSync(join(courseDir, name)).mode & 0o7077, name).toBe(0);
  });
});

describe('a malicious course directory', () => {
  it.each(['course.yaml', 'names/lesson.yaml', 'names/lesson.md', 'names', 'files'])(
    'can be neither added nor packed if %s is a link',
    async (name) => {
      rmSync(join(course, name), { recursive: true, force: true });
      symlinkSync(name.includes('.') ? canary : dirname(canary), join(course, name));
      for (const command of ['add', 'pack'])
        await expectRefusal(halab, ['course', command, course], `"friday/${name}" is a link`);
    },
  );

  it('is rejected before a huge file is read', async () => {
    truncateSync(join(course, 'names', 'lesson.md'), 2 ** 38);
    await expectRefusal(halab, ['course', 'add', course], 'lesson.md" is too large');
  });

  it('is rejected if it contains a named pipe', async () => {
    rmSync(join(course, 'names', 'lesson.md'));
    execFileSync('mkfifo', [join(course, 'names', 'lesson.md')]);
    const { code, output: said } = await halab.run('course', 'add', course);
    expect(said).toContain('the path is a pipe; expected a regular file');
    expect(code).toBe(2);
  });
});

it.each([
  ['packed', () => Buffer.alloc(17 * 1024 * 1024)],
  ['unpacked', () => buildArchive(entry('friday/big', Buffer.alloc(40 * 1024 * 1024)))],
])(
  'asks for a smaller course if the %s archive is too large',
  { tags: 'slow' },
  async (_, create) => {
    const file = join(sandbox, 'friday.tar.gz');
    writeFileSync(file, create());
    expect((await halab.run('course', 'add', file)).output).toMatch(/too large.*course smaller/);
  },
);

describe('the note about unused files', () => {
  it('names the unused entries of an archive', async () => {
    const file = join(sandbox, 'friday.tar.gz');
    writeFileSync(file, buildArchive(...validEntries(), entry('friday/names/files/x', 'x')));
    expect(await halab.run('course', 'add', file)).toEqual({
      code: 0,
      output: expect.stringContaining('Left out, because halab does not use them: names/files/x.'),
    });
  });

  it('names at most five files of a directory, and no hidden ones', async () => {
    writeFileSync(join(course, '.gitignore'), '');
    expect((await halab.run('course', 'add', course)).output).not.toContain('Left out');
    for (const name of 'abcdefg') writeFileSync(join(course, name), '');
    expect((await halab.run('course', 'add', course)).output).toContain('a, b, c, d, e and 2 more');
  });
});

describe('an added course', () => {
  it('can be listed, used after its archive is deleted, and removed', async () => {
    const file = join(sandbox, 'friday.tar.gz');
    writeFileSync(file, await packCourse(course));
    rmSync(course, { recursive: true });
    expect((await halab.run('course', 'add', file)).output).toContain('Added the course "friday".');
    rmSync(file);
    expect((await halab.run('courses')).output).toContain('friday: A course for tests');
    expect((await halab.run('course', 'list')).output).toBe((await halab.run('courses')).output);
    writeLab(createLabState('workshop', { course: 'friday' }));
    expect((await halab.run('--lab', 'workshop', 'lessons')).output).toContain('Names');
    expect(await halab.run('course', 'remove', 'friday')).toMatchObject({
      code: 2,
      output: expect.stringContaining('is used by the lab "workshop"'),
    });
    rmSync(join(halab.home, 'labs'), { recursive: true });
    expect(await halab.run('course', 'remove', 'friday')).toMatchObject({ code: 0 });
    expect((await halab.run('courses')).output).not.toContain('friday');
    expect((await halab.run('course', 'remove', 'friday')).output).toContain('There is no course');
  });

  it('replaces the course of the same name only if it is valid', async () => {
    await halab.run('course', 'add', course);
    const title = (): string =>
      readFileSync(join(halab.home, 'courses', 'friday', 'course.yaml'), 'utf8');
    const before = title();
    appendFileSync(join(course, 'course.yaml'), 'nonsense: 1\n');
    expect((await halab.run('course', 'add', course)).code).toBe(2);
    expect(title()).toBe(before);
    writeFileSync(join(course, 'course.yaml'), before.replace('for tests', 'for Fridays'));
    expect((await halab.run('course', 'add', course)).output).toContain(
      'Replaced the course "friday".',
    );
    expect(title()).toContain('for Fridays');
    expect(readdirSync(join(halab.home, 'courses'))).toEqual(['friday']);
  });

  it('cannot be confused with a built-in course, which is never removed', async () => {
    expect((await halab.run('course', 'remove', 'pacemaker')).output).toContain(
      'is built in and cannot be removed',
    );
    expect((await halab.run('lessons')).code).toBe(0);
  });

  it('does not break the course list if it cannot be loaded', async () => {
    await halab.run('course', 'add', course);
    const file = join(halab.home, 'courses', 'friday', 'course.yaml');
    appendFileSync(file, 'halab: 99.0.0\n');
    const { code, output: said } = await halab.run('courses');
    expect(code).toBe(0);
    expect(said).toContain('pacemaker:');
    expect(said).toContain('needs halab 99.0.0 or newer');
  });
});

describe('a course with incidents', () => {
  const getPath = (name: string): string => join(course, 'incidents', name);
  beforeEach(() => {
    rmSync(course, { recursive: true });
    cpSync(shopDir, course, { recursive: true });
  });

  it('is packed and added with its incidents, and shows every script with every value', async () => {
    writeFileSync(getPath('notes.sh'), 'evil');
    const file = join(sandbox, 'friday.tar.gz');
    writeFileSync(file, await packCourse(course));
    expect(await halab.run('course', 'add', file)).toMatchObject({ code: 0 });
    expect(readdirSync(join(halab.home, 'courses', 'friday', 'incidents')).sort()).toEqual(
      readdirSync(join(shopDir, 'incidents')).sort(),
    );
    const { output } = await halab.run('course', 'show', 'friday');
    const scripts = readdirSync(join(shopDir, 'incidents')).flatMap((name) => [
      ...readFileSync(getPath(name), 'utf8').matchAll(
        /\b(?:run|write|read|leave|rejoin): ([\w-]+)/g,
      ),
    ]);
    expect(scripts.length).toBeGreaterThan(15);
    for (const [, script] of scripts) expect(output).toContain(script);
    for (const value of ['apache', 'address-192.168.56.100', 'data'])
      expect(output).toContain(`ban ${value}`);
  });

  it('is rejected if only the last value of a variable makes an incident invalid', async () => {
    const source = readFileSync(getPath('typo.yaml'), 'utf8');
    const level = 'level: "{{a}}"\nvalues: { a: [hard, hard, hard, last] }';
    writeFileSync(getPath('typo.yaml'), source.replace('level: hard', level));
    const file = join(sandbox, 'it.tar.gz');
    writeFileSync(file, await packCourse(course));
    await expectRefusal(halab, ['course', 'add', file], 'friday/incidents/typo.yaml:4:8');
  });

  it.each(['incidents', 'incidents/ban.yaml'])('is rejected if %s is a link', async (name) => {
    renameSync(join(course, name), join(sandbox, 'secret'));
    symlinkSync(join(sandbox, 'secret'), join(course, name));
    await expectRefusal(halab, ['course', 'add', course], `"friday/${name}" is a link`);
  });
});

describe('a new course', () => {
  it('passes lint once it has a title, and accepts new lessons', async () => {
    const courseDir = join(sandbox, 'ha-day');
    expect((await halab.run('course', 'new', courseDir)).output).toContain(
      'halab lesson new LESSON',
    );
    expect((await halab.run('lesson', 'lint', courseDir)).output).toContain(
      'found a TODO placeholder',
    );
    const file = join(courseDir, 'course.yaml');
    writeFileSync(file, readFileSync(file, 'utf8').replace('TODO', 'A day of failures'));
    expect((await halab.run('lesson', 'lint', courseDir)).code).toBe(0);
    expect((await halab.run('lesson', 'new', 'mine', courseDir)).code).toBe(0);
    const lesson = readFileSync(join(courseDir, 'mine', 'lesson.yaml'), 'utf8');
    const [, schema = ''] = /schema=(\S+)/.exec(lesson) ?? [];
    expect(existsSync(join(courseDir, 'mine', schema))).toBe(true);
    expect(lesson).toContain('requires: [first-cluster]');
    expect((await halab.run('course', 'new', courseDir)).output).toContain(
      'already contains a course',
    );
    expect((await halab.run('course', 'new', join(sandbox, 'My Day'))).code).toBe(2);
  });
});
