import '../../support/shop-mocks.ts';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { findCurrentPartIndex } from '../../../src/app/attempts/exam-attempt.ts';
import { deleteCheckpoints } from '../../../src/app/checkpoints/checkpoints.ts';
import {
  chooseExam,
  giveUpExam,
  readExamAttempt,
  startExam,
  submitPart,
} from '../../../src/app/exams/exams.ts';
import { inspectPart, loadModelAnswer } from '../../../src/app/exams/review.ts';
import { buildExamView } from '../../../src/app/exams/views.ts';
import { chooseIncident, revealHint, startIncident } from '../../../src/app/incidents/attempts.ts';
import { deleteNamedCheckpoint } from '../../../src/app/lifecycle/checkpoints.ts';
import { openSession } from '../../../src/app/saved-work/open.ts';
import { getAddedCoursesDir } from '../../../src/course/model/courses.ts';
import { pruneImages } from '../../../src/lab/image/store.ts';
import { labFiles } from '../../../src/lab/state/lab.ts';
import { hasStash } from '../../../src/lab/state/stashes.ts';
import { ExitCode } from '../../../src/util/errors.ts';
import * as freeSpace from '../../../src/util/free-space.ts';
import { expectPlanFollowed } from '../../support/plan.ts';
import { HANGS } from '../../support/shop-cluster.ts';
import {
  emit,
  failing,
  imageLab,
  isBanned,
  listScripts,
  memory,
} from '../../support/simulated-shop.ts';

let controller: AbortController;
beforeEach(() => {
  controller = new AbortController();
  vi.useFakeTimers({ toFake: ['Date'], now: new Date('2026-01-01T10:00:00Z') });
});
afterEach(() => vi.useRealTimers());

const getOptions = () => ({ emit, signal: controller.signal, installMissing: false });
const start = async () =>
  startExam('test', await chooseExam('test', { course: 'shop', seed: 1 }), getOptions());
const submit = () =>
  submitPart('test', findCurrentPartIndex(readExamAttempt('test', emit)) + 1, getOptions());
const readView = () => buildExamView('test', readExamAttempt('test', emit));
const passMinutes = (minutes: number) => vi.setSystemTime(Date.now() + minutes * 60_000);
const listPowerCalls = () => memory.calls.filter((call) => /^(power off|start) /.test(call));

async function readReport() {
  const view = await readView();
  if (view.phase !== 'finished') throw new Error(`The exam is in the phase "${view.phase}".`);
  return view.report;
}

/** Submits the first part, ends the exam, and returns the criteria of that part. */
async function gradeFirstPart() {
  await submit();
  await giveUpExam('test', emit);
  return (await readReport()).objectives[0]?.criteria;
}

