import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { watcherOf } from '../../../src/app/live/watcher.ts';
import { watch } from '../../../src/cli/commands/watch.ts';
import { nameLab } from '../../../src/cli/terminal/which-lab.ts';
import { makeLabInMemory } from '../../support/in-memory-lab.ts';

/** What a test tells the machines while the window is open, in the file WATCH. */
export interface Scene {
  /** The recorded state that the machines are in. */
  readonly state: string;
  readonly off: readonly string[];
  /** What halab fails by; null: by nothing. */
  readonly crash: string | null;
  /** The exit code of a drill that a key has begun; null: it goes on. */
  readonly drillEnds: number | null;
}

const file = process.env.WATCH ?? '';
const scene = (): Scene => JSON.parse(readFileSync(file, 'utf8'));

if (process.argv.length > 2) {
  // As a key starts it.
  process.stdout.write(`it was run: ${process.argv.slice(2).join(' ')}\n`);
  if (process.argv.at(-1) !== 'drill') process.exit();
  process.on('SIGINT', () => {
    process.stdout.write('all is put back\n');
    process.exit(130);
  });
  writeFileSync(`${file}.drilled`, '');
  while (scene().drillEnds === null) await sleep(20);
  process.exit(scene().drillEnds);
}
nameLab('test');
const memory = makeLabInMemory({ machineCount: 3 });
const follow = (): void => {
  const { state, off, crash } = scene();
  memory.recorded = () => state;
  memory.pings = () => off.length === 0;
  for (const name of Object.keys(memory.power))
    memory.power[name] = off.includes(name) ? 'off' : 'running';
  if (crash !== null) throw new Error(crash);
};
follow();
setInterval(follow, 50).unref();

process.exitCode = await watch(
  { lab: 'test', labNamed: true, yes: false, verbose: false },
  { once: process.env.ONCE === '1', json: process.env.JSON === '1' },
  await watcherOf('test', memory.tools, 50),
);
memory.remove();
