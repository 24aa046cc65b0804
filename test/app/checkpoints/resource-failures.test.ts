import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { loadCatalog } from '../../../src/app/attempts/catalog.ts';
import {
  restoreCheckpoint,
  saveCheckpoint,
  saveCurrentWork,
} from '../../../src/app/checkpoints/checkpoints.ts';
import { listResourceFailures } from '../../../src/app/checkpoints/resource-failures.ts';
import type { Session } from '../../../src/app/course/session.ts';
import { saveMachines } from '../../../src/app/images/build.ts';
import { createImageContext } from '../../../src/app/images/context.ts';
import { plantCause } from '../../../src/app/incidents/prepare.ts';
import { openSession } from '../../../src/app/saved-work/open.ts';
import { assertEntryChecksPass, solveLessons } from '../../../src/app/tasks/reset.ts';
import type { FailCount, Failure } from '../../../src/cluster/pacemaker-state.ts';
import type { ClusterState } from '../../../src/cluster/state.ts';
import type { Incident } from '../../../src/course/model/incident.ts';
import type { Lesson } from '../../../src/course/model/lesson.ts';
import { readLab } from '../../../src/lab/state/lab.ts';
import type { Shell } from '../../../src/lab/state/machine.ts';
import type { Emit } from '../../../src/util/events.ts';
import { loadShellScript } from '../../../src/util/shell-script.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';

vi.mock('../../../src/app/incidents/failover-tests.ts');

let memory: InMemoryLab;
beforeEach(() => {
  memory = createInMemoryLab();
});
afterEach(() => {
  vi.restoreAllMocks();
  memory.remove();
});

