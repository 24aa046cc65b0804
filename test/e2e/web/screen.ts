import type { Locator, Page } from 'playwright-core';

/** The rows of the terminal that is in sight. */
export const rowsOf = (page: Page): Locator => page.getByRole('tabpanel').locator('.xterm-rows');

/** Types a line into the terminal that is in sight once its shell asks for one, and waits until `answer` stands there. */
export async function enter(page: Page, line: string, answer: string | RegExp): Promise<void> {
  const rows = rowsOf(page);
  await rows.filter({ hasText: /[$#]\s*$/ }).waitFor();
  await page.getByRole('tabpanel').locator('textarea').focus();
  await page.keyboard.insertText(line);
  await page.keyboard.press('Enter');
  await rows.filter({ hasText: answer }).waitFor();
}

/** For `addInitScript`: lets a test cut the page's sockets (`cut()`), and counts the pictures that it was told (`pictures`). */
export const tapSockets = `{
  const open = new Set();
  window.pictures = 0;
  window.cut = () => Promise.all([...open].map((socket) => new Promise((resolve) => {
    socket.addEventListener('close', () => setTimeout(resolve));
    socket.close();
  })));
  window.WebSocket = class extends WebSocket {
    constructor(address) {
      super(address);
      open.add(this);
      this.addEventListener('close', () => open.delete(this));
      this.addEventListener('message', ({ data }) => {
        if (data.startsWith?.('{"kind":"now"')) window.pictures += 1;
      });
    }
  };
}`;
