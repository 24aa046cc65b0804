import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { spawn } from '@lydell/node-pty';
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { putProgram } from '../../support/fake-executable.ts';
import { type LabInMemory, makeLabInMemory } from '../../support/in-memory-lab.ts';
import { until } from '../../support/wait.ts';
import { openBrowser } from './browser.ts';

// The built `halab desk` in a terminal, on a lab that has a record and no machines, with a program in the place of xdg-open.

const main = fileURLToPath(new URL('../../../dist/main.js', import.meta.url));

let browser: Browser;
let memory: LabInMemory;
let programs: string;
/** Has the words that xdg-open was called with. */
let called: string;

beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

beforeEach(() => {
  memory = makeLabInMemory();
  programs = mkdtempSync(join(tmpdir(), 'halab-opening-'));
  called = join(programs, 'called');
  for (const name of ['vagrant', 'virsh', 'unshare', 'ssh']) putProgram(programs, name, 'exit 1');
  // It fails, too, which is no matter to the desk.
  putProgram(
    programs,
    'xdg-open',
    `printf %s "$*" > ${called}.new; mv ${called}.new ${called}; exit 3`,
  );
});
afterEach(() => {
  memory.remove();
  rmSync(programs, { recursive: true });
});

async function start(...words: string[]) {
  const PATH = `${programs}${delimiter}${process.env.PATH}`;
  const env = { ...process.env, PATH, DISPLAY: ':99', SSH_CONNECTION: '', SSH_TTY: '' };
  const desk = spawn(process.execPath, [main, 'desk', '--lab', 'test', ...words], { env });
  let isOver = false;
  const ended = new Promise((resolve) => desk.onExit(resolve)).finally(() => {
    isOver = true;
  });
  onTestFinished(() => void (isOver || desk.kill('SIGKILL')));
  let printed = '';
  desk.onData((data) => {
    printed += data;
  });
  await until(() => expect(printed).toContain('Ctrl-C ends it'));
  return { desk, ended, address: /https?:\S+/.exec(printed)?.[0] ?? '' };
}

const leftInHome = (): string[] => readdirSync(homedir()).filter((name) => /halab/.test(name));

it('opens the browser by a private file, without the token in any words, and leaves nothing after Ctrl-C', async () => {
  const { desk, ended, address } = await start();
  const file = await until(() => readFileSync(called, 'utf8'));
  expect(file).not.toContain(new URL(address).searchParams.get('token'));
  expect([dirname(file), statSync(file).mode & 0o777]).toEqual([homedir(), 0o600]);
  const page = await browser.newPage();
  await page.goto(pathToFileURL(file).href, { waitUntil: 'commit' });
  await page.locator('.picture').waitFor({ timeout: 120_000 });
  desk.write('\u0003');
  expect(await ended).toMatchObject({ exitCode: 130 });
  expect(leftInHome()).toEqual([]);
});

it('ends, and leaves no file, when its terminal is closed', async () => {
  const { desk, ended } = await start();
  await until(() => readFileSync(called));
  desk.kill('SIGHUP');
  await ended;
  expect(leftInHome()).toEqual([]);
});

it.each([['--no-open'], ['--listen=127.0.0.2']])('opens none with %s', async (option) => {
  const { desk, ended } = await start(option);
  desk.write('\u0003');
  expect(await ended).toMatchObject({ exitCode: 130 });
  expect(existsSync(called)).toBe(false);
});
