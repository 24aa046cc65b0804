import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createLabActions } from '../../src/app/actions/create-lab-actions.ts';
import { openCourseState } from '../../src/app/course/course-state.ts';
import { withLock } from '../../src/util/lock.ts';
import { ActionRunner } from '../../src/web/actions.ts';
import { until } from '../support/wait.ts';
import { EventSubscriber, TestClient } from './client.ts';
import { type InMemoryServer, serveInMemory } from './in-memory-server.ts';

let served: InMemoryServer;
let client: TestClient;
let page: EventSubscriber;
beforeEach(async () => {
  served = await serveInMemory({ fixture: 'bare' });
  client = new TestClient(served.server);
  page = new EventSubscriber(client.socket('/api/events'));
  const { lessons } = (await openCourseState('test')).course;
  await until(() => expect(page.received.course?.course.lessons).toHaveLength(lessons.length));
});
afterEach(() => served.close());

/** Blocks all further commands on the VMs until the returned function is called. */
function blockCommands(): () => void {
  const { deps } = served.memory;
  const { createShell } = deps;
  let release = (): void => {};
  const held = new Promise<void>((resolve) => {
    release = resolve;
  });
  deps.createShell = (lab) => ({
    runAsRoot: async (...args) => {
      await held;
      return createShell(lab).runAsRoot(...args);
    },
  });
  return release;
}
const lesson = 'node-setup';
const names = { lesson, task: 'names' };

it('runs a task from begin through a failed check, hints and solution to a passed check', async () => {
  expect(page.received.course?.course.current).toBe(lesson);
  expect(page.lessons[lesson]).toMatchObject({ status: 'open', start: null });
  expect(await client.runAction('begin', { lesson })).toEqual({ started: true, unmetChecks: [] });
  await until(() => expect(page.lessons[lesson]?.status).toBe('started'));

  const refused = await client.runAction('check', names);
  expect(refused.passed).toBe(false);
  expect(refused.verdicts?.[0]).toMatchObject({ status: 'failed', evidence: expect.any(String) });

  await client.runAction('hint', names);
  await client.runAction('hint', names);
  await until(() =>
    expect(page.lessons[lesson]?.tasks[0]).toMatchObject({
      ...{ done: false, hints: [expect.any(String), expect.any(String)], hintsLeft: 1 },
      needsFlavour: false,
    }),
  );

  const { solution } = await client.runAction('solution', names);
  expect(solution?.[0]?.on).toEqual(['node1', 'node2', 'storage']);

  served.memory.fixture = () => 'hosts-right';
  expect(await client.runAction('check', names)).toMatchObject({ passed: true });
  await until(() => expect(page.lessons[lesson]?.tasks[0]?.done).toBe(true));
});

it('runs one action at a time, publishes its progress and stops it on request', async () => {
  await client.runAction('begin', { lesson });
  const release = blockCommands();
  const checking = client.runAction('check', names);
  await until(() => expect(page.received.action?.action).toMatchObject({ name: 'check' }));
  expect(await client.runAction('check', names)).toMatchObject({
    error: { message: 'Another action is still running.' },
  });
  expect(await client.runAction('solution', names)).toHaveProperty('solution');
  const stop = vi.spyOn(ActionRunner.prototype, 'stop');
  const stopping = client.runAction('stop', {});
  await until(() => expect(stop).toHaveBeenCalled());
  stop.mockRestore();
  release();
  expect(await stopping).toEqual({ stopped: true });
  expect(await checking).toMatchObject({ error: { exitCode: 130 } });
  await until(() => expect(page.received.action?.action).toBeNull());
  expect(await client.runAction('stop', {})).toEqual({ stopped: false });
});

it('reveals hints while the VMs do not respond, also during a check', async () => {
  await client.runAction('begin', { lesson });
  const release = blockCommands();
  await client.runAction('hint', names);
  const checking = client.runAction('check', names);
  await until(() => expect(page.received.action?.action).toMatchObject({ name: 'check' }));
  await client.runAction('hint', names);
  await until(() => expect(page.lessons[lesson]?.tasks[0]?.hints).toHaveLength(2));
  release();
  await checking;
});

it('reveals a hint even if the lab cannot be polled', async () => {
  served.memory.isPrepared = false;
  const response = await withLock('test', 'something else', () => client.runAction('hint', names));
  expect(response).toEqual({});
  await until(() => expect(page.lessons[lesson]?.tasks[0]?.hints).toHaveLength(1));
});

it('returns errors with a message and a next step', async () => {
  expect(await client.runAction('check', { lesson: 'drbd', task: 'mirror' })).toMatchObject({
    error: { exitCode: 2, message: expect.stringMatching(/is still locked/) },
  });
  expect(await client.runAction('check', { lesson, task: 'other' })).toMatchObject({
    error: { next: expect.stringMatching(/^Available tasks: names, /) },
  });
  expect(await client.request('/api/actions/check', { method: 'POST', body: 'x' })).toMatchObject({
    status: 400,
    text: expect.stringMatching(/is invalid/),
  });
  expect(
    await client.request('/api/actions/constructor', { method: 'POST', body: '{}' }),
  ).toMatchObject({
    status: 404,
  });
  await withLock('test', 'something else', async () => {
    expect(await client.runAction('reset', { lesson, forget: false })).toMatchObject({
      error: { message: 'Another halab process is using this lab.' },
    });
  });
});

it('shuts the VMs down through LabActions and publishes the action', async () => {
  // The real shutDown would call the host's hypervisor.
  const shutDown = vi.fn(async () => {});
  const actions = async () => ({
    ...createLabActions('test', await openCourseState('test')),
    shutDown,
  });
  const titles: (string | undefined)[] = [];
  const runner = new ActionRunner({
    getActions: actions,
    onProgress: (action) => titles.push(action?.title),
  });
  expect(await runner.run('down', {})).toEqual({});
  expect(shutDown).toHaveBeenCalledOnce();
  expect(titles).toEqual(['Shutting down the machines', undefined]);
  await withLock('test', 'something else', async () => {
    expect(await client.runAction('down', {})).toMatchObject({
      error: { message: 'Another halab process is using this lab.' },
    });
  });
});

it('stops the running action and notifies every page on shutdown', async () => {
  await client.runAction('begin', { lesson });
  const release = blockCommands();
  const checking = client.runAction('check', names);
  await until(() => expect(page.received.action?.action).not.toBeNull());
  expect(served.server.getRunningAction()).toBe(
    `Checking "Add every VM's host name to /etc/hosts"`,
  );
  const closed = served.server.close(null);
  release();
  expect(await checking).toMatchObject({ error: { exitCode: 130 } });
  await closed;
  expect(page.received.shutdown).toEqual({ kind: 'shutdown', error: null });
  await expect(client.request('/')).rejects.toThrow('ECONNREFUSED');
});
