// Benchmarks: `npm run bench -- NAME [--json] [--lab NAME]`. Each reports the ratio of two timings
// from the same run, because absolute timings on a shared host are noisy.
import { parseArgs } from 'node:util';
import { chalk } from 'zx';
import { benchCheck } from './check.ts';
import { benchClassroom } from './classroom.ts';
import { benchClone } from './clone.ts';
import { benchDrbdFencing } from './drbd-fencing.ts';
import { benchPoll } from './poll.ts';
import { benchQuickCommands } from './quick.ts';
import { benchReset } from './reset.ts';
import { benchVersion } from './version.ts';
import { benchWatch } from './watch.ts';

const benches = new Map([
  ['version', benchVersion],
  ['quick', benchQuickCommands],
  ['poll', benchPoll],
  ['check', benchCheck],
  ['reset', benchReset],
  ['clone', benchClone],
  ['classroom', benchClassroom],
  ['watch', benchWatch],
  ['drbd-fencing', benchDrbdFencing],
]);

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    json: { type: 'boolean', default: false },
    lab: { type: 'string', default: 'default' },
  },
});
const [name = ''] = positionals;
const bench = benches.get(name);
if (bench === undefined) {
  console.error(`Usage: npm run bench -- ${[...benches.keys()].join(' | ')} [--json] [--lab NAME]`);
  process.exit(2);
}
const print = (text: string) => (values.json ? process.stderr : process.stdout).write(`${text}\n`);
const ratio = Math.round((await bench({ lab: values.lab, print })) * 100) / 100;
console.log(values.json ? JSON.stringify({ ratio }) : chalk.bold(`ratio ${ratio}`));
