import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type * as open from '../../../src/app/session/open.ts';
import { openStudy, type Study } from '../../../src/app/session/study.ts';
import { beginLesson } from '../../../src/cli/commands/begin-lesson.ts';
import { solution } from '../../../src/cli/commands/solution.ts';
import { checkSchema } from '../../../src/course/checks/index.ts';
import type { Course, Lesson } from '../../../src/course/lesson.ts';
import { assertBegun } from '../../../src/course/pick.ts';
import { type LabInMemory, makeLabInMemory } from '../../support/in-memory-lab.ts';

const at = vi.hoisted(() => ({ memory: null as unknown, course: null as unknown }));
vi.mock('../../../src/app/session/kept-course.ts', () => ({ courseOf: async () => at.course }));
vi.mock('../../../src/app/session/open.ts', async (original) => {
  const { openSession } = await original<typeof open>();
  return {
    openSession: ((name, emit) =>
      openSession(name, emit, {
        tools: (at.memory as LabInMemory).tools,
      })) satisfies typeof openSession,
  };
});

const hosts = (name: string, ip: string) => checkSchema.parse({ hosts: { name, ip, on: 'nodes' } });
const lesson: Lesson = {
  ...{ id: 'late', title: 'Late', minutes: 1, machines: 2, requires: [], tasks: [], knows: [] },
  ...{ pages: [], text: { intro: '', tasks: {}, drills: {} } },
  entry: [hosts('node2', '192.168.56.12')],
  start: { what: 'Clearing away', steps: [{ on: ['node1', 'node2'], run: 'clear away' }] },
  tasks: [
    {
      ...{ id: 'task', title: 'A task', within: 1, exercise: false, hints: [], undo: [] },
      checks: [hosts('node1', '192.168.56.11')],
      solution: { pcs: [], crmsh: [] },
    },
  ],
  drills: [],
};
const course: Course = {
  name: 'test',
  track: 'test',
  title: '',
  machineCount: 2,
  lessons: [lesson],
};

let memory: LabInMemory;
let study: Study;
let said: string;
beforeEach(async () => {
  memory = makeLabInMemory();
  memory.recorded = () => 'hosts-right';
  Object.assign(at, { memory, course });
  study = await openStudy('test');
  said = '';
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
    said += text;
    return true;
  });
});
afterEach(() => {
  vi.restoreAllMocks();
  memory.remove();
});

const learn = (): Promise<void> => beginLesson('test', study, lesson);
const check = (): void => assertBegun(course, study.progress(), lesson);
const begun = { node1: ['clear away'], node2: ['clear away'] };

describe('a lesson that begins with a change of the machines', () => {
  it('is begun by the next "halab learn" when a node was off at the first, and once', async () => {
    memory.power.node2 = 'off';
    await learn();
    expect(said).toContain('This lesson stands on something that does not hold just now');
    expect(memory.deeds).toEqual({ node1: [], node2: [] });
    expect(study.progress().chosen).toBe('late');
    expect(check).toThrow('has not begun');

    memory.power.node2 = 'running';
    await learn();
    expect(memory.deeds).toEqual(begun);
    expect(check).not.toThrow();
    await learn();
    expect(memory.deeds).toEqual(begun);
  });

  it('has no solution run before it has begun', async () => {
    const global = { lab: 'test', labNamed: true, yes: false, verbose: false };
    await expect(solution(global, undefined, { run: true })).rejects.toThrow('has not begun');
    await learn();
    expect(await solution(global, undefined, { run: true })).toBe(0);
  });

  it('is begun by the next one also when the change failed', async () => {
    const { answer } = memory;
    memory.answer = (machine, script) => ({
      ...answer(machine, script),
      ...(script.includes('clear away') ? { exitCode: 1, stderr: 'no room' } : {}),
    });
    await expect(learn()).rejects.toMatchObject({ reason: expect.stringContaining('no room') });
    expect(study.progress().chosen).toBe('late');
    expect(check).toThrow('has not begun');

    memory.answer = answer;
    await learn();
    expect(memory.deeds).toEqual(begun);
    expect(check).not.toThrow();
  });
});
