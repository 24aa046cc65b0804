import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { chooseExam, readExamAttempt } from '../../../src/app/exams/exams.ts';
import { runIncidentSteps } from '../../../src/app/incidents/steps.ts';
import { openSession } from '../../../src/app/saved-work/open.ts';
import { gradeFix } from '../../../src/app/smoke/run-incidents.ts';
import { incidentLab, openIncidentDesk } from './incident-desk.ts';
import { takeScreenshot } from './screenshots.ts';
import { runInTerminal } from './terminal.ts';

// Takes the one-hour exam in a browser on real VMs, and leaves its second incident unrepaired. The
// reference solution reaches the VMs over SSH. Set WEB_SCREENSHOT_DIR to save screenshots.

const MINUTE_MS = 60_000;
const emit = (): void => {};

const { browser, page, pageErrors, getButton, screenshot } = await openIncidentDesk('exam');

/** Clicks a button and its confirmation, and waits until the action has succeeded. */
async function runAction(action: string, button: string, confirmation: string): Promise<void> {
  await getButton(button).click();
  const responded = page.waitForResponse(`**/api/actions/${action}`, { timeout: 40 * MINUTE_MS });
  await getButton(confirmation).click();
  await page.locator('.action-progress li').first().waitFor();
  await screenshot(action);
  const response = await responded;
  expect(response.ok(), await response.text()).toBe(true);
}

const submit = () => runAction('exam-submit', 'Submit', 'Submit this part');

/** Waits until a part has begun, and checks that the learner has a shell on node1. */
async function waitForPart(part: number): Promise<void> {
  await page.getByRole('heading', { name: `Part ${part} of 3` }).waitFor();
  await page.getByRole('tab', { name: 'node1' }).click();
  await page.getByRole('tabpanel').locator('.shell-status').waitFor({ state: 'detached' });
  await runInTerminal(page, `echo part=$((${part}))`, new RegExp(`part=${part}`));
  await screenshot(`part-${part}`);
}

it('takes an exam and saves its report', { timeout: 120 * MINUTE_MS }, async () => {
  await getButton('Start: One-hour practice exam').scrollIntoViewIfNeeded();
  await screenshot('list');
  await runAction('exam-start', 'Start: One-hour practice exam', 'Start the exam');
  await waitForPart(1);
  const { seed } = readExamAttempt(incidentLab, emit);
  const { exam } = await chooseExam(incidentLab, { name: 'one-hour', seed });
  const open = () => openSession(incidentLab, emit);
  await runIncidentSteps(await open(), exam.solution.crmsh, 'The solution', undefined);
  await submit();

  await waitForPart(2);
  const [first, second] = exam.incidents;
  if (first === undefined || second === undefined) throw new Error('An incident is missing.');
  expect(await page.getByRole('main').innerText()).not.toContain(first.incident.title);
  const fix = { steps: first.incident.repair.crmsh, refusedBy: null, skipsFailoverTests: true };
  await gradeFix(await open(), first.incident, fix, { emit, signal: new AbortController().signal });
  await submit();

  await waitForPart(3);
  await submit();
  const summary = `You passed. You scored ${100 - second.points} of 100 points`;
  expect(await page.locator('.outcome').innerText(), `seed ${seed}`).toContain(summary);
  await screenshot('report');

  const downloaded = page.waitForEvent('download');
  await getButton('Save a printable page').click();
  const printable = await browser.newPage();
  await printable.setContent(readFileSync(await (await downloaded).path(), 'utf8'));
  expect(await printable.locator('body').innerText()).toContain(summary);
  await takeScreenshot(printable, 'exam-printable');

  const review = page.getByRole('region', { name: 'Part 1.' });
  await review.getByRole('button', { name: 'Model answer (pcs)' }).click();
  await review.getByText('pcs stonith create').waitFor();
  await review.getByRole('button', { name: 'Inspect' }).click();
  await getButton('Restore the VMs').click();
  await page.getByText('The VMs are as you submitted').waitFor({ timeout: 10 * MINUTE_MS });
  await page.getByRole('tabpanel').locator('.shell-status').waitFor({ state: 'detached' });
  const clusterName = /`(\w+)`/.exec(exam.objectives[0]?.text ?? '')?.[1];
  await runInTerminal(
    page,
    'grep cluster_ /etc/corosync/corosync.conf',
    new RegExp(`name: ${clusterName}`),
  );
  await screenshot('review');
  expect(pageErrors).toEqual([]);
});
