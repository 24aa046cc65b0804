import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { stripVTControlCharacters } from 'node:util';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { inPages } from '../../../src/cli/terminal/reading.ts';
import { renderLesson } from '../../../src/cli/terminal/render.ts';
import { makeStyle } from '../../../src/cli/terminal/style.ts';
import { loadCourse } from '../../../src/course/load.ts';
import { createStubLab } from '../../../src/lab/lab.ts';
import { buildPrograms } from '../../support/build-programs.ts';
import type { Scene } from './guide-runner.ts';
import { TerminalProgram } from './terminal.ts';

let built = '';
const runner = (): string => join(built, 'guide.js');
beforeAll(async () => {
  built = await buildPrograms({ guide: 'test/cli/terminal/guide-runner' });
});
afterAll(() => rmSync(built, { recursive: true }));

/** A whole course takes each of these programs a second to read. */
const firstLesson = fileURLToPath(new URL('first-lesson', import.meta.url));

/** The lines of the first lesson's text that are not free, as a terminal of so many columns shows them, with colour. */
function linesOfLesson(columns: number): string[] {
  const course = loadCourse(firstLesson, createStubLab('default'));
  const [lesson] = course.lessons;
  if (lesson === undefined) throw new Error('a course without lessons');
  return stripVTControlCharacters(
    renderLesson(course, lesson, makeStyle({ width: columns - 1, color: true })),
  )
    .split('\n')
    .filter((line) => line.trim() !== '');
}

let folder: string;
let program: TerminalProgram | null;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'halab-reading-'));
  program = null;
});

afterEach(async () => {
  program?.end();
  await program?.exit;
  rmSync(folder, { recursive: true, force: true });
});

/** Lets an endless bring-up come to its end. */
const endBringUp = (): void => writeFileSync(join(folder, 'enough'), '');

/** A lab whose machines are off, and a learner who has not begun. */
async function bringUp(
  scene: Partial<Scene>,
  env: Record<string, string> = {},
): Promise<TerminalProgram> {
  writeFileSync(join(folder, 'lab'), 'down');
  program = new TerminalProgram(runner(), {
    env: {
      ...env,
      GUIDE: JSON.stringify({ folder, states: ['bare'], course: firstLesson, ...scene }),
    },
  });
  await program.answer('Your machines are off. Bring them up now?', 'y');
  return program;
}

/** Waits until the page shows a text. */
const shows = (person: TerminalProgram, text: string): Promise<void> =>
  person.until(`"${text}" on the page`, () => person.page().includes(text));

/** The lines of the page above the rule, without free ones. */
const pageOf = (person: TerminalProgram): string[] => {
  const lines = person.page().split('\n');
  return lines
    .slice(
      0,
      lines.findLastIndex((line) => /^[─-]{20,}$/.test(line)),
    )
    .filter((line) => line !== '');
};

