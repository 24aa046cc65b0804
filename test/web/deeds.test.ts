import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { openStudy } from '../../src/app/session/study.ts';
import { actionsOn } from '../../src/cli/commands/lab-actions.ts';
import { withLock } from '../../src/lab/lock.ts';
import { Doer } from '../../src/web/deeds.ts';
import { until } from '../support/wait.ts';
import { type ServedDesk, serveInMemory } from './served.ts';
import { Listener, Visitor } from './visitor.ts';

let served: ServedDesk;
let visitor: Visitor;
let page: Listener;
beforeEach(async () => {
  served = await serveInMemory({ state: 'bare' });
  visitor = new Visitor(served.desk);
  page = new Listener(visitor.socket('/live'));
  const { lessons } = (await openStudy('test')).course;
  await until(() => expect(page.told.course?.course.lessons).toHaveLength(lessons.length));
});
afterEach(() => served.close());

/** Lets whoever asks the machines from now on wait. @returns what lets them have their answer. */
function holdAnswers(): () => void {
  const { tools } = served.memory;
  const { shellOf } = tools;
  let release = (): void => {};
  const held = new Promise<void>((resolve) => {
    release = resolve;
  });
  tools.shellOf = (lab) => ({
    runAsRoot: async (...asked) => {
      await held;
      return shellOf(lab).runAsRoot(...asked);
    },
  });
  return release;
}
const lesson = 'meet-your-machines';
const names = { lesson, task: 'names' };

it('leads through a task: begin, refusal, hints, solution, and the tick that all pages see', async () => {
  expect(page.told.course?.course.current).toBe(lesson);
  expect(page.lessons[lesson]).toMatchObject({ status: 'open', start: null });
  expect(await visitor.do('begin', { lesson })).toEqual({ begun: true, gone: [] });
  await until(() => expect(page.lessons[lesson]?.status).toBe('started'));

  const refused = await visitor.do('check', names);
  expect(refused.passed).toBe(false);
  expect(refused.verdicts?.[0]).toMatchObject({ passed: false, evidence: expect.any(String) });

  const [first, second] = [await visitor.do('hint', names), await visitor.do('hint', names)];
  expect(first).toMatchObject({ number: 1, of: 3, missing: refused.verdicts?.[0] });
  expect(second).toMatchObject({ number: 2 });
  await until(() =>
    expect(page.lessons[lesson]?.tasks[0]).toMatchObject({
      ...{ done: false, hints: [first.hint, second.hint], hintsLeft: 1 },
      flavours: ['pcs'],
    }),
  );

  const { solution } = await visitor.do('solution', { ...names, flavour: 'pcs' });
  expect(solution?.[0]?.on).toEqual(['node1', 'node2', 'storage']);

  served.memory.recorded = () => 'hosts-right';
  expect(await visitor.do('check', names)).toMatchObject({ passed: true });
  await until(() => expect(page.lessons[lesson]?.tasks[0]?.done).toBe(true));
});

it('does one thing at a time, tells of it, and stops it at a word', async () => {
  await visitor.do('begin', { lesson });
  const answer = holdAnswers();
  const checking = visitor.do('check', names);
  await until(() => expect(page.told.work?.work).toMatchObject({ deed: 'check' }));
  expect(await visitor.do('check', names)).toMatchObject({
    error: { message: 'The desk is at something else.' },
  });
  expect(await visitor.do('solution', { ...names, flavour: 'pcs' })).toHaveProperty('solution');
  const stop = vi.spyOn(Doer.prototype, 'stop');
  const stopping = visitor.do('stop', {});
  await until(() => expect(stop).toHaveBeenCalled());
  stop.mockRestore();
  answer();
  expect(await stopping).toEqual({ stopped: true });
  expect(await checking).toMatchObject({ error: { exitCode: 130 } });
  await until(() => expect(page.told.work?.work).toBeNull());
  expect(await visitor.do('stop', {})).toEqual({ stopped: false });
});

it('says in words what cannot be done, and what to do', async () => {
  expect(await visitor.do('check', { lesson: 'drbd', task: 'mirror' })).toMatchObject({
    error: { exitCode: 2, message: expect.stringMatching(/is not open yet/) },
  });
  expect(await visitor.do('check', { lesson, task: 'other' })).toMatchObject({
    error: { next: expect.stringMatching(/^Its tasks: names, /) },
  });
  expect(await visitor.ask('/do/check', { method: 'POST', body: 'x' })).toMatchObject({
    status: 400,
    text: expect.stringMatching(/asked wrongly/),
  });
  expect(await visitor.ask('/do/constructor', { method: 'POST', body: '{}' })).toMatchObject({
    status: 404,
  });
  await withLock('test', 'something else', async () => {
    expect(await visitor.do('reset', { lesson, forget: false })).toMatchObject({
      error: { message: 'Another halab is at work on this lab.' },
    });
  });
});

it("shuts the machines down by the guide's function, and tells of it", async () => {
  // The real one would ask the hypervisor of this computer.
  const shutDown = vi.fn(async () => {});
  const actions = async () => ({ ...actionsOn('test', await openStudy('test')), shutDown });
  const told: (string | undefined)[] = [];
  const doer = new Doer({ actions, onWork: (work) => told.push(work?.what) });
  expect(await doer.do('down', {})).toEqual({ down: true });
  expect(shutDown).toHaveBeenCalledOnce();
  expect(told).toEqual(['Shutting the machines down', undefined]);
  await withLock('test', 'something else', async () => {
    expect(await visitor.do('down', {})).toMatchObject({
      error: { message: 'Another halab is at work on this lab.' },
    });
  });
});

it('tells every page that it ends, and ends in order what was begun', async () => {
  await visitor.do('begin', { lesson });
  const answer = holdAnswers();
  const checking = visitor.do('check', names);
  await until(() => expect(page.told.work?.work).not.toBeNull());
  expect(served.desk.atWork()).toBe(
    'Checking "Give every machine a name that all the others know"',
  );
  const closed = served.desk.close(null);
  answer();
  expect(await checking).toMatchObject({ error: { exitCode: 130 } });
  await closed;
  expect(page.told.end).toEqual({ kind: 'end', error: null });
  await expect(visitor.ask('/')).rejects.toThrow('ECONNREFUSED');
});
