import { afterAll, afterEach } from 'vitest';
import { ensureIncidentLab } from '../../../src/app/incidents/prepare.ts';
import { openBrowser } from './browser.ts';
import { cleanUpLab, lab, serveLab } from './real-lab.ts';
import { takeScreenshot } from './screenshots.ts';

const MINUTE_MS = 60_000;

export const incidentLab = `${lab}-incidents`;

/**
 * Opens the web UI of a lab for incidents before that lab has VMs. Closes it and deletes the lab
 * after the last test of the calling file.
 * @param prefix The start of each screenshot's name.
 */
export async function openIncidentDesk(prefix: string) {
  ensureIncidentLab(incidentLab);
  const browser = await openBrowser();
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  const server = await serveLab(incidentLab);
  const screenshot = (name: string) => takeScreenshot(page, `${prefix}-${name}`);
  afterEach(() => screenshot('last'));
  afterAll(async () => {
    await browser.close();
    await server.end();
    await cleanUpLab(incidentLab);
  }, 10 * MINUTE_MS);

  const pageErrors: string[] = [];
  page.setDefaultTimeout(4 * MINUTE_MS);
  page.on('pageerror', ({ message }) => pageErrors.push(message));
  await page.goto(server.url);
  const getButton = (name: string) => page.getByRole('button', { name, exact: true });
  return { browser, page, pageErrors, getButton, screenshot };
}
