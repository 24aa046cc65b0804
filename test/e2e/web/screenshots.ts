import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';

const screenshotDir = process.env.WEB_SCREENSHOT_DIR;

/** Returns the path for a test artifact, or null if WEB_SCREENSHOT_DIR is not set. */
export function getArtifactPath(file: string): string | null {
  if (screenshotDir === undefined) return null;
  mkdirSync(screenshotDir, { recursive: true });
  return join(screenshotDir, file);
}

export async function takeScreenshot(page: Page, name: string): Promise<void> {
  const path = getArtifactPath(`${name}.png`);
  if (path !== null) await page.screenshot({ path });
}