describe('taking an exam', () => {
  it('goes through the tasks and both incidents, and shows no result before the end', async () => {
    await start();
    expect(await readView()).toMatchObject({ part: 1, text: expect.stringMatching(/Name it \w+/) });
    await submit();
    expect(isBanned()).toBe(true);
    expect(await readView()).toMatchObject({ phase: 'working', part: 2, partCount: 3 });
    await submit();
    expect(listScripts()).toContain('add-typo');
    expect(JSON.stringify([await readView(), imageLab.events])).not.toMatch(/typo|passed|failed/);
    await submit();
    const report = await readReport();
    expect(report.objectives.map(({ points }) => points)).toEqual([80, 0, 9]);
    expect(report).toMatchObject({ percent: 89, outcome: 'passed', review: [{ id: 'base' }] });
    await expect(submitPart('test', 3, getOptions())).rejects.toThrow('The last exam is over');
  });

  it('names neither the cause nor the lesson of an incident that the learner never saw', async () => {
    await start();
    await gradeFirstPart();
    const report = await readReport();
    expect(report.objectives.map(({ lesson }) => lesson)).toEqual(['base', 'base', null]);
    expect(JSON.stringify(report)).not.toContain('typo');
  });

  it('builds every image before the clock starts, and keeps them until the exam ends', {
    tags: 'slow',
  }, async () => {
    await start();
    pruneImages(0);
    imageLab.events.length = 0;
    await submit();
    expect(imageLab.events).not.toContainEqual(expect.objectContaining({ step: 'image-save' }));
  });

  it('releases the images of the later parts when the exam ends', { tags: 'slow' }, async () => {
    await start();
    pruneImages(0);
    await giveUpExam('test', emit);
    expect(pruneImages(0)).toHaveLength(1);
  });

  it('follows its announced stages for right and wrong work', { tags: 'slow' }, async () => {
    for (const operation of [start, submit, submit, submit]) {
      imageLab.events.length = 0;
      await operation();
      expect(expectPlanFollowed(imageLab.events).length).toBeGreaterThan(1);
    }
  });

  it('advises another submission after an interruption', async () => {
    await start();
    memory.beforeCall = (call) => call.startsWith('power off') && controller.abort();
    await expect(submit()).rejects.toMatchObject({
      exitCode: ExitCode.interrupted,
      next: expect.stringMatching(/exam submit$/),
    });
  });

  it('runs the setup steps before the exam starts', { tags: 'slow' }, async () => {
    await start();
    expect(listScripts()).toContain('empty-cluster');
  });

  it('stops the clock while it grades a part and prepares the next one', {
    tags: 'slow',
  }, async () => {
    await start();
    passMinutes(10);
    memory.beforeCall = (call) => call.startsWith('power off') && passMinutes(60);
    await submit();
    const deadline = new Date(Date.now() + 20 * 60_000).toISOString();
    expect(await readView()).toMatchObject({ part: 2, deadline });
  });

  it('grades a late part, but starts no further part', async () => {
    await start();
    passMinutes(33);
    await submit();
    expect(await readReport()).toMatchObject({ points: 80, outcome: 'over-time' });
    expect(isBanned()).toBe(false);
  });

  it('does not take a pass away because a later part is late', { tags: 'slow' }, async () => {
    await start();
    await submit();
    passMinutes(40);
    await submit();
    expect(await readReport()).toMatchObject({ points: 80, outcome: 'passed' });
  });

  it('does not submit the next part in place of the one that the learner means', async () => {
    await start();
    await submit();
    await expect(submitPart('test', 1, getOptions())).rejects.toThrow('submitted already');
    expect(await readView()).toMatchObject({ phase: 'working', part: 2 });
  });

  it('refuses to submit an incident while its client is stopped', async () => {
    await start();
    await submit();
    failing.push('is-active client');
    await expect(submit()).rejects.toThrow('the client is not running');
    expect(await readView()).toMatchObject({ phase: 'working', part: 2 });
  });

  /** Starts an incident whose client runs at the submission, and then gives this exit code. */
  async function startWithFailingClient(exitCode: number) {
    await start();
    await submit();
    failing.push('is-active client');
    const { respond } = memory;
    let queries = 0;
    memory.respond = (machine, script) =>
      script === 'systemctl is-active client'
        ? {
            reached: true,
            stdout: '',
            stderr: '',
            durationMs: 1,
            exitCode: queries++ === 0 ? 0 : exitCode,
          }
        : respond(machine, script);
  }

  it('fails an incident in one grading if its client stops after the submission', async () => {
    await startWithFailingClient(3);
    // With no time left, no further incident needs the client.
    passMinutes(600);
    await submit();
    expect(readExamAttempt('test', emit).parts[1]?.results).toEqual({
      repair: { status: 'failed', evidence: 'The client was stopped during the grading.' },
    });
    expect(imageLab.events).not.toContainEqual(
      expect.objectContaining({ code: 'grading-repeated' }),
    );
  });

  it('does not fail an incident if systemd cannot report the state of its client', async () => {
    await startWithFailingClient(1);
    await expect(submit()).rejects.toThrow('could not check all of your work');
  });

  it('starts no further part while ungraded work cannot be kept', async () => {
    await startWithFailingClient(1);
    const { beforeCall } = memory;
    memory.beforeCall = (call) => {
      if (call === 'link the disks') throw Object.assign(new Error('EPERM'), { syscall: 'link' });
      beforeCall(call);
    };
    for (const _ of [1, 2]) await expect(submit()).rejects.toThrow('could not check all');
  });

  it.each([
    [1, 11],
    [2, 11],
    [4, 6],
  ])(
    'grades a repair whose failover test breaks %i times with %i points',
    { tags: 'slow' },
    async (count, points) => {
      await start();
      await submit();
      memory.executedScripts.node1 = [...(memory.executedScripts.node1 ?? []), 'pcs-clear'];
      let remaining = count;
      memory.beforeCall = (call) => {
        if (call.startsWith('power off'))
          failing.splice(0, 1, remaining-- > 0 ? `${HANGS}rejoin-node` : '§');
      };
      if (count > 1) await expect(submit()).rejects.toThrow('could not check all of your work');
      await submit();
      await giveUpExam('test', emit);
      expect((await readReport()).objectives[1]?.points).toBe(points);
    },
  );

  it('allows no hint, incident or second exam until the learner gives up', async () => {
    await start();
    const choice = await chooseIncident('test', { name: 'ban', course: 'shop' }, emit);
    const startBan = () => startIncident('test', choice, getOptions());
    for (const action of [start, startBan, () => revealHint('test', emit)])
      await expect(action()).rejects.toThrow('An exam is in progress');
    await giveUpExam('test', emit);
    await startBan();
    expect(await readReport()).toMatchObject({ points: 0, outcome: 'failed' });
  });

  it('can be ended after it has been removed from its course', async () => {
    await start();
    rmSync(join(getAddedCoursesDir(), 'shop', 'exams'), { recursive: true });
    await expect(submit()).rejects.toThrow('no longer has this part');
    await giveUpExam('test', emit);
    expect(await readReport()).toMatchObject({ maxPoints: 100 });
  });

  it('suggests the name of an exam', { tags: 'slow' }, async () => {
    await expect(chooseExam('test', { name: 'shot' })).rejects.toThrow('"short"');
  });
});

