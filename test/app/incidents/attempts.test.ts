import '../../support/shop-mocks.ts';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { readAttemptFile } from '../../../src/app/attempts/attempt-file.ts';
import { createSession } from '../../../src/app/course/session.ts';
import {
  checkRepair,
  chooseIncident,
  giveUp,
  loadAttempt,
  revealHint,
  startIncident,
} from '../../../src/app/incidents/attempts.ts';
import { getIncidentLabName } from '../../../src/app/lab/incident-lab.ts';
import { getAddedCoursesDir } from '../../../src/course/model/courses.ts';
import { labFiles, readLab, updateLab } from '../../../src/lab/state/lab.ts';
import { ExitCode } from '../../../src/util/errors.ts';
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
});

async function start(name = 'ban') {
  const choice = await chooseIncident('test', { name, course: 'shop', seed: 1 }, emit);
  return startIncident('test', choice, { emit, signal: controller.signal, installMissing: false });
}

const check = (confirmTests = async () => {}) =>
  checkRepair('test', { emit, signal: controller.signal, confirmTests });
const readFile = () => readAttemptFile(memory.lab, emit);

/** Starts an incident and repairs it. Returns the scripts that the VMs have run by then. */
async function startAndRepair(): Promise<string[]> {
  await start();
  memory.executedScripts.node1 = [...(memory.executedScripts.node1 ?? []), 'pcs-clear'];
  memory.calls.length = 0;
  return listScripts();
}

function expectRestored(scripts: readonly string[]): void {
  expect(listScripts()).toEqual(scripts);
  expect(memory.power).toEqual({ node1: 'running', node2: 'running', storage: 'running' });
  expect(readLab('test').state.pendingCheckpoint).toBeNull();
}

it('announces the stages of a start and of the failover tests, and follows them', {
  tags: 'slow',
}, async () => {
  await startAndRepair();
  await check();
  expect(expectPlanFollowed(imageLab.events)).toEqual(
    expect.arrayContaining(['Prepare the incident', 'Move the service again']),
  );
});

describe('starting an incident', () => {
  it('plants the cause on the working cluster, and replaces it at the next start', async () => {
    const { incident, attempt } = await start();
    expect(memory.executedScripts[incident.primary]?.at(-1)).toMatch(/^ban /);
    expect(readFile().attempt).toEqual(attempt);
    memory.calls.length = 0;
    await start('typo');
    expect(isBanned()).toBe(false);
    expect(listScripts()).toEqual(expect.arrayContaining(['set-up-cluster', 'add-typo']));
    expect(memory.calls).not.toContain('vagrant up');
  });

  it('starts on a cluster that shares its image with the previous cluster', {
    tags: 'slow',
  }, async () => {
    await start();
    for (const name of ['clusters.yaml', 'tickets.yaml']) {
      const file = join(getAddedCoursesDir(), 'shop', 'incidents', name);
      writeFileSync(file, readFileSync(file, 'utf8').replace(/\bweb\b/, 'twin'));
    }
    expect((await start('typo')).incident.cluster.id).toBe('twin');
    expect(isBanned()).toBe(false);
  });

  it.each(['test-banned', 'test-symptom'])(
    'restores the cluster if %s fails',
    { tags: 'slow' },
    async (command) => {
      failing.push(command);
      await expect(start()).rejects.toThrow('could not be prepared');
      expect(isBanned()).toBe(false);
      expect(listScripts()).toContain('set-up-cluster');
      expect(readFile().attempt).toBeNull();
    },
  );

  it('leaves no attempt if it is interrupted, and plants only once when repeated', async () => {
    await start('typo');
    memory.beforeCall = (call) => call.includes('\nban ') && controller.abort();
    await expect(start()).rejects.toMatchObject({ exitCode: ExitCode.interrupted });
    await expect(check()).rejects.toThrow('No incident has been started');
    memory.beforeCall = () => {};
    controller = new AbortController();
    await start();
    expect(listScripts().filter((script) => script.startsWith('ban '))).toHaveLength(1);
  });

  it('refuses a lab that is used for a course', () => {
    expect(getIncidentLabName('test')).toBe('test');
    updateLab(memory.lab, { purpose: 'course' });
    expect(() => getIncidentLabName('test')).toThrow('is used for a course');
  });
});

