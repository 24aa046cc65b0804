import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { type Browser, chromium } from 'playwright-core';

/** Starts the Chromium that this computer has. */
export async function openBrowser(args: string[] = []): Promise<Browser> {
  const found = (process.env.PATH ?? '')
    .split(delimiter)
    .flatMap((folder) =>
      ['chromium', 'chromium-browser', 'google-chrome'].map((name) => join(folder, name)),
    )
    .find(existsSync);
  if (found === undefined)
    throw new Error('No Chromium was found. On Debian: apt-get install chromium');
  return chromium.launch({ executablePath: found, args });
}
