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
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { Header, type HeaderData } from 'tar';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { packed } from '../../src/course/archive.ts';
import { newRecord, writeLab } from '../../src/lab/lab.ts';
import { type OwnHalab, ownHalab } from '../cli/commands/halab.ts';

const sound = fileURLToPath(new URL('../fixtures/lessons/valid', import.meta.url));

let halab: OwnHalab;
/** All that this halab could reach by a path that leads out: its home lies in it. */
let around = '';
/** A sound course, for a test to spoil. */
let course = '';
beforeEach(() => {
  halab = ownHalab();
  around = dirname(halab.home);
  course = join(around, 'friday');
  cpSync(sound, course, { recursive: true });
  vi.spyOn(process, 'cwd').mockReturnValue(around);
});
afterEach(() => {
  vi.restoreAllMocks();
  halab.remove();
});

/** An entry of a tar, with whatever is asked for in its header. */
function entry(path: string, content: string | Buffer = '', header: HeaderData = {}): Buffer {
  const body = Buffer.from(content);
  const head = Buffer.alloc(512);
  new Header({ path, mode: 0o644, size: body.length, type: 'File', ...header }).encode(head);
  return Buffer.concat([head, body, Buffer.alloc((512 - (body.length % 512)) % 512)]);
}

const text = (file: string): string => readFileSync(join(sound, file), 'utf8');

/** The entries of a sound course. */
const whole = (name = 'friday', change: Readonly<Record<string, string>> = {}): Buffer[] =>
  [
    'course.yaml',
    'names/lesson.yaml',
    'names/lesson.md',
    'service/lesson.yaml',
    'service/lesson.md',
  ].map((file) => entry(`${name}/${file}`, change[file] ?? text(file)));

const end = Buffer.alloc(1024);
const archiveOf = (...entries: Buffer[]): Buffer => gzipSync(Buffer.concat([...entries, end]));

/** Every file and folder around halab's home and in it, with what it holds. Read courses are kept in `cache`. */
const everything = (): string[] =>
  readdirSync(around, { recursive: true, encoding: 'utf8' })
    .filter((name) => !/^home(\/(courses|cache.*))?$/.test(name))
    .map((name) => {
      const file = join(around, name);
      return `${name} ${statSync(file).isFile() ? readFileSync(file, 'latin1') : ''}`;
    })
    .sort();

/** Has an archive added, which must be refused and leave nothing. @returns what halab says. */
async function refusal(archive: Buffer): Promise<string> {
  const file = join(around, 'it.tar.gz');
  writeFileSync(file, archive);
  const before = everything();
  const { code, said } = await halab.run('course', 'add', file);
  expect(everything()).toEqual(before);
  expect(said).not.toMatch(/mistake in halab|\n\s+at /);
  // biome-ignore lint/suspicious/noControlCharactersInRegex: that is what must not be there
  expect(said).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f]/);
  expect(code).toBe(2);
  return said;
}

