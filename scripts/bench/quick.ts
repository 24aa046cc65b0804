import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { $ } from 'zx';
import { inTurn, main, median } from './measure.ts';

const turns = 15;
const allowed = 2.5;

/**
 * Every command that asks no machine against `node -e 0`, by the processor's time (user and system), which a busy
 * computer changes least, and by the clock. The ratio is that of the slowest, by the processor's time.
 */
export async function quick({ say }) {
  // A home without a lab: with one, `learn` and `hint` look at its machines.
  const home = mkdtempSync(join(tmpdir(), 'halab-bench-'));
  const env = { ...process.env, HALAB_HOME: home };
  try {
    const halab = (...args) => [process.execPath, main, ...args];
    const [first] = JSON.parse(await $({ env })`${halab('lessons', '--json')}`.text());
    const commands = [
      [process.execPath, '-e', '0'],
      halab('lessons'),
      halab('learn', first.id),
      halab('hint'),
      halab('solution'),
      // What a shell asks at the Tab key.
      halab('--complete', 'learn', ''),
    ];
    const all = await inTurn(turns, commands, (command) => cost(command, env));
    const [node, ...own] = all.map((turn) => ({
      cpu: median(turn.map(({ cpu }) => cpu)),
      clock: median(turn.map(({ clock }) => clock)),
    }));
    say(`node -e 0: ${inWords(node)} (medians of ${turns})`);
    for (const [at, one] of own.entries()) {
      const [, , ...words] = commands[at + 1];
      say(
        `halab ${words.join(' ')}: ${inWords(one)}; ${(one.cpu / node.cpu).toFixed(2)} times as much, by the clock ${(one.clock / node.clock).toFixed(2)}`,
      );
    }
    const slowest = Math.max(...own.map(({ cpu }) => cpu / node.cpu));
    say(`${slowest <= allowed ? 'Within' : 'Above'} the ${allowed} times that are allowed`);
    return slowest;
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}

const inWords = ({ cpu, clock }) => `${cpu.toFixed(0)} ms of processor, ${clock.toFixed(0)} ms`;

/** Milliseconds by the clock and of the processor that a command takes. Node tells neither of a child; bash does. */
async function cost(command, env) {
  const { stderr } = await $({
    env,
    quiet: true,
  })`TIMEFORMAT='%R %U %S'; time ${command} > /dev/null`;
  const [clock, user, system] = stderr.trim().split('\n').at(-1).split(' ').map(Number);
  return { clock: clock * 1000, cpu: (user + system) * 1000 };
}
