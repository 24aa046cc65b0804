import { appendFileSync, readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { readLab } from '../../../src/lab/lab.ts';
import { openBrowser } from './browser.ts';
import { ofLab, running, signal, startedBy } from './processes.ts';
import {
  halab,
  keptAs,
  lab,
  labAt,
  leaveLab,
  type Served,
  serve,
  takePicture,
} from './real-lab.ts';

// Fault by fault on real machines, with the page open: it says what is so, and comes back without being loaded again.
// With DESK_PICTURES=FOLDER it leaves pictures there, and in faults.txt all that the page has said, and when.

/** At its start the cluster has the virtual address. */
const lesson = 'nfs-mount';
const machines = ['node1', 'node2', 'storage'];

let browser: Browser;
let desk: Served;
let page: Page;
let runFolder: string;
/** What the page has said during this test, each time that it was something else. */
let said: string[] = [];
let began = 0;
let listening: NodeJS.Timeout;
const errors: Error[] = [];

/** What the page says of the lab and of its terminals, a thing a line. */
async function says(): Promise<string> {
  const things = 'p.lost, .notice .words, .lab .unseen li, .age, .away, .trouble';
  // In one step, so that all of it is of one moment.
  const texts = await page.evaluate<string[]>(
    `[...document.querySelectorAll('${things}')].map((one) => one.textContent)`,
  );
  const now = [...new Set(texts)].join('\n');
  // A clock that goes on is no news.
  const timeless = (words = '') => words.replace(/seen (just now|[\d:]+ ago).*|for \d+ s/g, '');
  if (timeless(now) !== timeless(said.at(-1))) {
    said.push(now);
    note(`after ${((Date.now() - began) / 1000).toFixed(0)} s\n${now.replace(/^/gm, '    ')}`);
  }
  return now;
}

function note(words: string): void {
  const file = keptAs('faults.txt');
  if (file !== null) appendFileSync(file, `${words}\n`);
}

const eventually = (what: (now: string) => void): Promise<void> =>
  vi.waitFor(async () => what(await says()), { timeout: 240_000, interval: 500 });

const shows = (...patterns: RegExp[]): Promise<void> =>
  eventually((now) => {
    for (const pattern of patterns) expect(now).toMatch(pattern);
  });

async function type(machine: string, line: string): Promise<void> {
  await page.getByRole('tab', { name: machine }).click();
  await page.getByRole('tabpanel').locator('.xterm-screen').click();
  await page.keyboard.type(`${line}\n`);
}

let asked = 0;
async function shellAnswers(machine: string): Promise<void> {
  asked += 1;
  await type(machine, `echo answer ${asked} of $HOSTNAME`);
  await page.getByRole('tabpanel').getByText(`answer ${asked} of ${machine}`).waitFor();
}

/** Waits until the page shows a whole cluster and nothing else, and each of its terminals has a shell that answers. */
async function allIsWell(): Promise<void> {
  await eventually((now) => {
    expect(now.split('\n')).toEqual([
      expect.stringMatching(/^seen (just now|0:0\d ago)|no change since$/),
      expect.stringMatching(/^node1: on, online, (DC, )?2 of 2 votes/),
      expect.stringMatching(/^node2: on, online, (DC, )?2 of 2 votes/),
      'storage: on',
      expect.stringMatching(/^storage asks .*: answers$/),
    ]);
    expect(now.match(/\(here\), vip \(Started\)/g)).toHaveLength(1);
  });
  for (const machine of machines) await shellAnswers(machine);
}

beforeAll(async () => {
  await labAt(lesson);
  runFolder = readLab(lab).runFolder;
  desk = await serve();
  browser = await openBrowser();
  page = await (await browser.newContext({ viewport: { width: 1280, height: 800 } })).newPage();
  page.setDefaultTimeout(120_000);
  page.on('pageerror', (error) => errors.push(error));
  await page.goto(desk.address);
  began = Date.now();
  await allIsWell();
  // A page that is closed says nothing any more.
  listening = setInterval(() => says().catch(() => {}), 500);
}, 1_800_000);

afterAll(async () => {
  clearInterval(listening);
  await browser?.close();
  await desk?.end();
  await leaveLab();
}, 300_000);

beforeEach(({ task }) => {
  note(`\n== ${task.name}`);
  said = [];
  began = Date.now();
});

afterEach(() => expect(errors.splice(0)).toEqual([]));

it('desk killed: says that it shows how it was, and what to do; the next desk lets in by its own address alone', async () => {
  await desk.end('SIGKILL');
  await shows(
    /^No connection to halab\. This is how it was\..* start it again/m,
    /seen 0:\d\d ago/,
  );
  await takePicture(page, 'desk-killed');
  // Nobody knows that.
  expect(await says()).not.toMatch(/no change since|: answers/);
  await vi.waitFor(
    () => expect(ofLab(runFolder).filter(({ words }) => words.includes(' -tt '))).toEqual([]),
    30_000,
  );

  desk = await serve('--port', new URL(desk.address).port);
  expect((await page.request.get(page.url())).status()).toBe(401);
  // It has another path, too: the page does not find back by itself.
  await page.goto(desk.address);
  await allIsWell();
});

it('ssh cut: new shells begin, and no machine passes for off', async () => {
  await type('storage', 'cut=no; tput smcup; echo "the whole screen of $HOSTNAME"');
  await page.getByText('the whole screen of storage').waitFor();
  const connections = ofLab(runFolder).filter(({ words }) => words.includes('[mux]'));
  // Root's and the learner's, to each machine.
  expect(connections).toHaveLength(2 * machines.length);
  signal(connections, 'SIGKILL');
  await shows(/A new shell begins/);
  await takePicture(page, 'ssh-cut');
  await allIsWell();
  await type('storage', 'echo "this shell is $(test $cut || echo new)"');
  await page.getByText('this shell is new').waitFor();
  const screen = await page.getByRole('tabpanel').locator('.xterm-rows > div').allTextContents();
  expect(screen.join('\n')).not.toMatch(/the whole screen of storage|vagrant@.*vagrant@/);
  expect(said.join('\n')).not.toMatch(/(:|is) off|offline|come apart|no answer for/);
});

it('machine powered off: shows the other node take over, and has its terminal back when it is on', async () => {
  const gone = /^(node\d):.*vip \(Started\)/m.exec(await says())?.[1] as string;
  await type(gone, 'sudo poweroff --force --force');
  await shows(
    new RegExp(`^${gone}: off, offline`, 'm'),
    new RegExp(`^${gone} is off .halab up`, 'm'),
    /^node\d: on, online, DC, 1 of 2 votes, has .*vip \(Started\)/m,
    /: answers$/m,
  );
  await takePicture(page, 'powered-off');
  expect(said.join('\n')).toMatch(/no answer for \d+ s/);
  expect(said.join('\n')).not.toMatch(/: off, .*\(Started\)/);
  await halab('up');
  // The course leaves it to the learner to start the cluster after a boot.
  await eventually((now) => {
    expect(now).toContain(`${gone}: on, not running`);
    expect(now).not.toContain('A new shell');
  });
  await type(gone, 'sudo systemctl start pacemaker');
  await allIsWell();
});

it('switch killed: shows the cluster come apart, and says that the lab is to blame', async () => {
  const switches = ofLab(runFolder).filter(({ words }) => words.includes('/switch.pid'));
  expect(switches).toHaveLength(1);
  signal(switches, 'SIGKILL');
  await shows(/The cluster has come apart/, /no answer for \d+ s/, /switch.*halab up/);
  await takePicture(page, 'switch-killed');
  await shellAnswers('node1');
  await halab('up');
  await allIsWell();
});

it('lab reset: says who is at work, and no machine passes for dead', async () => {
  const reset = halab('reset', lesson);
  await shows(/^halab is at work: bringing the machines to the start/m);
  await takePicture(page, 'reset');
  await reset;
  await allIsWell();
  expect(said.join('\n')).not.toMatch(/(:|is) off|offline|come apart|: does not answer/);
});

it('asleep for a minute: goes on by itself', async () => {
  // The desk and the browser are this process's.
  const all = [...ofLab(runFolder), ...startedBy(process.pid)];
  expect(all.filter(({ words }) => words.includes('qemu-system'))).toHaveLength(machines.length);
  expect(all.map(({ pid }) => pid)).toContain(desk.pid);
  signal(all, 'SIGSTOP');
  await sleep(60_000);
  signal(all, 'SIGCONT');
  note('woken after 60 s');
  // What stands there at first is of before.
  await shellAnswers('node1');
  await takePicture(page, 'woken');
  await shows(/seen just now/);
  await allIsWell();
  // And it sees what changes from then on.
  await type('node1', 'sudo crm_standby --node node2 --update on');
  await shows(/^node2: on, standby/m);
  await type('node1', 'sudo crm_standby --node node2 --delete');
  await allIsWell();
});

// The last, since it ends the desk.
it('Ctrl-C: the desk exits with 130, and leaves no process and no socket', async () => {
  const started = startedBy(desk.pid).map(({ pid }) => pid);
  const ofDesk = (): string[] =>
    running()
      .filter(({ pid, environment }) => started.includes(pid) || environment.includes(desk.mark))
      .map(({ words }) => words)
      // The connections that halab keeps for its next command; and what has ended, and waits to be buried, has no words.
      .filter((words) => words !== '' && !words.includes('[mux]'));
  const sockets = (): string[] => readdirSync(runFolder).filter((name) => /^watch-/.test(name));
  // So that it is not for nothing that none is found.
  expect(ofDesk().join('\n')).toContain(' -tt ');
  expect(sockets()).not.toEqual([]);
  expect(await desk.end()).toBe(130);
  expect(sockets()).toEqual([]);
  await vi.waitFor(() => expect(ofDesk()).toEqual([]), 30_000);
  await shows(/halab desk has ended\. Start/);
});
