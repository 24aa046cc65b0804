// What the benches share.
import { fileURLToPath } from 'node:url';
import { $ } from 'zx';

$.verbose = false;

/** halab as it is built. */
export const main = fileURLToPath(new URL('../../dist/main.js', import.meta.url));

export const median = (numbers) =>
  numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)];

/** Milliseconds that the work takes. */
export async function time(work) {
  const started = performance.now();
  await work();
  return performance.now() - started;
}

export async function times(count, work) {
  const all = [];
  for (let turn = 0; turn < count; turn++) all.push(await time(work));
  return all;
}

/** One figure a turn for each of the works, which take turns so that all meet the same noise. */
export async function inTurn(count, works, measure = time) {
  const all = works.map(() => []);
  for (let turn = 0; turn < count; turn++) {
    for (const [at, work] of works.entries()) all[at].push(await measure(work));
  }
  return all;
}

/** Vagrant with the settings of a rootless lab. */
export async function vagrantOf(lab) {
  const { vagrantCommand, vagrantEnvironment } = await import('../../src/lab/vagrant.ts');
  const { rootlessWay } = await import('../../src/lab/providers/rootless/way.ts');
  const way = rootlessWay(lab);
  const env = { ...process.env, ...vagrantEnvironment(lab, way) };
  return (...args) => $({ env, stdio: ['ignore', 'pipe', 'pipe'] })`${vagrantCommand(way, args)}`;
}

export async function labCalled(name) {
  const { readLab } = await import('../../src/lab/lab.ts');
  return readLab(name);
}
