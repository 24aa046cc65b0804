import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { stripVTControlCharacters } from 'node:util';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { paginate } from '../../../src/cli/terminal/pager.ts';
import { renderLesson } from '../../../src/cli/terminal/render/lesson.ts';
import { createStyle } from '../../../src/cli/terminal/style.ts';
import { loadCourse } from '../../../src/course/load/load.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import { buildPrograms } from '../../support/build-programs.ts';
import type { Scenario } from './guide-runner.ts';
import { TerminalProgram } from './terminal-program.ts';

let built = '';
const getRunnerPath = (): string => join(built, 'guide.js');
beforeAll(async () => {
  built = await buildPrograms({ guide: 'test/cli/terminal/guide-runner' });
});
afterAll(() => rmSync(built, { recursive: true }));

/**
 * A course with one lesson, because each test program would need a second to load a full course.
 */
const firstLesson = fileURLToPath(new URL('first-lesson', import.meta.url));

/**
 * Returns the non-empty lines of the first lesson, as a colour terminal of that width shows them.
 */
function getLessonLines(columns: number): string[] {
  const course = loadCourse(firstLesson, createStubLab('default'));
  const [lesson] = course.lessons;
  if (lesson === undefined) throw new Error('The test course has no lessons.');
  return stripVTControlCharacters(
    renderLesson(
      course,
      lesson,
      'default',
      'pcs',
      createStyle({ width: columns - 1, color: true }),
    ),
  )
    .split('\n')
    .filter((line) => line.trim() !== '');
}

let dir: string;
let program: TerminalProgram | null;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-pager-'));
  program = null;
});

afterEach(async () => {
  program?.end();
  await program?.exit;
  rmSync(dir, { recursive: true, force: true });
});

/** Lets an endless bring-up finish. */
const endBringUp = (): void => writeFileSync(join(dir, 'enough'), '');

/** Starts the guide for a new learner with a stopped lab, and agrees to start the machines. */
async function bringUp(
  scenario: Partial<Scenario>,
  env: Record<string, string> = {},
): Promise<TerminalProgram> {
  writeFileSync(join(dir, 'lab'), 'down');
  program = new TerminalProgram(getRunnerPath(), {
    env: {
      ...env,
      GUIDE: JSON.stringify({ dir, states: ['bare'], course: firstLesson, ...scenario }),
    },
  });
  await program.answer("The lab's machines are not running. Start them now?", 'y');
  return program;
}

/** Waits until the pager shows the text. */
const waitForPage = (user: TerminalProgram, text: string): Promise<void> =>
  user.until(`"${text}" on the page`, () => user.alternateScreen().includes(text));

/** Returns the non-empty lines of the page above the footer. */
const readPage = (user: TerminalProgram): string[] => {
  const lines = user.alternateScreen().split('\n');
  return lines
    .slice(
      0,
      lines.findLastIndex((line) => /^[─-]{20,}$/.test(line)),
    )
    .filter((line) => line !== '');
};

