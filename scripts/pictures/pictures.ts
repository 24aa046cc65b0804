// Retakes the pictures in docs/pictures on real VMs. Uses /usr/bin/chromium, or $CHROMIUM.
//
//   npm run pictures                  all pictures
//   npm run pictures -- desk board    only these
//
// The lab images are built in your HALAB_HOME, and stay there for the next run. The labs and the
// classroom run in a temporary HALAB_HOME, one lab at a time.

import { writeFileSync } from 'node:fs';
import { join, parse } from 'node:path';
import { chromium } from 'playwright-core';
import { packageRoot } from '../../src/util/paths.ts';
import {
  captureBoard,
  captureDemo,
  captureDrill,
  captureFiveMachines,
  captureGuide,
} from './captures.ts';
import { run, withTemporaryHome } from './temporary-home.ts';

const virtualIp = { course: 'pacemaker', lesson: 'virtual-ip' };
const haproxy = { course: 'load-balancing', lesson: 'haproxy' };
const groups = [
  { ...virtualIp, names: ['guide'], capture: captureGuide },
  { ...virtualIp, names: ['desk', 'watch', 'timeline'], capture: captureDrill },
  { ...virtualIp, names: ['board'], capture: captureBoard },
  { ...haproxy, names: ['five-machines'], capture: captureFiveMachines },
  { course: '', lesson: '', names: ['demo'], capture: captureDemo },
];

const allNames = groups.flatMap(({ names }) => names);
const requested = process.argv.slice(2).map((file) => parse(file).name);
const unknown = requested.find((name) => !allNames.includes(name));
if (unknown !== undefined) {
  console.error(`There is no picture "${unknown}". Choose from: ${allNames.join(', ')}`);
  process.exit(2);
}
const isRequested = (name: string) => requested.length === 0 || requested.includes(name);

delete process.env.NO_COLOR;
for (const { course, lesson, names, capture } of groups) {
  if (!names.some(isRequested)) continue;
  const browser = await chromium.launch({
    executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
    // Playwright would exit before the VMs have been deleted.
    handleSIGINT: false,
  });
  // The demo has no lesson, and builds its images in its first run.
  await run(
    ...(lesson === '' ? ['demo'] : ['image', 'build', '--course', course, lesson]),
    '--yes',
  );
  await withTemporaryHome(async () => {
    for (const [file, content] of Object.entries(await capture({ course, lesson, browser }))) {
      if (!isRequested(parse(file).name)) continue;
      writeFileSync(join(packageRoot, 'docs', 'pictures', file), content);
      console.log(`Saved docs/pictures/${file}`);
    }
  });
  await browser.close();
}
// The sessions' open connections would keep the process alive.
process.exit(0);
