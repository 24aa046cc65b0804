import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { $ } from 'zx';
import { mainScript } from '../../src/util/paths.ts';
import { type BenchOptions, measureAlternately, median } from './measure.ts';

interface Cost {
  readonly cpuMs: number;
  readonly wallMs: number;
}

const RUNS = 15;

/**
 * Compares each command that needs no VM with `node -e 0`, by CPU time and by wall-clock time.
 * @returns The highest CPU time ratio. CPU time varies least on a busy host.
 */
export async function benchQuickCommands({ print }: BenchOptions): Promise<number> {
  // Use an empty home, because `learn` and `hint` poll the VMs if a lab exists.
  const home = mkdtempSync(join(tmpdir(), 'halab-bench-'));
  const env = { ...process.env, HALAB_HOME: home };
  try {
    const halab = (...args: string[]) => [process.execPath, mainScript, ...args];
    const [first] = JSON.parse(await $({ env })`${halab('lessons', '--json')}`.text());
    const commands = [
      [process.execPath, '-e', '0'],
      halab('lessons'),
      halab('learn', first.id),
      halab('hint'),
      halab('solution'),
      // Shell completion runs this when the user presses Tab.
      halab('--complete', 'learn', ''),
    ] as const;
    const all = await measureAlternately(RUNS, commands, (command) => measureCost(command, env));
    const [nodeCosts, ...otherCosts] = all;
    const toMedian = (costs: Cost[]): Cost => ({
      cpuMs: median(costs.map(({ cpuMs }) => cpuMs)),
      wallMs: median(costs.map(({ wallMs }) => wallMs)),
    });
    const [node, halabCosts] = [toMedian(nodeCosts), otherCosts.map(toMedian)];
    print(`node -e 0: ${formatCost(node)} (medians of ${RUNS})`);
    for (const [index, halabCost] of halabCosts.entries()) {
      const [, , ...args] = commands[index + 1] ?? [];
      print(
        `halab ${args.join(' ')}: ${formatCost(halabCost)}; ratio ${(halabCost.cpuMs / node.cpuMs).toFixed(2)} (CPU), ${(halabCost.wallMs / node.wallMs).toFixed(2)} (wall clock)`,
      );
    }
    return Math.max(...halabCosts.map(({ cpuMs }) => cpuMs / node.cpuMs));
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}

const formatCost = ({ cpuMs, wallMs }: Cost) =>
  `${cpuMs.toFixed(0)} ms CPU, ${wallMs.toFixed(0)} ms wall clock`;

/**
 * Measures a command's wall-clock and CPU time in ms. Uses bash, as Node reports no child's CPU
 * time.
 */
async function measureCost(command: readonly string[], env: NodeJS.ProcessEnv): Promise<Cost> {
  const { stderr } = await $({
    env,
    quiet: true,
  })`TIMEFORMAT='%R %U %S'; time ${command} > /dev/null`;
  const [clock = NaN, user = NaN, system = NaN] = stderr.trim().split(/\s/).slice(-3).map(Number);
  return { wallMs: clock * 1000, cpuMs: (user + system) * 1000 };
}