describe('grading the cluster', () => {
  it('stops both nodes before it starts one, and then crashes each node', async () => {
    await start();
    memory.calls.length = 0;
    await submit();
    expect(listPowerCalls()).toEqual([
      ...['power off node1', 'power off node2', 'start node1', 'start node2'],
      ...['power off node1', 'start node1', 'power off node2'],
    ]);
  });

  it('crashes only the nodes that a criterion lists', { tags: 'slow' }, async () => {
    const file = join(getAddedCoursesDir(), 'shop', 'exams', 'short.yaml');
    writeFileSync(file, readFileSync(file, 'utf8').replace('Crash: true', 'Crash: [node2]'));
    await start();
    memory.calls.length = 0;
    await submit();
    expect(listPowerCalls().slice(4)).toEqual(['power off node2']);
  });

  it('gives no points for work that the reboot undoes', async () => {
    await start();
    memory.beforeCall = (call) => call === 'start node1' && failing.push('test-name');
    expect(await gradeFirstPart()).toMatchObject([
      { points: 0, explanation: expect.stringMatching(/^After the reboot: /) },
      { points: 50 },
    ]);
  });

  it('names the requirement of a command that has failed', async () => {
    await start();
    failing.push('test-name');
    const [criterion] = (await gradeFirstPart()) ?? [];
    expect(criterion?.explanation).toMatch(/^After the reboot: The check "Named" failed. On /);
  });

  it('gives no points for a service that only one node can run', async () => {
    await start();
    memory.beforeCall = () => {
      const isAlone = memory.power.node1 === 'running' && memory.power.node2 === 'off';
      failing.splice(0, failing.length, ...(isAlone ? ['test-page'] : []));
    };
    expect(await gradeFirstPart()).toMatchObject([
      { points: 30 },
      { points: 0, explanation: expect.stringMatching(/^After node2 lost power: /) },
    ]);
  });

  it('skips the crashes if no criterion that needs them has passed', { tags: 'slow' }, async () => {
    await start();
    failing.push('test-page');
    memory.calls.length = 0;
    await submit();
    expect(listPowerCalls()).toHaveLength(4);
  });
});

