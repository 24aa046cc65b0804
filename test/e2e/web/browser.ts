import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { type Browser, chromium } from 'playwright-core';

/** Launches the Chromium that is installed on the host. */
export async function openBrowser(args: string[] = []): Promise<Browser> {
  const executable = (process.env.PATH ?? '')
    .split(delimiter)
    .flatMap((dir) =>
      ['chromium', 'chromium-browser', 'google-chrome'].map((name) => join(dir, name)),
    )
    .find(existsSync);
  if (executable === undefined)
    throw new Error('No Chromium was found. On Debian: apt-get install chromium');
  return chromium.launch({ executablePath: executable, args });
}
