// `npm run pictures`: takes the pictures of README anew, of real runs; that of the desk in /usr/bin/chromium, or $CHROMIUM. It brings the
// default lab to the start of a lesson and forgets those after it, so give it a HALAB_HOME of its own where a learner's lab is:
//
//   npm run build && HALAB_HOME=FOLDER npm run pictures
import { mkdirSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';
import { openSession } from '../src/app/session/open.ts';
import { runSolution } from '../src/app/session/solve.ts';
import { start, textOf } from './pictures/in-terminal.ts';
import { svgOf } from './pictures/terminal-svg.ts';

const folder = fileURLToPath(new URL('../docs/pictures/', import.meta.url));
const lesson = 'virtual-ip';

/** Runs a command of halab to its end. */
async function run(...words) {
  const { ended, printed } = start(words);
  const { exitCode } = await ended;
  if (exitCode !== 0) throw new Error(`halab ${words.join(' ')} has failed:\n${printed()}`);
}

function store(file, content) {
  writeFileSync(`${folder}${file}`, content);
  console.log(`docs/pictures/${file}`);
}

/** The guide, when a learner has tried the short cut. */
async function takeGuide({ shell, lab }) {
  const { vip, prefix, device } = lab.variables;
  const address = (verb) =>
    shell.runAsRoot('node1', `ip address ${verb} ${vip}/${prefix} dev ${device}`);
  const guide = start(['--yes']);
  await guide.shows(/What next\?.*\) quit/s);
  await address('add');
  guide.program.write('c\r');
  const lines = await guide.shows(/Not yet\..*What next\?.*\) quit/s);
  guide.program.kill();
  await guide.ended;
  await address('delete');
  const last = (pattern) => lines.findLastIndex((pieces) => pattern.test(textOf(pieces)));
  const task = last(/Task 1 of/);
  // The task's text is pages long.
  const leftOut = [{ column: 0, looks: '', text: '…' }];
  store(
    'guide.svg',
    svgOf(
      [
        ...lines.slice(task, task + 2),
        leftOut,
        [],
        ...lines.slice(last(/What next\?.*check my work/)),
      ],
      'The guide checks a task, and does not take an address that was added by hand for a virtual IP.',
    ),
  );
}

/** Opens the desk, with Pacemaker's own view in the terminal of the node that is to take over. */
async function openDesk(browser, desk) {
  await desk.shows(/Ctrl-C ends it/);
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(300_000);
  await page.goto(/http:\S+/.exec(desk.printed())[0]);
  const inWords = (pattern) => page.locator('.lab .unseen li', { hasText: pattern });
  await inWords(/: answers$/).waitFor({ state: 'attached' });
  const other = (await inWords(/^node1:.*vip/).count()) === 1 ? 'node2' : 'node1';
  await page.getByRole('tab', { name: other }).click();
  const terminal = page.getByRole('tabpanel');
  await terminal.getByText(`vagrant@${other}`).waitFor();
  await terminal.locator('.xterm-screen').click();
  await page.keyboard.type('sudo crm_mon\n');
  await terminal.getByText('Active Resources').waitFor();
  return async () => {
    await inWords(new RegExp(`^${other}:.*1 of 2 votes.*here`)).waitFor({
      state: 'attached',
    });
    await page.locator('.picture .client', { hasText: 'was silent for' }).waitFor();
    // What has moved glides to its place.
    await page.evaluate('Promise.all(document.getAnimations().map((one) => one.finished))');
    return page.screenshot();
  };
}

/** One drill, as both windows show it when the other node has just taken over, and its timeline. */
async function takeDrill() {
  const watch = start(['watch']);
  const desk = start(['desk', '--no-open']);
  const browser = await chromium.launch({
    executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
  });
  try {
    const atTakeover = await openDesk(browser, desk);
    // A row of answers before the gap.
    await sleep(20_000);
    const [lines, png] = await Promise.all([
      watch.shows(/\boff\b/, /1 of 2 votes/, /• here/, /it was silent for/),
      atTakeover(),
      run('drill', 'power-cut', '--timeline', `${folder}timeline.svg`),
    ]);
    console.log('docs/pictures/timeline.svg');
    store('desk.png', png);
    store(
      'watch.svg',
      svgOf(
        lines,
        'halab watch: one node is off, the other takes over, and the client is answered again.',
      ),
    );
  } finally {
    await browser.close();
    for (const { program } of [watch, desk]) program.kill('SIGINT');
  }
}

mkdirSync(folder, { recursive: true });
await run('up', '--yes');
await run('reset', lesson, '--forget-later', '--yes');
const session = await openSession('default', () => {});
await takeGuide(session);
const [first] = session.course.lessons.find(({ id }) => id === lesson).tasks;
await runSolution(session, first, 'pcs');
await run('check', first.id);
await takeDrill();
// The session's connections stay open.
process.exit(0);