describe('restoring a Pacemaker cluster', () => {
  const vip = { resource: 'vip', node: 'node1', count: 1 };
  const apache = { resource: 'apache', node: 'node1', count: 1 };
  let session: Session;
  let failCounts: FailCount[];
  /** The exit reason of each resource whose monitor has timed out. */
  let timeouts: Record<string, string>;
  let notes: string[];
  let pollCount: number;
  let elapsedMs: number;
  /** Runs whenever halab waits for Pacemaker's running operations on a node. */
  let onOperationsEnd: () => void;
  const emit: Emit = (event) => {
    if (event.type === 'note') notes.push(event.text);
  };
  const listCleanups = () => memory.calls.filter((call) => call.includes('crm_resource --cleanup'));

  function addFailCounts(state: ClusterState): ClusterState {
    const failures = failCounts.map(
      ({ resource, node }): Failure => ({
        resource,
        node,
        operation: 'monitor',
        exitStatus: 'Error occurred',
        exitReason: timeouts[resource] ?? '',
        timedOut: resource in timeouts,
      }),
    );
    const machines = Object.entries(state.machines).map(([name, machine]) =>
      machine.reachable && machine.pacemaker !== null
        ? [name, { ...machine, pacemaker: { ...machine.pacemaker, failCounts, failures } }]
        : [name, machine],
    );
    return { ...state, machines: Object.fromEntries(machines) };
  }

  beforeEach(async () => {
    failCounts = [];
    timeouts = {};
    notes = [];
    elapsedMs = 0;
    onOperationsEnd = () => {};
    const realNow = performance.now.bind(performance);
    vi.spyOn(performance, 'now').mockImplementation(() => realNow() + elapsedMs);
    memory.fixture = () => 'vip-started';
    memory.beforeCall = (call) => {
      const cleaned = /--cleanup --force --resource '?(\w+)/.exec(call)?.[1];
      failCounts = failCounts.filter(({ resource }) => resource !== cleaned);
    };
    const opened = await openSession('test', emit, { deps: memory.deps });
    const agent: Shell = {
      runAsRoot(machine, script) {
        if (script.includes('pacemaker-execd')) onOperationsEnd();
        return opened.engine.agent.runAsRoot(machine, script);
      },
    };
    session = {
      ...opened,
      engine: { ...opened.engine, agent },
      async observe(options) {
        pollCount += 1;
        return addFailCounts(await opened.observe(options));
      },
    };
  });

  const save = () => saveCheckpoint(session, { name: 'mine', lesson: null, builtFrom: null }, emit);

  /** Restores on a busy host: the running monitors take 20 s and leave these fail counts. */
  function restoreSlowly(...after: FailCount[]): Promise<void> {
    onOperationsEnd = () => {
      elapsedMs += 20_000;
      failCounts = after;
      onOperationsEnd = () => {};
    };
    return restoreCheckpoint(session, 'mine', emit);
  }

  it('saves no image while operations keep timing out', async () => {
    failCounts = [apache];
    timeouts = { apache: 'Resource agent did not complete within 20s' };
    memory.beforeCall = () => {};
    await expect(
      saveMachines(
        session,
        { lessonId: null, parent: null, inputs: '' },
        createImageContext({ emit }),
      ),
    ).rejects.toThrow('could not clear: apache on node1');
  });

  it('lets running operations finish before the snapshot is taken', async () => {
    const wasSaved: boolean[] = [];
    onOperationsEnd = () => wasSaved.push(memory.checkpoints.has('mine'));
    await save();
    expect(wasSaved).toEqual([false, false]);
  });

  it('does not poll the cluster after a quick restore', async () => {
    await save();
    pollCount = 0;
    await restoreCheckpoint(session, 'mine', emit);
    expect(pollCount).toBe(0);
    expect(listCleanups()).toEqual([]);
  });

  it('clears the failures of monitors that time out after the restore', async () => {
    await save();
    await restoreSlowly(vip, apache);
    expect(failCounts).toEqual([]);
    expect(listCleanups()).toHaveLength(2);
    expect(notes).toEqual([]);
  });

  /** Restores a checkpoint whose node2 then stays off, as it does if its peer fences it. */
  async function restoreAndLoseNode(): Promise<void> {
    const { observe, engine } = session;
    session = {
      ...session,
      async observe(options) {
        await engine.powerOff('node2');
        elapsedMs += 600_000;
        return observe(options);
      },
    };
    await restoreSlowly();
  }

  it('fails if the cluster does not regain its saved health', async () => {
    await save();
    await expect(restoreAndLoseNode()).rejects.toThrow('did not return to its saved state');
  });

  it('finishes the restore of unfinished work that does not regain its health', async () => {
    await saveCurrentWork(session, 'mine', emit);
    await restoreAndLoseNode();
    expect(readLab('test').state.pendingCheckpoint).toBeNull();
  });

  it('keeps the failures that were part of the checkpoint', async () => {
    const saved = { ...apache, count: Number.POSITIVE_INFINITY };
    failCounts = [saved];
    await save();
    await restoreSlowly(saved, vip);
    expect(failCounts).toEqual([saved]);
    expect(notes).toEqual([]);
  });

  it('reports a new failure that cannot be cleared without erasing a saved one', async () => {
    failCounts = [apache];
    await save();
    await restoreSlowly({ ...apache, count: 2 });
    expect(listCleanups()).toEqual([]);
    expect(notes).toEqual([expect.stringContaining('could not clear: apache on node1.')]);
  });

  it('gives up and reports a failure that returns after every cleanup', async () => {
    await save();
    memory.beforeCall = () => {};
    await restoreSlowly(vip);
    expect(listCleanups()).toHaveLength(3);
    expect(notes).toEqual([expect.stringContaining('could not clear: vip on node1.')]);
  });

  const TIMEOUT_REASON = 'Resource agent did not complete within 20s';
  const getEmptyLesson = () => ({ ...session.course.lessons[0], tasks: [] }) as Lesson;
  const saveLessonStart = () =>
    saveCheckpoint(session, { name: 'mine', lesson: getEmptyLesson().id, builtFrom: null }, emit);

  it('recognises a timeout in a recorded status', async () => {
    memory.fixture = () => 'vip-on-both-nodes';
    const state = await (await openSession('test', emit, { deps: memory.deps })).observe();
    expect(listResourceFailures(state)).toMatchObject([
      { node: 'node1', timedOut: true },
      { node: 'node2', timedOut: true },
    ]);
  });

  it('fails a reset whose failures return, and does not repeat the restore later', async () => {
    await saveLessonStart();
    memory.beforeCall = () => {};
    await expect(restoreSlowly(vip)).rejects.toThrow('could not clear: vip on node1.');
    expect(readLab('test').state.pendingCheckpoint).toBeNull();
  });

  it('clears a timeout that was saved with the start of a lesson', async () => {
    failCounts = [vip, apache];
    timeouts = { vip: TIMEOUT_REASON };
    await saveLessonStart();
    await restoreCheckpoint(session, 'mine', emit);
    expect(failCounts).toEqual([apache]);
  });

  it('clears every failure after it has solved lessons', async () => {
    failCounts = [vip, apache];
    await solveLessons(session, [getEmptyLesson()], { emit, flavour: 'pcs' });
    expect(failCounts).toEqual([]);
  });

  it.each([{}, { apache: 'Resource agent did not complete within 60ms' }])(
    'hands over a planted failure, but no slow operation (%j)',
    async (planted) => {
      failCounts = [vip, apache];
      timeouts = { vip: TIMEOUT_REASON, ...planted } as typeof timeouts;
      await assertEntryChecksPass(session, getEmptyLesson(), undefined);
      expect(failCounts).toEqual([apache]);
    },
  );

  it("keeps the timeout that an incident's cause produces, and clears the others", async () => {
    const catalog = await loadCatalog(memory.lab, { course: 'pacemaker', seed: 1 });
    const incident = catalog.find(({ id }) => id === 'port-in-use') as Incident;
    timeouts = { vip: TIMEOUT_REASON, apache: TIMEOUT_REASON };
    const { respond } = memory;
    memory.respond = (machine, script) => {
      if (script.includes('crm_standby')) failCounts = [vip, apache];
      return respond(machine, script);
    };
    const ticket = { ...incident.ticket, symptom: [] };
    await plantCause(session, { ...incident, ticket }, new AbortController().signal);
    expect(failCounts).toEqual([apache]);
  });

  it('completes the restore and reports the error if the cleanup command fails', async () => {
    await save();
    const { shell } = session;
    const failingShell: Shell = {
      runAsRoot: async (machine, script, options) =>
        script.includes('crm_resource --cleanup')
          ? { reached: true, exitCode: 105, stdout: '', stderr: 'No such object\n', durationMs: 1 }
          : shell.runAsRoot(machine, script, options),
    };
    session = { ...session, shell: failingShell };
    await restoreSlowly(vip);
    expect(readLab('test').state.pendingCheckpoint).toBeNull();
    expect(notes).toEqual([
      expect.stringContaining('The cleanup of vip on node1 failed (No such object).'),
    ]);
  });
});

