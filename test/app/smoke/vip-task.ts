import { checkSchema } from '../../../src/checks/index.ts';
import type { Task, UndoStep } from '../../../src/course/model/lesson.ts';

/** Builds a task that requires a monitored virtual IP. The recorded state vip-started solves it. */
export const vipTask = (undo: readonly UndoStep[] = []): Task => ({
  id: 'vip',
  title: 'The address',
  timeoutSeconds: 0,
  exercise: false,
  expensiveChecks: [],
  checks: [
    checkSchema.parse({
      resource: {
        agent: 'ocf:heartbeat:IPaddr2',
        with: { ip: '192.168.56.100' },
        started: 'once',
        monitor: true,
      },
    }),
  ],
  hints: [],
  solution: { pcs: [], crmsh: [] },
  undo,
});