describe('an archive that means mischief is refused, and nothing is written', () => {
  const evil = 'evil';
  it.each<[string, () => Buffer, string]>([
    [
      'a path that leads up',
      () => archiveOf(...whole(), entry('friday/../../../evil', evil)),
      '"friday/../../../evil" in it leads out of the course.',
    ],
    [
      'a path that begins by leading up',
      () => archiveOf(entry('../friday/course.yaml', evil), ...whole()),
      '"../friday/course.yaml" in it leads out of the course.',
    ],
    [
      'an absolute path',
      () => archiveOf(...whole(), entry(join(around, 'evil'), evil)),
      'evil" in it leads out of the course.',
    ],
    [
      'a long path that leads up, told in a header of its own',
      () => {
        const record = ' path=friday/../../evil\n';
        const pax = `${record.length + 2}${record}`;
        return archiveOf(...whole(), entry('x', pax, { type: 'ExtendedHeader' }), entry('x', evil));
      },
      '"friday/../../evil" in it leads out of the course.',
    ],
    [
      'a symbolic link to a file of yours',
      () =>
        archiveOf(
          ...whole(),
          entry('friday/extra/lesson.md', '', { type: 'SymbolicLink', linkpath: '/etc/passwd' }),
        ),
      '"friday/extra/lesson.md" in it is a link.',
    ],
    [
      'a link to a folder, and a file behind it',
      () =>
        archiveOf(
          ...whole(),
          entry('friday/out', '', { type: 'SymbolicLink', linkpath: around }),
          entry('friday/out/lesson.md', evil),
        ),
      '"friday/out" in it is a link.',
    ],
    [
      'a hard link',
      () =>
        archiveOf(
          ...whole(),
          entry('friday/extra/lesson.md', '', { type: 'Link', linkpath: '/etc/passwd' }),
        ),
      '"friday/extra/lesson.md" in it is a link.',
    ],
    [
      'a character device',
      () => archiveOf(...whole(), entry('friday/zero', '', { type: 'CharacterDevice', devmaj: 1 })),
      '"friday/zero" in it is a device.',
    ],
    [
      'a disk',
      () => archiveOf(...whole(), entry('friday/sda', '', { type: 'BlockDevice', devmaj: 8 })),
      '"friday/sda" in it is a device.',
    ],
    [
      'a pipe',
      () => archiveOf(...whole(), entry('friday/pipe', '', { type: 'FIFO' })),
      '"friday/pipe" in it is a pipe.',
    ],
    [
      'a file that grows when it is unpacked',
      () => archiveOf(...whole(), entry('friday/big', Buffer.alloc(40 * 1024 * 1024))),
      'Unpacked it has more than 32 MiB.',
    ],
    [
      'an archive in the archive that grows then',
      () => gzipSync(gzipSync(Buffer.alloc(40 * 1024 * 1024))),
      'It is no tar.gz, or damaged.',
    ],
    [
      'one lesson that is too large',
      () => archiveOf(...whole('friday', { 'names/lesson.md': 'x '.repeat(200_000) })),
      'friday/names/lesson.md: the file cannot be read: it has 400000 bytes',
    ],
    [
      'more files than anybody would write',
      () => archiveOf(...Array.from({ length: 2000 }, (_, at) => entry(`friday/a${at}/lesson.md`))),
      'It has 2000 files and folders; a course has at most 1000.',
    ],
    [
      'a name that steers the terminal',
      () => archiveOf(...whole(), entry('friday/\u001b[2Jall is well', evil)),
      '"friday/\\u001b[2Jall is well" in it has a name that would steer a terminal.',
    ],
    [
      'the same file twice, for who reads only the first',
      () => archiveOf(...whole(), entry('friday/names/lesson.yaml', evil)),
      '"friday/names/lesson.yaml" is in it twice.',
    ],
    [
      'a name that is an option',
      () => archiveOf(...whole('-rf')),
      'The folder "-rf" cannot be a course\'s.',
    ],
    ["the name of one of halab's courses", () => archiveOf(...whole('pacemaker')), 'of its own'],
    [
      'two folders',
      () => archiveOf(...whole(), ...whole('saturday')),
      'Expected one folder in it, with the course.',
    ],
    ['no folder', () => archiveOf(entry('course.yaml', text('course.yaml'))), 'cannot be a course'],
    ['what breaks off', () => gzipSync(Buffer.concat(whole()).subarray(0, 2000)), 'It is damaged'],
    [
      'half of the file',
      () => archiveOf(...whole()).subarray(0, 600),
      'It is no tar.gz, or damaged',
    ],
    [
      'a header that is changed',
      () => {
        const [first = end, ...others] = whole();
        first[3] = 0x78;
        return archiveOf(first, ...others);
      },
      'It is damaged',
    ],
    ['a program', () => readFileSync(process.execPath).subarray(0, 100_000), 'It is no tar.gz'],
    ['nothing', () => Buffer.alloc(0), 'It is no tar.gz'],
    [
      'a text that steers the terminal',
      () => archiveOf(...whole('friday', { 'names/lesson.md': 'All is \u001b]0;well\u0007.' })),
      'a control character (U+001B) has no place in a lesson',
    ],
    [
      'YAML that grows when it is read',
      () => {
        const bomb = ['a: &a [x, x, x, x, x, x, x, x, x]'];
        for (let at = 0; at < 12; at += 1) {
          const [one, next] = [97 + at, 98 + at].map((code) => String.fromCharCode(code));
          bomb.push(`${next}: &${next} [${Array(9).fill(`*${one}`).join()}]`);
        }
        return archiveOf(...whole('friday', { 'course.yaml': bomb.join('\n') }));
      },
      'friday/course.yaml',
    ],
    [
      'a lesson of which the list says that it lies elsewhere',
      () =>
        archiveOf(
          ...whole('friday', {
            'course.yaml': text('course.yaml').replace('[names', '[../../../etc, names'),
          }),
        ),
      'expected the name of a lesson',
    ],
    [
      'a newer halab that it needs',
      () =>
        archiveOf(...whole('friday', { 'course.yaml': `${text('course.yaml')}halab: 99.0.0\n` })),
      'The course "friday" needs halab 99.0.0 or newer; this is halab ',
    ],
  ])('%s', async (_, archive, sentence) => {
    expect(await refusal(archive())).toContain(sentence);
  });
});

describe('what an archive has beside the course', () => {
  it('is not taken: other files, names that differ by case, rights and owners', async () => {
    const file = join(around, 'it.tgz');
    writeFileSync(
      file,
      archiveOf(
        ...whole(),
        entry('friday/run.sh', 'touch evil', { mode: 0o6755, uid: 0 }),
        entry('friday/Names/lesson.md', 'evil'),
        entry('friday/__proto__/lesson.md', 'evil'),
        entry('friday/constructor/lesson.md', 'evil', { mode: 0o6777, uid: 0 }),
      ),
    );
    expect(await halab.run('course', 'add', file)).toMatchObject({ code: 0 });
    const place = join(halab.home, 'courses', 'friday');
    const files = readdirSync(place, { recursive: true, encoding: 'utf8' });
    expect(files.sort()).toEqual([
      ...['constructor', 'constructor/lesson.md', 'course.yaml'],
      ...['names', 'names/lesson.md', 'names/lesson.yaml'],
      ...['service', 'service/lesson.md', 'service/lesson.yaml'],
    ]);
    for (const name of files) expect(statSync(join(place, name)).mode & 0o7077, name).toBe(0);
  });
});