describe('a lesson to read while the machines come up', () => {
  it('is shown page by page, all of it, with the progress in sight', async () => {
    const person = await bringUp({ endless: 'orderly' });
    const seen: string[] = [];
    for (let number = 1; ; number += 1) {
      await shows(person, `page ${number} of`);
      await shows(person, 'Making node1');
      expect(person.page()).toMatch(/Making node1 and 2 more · 0:\d\d of about 1:20/);
      seen.push(...pageOf(person));
      if (!person.page().includes('Space: next page')) break;
      person.type(' ');
    }
    expect(seen).toEqual(linesOfLesson(80));
    // Beyond the last page there is nothing, and nobody goes on before the machines are up.
    const last = pageOf(person);
    person.type(' g');
    person.type('b');
    await shows(person, 'Space: next page');
    person.type(' ');
    await person.until('the last page', () => !person.page().includes('Space: next page'));
    expect(pageOf(person)).toEqual(last);
  });

  it('says when the machines are up, and goes on at the word of the reader', async () => {
    const person = await bringUp({ endless: 'orderly' });
    await shows(person, 'page 1 of');
    // Nobody goes on before they are up: the next page is still shown.
    person.type('g ');
    await shows(person, 'page 2 of');
    endBringUp();
    await shows(person, '✓ The machines are up.');
    await person.whole(/^g: go on to the first task .*page \d+ of \d+$/);
    // The clock of what is done does not tick any more.
    const written = person.raw.length;
    await new Promise((resolve) => setTimeout(resolve, 700));
    expect(person.raw.slice(written)).toBe('');
    person.type('g');
    await person.see('Making storage (0:01)');
    await person.see('Task 1 of');
    await person.asked('What next?');
    expect(person.page()).toBe('');
    // What stood on the screen before still stands there.
    expect(person.screen()).toContain('Bring them up now?');
    expect(person.brokenLines()).toEqual([]);
    expect(person.raw.lastIndexOf('\u001b[?25l')).toBeLessThan(
      person.raw.lastIndexOf('\u001b[?25h'),
    );
  });

  it('writes one line anew while time passes, and no colour with NO_COLOR', async () => {
    const person = await bringUp({ endless: 'orderly' }, { NO_COLOR: '1' });
    await person.whole(/page 1 of \d+$/);
    const written = person.raw.length;
    const since = (): string => stripVTControlCharacters(person.raw.slice(written));
    await person.until('two seconds', () => since().split('of about 1:20').length > 2);
    expect(since()).toMatch(/^(◐ Making node1 and 2 more · \d:\d\d of about 1:20)+$/);
    // biome-ignore lint/suspicious/noControlCharactersInRegex: that is what they begin with.
    expect(person.raw).not.toMatch(/\u001b\[\d[\d;:]*m/);
  });

  it('fits itself to a terminal that is resized', async () => {
    const person = await bringUp({ endless: 'orderly' });
    await shows(person, 'page 1 of');
    person.type(' ');
    await shows(person, 'page 2 of');
    person.resize(50, 12);
    // What is wider than the terminal is broken as the terminal would: the letters are compared, not the lines.
    const letters = (lines: readonly string[]): string => lines.join('').replaceAll(/\s/g, '');
    const narrow = letters(linesOfLesson(50));
    await person.until('a page for 50 columns', () => {
      const page = pageOf(person);
      return page.length > 0 && page.length <= 9 && narrow.includes(letters(page));
    });
    // The reader is still within what was the second page.
    expect(person.page()).not.toContain('page 1 of');
    expect(person.page().split('\n')).toHaveLength(12);
    expect(person.page()).toMatch(/Making node1 and 2 more · 0:\d\d of about 1:20/);
  });

  it('ends when the bring-up fails, with the error on the screen as it was', async () => {
    const person = await bringUp({ endless: 'orderly', failing: true });
    await shows(person, 'page 1 of');
    endBringUp();
    await person.see('Vagrant could not make the machines.');
    expect(person.page()).toBe('');
    expect(person.screen()).toMatch(/Making node1: stopped after \d:\d\d/);
    expect(await person.exit).toBe(3);
  });

  it('ends in order at Ctrl-C', async () => {
    const person = await bringUp({ endless: 'orderly' });
    await shows(person, 'page 1 of');
    person.type('\u0003');
    await person.see('Stopping in order. A second Ctrl-C stops at once.');
    await person.see(
      'Interrupted. Nothing is lost: the machines stay as they are.\nCarry on with: halab',
    );
    expect(await person.exit).toBe(130);
  });

  it('ends at once at a second Ctrl-C, when the work does not end', async () => {
    const person = await bringUp({ endless: 'deaf' });
    await shows(person, 'page 1 of');
    person.type('\u0003');
    await person.see('Stopping in order.');
    person.type('\u0003');
    expect(await person.exit).toBe(130);
  });

  it('can be left by Ctrl-C when the machines are up', async () => {
    const person = await bringUp({});
    await shows(person, 'The machines are up.');
    person.type('\u0003');
    await person.see('Nothing is lost. Carry on with: halab');
    expect(await person.exit).toBe(130);
  });

  it('is not offered with --yes, which wants no questions', async () => {
    writeFileSync(join(folder, 'lab'), 'down');
    program = new TerminalProgram(runner(), {
      env: { GUIDE: JSON.stringify({ folder, states: ['bare'], yes: true }) },
    });
    await program.asked('What next?');
    expect(program.raw).not.toContain('\u001b[?1049h');
  });
});

describe('pages', () => {
  const text = ['a', 'b', 'c', 'd', '', 'e', 'f', 'g', 'h', 'i', 'j', 'k'];

  it('end between paragraphs where that wastes little, and begin with no free line', () => {
    expect(inPages(text, 5)).toEqual([
      ['a', 'b', 'c', 'd'],
      ['e', 'f', 'g', 'h', 'i'],
      ['j', 'k'],
    ]);
    expect(inPages(text, 8)).toEqual([text.slice(0, 8), text.slice(8)]);
    expect(inPages(text, 12)).toEqual([text]);
    expect(inPages([], 5)).toEqual([]);
  });
});
