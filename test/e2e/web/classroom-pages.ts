import type { Browser, Page } from 'playwright-core';
import { takeScreenshot } from './screenshots.ts';
import { runInTerminal } from './terminal.ts';

// What the people in a classroom do in their browsers. Each person has a browser profile.

/** How long any step may take. Emulated VMs need minutes for some. */
export const STEP_TIMEOUT_MS = 15 * 60_000;

export const getButton = (page: Page, name: string | RegExp) =>
  page.getByRole('button', { name, exact: true });

/** The messages of the errors that no script of any page has caught. */
export const pageErrors: string[] = [];

export async function openPage(browser: Browser, url: string, width = 1440): Promise<Page> {
  const viewport = { width, height: Math.round((width * 10) / 16) };
  const context = await browser.newContext({ viewport, ignoreHTTPSErrors: true });
  const page = await context.newPage();
  page.setDefaultTimeout(STEP_TIMEOUT_MS);
  page.on('pageerror', ({ message }) => pageErrors.push(message));
  await page.goto(url);
  return page;
}

/** Opens the join link, and enters a name. */
export async function join(browser: Browser, joinLink: string, name: string): Promise<Page> {
  const page = await openPage(browser, joinLink);
  await page.getByLabel('Your name').fill(name);
  await takeScreenshot(page, 'classroom-join');
  await getButton(page, 'Join the class').click();
  await page.locator('.classroom-bar').waitFor();
  return page;
}

let commandCount = 0;

/** Types a command into a VM's terminal, and waits until it has succeeded. */
export async function typeCommand(page: Page, machine: string, command: string): Promise<void> {
  await page.getByRole('tab', { name: machine }).click();
  await page.getByRole('tabpanel').locator('.shell-status').waitFor({ state: 'detached' });
  const marker = `done${++commandCount}`;
  const exitCode = new RegExp(`${marker}=(\\d+)`);
  await runInTerminal(page, `${command}; echo ${marker}=$?`, exitCode);
  const screen = await page.getByRole('tabpanel').locator('.xterm-rows').innerText();
  if (exitCode.exec(screen)?.[1] !== '0') throw new Error(`The command has failed:\n${screen}`);
}

/** Types a solution into the terminals. The desk then checks the task without a click. */
export async function typeSolution(
  page: Page,
  steps: readonly { readonly on: readonly string[]; readonly run: string }[],
): Promise<void> {
  for (const { on, run } of steps)
    for (const machine of on)
      await typeCommand(page, machine, `echo ${btoa(run)} | base64 -d | sudo bash -e`);
}

export const getRow = (board: Page, name: string) =>
  board.getByRole('row').filter({ has: board.locator('td bdi').getByText(name, { exact: true }) });

export const waitForRow = (board: Page, name: string, text: string | RegExp) =>
  getRow(board, name).filter({ hasText: text }).waitFor();

/**
 * Runs an action from the board's dialog.
 * @param name A learner, or null for the whole class.
 * @param detail The text of a message, or the title of what to choose from the list.
 */
export async function act(board: Page, name: string | null, action: string, detail?: string) {
  if (name === null) await getButton(board, 'Act on the whole class').click();
  else
    await getRow(board, name)
      .getByRole('button', { name: /^Act on/ })
      .click();
  const dialog = board.getByRole('dialog');
  await dialog.getByLabel('Action').selectOption({ label: action });
  if (action === 'Send a message') await dialog.getByRole('textbox').fill(detail ?? '');
  else if (detail !== undefined)
    await dialog.getByLabel('Which one').selectOption({ label: detail });
  await takeScreenshot(board, 'classroom-dialog');
  await dialog.getByRole('button', { name: action }).click();
}
