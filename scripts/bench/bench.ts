// Benchmarks: `npm run bench -- NAME... [OPTIONS]`. Each reports the ratio of two timings
// from the same run, because absolute timings on a shared host are noisy.

import { relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { chalk } from 'zx';
import { mainScript, packageRoot } from '../../src/util/paths.ts';
import { benchFailoverCheck, benchFirstIncident, benchFirstUp, benchRestore } from './before.ts';
import { benchCheck } from './check.ts';
import { benchClassroom } from './classroom.ts';
import { benchClone } from './clone.ts';
import { benchColdStart, benchFailingColdStart } from './cold-start.ts';
import { benchDemo } from './demo.ts';
import { benchDrbdFencing } from './drbd-fencing.ts';
import { benchPoll } from './poll.ts';
import { benchQuickCommands } from './quick.ts';
import { benchScenario } from './scenario.ts';
import { benchUp } from './up.ts';
import { benchVersion } from './version.ts';
import { benchWatch } from './watch.ts';

const benches = new Map([
  ['version', benchVersion],
  ['quick', benchQuickCommands],
  ['poll', benchPoll],
  ['check', benchCheck],
  ['failover-check', benchFailoverCheck],
  ['cold-start', benchColdStart],
  ['failing-cold-start', benchFailingColdStart],
  ['up', benchUp],
  ['demo', benchDemo],
  ['first-up', benchFirstUp],
  ['first-incident', benchFirstIncident],
  ['restore', benchRestore],
  ['clone', benchClone],
  ['classroom', benchClassroom],
  ['scenario', benchScenario],
  ['watch', benchWatch],
  ['drbd-fencing', benchDrbdFencing],
]);

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    json: { type: 'boolean', default: false },
    lab: { type: 'string', default: 'default' },
    before: { type: 'string' },
    'before-home': { type: 'string' },
  },
});
const { lab, before: beforeDir, 'before-home': beforeHome } = values;
const selected = [...benches].filter(([name]) => positionals.includes(name));
if (
  selected.length === 0 ||
  !positionals.every((name) => benches.has(name)) ||
  !beforeDir !== !beforeHome
) {
  console.error(
    `Usage: npm run bench -- NAME... [--json] [--lab NAME] [--before DIR --before-home DIR]\nNames: ${[...benches.keys()].join(', ')}`,
  );
  process.exit(2);
}
const print = (text: string) => (values.json ? process.stderr : process.stdout).write(`${text}\n`);
const before =
  beforeDir && beforeHome
    ? { script: resolve(beforeDir, relative(packageRoot, mainScript)), home: resolve(beforeHome) }
    : undefined;
for (const [name, bench] of selected) {
  const ratio = Math.round((await bench({ lab, before, print })) * 100) / 100;
  console.log(values.json ? JSON.stringify({ ratio }) : chalk.bold(`${name}: ratio ${ratio}`));
}
