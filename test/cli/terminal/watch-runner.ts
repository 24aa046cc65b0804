import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { createWatcher } from '../../../src/app/live/leader-election.ts';
import { runWatchCommand } from '../../../src/cli/commands/watch.ts';
import { createInMemoryLab } from '../../support/in-memory-lab.ts';

/** The scenario that a test writes to the file named by $WATCH while the program runs. */
export interface Scenario {
  /** The name of the recorded cluster state that polls return. */
  readonly state: string;
  readonly off: readonly string[];
  /** The message of an uncaught error to throw, or null. */
  readonly crash: string | null;
  /** The exit code of a drill that was started with a key, or null to keep it running. */
  readonly drillExitCode: number | null;
}

const file = process.env.WATCH ?? '';
const readScenario = (): Scenario => JSON.parse(readFileSync(file, 'utf8'));

if (process.argv.length > 2) {
  // `halab watch` has started this program again as a subcommand.
  process.stdout.write(`ran: ${process.argv.slice(2).join(' ')}\n`);
  if (process.argv.at(-1) !== 'drill') process.exit();
  process.on('SIGINT', () => {
    process.stdout.write('fault reverted\n');
    process.exit(130);
  });
  writeFileSync(`${file}.drilled`, '');
  while (readScenario().drillExitCode === null) await sleep(20);
  process.exit(readScenario().drillExitCode);
}
const memory = createInMemoryLab({ machineCount: 3 });
const applyScenario = (): void => {
  const { state, off, crash } = readScenario();
  memory.fixture = () => state;
  memory.isPingAnswered = () => off.length === 0;
  for (const name of Object.keys(memory.power))
    memory.power[name] = off.includes(name) ? 'off' : 'running';
  if (crash !== null) throw new Error(crash);
};
applyScenario();
setInterval(applyScenario, 50).unref();

process.exitCode = await runWatchCommand(
  { lab: 'test', isLabExplicit: true, yes: false, verbose: false },
  { once: process.env.ONCE === '1', json: process.env.JSON === '1' },
  await createWatcher('test', memory.deps, 50),
);
memory.remove();
