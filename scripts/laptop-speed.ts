// Runs halab as if its VMs were as fast as on a laptop, on a Linux host without KVM.
//
//   npm run laptop-speed -- smoke fencing                         # any halab command
//   npm run laptop-speed -- --lab default                         # the guided course
//   npm run laptop-speed -- test/e2e/fencings.ts --lab default    # or a script
//
// See "Laptop speed" in docs/contributors/testing.md.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, symlinkSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { execaSync } from 'execa';
import { getCurrentBox, isBoxBuilt } from '../src/lab/box/box.ts';
import { assertValidLabName } from '../src/lab/state/lab.ts';
import { getBoxesDir, getHalabHome, lessonsDir, makeDir, packageRoot } from '../src/util/paths.ts';
import { judgeBoots, watchBoots } from './laptop-speed/boots.ts';
import { buildClockCommand } from './laptop-speed/clock.ts';

const DEFAULT_FACTOR = '8';
const halab = [process.execPath, join(packageRoot, 'scripts/start.mjs')] as const;

const args = process.argv.slice(2);
if (process.platform !== 'linux' || args.length === 0) {
  console.error('Usage, on Linux only: npm run laptop-speed -- HALAB_ARGUMENTS | SCRIPT.ts ...');
  process.exit(2);
}
const options = { lab: { type: 'string' }, course: { type: 'string' } } as const;
const { values, positionals } = parseArgs({ args, options, strict: false });
const [commandName = '', subcommandName] = positionals;
const isScript = args[0]?.endsWith('.ts') === true;
const isTest = isScript || commandName === 'smoke' || subcommandName === 'run';
// These two commands name their lab after themselves.
const defaultLab = ['smoke', 'scenario'].includes(commandName) ? commandName : 'default';
const labName = String(values.lab ?? defaultLab);
assertValidLabName(labName);

// The box is shared with ordinary labs, so it is built on the real clock.
const courseOption = existsSync(join(lessonsDir, String(values.course), 'course.yaml'))
  ? ['--course', String(values.course)]
  : [];
if (courseOption.length > 0 || !isBoxBuilt(getCurrentBox()))
  execaSync(halab[0], [halab[1], 'box', 'build', ...courseOption], { stdio: ['ignore', 2, 2] });

// In a home of their own, all labs and lab images have booted on the slowed clock.
const home = `${getHalabHome()}-laptop-speed`;
makeDir(join(home, 'clocks'));
if (!existsSync(join(home, 'boxes'))) symlinkSync(getBoxesDir(), join(home, 'boxes'));
process.env.HALAB_HOME = home;
// The clock makes up for the host's load, so halab must use the timeouts of an idle laptop.
process.env.HALAB_TIMEOUT_SCALE ??= '1';
const idleLoad = new URL('laptop-speed/idle-load.mjs', import.meta.url);
process.env.NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ''} --import=${idleLoad}`;

// Each lab has its own clock, so that a busy lab does not delay an idle one.
const clockFile = join(home, 'clocks', labName);
const [program = '', ...clockArgs] = buildClockCommand(
  clockFile,
  process.env.LAPTOP_SPEED_FACTOR ?? DEFAULT_FACTOR,
);
const command = isScript ? [process.execPath] : halab;
const child = spawn(program, [...clockArgs, ...command, ...args], { stdio: 'inherit' });
// The terminal already sends Ctrl-C to halab, and a second SIGINT would make it skip its cleanup.
process.on('SIGINT', () => {});
for (const signal of ['SIGTERM', 'SIGHUP'] as const) process.on(signal, () => child.kill(signal));

const watcher = watchBoots(clockFile);
const [status, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
const { speed, message } = judgeBoots(await watcher.stop());
console.error(message);
// Other commands, such as `destroy`, may have no VM to measure.
const counts = speed === 'reached' || (speed === 'unknown' && !isTest);
process.exitCode = (status ?? 128 + constants.signals[signal]) || (counts ? 0 : 3);
