import { readdirSync } from 'node:fs';
import { openStudy } from '../../../src/app/session/study.ts';
import { drillPassed, taskDone } from '../../../src/course/progress.ts';
import { noteEvent } from '../../../src/lab/event-log.ts';
import { progressAt } from '../../app/live/scene.ts';
import { recordedOutage } from '../../fixtures/outage.ts';
import { serveInMemory } from '../../web/served.ts';

// A desk over machines in memory in a process of its own, so that the memory that is measured is the desk's. See apart.ts.

let isHurried = false;
// The desk tells ten pictures a second at most, and a client in memory asks fifty times: in a hurry neither waits.
const { setTimeout: later } = globalThis;
Object.assign(globalThis, {
  setTimeout: (act: () => void, milliseconds = 0, ...rest: []) =>
    later(act, isHurried && milliseconds <= 100 ? 0 : milliseconds, ...rest),
});

const served = await serveInMemory({ page: process.argv[2] ?? '', second: 100 });
const { memory } = served;
const study = await openStudy('test');
const drill = 'power-cut';
const step = 'drill';

// The system's own figure begins with the size of the process that has started this one.
let peak = 0;
setInterval(() => {
  peak = Math.max(peak, process.memoryUsage.rss());
}, 200).unref();

const orders = {
  hurry(): void {
    isHurried = true;
  },
  calm(): void {
    isHurried = false;
  },
  /** Back to the lesson's first task, which is not met. */
  begin(): void {
    memory.recorded = () => 'two-online';
    study.update(() => progressAt('virtual-ip', 'vip'));
  },
  /** The tasks are done, and a drill in a terminal cuts the power of node2. */
  harm(): void {
    const last = progressAt('virtual-ip', 'return');
    study.update(() => taskDone(last, 'virtual-ip', 'return', '', new Date()));
    noteEvent('test', { type: 'step-started', step, title: 'Cutting the power of node2' });
    for (let second = 1; second <= 60; second += 1)
      noteEvent('test', { type: 'step-progress', step, text: `${second} s at ${Date.now()}` });
    memory.recorded = () => 'one-node-down';
    memory.pings = () => false;
    memory.power.node2 = 'off';
  },
  /** That drill passes, with a timeline that no other had. */
  heal(): void {
    memory.recorded = () => 'vip-started';
    memory.pings = () => true;
    memory.power.node2 = 'running';
    const outage = { ...recordedOutage('link-back'), seconds: 4 + Math.random() };
    const { client, seconds, parts } = outage;
    noteEvent('test', { type: 'sampled', drill, client, answered: 9, lost: 42, seconds, parts });
    noteEvent('test', { type: 'step-done', step, seconds });
    study.update((now) => drillPassed(now, 'virtual-ip', drill, outage, new Date()));
  },
  /** What it holds after the garbage is gone; sizes are megabytes. */
  measure() {
    // The machines in memory note all that they are asked.
    memory.asked.length = 0;
    gc?.();
    gc?.();
    const { heapUsed, external, rss } = process.memoryUsage();
    const files = readdirSync('/dev/fd').length;
    return { heap: (heapUsed + external) / 1e6, resident: rss / 1e6, peak: peak / 1e6, files };
  },
};
export type Orders = typeof orders;

process.on('message', (order: keyof Orders) => process.send?.(orders[order]() ?? null));
process.once('disconnect', () => void served.close());
process.send?.(served.desk.address);