describe('the pager during bring-up', () => {
  it('shows the whole lesson page by page, with the progress line', async () => {
    const user = await bringUp({ endless: 'interruptible' });
    const shown: string[] = [];
    for (let number = 1; ; number += 1) {
      await waitForPage(user, `page ${number} of`);
      await waitForPage(user, 'Creating node1');
      expect(user.alternateScreen()).toMatch(/Creating node1 \(\+2 more\) · 0:\d\d of about 1:20/);
      shown.push(...readPage(user));
      if (!user.alternateScreen().includes('Space: next page')) break;
      user.type(' ');
    }
    expect(shown).toEqual(getLessonLines(80));
    // Space does nothing on the last page, and "g" does nothing before the machines are up.
    const last = readPage(user);
    user.type(' g');
    user.type('b');
    await waitForPage(user, 'Space: next page');
    user.type(' ');
    await user.until('the last page', () => !user.alternateScreen().includes('Space: next page'));
    expect(readPage(user)).toEqual(last);
  });

  it('reports when the machines are up, and continues on "g"', { tags: 'slow' }, async () => {
    const user = await bringUp({ endless: 'interruptible' });
    await waitForPage(user, 'page 1 of');
    // "g" is ignored until then, so Space still turns the page.
    user.type('g ');
    await waitForPage(user, 'page 2 of');
    endBringUp();
    await waitForPage(user, '✓ The machines are up.');
    await user.waitForFrame(/^g: continue to the first task .*page \d+ of \d+$/);
    // Nothing is repainted once the operation has finished.
    const written = user.raw.length;
    await new Promise((resolve) => setTimeout(resolve, 700));
    expect(user.raw.slice(written)).toBe('');
    user.type('g');
    await user.waitForText('Creating storage (0:01)');
    await user.waitForText('Task 1 of');
    await user.waitForPrompt('What next?');
    expect(user.alternateScreen()).toBe('');
    // The learner left before the last page, so the introduction is printed.
    expect(user.screen()).toContain('Lesson 1 of');
    // The earlier contents of the screen are still there.
    expect(user.screen()).toContain('Start them now?');
    expect(user.wrappedLines()).toEqual([]);
    expect(user.raw.lastIndexOf('\u001b[?25l')).toBeLessThan(user.raw.lastIndexOf('\u001b[?25h'));
  });

  it('repaints only the progress line, and uses no colour with NO_COLOR', {
    tags: 'slow',
  }, async () => {
    const user = await bringUp({ endless: 'interruptible' }, { NO_COLOR: '1' });
    await user.waitForFrame(/page 1 of \d+$/);
    const written = user.raw.length;
    const getNewOutput = (): string => stripVTControlCharacters(user.raw.slice(written));
    await user.until('two seconds', () => getNewOutput().split('of about 1:20').length > 2);
    expect(getNewOutput()).toMatch(/^(◐ Creating node1 \(\+2 more\) · \d:\d\d of about 1:20)+$/);
    // biome-ignore lint/suspicious/noControlCharactersInRegex: SGR sequences start with ESC.
    expect(user.raw).not.toMatch(/\u001b\[\d[\d;:]*m/);
  });

  it('adapts to a resized terminal', { tags: 'slow' }, async () => {
    const user = await bringUp({ endless: 'interruptible' });
    await waitForPage(user, 'page 1 of');
    user.type(' ');
    await waitForPage(user, 'page 2 of');
    user.resize(50, 12);
    // Overlong lines are hard-wrapped, so compare characters instead of lines.
    const joinCharacters = (lines: readonly string[]): string =>
      lines.join('').replaceAll(/\s/g, '');
    const narrow = joinCharacters(getLessonLines(50));
    await user.until('a page for 50 columns', () => {
      const page = readPage(user);
      return page.length > 0 && page.length <= 9 && narrow.includes(joinCharacters(page));
    });
    // The pager still shows text from what was the second page.
    expect(user.alternateScreen()).not.toContain('page 1 of');
    expect(user.alternateScreen().split('\n')).toHaveLength(12);
    expect(user.alternateScreen()).toMatch(/Creating node1 \(\+2 more\) · 0:\d\d of about 1:20/);
  });

  it('closes and shows the error on the normal screen if the bring-up fails', {
    tags: 'slow',
  }, async () => {
    const user = await bringUp({ endless: 'interruptible', failing: true });
    await waitForPage(user, 'page 1 of');
    endBringUp();
    await user.waitForText('Vagrant could not create the machines.');
    expect(user.alternateScreen()).toBe('');
    expect(user.screen()).toMatch(/Creating node1: stopped after \d:\d\d/);
    expect(await user.exit).toBe(3);
  });

  it('stops cleanly on Ctrl-C', async () => {
    const user = await bringUp({ endless: 'interruptible' });
    await waitForPage(user, 'page 1 of');
    user.type('\u0003');
    await user.waitForText('Stopping cleanly. Press Ctrl-C again to exit immediately.');
    await user.waitForText(
      'Interrupted. The machines were left as they are.\nTo continue, run: halab',
    );
    expect(await user.exit).toBe(130);
  });

  it('exits on the second Ctrl-C if the operation does not stop', { tags: 'slow' }, async () => {
    const user = await bringUp({ endless: 'uninterruptible' });
    await waitForPage(user, 'page 1 of');
    user.type('\u0003');
    await user.waitForText('Stopping cleanly.');
    user.type('\u0003');
    expect(await user.exit).toBe(130);
  });

  it('exits on Ctrl-C after the machines are up', { tags: 'slow' }, async () => {
    const user = await bringUp({});
    await waitForPage(user, 'The machines are up.');
    user.type('\u0003');
    await user.waitForText('Your progress is saved. To continue, run: halab');
    expect(await user.exit).toBe(130);
  });

  it('is not shown with --yes', { tags: 'slow' }, async () => {
    writeFileSync(join(dir, 'lab'), 'down');
    program = new TerminalProgram(getRunnerPath(), {
      env: { GUIDE: JSON.stringify({ dir, states: ['bare'], yes: true }) },
    });
    await program.waitForPrompt('What next?');
    expect(program.raw).not.toContain('\u001b[?1049h');
  });
});

describe('paginate', () => {
  const text = ['a', 'b', 'c', 'd', '', 'e', 'f', 'g', 'h', 'i', 'j', 'k'];

  it('prefers paragraph breaks and skips empty lines at the top of a page', {
    tags: 'slow',
  }, () => {
    expect(paginate(text, 5)).toEqual([
      ['a', 'b', 'c', 'd'],
      ['e', 'f', 'g', 'h', 'i'],
      ['j', 'k'],
    ]);
    expect(paginate(text, 8)).toEqual([text.slice(0, 8), text.slice(8)]);
    expect(paginate(text, 12)).toEqual([text]);
    expect(paginate([], 5)).toEqual([]);
  });
});
