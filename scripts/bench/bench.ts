// `npm run bench -- check --json`: halab's speed as ratios, each pair of figures taken in one run.
import { parseArgs } from 'node:util';
import { chalk } from 'zx';
import { check } from './check.ts';
import { look } from './look.ts';
import { quick } from './quick.ts';
import { reset } from './reset.ts';
import { version } from './version.ts';
import { watch } from './watch.ts';

const benches = { version, quick, look, check, reset, watch };

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    json: { type: 'boolean', default: false },
    lab: { type: 'string', default: 'default' },
  },
});
const [name = ''] = positionals;
if (!Object.hasOwn(benches, name)) {
  console.error(
    `Which? npm run bench -- ${Object.keys(benches).join(' | ')} [--json] [--lab NAME]`,
  );
  process.exit(2);
}
const say = (text) => (values.json ? process.stderr : process.stdout).write(`${text}\n`);
const ratio = Math.round((await benches[name]({ lab: values.lab, say })) * 100) / 100;
console.log(values.json ? JSON.stringify({ ratio }) : chalk.bold(`ratio ${ratio}`));
