// Compares labs that are cloned from an image with a lab that is built by Vagrant and solutions.
//
// Only one lab runs at a time, so that the host's CPUs do not limit the result. Each clone idles
// and is then paused, which keeps its memory. Built labs share no guest memory or disk, so five of
// them are counted as five times one.

import { setTimeout as sleep } from 'node:timers/promises';
import { $ } from 'zx';
import { createSession } from '../../src/app/course/session.ts';
import { defaultFlavour } from '../../src/app/images/identity.ts';
import { ensureHostReady } from '../../src/app/lab/preflight.ts';
import { bringUpMachines, configureLab } from '../../src/app/lifecycle/up.ts';
import { resetToLessonStart } from '../../src/app/tasks/reset.ts';
import { getLesson } from '../../src/course/progress/pick.ts';
import { createEngine } from '../../src/lab/engine/create-engine.ts';
import { measureImageBytes, readLabImage } from '../../src/lab/image/store.ts';
import { getLabDir, readLab } from '../../src/lab/state/lab.ts';
import { sumOverFiles } from '../../src/util/disk-usage.ts';
import { formatBytes } from '../../src/util/format-size.ts';
import { runLocally } from '../../src/util/local-runner.ts';
import { mainScript } from '../../src/util/paths.ts';
import { assertLabNamesFree } from '../protect-labs.ts';
import { type BenchOptions, formatSeconds, measureMs, measurePssBytes, median } from './measure.ts';

const LESSON = 'fencing';
const CLONE_COUNT = 5;
const IDLE_MS = 45_000;

const halab = (lab: string, ...args: string[]) =>
  $({ quiet: true })`${process.execPath} ${mainScript} --lab ${lab} --yes ${args}`;

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);

const measureDiskBytes = (labName: string): number =>
  sumOverFiles(readLab(labName).dir, ({ blocks }) => blocks * 512);

/** Creates a lab at the lesson's start without an image. */
async function buildLab(labName: string): Promise<void> {
  const context = { emit: () => {}, signal: new AbortController().signal, installMissing: false };
  const lab = configureLab(labName, {});
  await ensureHostReady(lab, context);
  const session = await createSession(await bringUpMachines(lab, context), context.emit);
  const options = { ...context, flavour: defaultFlavour, rebuild: async () => session };
  await resetToLessonStart(session, getLesson(session.course, LESSON), options);
}

async function measureBuiltLab(labName: string) {
  const buildMs = await measureMs(() => buildLab(labName));
  await sleep(IDLE_MS);
  const sizes = {
    pssBytes: measurePssBytes(getLabDir(labName)),
    diskBytes: measureDiskBytes(labName),
  };
  const resetMs: number[] = [];
  for (let run = 0; run < 3; run++)
    resetMs.push(await measureMs(() => halab(labName, 'reset', LESSON)));
  await halab(labName, 'destroy');
  return { buildMs, resetMs, ...sizes };
}

async function measureClones(labNames: readonly string[]) {
  const cloneMs: number[] = [];
  for (const labName of labNames) {
    // `up --at` returns when the lesson's entry checks have passed.
    cloneMs.push(await measureMs(() => halab(labName, 'up', '--at', LESSON)));
    await sleep(IDLE_MS);
    const lab = readLab(labName);
    await Promise.all(lab.machines.map(({ name }) => createEngine(lab, runLocally).pause(name)));
  }
  return {
    cloneMs,
    pssBytes: sum(labNames.map(getLabDir).map(measurePssBytes)),
    diskBytes: sum(labNames.map(measureDiskBytes)),
    imageBytes: measureImageBytes(labNames.flatMap((name) => readLabImage(readLab(name)) ?? [])),
  };
}

/** Returns how many times faster a lab is cloned than built. */
export async function benchClone({ lab, print }: BenchOptions): Promise<number> {
  const builtName = `${lab}-built`;
  const cloneNames = Array.from({ length: CLONE_COUNT }, (_, index) => `${lab}-clone-${index + 1}`);
  assertLabNamesFree(builtName, ...cloneNames);
  try {
    await halab(lab, 'image', 'build', LESSON);
    const built = await measureBuiltLab(builtName);
    print(`Built lab: ${formatSeconds([built.buildMs])}. Resets: ${formatSeconds(built.resetMs)}.`);
    const clones = await measureClones(cloneNames);
    const cloneMs = median(clones.cloneMs);
    const resets = (cloneMs / median(built.resetMs)).toFixed(1);
    print(`Clones: ${formatSeconds(clones.cloneMs)}. The median equals ${resets} resets.`);
    const compare = (cloneBytes: number, builtBytes: number): string =>
      `${formatBytes(cloneBytes)} instead of ${formatBytes(CLONE_COUNT * builtBytes)}, ratio ${(cloneBytes / CLONE_COUNT / builtBytes).toFixed(3)}`;
    print(`Memory of ${CLONE_COUNT} labs (PSS): ${compare(clones.pssBytes, built.pssBytes)}`);
    print(`Disk of ${CLONE_COUNT} labs: ${compare(clones.diskBytes, built.diskBytes)}`);
    print(`Disk with the image: ${compare(clones.diskBytes + clones.imageBytes, built.diskBytes)}`);
    return built.buildMs / cloneMs;
  } finally {
    for (const name of [builtName, ...cloneNames]) await halab(name, 'destroy');
  }
}