describe('a folder that means mischief', () => {
  it.each([
    ['names/lesson.md', '"friday/names/lesson.md" in it is a link.'],
    ['names', '"friday/names" in it is a link.'],
  ])('is refused with a link in the place of %s, and so is its packing', async (name, sentence) => {
    renameSync(join(course, name), join(around, 'secret'));
    symlinkSync(join(around, 'secret'), join(course, name));
    const before = everything();
    for (const words of [
      ['course', 'add', course],
      ['course', 'pack', course],
    ]) {
      const { code, said } = await halab.run(...words);
      expect(said).toContain(sentence);
      expect(code).toBe(2);
    }
    expect(everything()).toEqual(before);
  });

  it('is refused with a pipe in it', async () => {
    rmSync(join(course, 'names', 'lesson.md'));
    execFileSync('mkfifo', [join(course, 'names', 'lesson.md')]);
    const { code, said } = await halab.run('course', 'add', course);
    expect(said).toContain('it is a pipe; expected an ordinary file');
    expect(code).toBe(2);
  });
});

describe('a course from elsewhere', () => {
  it('is added by its file, shown, listed, learned without it, and removed', async () => {
    const file = join(around, 'friday.tar.gz');
    writeFileSync(file, await packed(course));
    rmSync(course, { recursive: true });
    expect((await halab.run('course', 'add', file)).said).toContain(
      'The course "friday" is added.',
    );
    rmSync(file);
    expect((await halab.run('courses')).said).toContain('friday: A course for tests');
    expect((await halab.run('course', 'list')).said).toBe((await halab.run('courses')).said);
    writeLab(newRecord('workshop', { course: 'friday' }));
    expect((await halab.run('--lab', 'workshop', 'lessons')).said).toContain('Names');
    expect(await halab.run('course', 'remove', 'friday')).toMatchObject({
      code: 2,
      said: expect.stringContaining('the lab "workshop" would be left without lessons'),
    });
    rmSync(join(halab.home, 'labs'), { recursive: true });
    expect(await halab.run('course', 'remove', 'friday')).toMatchObject({ code: 0 });
    expect((await halab.run('courses')).said).not.toContain('friday');
    expect((await halab.run('course', 'remove', 'friday')).said).toContain('There is no course');
  });

  it('takes the place of the one of that name, unless it has mistakes', async () => {
    await halab.run('course', 'add', course);
    const title = (): string =>
      readFileSync(join(halab.home, 'courses', 'friday', 'course.yaml'), 'utf8');
    const before = title();
    appendFileSync(join(course, 'course.yaml'), 'nonsense: 1\n');
    expect((await halab.run('course', 'add', course)).code).toBe(2);
    expect(title()).toBe(before);
    writeFileSync(join(course, 'course.yaml'), before.replace('for tests', 'for Fridays'));
    expect((await halab.run('course', 'add', course)).said).toContain('the one before');
    expect(title()).toContain('for Fridays');
    expect(readdirSync(join(halab.home, 'courses'))).toEqual(['friday']);
  });

  it('leaves the courses of halab where they are', async () => {
    expect((await halab.run('course', 'remove', 'pacemaker')).said).toContain('it stays');
    expect((await halab.run('lessons')).code).toBe(0);
  });

  it('that this halab cannot read leaves the list of the others', async () => {
    await halab.run('course', 'add', course);
    const file = join(halab.home, 'courses', 'friday', 'course.yaml');
    appendFileSync(file, 'halab: 99.0.0\n');
    const { code, said } = await halab.run('courses');
    expect(code).toBe(0);
    expect(said).toContain('pacemaker:');
    expect(said).toContain('needs halab 99.0.0 or newer');
  });
});

describe('a course of your own', () => {
  it('is begun in a folder of yours, and has nothing wrong once it has a title', async () => {
    const own = join(around, 'ha-day');
    expect((await halab.run('course', 'new', own)).said).toContain('halab lesson new LESSON');
    expect((await halab.run('lesson', 'lint', own)).said).toContain('expected no TODO');
    const file = join(own, 'course.yaml');
    writeFileSync(file, readFileSync(file, 'utf8').replace('TODO', 'A day of failures'));
    expect((await halab.run('lesson', 'lint', own)).code).toBe(0);
    expect((await halab.run('lesson', 'new', 'mine', own)).code).toBe(0);
    const lesson = readFileSync(join(own, 'mine', 'lesson.yaml'), 'utf8');
    const [, schema = ''] = /schema=(\S+)/.exec(lesson) ?? [];
    expect(existsSync(join(own, 'mine', schema))).toBe(true);
    expect(lesson).toContain('requires: [first-cluster]');
    expect((await halab.run('course', 'new', own)).said).toContain('has a course already');
    expect((await halab.run('course', 'new', join(around, 'My Day'))).code).toBe(2);
  });
});
