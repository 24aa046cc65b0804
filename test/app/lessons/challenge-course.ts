import { checkSchema } from '../../../src/checks/index.ts';
import type { Course, Lesson, Task } from '../../../src/course/model/lesson.ts';

// A course of two lessons with challenges. Its checks pass in the recorded state "hosts-right".

/** Creates a check that the nodes resolve node1 to the given address. */
export const checkHosts = (ip: string) =>
  checkSchema.parse({ hosts: { name: 'node1', ip, on: 'nodes' } });

export const task: Task = {
  id: 'task',
  title: 'Task',
  timeoutSeconds: 1,
  exercise: false,
  hints: ['Think.', 'Type.'],
  undo: [],
  expensiveChecks: [],
  checks: [checkHosts('192.168.56.11')],
  solution: { pcs: [], crmsh: [] },
};
export const challenge = { ...task, id: 'challenge', setup: [{ on: ['node1'], run: 'BREAK' }] };
const text = 'Goal\n<!-- solution -->\nCommands\n<!-- /solution -->';
export const next: Lesson = {
  id: 'next',
  title: 'Lesson',
  minutes: 1,
  machines: 2,
  requires: ['first'],
  entry: [],
  tasks: [task],
  drills: [],
  challenge,
  takeaways: [],
  manPages: [],
  start: { description: 'Starting', steps: [{ on: ['node1'], run: 'start next' }] },
  text: {
    intro: '',
    tasks: { task: text, challenge: text },
    drills: {},
    taskDebriefs: {},
    drillDebriefs: {},
    summary: '',
  },
};
export const first: Lesson = { ...next, id: 'first', requires: [], start: null };
export const course: Course = {
  name: 'test',
  track: 'test',
  title: '',
  machineCount: 2,
  lessons: [first, next],
};
