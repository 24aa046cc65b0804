import { readFileSync } from 'node:fs';
import { watch } from '../../src/commands/watch.ts';
import { watcherOf } from '../../src/live/watcher.ts';
import { nameLab } from '../../src/terminal/which-lab.ts';
import { makeLabInMemory } from '../lab-in-memory.ts';

/** What a test tells the machines while the window is open, in the file WATCH. */
export interface Scene {
  /** The recorded state that the machines are in. */
  readonly state: string;
  readonly off: readonly string[];
  /** What halab fails by; null: by nothing. */
  readonly crash: string | null;
}

if (process.argv.length > 2) {
  // As a key starts it.
  process.stdout.write(`it was run: ${process.argv.slice(2).join(' ')}\n`);
  process.exit();
}
nameLab('test');
const memory = makeLabInMemory({ machineCount: 3 });
const file = process.env.WATCH ?? '';
const follow = (): void => {
  const { state, off, crash } = JSON.parse(readFileSync(file, 'utf8')) as Scene;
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