describe('an interrupted submission', () => {
  it('keeps the clock running if a VM is off', async () => {
    await start();
    memory.power.node2 = 'off';
    await expect(submit()).rejects.toThrow('Nothing was submitted');
    expect(await readView()).toMatchObject({ phase: 'working', part: 1 });
  });

  it('grades the work as it was submitted, without charging for the delay', async () => {
    await start();
    passMinutes(5);
    memory.beforeCall = (call) => call === 'start node1' && controller.abort();
    await expect(submit()).rejects.toMatchObject({ exitCode: ExitCode.interrupted });
    passMinutes(600);
    expect(await readView()).toMatchObject({ phase: 'submitted', remainingSeconds: 25 * 60 });
    memory.executedScripts.node1 = ['late-work'];
    let gradedScripts: string[] = ['not graded'];
    memory.beforeCall = (call) => {
      if (call === 'start node1') gradedScripts = listScripts();
    };
    controller = new AbortController();
    await submit();
    expect(gradedScripts).toEqual(['build-shop', 'empty-cluster', 'build-shop', 'empty-cluster']);
    expect(await readView()).toMatchObject({ phase: 'working', part: 2 });
  });

  it('grades the current VMs if the submitted work has been deleted', {
    tags: 'slow',
  }, async () => {
    await start();
    memory.beforeCall = (call) => call === 'start node2' && controller.abort();
    await expect(submit()).rejects.toMatchObject({ exitCode: ExitCode.interrupted });
    memory.beforeCall = () => {};
    controller = new AbortController();
    await deleteCheckpoints(await openSession('test', emit), ['submitted']);
    expect(await gradeFirstPart()).toMatchObject([{ points: 30 }, { points: 50 }]);
  });

  it('keeps the grade if the next incident cannot be prepared', { tags: 'slow' }, async () => {
    await start();
    failing.push('test-symptom');
    await expect(submit()).rejects.toMatchObject({
      message: expect.stringContaining('could not be prepared'),
      next: expect.not.stringContaining('ban'),
    });
    expect(await readView()).toMatchObject({ phase: 'submitted', part: 2 });
    failing.splice(0, 1, 'test-name');
    expect(await gradeFirstPart()).toMatchObject([{ points: 30 }, { points: 50 }]);
  });
});

