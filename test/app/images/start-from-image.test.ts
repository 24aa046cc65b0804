import '../../support/file-lock-mocks.ts';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { restoreCheckpoint, saveCheckpoint } from '../../../src/app/checkpoints/checkpoints.ts';
import { createSession } from '../../../src/app/course/session.ts';
import { ensureImage } from '../../../src/app/images/build.ts';
import { hashImageInputs, type ImageTarget } from '../../../src/app/images/identity.ts';
import { markPendingClone } from '../../../src/app/images/start-from-image.ts';
import { previewReset, resetLesson } from '../../../src/app/lessons/reset-lesson.ts';
import { configureLab, startMachines } from '../../../src/app/lifecycle/up.ts';
import { openSession } from '../../../src/app/saved-work/open.ts';
import type { Lesson } from '../../../src/course/model/lesson.ts';
import { getCurrentLesson, getLessonStatus } from '../../../src/course/progress/progress.ts';
import { MANIFEST_FILE } from '../../../src/lab/image/manifest.ts';
import { type Image, listImages, readLabImage } from '../../../src/lab/image/store.ts';
import { exportImages } from '../../../src/lab/image/transfer.ts';
import { removeMachines } from '../../../src/lab/lifecycle/tear-down.ts';
import { labFiles, readLab, updateLab } from '../../../src/lab/state/lab.ts';
import { createBoxServer } from '../../../src/lab/transfer/serve.ts';
import { ExitCode } from '../../../src/util/errors.ts';
import * as freeSpace from '../../../src/util/free-space.ts';
import { hashFile } from '../../../src/util/hash-file.ts';
import { withLock } from '../../../src/util/lock.ts';
import { getHalabHome } from '../../../src/util/paths.ts';
import { getRamPath } from '../../lab/image/small-image.ts';
import { expectPlanFollowed } from '../../support/plan.ts';
import { sampleCrashPoints } from '../../support/sample.ts';
import { until } from '../../support/wait.ts';
import { createImageLab, type ImageLab, readImageScripts } from './in-memory-images.ts';
import { course, first, second, third } from './small-course.ts';

// Runs `halab up --at` and `halab reset` on an in-memory lab. Sleeping takes no real time.

const world = vi.hoisted(() => ({ sleptMs: 0, context: {} }));
vi.mock('node:timers/promises', () => ({
  async setTimeout(milliseconds: number) {
    world.sleptMs += milliseconds;
    await new Promise(setImmediate);
  },
}));
vi.mock('../../../src/app/course/course-cache.ts', async () => {
  const { course } = await import('./small-course.ts');
  return { loadLabCourse: async () => course };
});
vi.mock('../../../src/app/images/context.ts', () => ({
  createImageContext: (options: object) => ({ ...world.context, ...options }),
}));
// The real module flushes every file to disk, which would take most of the time.
vi.mock('../../../src/util/durable-file.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  writeFileDurably(paths: string | string[], text: string) {
    for (const file of [paths].flat()) {
      rmSync(file, { force: true });
      writeFileSync(file, text);
    }
  },
}));

let fake: ImageLab;
function createLab(): void {
  fake = createImageLab();
  world.context = fake.context;
}
const getRealTime = performance.now.bind(performance);
beforeEach(() => {
  createLab();
  vi.spyOn(performance, 'now').mockImplementation(() => getRealTime() + world.sleptMs);
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  fake.memory.remove();
});

const thirdScripts = ['solve first', 'solve second', 'set up third'];
const toTarget = (lesson: Lesson | null): ImageTarget => ({ course, lesson, flavour: 'crmsh' });
const getOptions = (signal = new AbortController().signal) => ({ emit: fake.context.emit, signal });
const openLab = () => createSession(readLab('test'), fake.context.emit, fake.context.handleDeps);
const up = (at?: string, signal?: AbortSignal) =>
  startMachines(readLab('test'), getOptions(signal), at);
const reset = async (lesson: Lesson) =>
  resetLesson(await openLab(), lesson, { ...getOptions(), flavour: 'crmsh', forget: false });
const save = async (name: string) =>
  saveCheckpoint(await openLab(), { name, lesson: null, builtFrom: null }, fake.context.emit);