describe.runIf(process.platform === 'linux')('wait-for-operations.sh', () => {
  /** Starts a process with the given name and a child, and returns the script's exit code. */
  async function runBeside(name: string, childSeconds: number, timeoutSeconds: number) {
    const executable = join(memory.lab.dir, name);
    symlinkSync('/bin/bash', executable);
    const parent = spawn(executable, ['-c', `sleep ${childSeconds} & echo $!; wait`], {
      detached: true,
    });
    onTestFinished(() => {
      if (childSeconds > timeoutSeconds) process.kill(-(parent.pid as number));
    });
    const [childPid] = await once(parent.stdout, 'data');
    const procs = join(memory.lab.dir, 'cgroup.procs');
    writeFileSync(procs, `${parent.pid}\n${childPid}`);
    const script = loadShellScript('app/checkpoints/scripts/wait-for-operations.sh', {
      timeout_seconds: timeoutSeconds,
    }).replace(/^procs=.*/m, `procs=${procs}`);
    return spawnSync('bash', ['-s'], { input: script }).status;
  }

  it('succeeds once a running agent has exited', async () => {
    expect(await runBeside('pacemaker-execd', 1, 60)).toBe(0);
  });

  it.each(['pacemaker-execd', 'pacemaker-fenced'])(
    'fails if a child of %s is still running at the deadline',
    async (name) => {
      expect(await runBeside(name, 600, 1)).toBe(1);
    },
  );

  it('ignores the children of other daemons', async () => {
    expect(await runBeside('pacemakerd', 600, 1)).toBe(0);
  });
});