describe('reviewing an exam', () => {
  const inspect = (part: number) => inspectPart('test', part, getOptions());
  const readAnswer = (part: number, flavour: 'pcs' | 'crmsh' = 'pcs') =>
    loadModelAnswer('test', { part, flavour }, emit);
  const readKnownHosts = () => readFileSync(labFiles.knownHosts(memory.lab), 'utf8');

  it('offers nothing before the end, and nothing about a part that never began', async () => {
    await start();
    await submit();
    for (const review of [inspect, readAnswer])
      await expect(review(1)).rejects.toThrow('An exam is in progress');
    await giveUpExam('test', emit);
    for (const review of [inspect, readAnswer]) {
      await expect(review(3)).rejects.toThrow('You did not reach part 3');
      await expect(review(4)).rejects.toThrow('has no part 4');
    }
    await expect(inspect(2)).rejects.toThrow('was not graded');
    expect(await readView()).toMatchObject({
      reachedParts: [{ canInspect: true }, { canInspect: false }],
    });
    expect(JSON.stringify([await readView(), await readAnswer(1)])).not.toContain('typo');
  });

  it('gives the answers with the values of the seed and the chosen tool', async () => {
    const file = join(getAddedCoursesDir(), 'shop', 'exams', 'short.yaml');
    writeFileSync(file, readFileSync(file, 'utf8').replace('create-cluster', '"create {{name}}"'));
    await start();
    const name = /Name it (\w+)/.exec(JSON.stringify(await readView()))?.[1];
    await gradeFirstPart();
    expect(await readAnswer(1)).toContain(`create ${name}`);
    expect(await readAnswer(2)).toContain('pcs-clear');
    expect(await readAnswer(2, 'crmsh')).not.toContain('pcs-clear');
  });

  it('restores each part as it was submitted, with its host keys, in any order', {
    tags: 'slow',
  }, async () => {
    await start();
    const knownHosts = [];
    for (const part of [1, 2, 3]) {
      memory.executedScripts.storage = [`work ${part}`];
      knownHosts.push(readKnownHosts());
      await submit();
    }
    const report = await readReport();
    pruneImages(0);
    for (const part of [2, 1, 1, 3]) {
      memory.executedScripts.storage = ['an experiment'];
      await inspect(part);
      expect(memory.executedScripts.storage).toEqual([`work ${part}`]);
      expect(Object.values(memory.power)).toEqual(['running', 'running', 'running']);
      expect(readKnownHosts()).toBe(knownHosts[part - 1]);
    }
    expect(await readReport()).toEqual(report);
  });

  it.each(['dispose', 'link the disks', 'restore submitted'])(
    'repeats an inspection that was killed at "%s"',
    async (fatalCall) => {
      await start();
      memory.executedScripts.storage = ['work'];
      await gradeFirstPart();
      memory.beforeCall = (call) => {
        if (call === fatalCall) throw new Error('killed');
      };
      await expect(inspect(1)).rejects.toThrow('killed');
      memory.beforeCall = () => {};
      await inspect(1);
      expect(memory.executedScripts.storage).toEqual(['work']);
    },
  );

  it('refuses to delete the checkpoint that the next inspection needs', async () => {
    await start();
    await gradeFirstPart();
    await inspect(1);
    const [deletion] = await Promise.allSettled([deleteNamedCheckpoint('test', 'submitted', emit)]);
    await inspect(1);
    expect(deletion).toMatchObject({ reason: { exitCode: ExitCode.usage } });
  });

  it('deletes the submitted VMs when an incident starts', async () => {
    await start();
    await gradeFirstPart();
    await inspect(1);
    const choice = await chooseIncident('test', { name: 'ban', course: 'shop' }, emit);
    await startIncident('test', choice, getOptions());
    await expect(inspect(1)).rejects.toThrow('no longer has the VMs');
    expect(isBanned()).toBe(true);
  });

  it('deletes the VMs of a later part if the exam needs their disk space', {
    tags: 'slow',
  }, async () => {
    await start();
    vi.spyOn(freeSpace, 'getFreeBytes').mockImplementation(() =>
      hasStash(memory.lab, 'part-2') ? 0 : 1e12,
    );
    for (const _ of [1, 2, 3]) await submit();
    expect(await readView()).toMatchObject({
      reachedParts: [{ canInspect: true }, { canInspect: false }, { canInspect: true }],
    });
  });

  it('grades the exam on a file system without hard links', async () => {
    await start();
    memory.beforeCall = (call) => {
      if (call === 'link the disks') throw Object.assign(new Error('EPERM'), { syscall: 'link' });
    };
    expect(await gradeFirstPart()).toMatchObject([{ points: 30 }, { points: 50 }]);
    expect(imageLab.events).toContainEqual(expect.objectContaining({ code: 'stash-failed' }));
    expect(hasStash(memory.lab, 'part-1')).toBe(false);
  });
});