const listCheckpoints = async () => (await (await openLab()).checkpoints()).map(({ name }) => name);
const listNotes = () => fake.events.flatMap((event) => (event.type === 'note' ? event.code : []));
const listImageLessons = () => listImages().map(({ manifest }) => manifest.start?.lesson ?? 'new');
const findLessonImage = (lesson: Lesson) =>
  listImages().find(({ manifest }) => manifest.start?.lesson === lesson.id) as Image;
const countCalls = (text: string) => fake.memory.calls.filter((call) => call.includes(text)).length;

function clearLogs(): void {
  fake.memory.calls.length = 0;
  fake.events.length = 0;
}

/** Builds images, and leaves a lab that has never been started. */
async function buildImages(...lessons: (Lesson | null)[]): Promise<void> {
  await markPendingClone(readLab('test'), null, fake.context);
  for (const lesson of lessons) await ensureImage('test', toTarget(lesson), fake.context);
  updateLab(readLab('test'), { pendingClone: undefined });
  clearLogs();
}

/** Checks that the lab is ready, and that its VMs have run exactly these scripts. */
function expectReady(scripts: readonly string[]): void {
  const { complete, pendingClone, pendingCheckpoint } = readLab('test').state;
  expect([complete, pendingClone, pendingCheckpoint]).toEqual([true, undefined, null]);
  expect(readLab('test').state.isBuildingImage).toBeUndefined();
  expect(fake.memory.power).toEqual({ node1: 'running', node2: 'running' });
  expect(fake.memory.executedScripts).toEqual({ node1: scripts, node2: scripts });
  expect([...fake.memory.staleClocks]).toEqual([]);
}

async function expectAtThirdLesson(): Promise<void> {
  expectReady(thirdScripts);
  const progress = (await openLab()).progress();
  const statuses = course.lessons.map(({ id }) => getLessonStatus(course, progress, id));
  expect(statuses).toEqual(['skipped', 'skipped', 'started', 'open']);
  expect(await listCheckpoints()).toEqual(['lesson-third']);
  expect(existsSync(labFiles.newImage(fake.memory.lab))).toBe(false);
}

