import { readdirSync } from 'node:fs';
import { openCourseState } from '../../../src/app/course/course-state.ts';
import { markDrillPassed, markTaskDone } from '../../../src/course/progress/progress.ts';
import { logEvent } from '../../../src/lab/state/event-log.ts';
import { progressAt } from '../../app/live/view-builder.ts';
import { recordedOutage } from '../../fixtures/outage.ts';
import { serveInMemory } from '../../web/in-memory-server.ts';

// Runs an in-memory web server in a separate process, so that its memory use can be measured.
// server-process.ts starts and controls it.

let isFastForward = false;
// The server publishes at most 10 views per second, and the fake ping sends 50 samples. In
// fast-forward mode, neither waits.
const { setTimeout: realSetTimeout } = globalThis;
Object.assign(globalThis, {
  setTimeout: (callback: () => void, milliseconds = 0, ...rest: []) =>
    realSetTimeout(callback, isFastForward && milliseconds <= 100 ? 0 : milliseconds, ...rest),
});

const served = await serveInMemory({ pageDir: process.argv[2] ?? '', secondMs: 100 });
const { memory } = served;
const courseState = await openCourseState('test');
const drill = 'power-cut';
const step = 'drill';

// Sample the peak here, because the kernel's figure starts at the size of the parent process.
let peak = 0;
setInterval(() => {
  peak = Math.max(peak, process.memoryUsage.rss());
}, 200).unref();

const commands = {
  startFastForward(): void {
    isFastForward = true;
  },
  stopFastForward(): void {
    isFastForward = false;
  },
  /** Returns to the lesson's first task, with its checks failing. */
  resetLesson(): void {
    memory.fixture = () => 'two-online';
    courseState.update(() => progressAt('virtual-ip', 'vip'));
  },
  /** Completes all tasks and simulates a CLI drill that powers off node2. */
  startDrill(): void {
    const last = progressAt('virtual-ip', 'return');
    courseState.update(() => markTaskDone(last, 'virtual-ip', 'return', '', new Date()));
    logEvent('test', { type: 'step-started', step, title: 'Cutting the power to node2' });
    for (let second = 1; second <= 60; second += 1)
      logEvent('test', { type: 'step-progress', step, text: `${second} s at ${Date.now()}` });
    memory.fixture = () => 'one-node-down';
    memory.isPingAnswered = () => false;
    memory.power.node2 = 'off';
  },
  /** Ends that drill as passed, with a unique timeline. */
  finishDrill(): void {
    memory.fixture = () => 'vip-started';
    memory.isPingAnswered = () => true;
    memory.power.node2 = 'running';
    const outage = { ...recordedOutage('link-back'), seconds: 4 + Math.random() };
    const { client, seconds, parts } = outage;
    logEvent('test', {
      type: 'sampled',
      drill,
      client,
      answered: 9,
      lost: 42,
      seconds,
      longestSeconds: seconds,
      parts,
    });
    logEvent('test', { type: 'step-done', step, seconds });
    courseState.update((progress) =>
      markDrillPassed(progress, 'virtual-ip', drill, outage, new Date()),
    );
  },
  /** Measures this process after garbage collection. Sizes are in megabytes. */
  measure() {
    // Clear the in-memory lab's call log, which would look like a leak.
    memory.calls.length = 0;
    gc?.();
    gc?.();
    const { heapUsed, external, rss } = process.memoryUsage();
    const files = readdirSync('/dev/fd').length;
    return { heap: (heapUsed + external) / 1e6, resident: rss / 1e6, peak: peak / 1e6, files };
  },
};
export type ServerCommands = typeof commands;

process.on('message', (command: keyof ServerCommands) =>
  process.send?.(commands[command]() ?? null),
);
process.once('disconnect', () => void served.close());
process.send?.(served.server.url);