describe('checking a repair', () => {
  it('refuses the broken cluster without disturbing it or naming the cause', async () => {
    await start();
    const confirmTests = vi.fn();
    await check(confirmTests);
    expect(readFile().attempt?.refusals).toMatchObject([
      { message: expect.stringMatching(/^The cause has not/) },
    ]);
    expect(confirmTests).not.toHaveBeenCalled();
    expect(memory.calls).not.toContain('save your-work');
  });

  it('passes after a crash and two switchovers, whose downtime does not count', async () => {
    await startAndRepair();
    const { grade, incident } = await check();
    expect(grade).toEqual({ status: 'passed' });
    expect(memory.calls.filter((call) => /^power off|leave-node$/.test(call))).toEqual([
      `power off ${incident.crash[0]}`,
      `on ${incident.primary}: set -e\nleave-node`,
      `on ${incident.crash[0]}: set -e\nleave-node`,
    ]);
    expect(readFile()).toMatchObject({
      solved: ['shop/ban'],
      attempt: { end: { outcome: 'solved', outages: [], lostRecords: 0 } },
    });
    expect(readLab('test').state.pendingCheckpoint).toBeNull();
    expect(memory.checkpoints.has('your-work')).toBe(false);
    expect((await chooseIncident('test', { course: 'shop' }, emit)).incident.id).toBe('typo');
  });

  it.each([
    ['crash', 'power off'],
    ['switchover', 'leave-node'],
  ])('restores the VMs if the %s test fails', async (stage, trigger) => {
    const scripts = await startAndRepair();
    memory.beforeCall = (call) => call.includes(trigger) && failing.push('tail -n');
    expect((await check()).grade).toMatchObject({ status: 'failed', stage });
    expectRestored(scripts);
    expect(readFile()).toMatchObject({ solved: [], attempt: { end: null, refusals: [{}] } });
    expect(memory.checkpoints.has('your-work')).toBe(false);
  });

  it.each<[string, () => unknown]>([
    ['the client is stopped', () => failing.push('is-active client')],
    ['a VM is off', () => Object.assign(memory.power, { storage: 'off' })],
    ['a script of the grading hangs', () => failing.push(`${HANGS}rejoin-node`)],
  ])('records no result if %s', async (_, breakLab) => {
    const scripts = await startAndRepair();
    breakLab();
    expect((await check()).grade.status).toBe('unknown');
    expect(listScripts()).toEqual(scripts);
    expect(readFile()).toMatchObject({ solved: [], attempt: { end: null, refusals: [] } });
  });

  it('does not disturb the cluster if the learner declines the tests', async () => {
    await startAndRepair();
    await expect(check(() => Promise.reject(new Error('Declined')))).rejects.toThrow('Declined');
    expect(memory.calls.filter((call) => !call.startsWith('on '))).toEqual([]);
  });

  it('restores the VMs after Ctrl-C, and does not count the time as repair time', async () => {
    const scripts = await startAndRepair();
    memory.beforeCall = (call) => call.startsWith('power off') && controller.abort();
    await expect(check()).rejects.toMatchObject({ exitCode: ExitCode.interrupted });
    expectRestored(scripts);
    expect(readFile().attempt).toMatchObject({ end: null, refusals: [] });
    expect(readFile().attempt?.gradingPeriods).toHaveLength(1);
  });

  it.each<[string, () => Promise<unknown>]>([
    ['check', () => expect(check(() => Promise.reject(new Error('No')))).rejects.toThrow('No')],
    ['give-up', () => giveUp('test', emit)],
  ])(
    'restores the VMs at the next "%s" if halab is killed',
    { tags: 'slow' },
    async (_, runCommand) => {
      const scripts = await startAndRepair();
      // A killed process reaches no VM any more, so every later call fails.
      memory.onCrashPoint = () => {
        if (listScripts().length > scripts.length) throw new Error('Killed');
      };
      await expect(check()).rejects.toThrow('Killed');
      expect(listScripts()).not.toEqual(scripts);
      memory.onCrashPoint = () => {};
      await runCommand();
      expectRestored(scripts);
    },
  );

  it('reads the systemd units of checks that belong to no lesson', async () => {
    const { lab } = await start();
    const session = await createSession(lab, emit);
    await session.observe({ checks: [{ unit: { name: 'backup', on: 'nodes', active: true } }] });
    expect(memory.calls.at(-1)).toContain("'backup.service'");
  });
});

it('counts three hints at most, and gives up even if the VMs are off', async () => {
  await start();
  for (let count = 0; count < 4; count += 1) await revealHint('test', emit);
  for (const { name } of memory.lab.machines) memory.power[name] = 'off';
  const { attempt } = await giveUp('test', emit);
  expect(attempt.hintsShownAt).toHaveLength(3);
  expect(attempt.end).toMatchObject({ outcome: 'given-up', outages: null, lostRecords: null });
  expect(readFile().solved).toEqual([]);
  expect(isBanned()).toBe(true);
  await expect(check()).rejects.toThrow('is over');
});

it('reports a corrupt incidents.json, and starts the next incident', async () => {
  const file = labFiles.incidents(memory.lab);
  writeFileSync(file, '{"format":1,"solved":["shop/b');
  await expect(loadAttempt('test', emit)).rejects.toMatchObject({ exitCode: ExitCode.usage });
  expect(imageLab.events).toMatchObject([{ code: 'state-lost' }]);
  await start();
  expect(JSON.parse(readFileSync(file, 'utf8')).attempt.incident).toBe('ban');
});