describe('a new lab', () => {
  it.each([third, second])('downloads the published image of $id', async (lesson) => {
    await buildImages(lesson);
    const image = findLessonImage(lesson);
    const exported = await exportImages([image], getHalabHome(), fake.context.emit);
    rmSync(image.dir, { recursive: true });
    const name = `halab-${image.manifest.inputs.slice(0, 12)}.image`;
    const list = join(getHalabHome(), 'SHA256SUMS');
    writeFileSync(list, `${exported.sha256}  ${name}\n`);
    const sha256 = await hashFile(list);
    const server = createBoxServer([
      { ...exported, name },
      { file: list, name: 'SHA256SUMS', sha256 },
    ]);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    vi.stubEnv('HALAB_DOWNLOAD_URL', `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    vi.stubEnv('HALAB_DOWNLOAD_SHA256', sha256);
    await up('third').finally(() => server.close());
    await expectAtThirdLesson();
    expect(findLessonImage(lesson).manifest).toEqual(image.manifest);
    expect(countCalls('solve first')).toBe(0);
  });

  it('builds the missing image, and marks the earlier lessons as skipped', async () => {
    await up('third');
    await expectAtThirdLesson();
    expect(listImageLessons()).toEqual(['third']);
    expect(readLabImage(fake.memory.lab)?.id).toBe(findLessonImage(third).id);
    expect(findLessonImage(third).manifest.machines[0]?.disks[0]).toHaveLength(1);
    expect(listNotes()).toContain('image-missing');
    expect(listNotes()).not.toContain('memory-unusable');
  });

  it.each([
    [undefined, 1],
    ['first', 3],
    ['third', 5],
  ])('announces and counts the stages that lead to the lesson %s', async (at, count) => {
    await up(at);
    expect(expectPlanFollowed(fake.events)).toHaveLength(count);
  });

  it('announces only the lessons that a reset has to solve', async () => {
    await up('second');
    clearLogs();
    await reset(third);
    expect(expectPlanFollowed(fake.events).slice(1, -1)).toEqual(['Solve "second"']);
  });

  it('advises the same command, and not a reset, after an interrupted build', async () => {
    const controller = new AbortController();
    fake.memory.beforeCall = (call) => call.includes('solve first') && controller.abort();
    await expect(up('third', controller.signal)).rejects.toMatchObject({
      next: 'Run the same command again.',
    });
  });

  it('only clones an existing image, and pins a new host key for each VM', async () => {
    await buildImages(third);
    await up('3');
    await expectAtThirdLesson();
    expect(['vagrant up', 'solve first', 'capture the'].map(countCalls)).toEqual([0, 0, 0]);
    expect(listNotes()).toEqual(['accelerator']);
    const lines = readFileSync(labFiles.knownHosts(fake.memory.lab), 'utf8').trim().split('\n');
    expect(lines.map((line) => line.replace(/\d+$/, '')).sort()).toEqual([
      'node1 ssh-ed25519 key',
      'node2 ssh-ed25519 key',
    ]);
  });

  it('uses the image of new VMs without --at', async () => {
    await buildImages(null);
    await up();
    expectReady([]);
    expect([countCalls('vagrant up'), await listCheckpoints()]).toEqual([0, []]);
  });

  it('builds only one image for a first lesson without a setup script', async () => {
    await up('first');
    expectReady([]);
    expect(listImageLessons()).toEqual(['new']);
  });

  it('boots, starts the cluster and says so if it cannot use the memory', async () => {
    await buildImages(third);
    world.context = { ...fake.context, findAccelerator: async () => 'kvm' };
    await up('third');
    await expectAtThirdLesson();
    expect(listNotes()).toEqual(['memory-unusable']);
    expect(countCalls('systemctl start corosync.service pacemaker.service')).toBe(2);
  });

  it('stays incomplete if the clones fail the entry checks', async () => {
    await buildImages(third);
    fake.memory.fixture = () => 'bare';
    await expect(up('third')).rejects.toThrow('could not be reset to the start of "third"');
    expect(readLab('test').state.complete).toBe(false);
  });

  it('stays incomplete if a VM does not report its host keys', async () => {
    await buildImages(third);
    const { handleDeps } = fake.context;
    const agent = fake.memory.deps.createEngine(fake.memory.lab).agent;
    const createEngine = () => ({ ...handleDeps.createEngine(fake.memory.lab), agent });
    world.context = { ...fake.context, handleDeps: { ...handleDeps, createEngine } };
    await expect(up('third')).rejects.toThrow('Cannot give node1 its own SSH keys.');
    expect(readLab('test').state.complete).toBe(false);
  });

  it('rejects an image that holds other VMs than its inputs claim', async () => {
    await buildImages(third);
    const { dir, manifest } = findLessonImage(third);
    const machines = manifest.machines.slice(1);
    writeFileSync(join(dir, MANIFEST_FILE), JSON.stringify({ ...manifest, machines }));
    await expect(up('third')).rejects.toThrow('is damaged');
    expect(fake.memory.calls).toEqual([]);
  });

  it('prunes the other images after a build if they exceed the budget', async () => {
    await buildImages(null);
    vi.stubEnv('HALAB_IMAGE_BUDGET_GB', '0');
    await up('third');
    await expectAtThirdLesson();
    expect(listImageLessons()).toEqual(['third']);
    expect(listNotes()).toContain('images-pruned');
  });

  it.each([
    ['builds', []],
    ['clones', [third]],
  ])('prunes before it %s an image if the disk is full', async (_, built) => {
    await buildImages(null, second, ...built);
    vi.stubEnv('HALAB_IMAGE_BUDGET_GB', '0');
    let callsWhileFull: string[] = [];
    vi.spyOn(freeSpace, 'getFreeBytes').mockImplementation(() => {
      if (!listImageLessons().includes('new')) return 1e12;
      callsWhileFull = [...fake.memory.calls];
      return 0;
    });
    await up('third');
    await expectAtThirdLesson();
    expect(listNotes()).toContain('images-pruned');
    expect(callsWhileFull).not.toContain('restore the image');
  });

  it('reports an invalid budget before it builds', async () => {
    vi.stubEnv('HALAB_IMAGE_BUDGET_GB', '20 GB');
    await expect(up('third')).rejects.toMatchObject({ exitCode: ExitCode.usage });
    expect(fake.memory.calls).toEqual([]);
  });
});

describe('ensureImage', () => {
  it('solves only the lessons after the nearest image, and removes the VMs', async () => {
    await buildImages(second);
    const image = await ensureImage('test', toTarget(third), fake.context);
    expect(readImageScripts(image)).toEqual(thirdScripts);
    expect(['vagrant up', 'solve first', 'solve second'].map(countCalls)).toEqual([0, 0, 2]);
    expect(fake.memory.power).toEqual({ node1: 'absent', node2: 'absent' });
    expect(readLabImage(fake.memory.lab)).toBeNull();
  });

  it("saves no image if a solution fails or the lab's key cannot be removed", async () => {
    await buildImages(null);
    const { respond } = fake.memory;
    for (const failing of ['solve second', 'authorized_keys']) {
      fake.memory.respond = (machine, script) => ({
        ...respond(machine, script),
        exitCode: script.includes(failing) ? 1 : 0,
      });
      await expect(ensureImage('test', toTarget(third), fake.context)).rejects.toThrow();
      expect([countCalls(failing) > 0, listImageLessons()]).toEqual([true, ['new']]);
    }
  });

  it("saves new memory from the disks of another accelerator's image", async () => {
    await buildImages(second);
    updateLab(readLab('test'), { accelerator: 'kvm' });
    const image = await ensureImage('test', toTarget(second), fake.context);
    expect(image.manifest.hardware.accelerator).toBe('kvm');
    expect(readImageScripts(image)).toEqual(['solve first']);
    expect(listImageLessons()).toEqual(['second', 'second']);
  });

  it('waits for another process that builds the same image', async () => {
    await buildImages(third);
    const lockName = `image.${hashImageInputs(readLab('test'), toTarget(third)).slice(0, 12)}`;
    const { waiting } = await withLock(lockName, 'building', async () => {
      const waiting = ensureImage('test', toTarget(third), fake.context);
      await until(() => expect(listNotes()).toEqual(['image-built-elsewhere']));
      return { waiting };
    });
    expect((await waiting).id).toBe(findLessonImage(third).id);
    expect(fake.memory.calls).toEqual([]);
  });
});

describe('an interrupted `up --at`', () => {
  /** Every step that changes the VMs. A step that runs on both VMs is listed only for node2. */
  const isStep = (call: string): boolean =>
    !call.includes('collect_state') && !/^(on|set the identity of) node1/.test(call);

  it('is finished by a plain `up` after a failure at each step', { tags: 'slow' }, async () => {
    await up('third');
    const steps = fake.memory.calls.filter(isStep);
    expect(steps.length).toBeGreaterThan(10);
    for (const failingStep of sampleCrashPoints(steps)) {
      fake.memory.remove();
      createLab();
      let step = 0;
      fake.memory.beforeCall = (call) => {
        if (isStep(call) && ++step >= failingStep) throw new Error('simulated failure');
      };
      await expect(up('third'), `step ${failingStep}`).rejects.toThrow('simulated failure');
      expect(readLab('test').state.complete, `step ${failingStep}`).toBe(false);
      fake.memory.beforeCall = () => {};
      await up();
      await expectAtThirdLesson();
    }
  });

  it('has already selected the lesson, so that `halab reset` leads there', async () => {
    await expect(up('third', AbortSignal.abort())).rejects.toThrow();
    expect(getCurrentLesson(course, (await openLab()).progress())).toBe(third);
  });

  it('stops at Ctrl-C, and keeps the finished images', async () => {
    await buildImages(null);
    const controller = new AbortController();
    fake.memory.beforeCall = (call) => call.includes('solve first') && controller.abort();
    await expect(up('third', controller.signal)).rejects.toMatchObject({
      exitCode: ExitCode.interrupted,
    });
    expect([countCalls('solve second'), listImageLessons()]).toEqual([0, ['new']]);
  });

  it('is forgotten if a lab without VMs changes its course', async () => {
    updateLab(await markPendingClone(readLab('test'), third, fake.context), {
      isBuildingImage: true,
    });
    expect(configureLab('test', {}).state.pendingClone).toEqual({ lesson: 'third' });
    const { pendingClone, isBuildingImage } = configureLab('test', { course: 'heartbeat' }).state;
    expect([pendingClone, isBuildingImage]).toEqual([undefined, undefined]);
  });
});

describe('a reset', () => {
  it('starts the cluster and says so if the VMs boot from a checkpoint', async () => {
    await up('third');
    await save('mine');
    clearLogs();
    const session = await openLab();
    vi.spyOn(session.engine, 'restoreCheckpoint').mockResolvedValue({ bootReason: 'No memory.' });
    await restoreCheckpoint(session, 'mine', fake.context.emit);
    expect(listNotes()).toEqual(['memory-unusable']);
    expect(countCalls('systemctl start corosync.service pacemaker.service')).toBe(2);
    expectReady(thirdScripts);
  });

  it("restores the lab's image, and keeps the learner's checkpoints", async () => {
    await up('third');
    fake.memory.executedScripts.node1 = [...thirdScripts, 'my work'];
    await save('mine');
    const knownHosts = readFileSync(labFiles.knownHosts(fake.memory.lab), 'utf8');
    await reset(third);
    expectReady(thirdScripts);
    expect(await listCheckpoints()).toEqual(['lesson-third', 'mine']);
    // The learner's checkpoint contains the earlier host keys.
    expect(readFileSync(labFiles.knownHosts(fake.memory.lab), 'utf8')).toContain(knownHosts);
    await restoreCheckpoint(await openLab(), 'mine', fake.context.emit);
    expect(fake.memory.executedScripts.node1).toContain('my work');
  });

  it("solves lessons instead of cloning if that keeps the learner's checkpoint", async () => {
    await buildImages(third);
    await up('second');
    await save('mine');
    await reset(third);
    expectReady(thirdScripts);
    expect(await listCheckpoints()).toEqual(['lesson-second', 'mine', 'lesson-third']);
  });

  it('announces which checkpoints are deleted when the VMs are recreated', async () => {
    await up('third');
    await save('mine');
    expect((await previewReset(await openLab(), first)).summary).toMatch(
      /recreated.*will be deleted: lesson-third, mine/,
    );
  });

  it('announces which checkpoints a clone deletes, and deletes them', async () => {
    await buildImages(null);
    await up('third');
    await save('mine');
    expect((await previewReset(await openLab(), first)).summary).toContain(
      'will be deleted: lesson-third, mine.',
    );
    await reset(first);
    expectReady([]);
    expect(await listCheckpoints()).toEqual(['lesson-first']);
  });

  it('is finished by `up` without waiting for SSH if a restore of the image was interrupted', async () => {
    await up('third');
    fake.memory.beforeCall = (call) => {
      if (call.startsWith('set the identity')) throw new Error('killed');
    };
    await expect(reset(third)).rejects.toThrow('killed');
    fake.memory.beforeCall = () => {};
    clearLogs();
    await up();
    expect(fake.memory.calls).toEqual([]);
    await openSession('test', fake.context.emit, { deps: fake.context.handleDeps });
    expectReady(thirdScripts);
  });

  it('leaves the lab ready after an earlier reset stopped before it removed the VMs', async () => {
    await up('second');
    await markPendingClone(readLab('test'), third, fake.context);
    await reset(second);
    expectReady(['solve first']);
  });

  it.each([first, second])(
    'keeps the VMs if $id needs a box that is not available',
    async (lesson) => {
      await up('third');
      updateLab(readLab('test'), { box: 'halab/missing' });
      await expect(reset(lesson)).rejects.toThrow('no longer exists');
      expectReady(thirdScripts);
    },
  );

  it('clones the VMs again if they no longer exist', async () => {
    await up('third');
    await removeMachines(readLab('test'), fake.context.run, fake.context.deps);
    await reset(third);
    await expectAtThirdLesson();
  });

  it.each([
    ["the lab's own image", second],
    ['another image', third],
  ])('leaves the lab usable if %s is damaged', async (_, lesson) => {
    await buildImages(second, third);
    await up('second');
    truncateSync(getRamPath(findLessonImage(lesson)), 0);
    clearLogs();
    await expect(reset(lesson)).rejects.toThrow('is damaged');
    expect(fake.memory.calls).toEqual([]);
    expectReady(['solve first']);
  });

  it("leaves the lab usable if the manifest of the lab's image is unreadable", async () => {
    await up('second');
    writeFileSync(join(findLessonImage(second).dir, MANIFEST_FILE), '');
    await expect(reset(second)).rejects.toThrow('missing or unreadable');
    expectReady(['solve first']);
  });
});
