import { checkSchema } from '../../../src/checks/index.ts';
import type { Course, Lesson, Task } from '../../../src/course/model/lesson.ts';

/** Passes with the fixture "vip-started", and fails with "bare". */
const addressCheck = checkSchema.parse({
  resource: { agent: 'ocf:heartbeat:IPaddr2', with: { ip: '192.168.56.100' }, started: 'once' },
});

export const createSteps = (run: string) => [{ on: ['node1', 'node2'], run }];

export const createTask = (id: string): Task => ({
  ...{ id, title: id, timeoutSeconds: 10, exercise: false, hints: [], undo: [] },
  checks: [addressCheck],
  expensiveChecks: [],
  solution: { pcs: createSteps(`pcs ${id}`), crmsh: createSteps(`solve ${id}`) },
});

const createLesson = (id: string, requires: string[], rest: Partial<Lesson> = {}): Lesson => ({
  ...{ id, title: id, minutes: 1, machines: 2, requires, entry: [], start: null },
  ...{ drills: [], takeaways: [], manPages: [] },
  text: { intro: '', tasks: {}, drills: {}, taskDebriefs: {}, drillDebriefs: {}, summary: '' },
  tasks: [createTask(id)],
  ...rest,
});

export const first = createLesson('first', []);
export const second = createLesson('second', ['first']);
/** The only lesson with a setup script and an entry check. */
export const third = createLesson('third', ['second'], {
  entry: [addressCheck],
  start: { description: 'Setting up', steps: createSteps('set up third') },
});
export const branch = createLesson('branch', ['first']);

export const course: Course = {
  ...{ name: 'test', track: 'test', title: '', machineCount: 2 },
  lessons: [first, second, third, branch],
};
