// Retakes the screenshots in docs/pictures on a running lab. Uses /usr/bin/chromium, or $CHROMIUM.
// It resets the default lab and discards later progress, so give it its own HALAB_HOME:
//
//   npm run build && HALAB_HOME=DIR npx tsx scripts/screenshots.ts

import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { type Browser, chromium } from 'playwright-core';
import { openSession } from '../src/app/session/open.ts';
import type { Session } from '../src/app/session/session.ts';
import { runSolution } from '../src/app/session/solve.ts';
import { getLesson } from '../src/course/progress/pick.ts';
import { type HalabTerminal, joinSpans, startHalab } from './terminal/start-halab.ts';
import { renderSvg } from './terminal/svg.ts';

const picturesDir = fileURLToPath(new URL('../docs/pictures/', import.meta.url));
const lesson = 'virtual-ip';

/** Runs a halab command in a terminal, and throws with its output if it fails. */
async function run(...args: string[]) {
  const { ended, printed } = startHalab(args);
  const { exitCode } = await ended;
  if (exitCode !== 0) throw new Error(`halab ${args.join(' ')} failed:\n${printed()}`);
}

function save(file: string, content: string | Buffer) {
  writeFileSync(`${picturesDir}${file}`, content);
  console.log(`docs/pictures/${file}`);
}

/** Captures the guide while it rejects an IP address that was added by hand. */
async function captureGuide({ shell, lab }: Session) {
  const { vip, prefix, device } = lab.variables;
  const changeAddress = (verb: string) =>
    shell.runAsRoot('node1', `ip address ${verb} ${vip}/${prefix} dev ${device}`);
  const guide = startHalab(['--yes']);
  await guide.shows(/What next\?.*\) quit/s);
  await changeAddress('add');
  guide.program.write('c\r');
  const lines = await guide.shows(/not done yet\..*What next\?.*\) quit/s);
  guide.program.kill();
  await guide.ended;
  await changeAddress('delete');
  const findLastLine = (pattern: RegExp) =>
    lines.findLastIndex((spans) => pattern.test(joinSpans(spans)));
  const task = findLastLine(/Task 1 of/);
  // The task's text is several pages long.
  const ellipsis = [{ column: 0, classes: '', text: '…' }];
  save(
    'guide.svg',
    renderSvg(
      [
        ...lines.slice(task, task + 2),
        ellipsis,
        [],
        ...lines.slice(findLastLine(/What next\?.*check my work/)),
      ],
      'The guide checks a task and rejects an IP address that was added by hand.',
    ),
  );
}

/**
 * Opens the web UI with crm_mon running on the node that will take over.
 * @returns A function that waits for the failover and takes the screenshot.
 */
async function openDesk(browser: Browser, desk: HalabTerminal) {
  await desk.shows(/Press Ctrl-C to stop/);
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(300_000);
  await page.goto(/http:\S+/.exec(desk.printed())?.[0] ?? '');
  const findStatus = (pattern: RegExp) =>
    page.locator('.lab .visually-hidden li', { hasText: pattern });
  await findStatus(/: reachable$/).waitFor({ state: 'attached' });
  const other = (await findStatus(/^node1:.*vip/).count()) === 1 ? 'node2' : 'node1';
  await page.getByRole('tab', { name: other }).click();
  const terminal = page.getByRole('tabpanel');
  await terminal.getByText(`vagrant@${other}`).waitFor();
  await terminal.locator('.xterm-screen').click();
  await page.keyboard.type('sudo crm_mon\n');
  await terminal.getByText('Active Resources').waitFor();
  return async () => {
    await findStatus(new RegExp(`^${other}:.*1 of 2 votes.*vip \\(Started\\)`)).waitFor({
      state: 'attached',
    });
    await page.locator('.diagram .client', { hasText: 'last outage' }).waitFor();
    // Wait until the resources have finished moving in the diagram.
    await page.evaluate('Promise.all(document.getAnimations().map((item) => item.finished))');
    return page.screenshot();
  };
}

/** Runs a drill, and captures `watch`, the web UI and the timeline just after the failover. */
async function captureDrill() {
  const watch = startHalab(['watch']);
  const desk = startHalab(['desk', '--no-open']);
  const browser = await chromium.launch({
    executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
  });
  try {
    const captureDesk = await openDesk(browser, desk);
    // Collect some successful client samples before the outage.
    await sleep(20_000);
    const [lines, png] = await Promise.all([
      watch.shows(/\boff\b/, /1 of 2 votes/, /• assigned/, /last outage: \d+ s/),
      captureDesk(),
      run('drill', 'power-cut', '--timeline', `${picturesDir}timeline.svg`),
    ]);
    console.log('docs/pictures/timeline.svg');
    save('desk.png', png);
    save(
      'watch.svg',
      renderSvg(
        lines,
        'halab watch: one node is off, the other has taken over, and the client gets responses again.',
      ),
    );
  } finally {
    await browser.close();
    for (const { program } of [watch, desk]) program.kill('SIGINT');
  }
}

mkdirSync(picturesDir, { recursive: true });
await run('up', '--yes');
await run('reset', lesson, '--forget-later', '--yes');
const session = await openSession('default', () => {});
await captureGuide(session);
const [first] = getLesson(session.course, lesson).tasks;
assert(first !== undefined);
await runSolution(session, first, 'pcs');
await run('check', first.id);
await captureDrill();
// The session's open connections would keep the process alive.
process.exit(0);
