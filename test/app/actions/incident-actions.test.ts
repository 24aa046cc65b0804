import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createIncidentActions } from '../../../src/app/actions/incident-actions.ts';
import { checkRepair, FAILOVER_TEST_WARNING } from '../../../src/app/incidents/attempts.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';

vi.mock('../../../src/app/incidents/attempts.ts', { spy: true });

type Checked = Awaited<ReturnType<typeof checkRepair>>;

let memory: InMemoryLab;
beforeEach(() => {
  memory = createInMemoryLab({ purpose: 'incidents' });
});
afterEach(() => memory.remove());

const check = (mayDisturb: boolean) =>
  createIncidentActions('test', false).check(mayDisturb, () => {}, new AbortController().signal);

it.each(['failed', 'unknown'] as const)(
  'hides the stage and evidence of the grade %s',
  async (status) => {
    const grade = { status, message: 'The shop is down.', stage: 'cause', evidence: 'cli-ban' };
    vi.mocked(checkRepair).mockResolvedValue({ grade } as Checked);
    expect(await check(true)).toEqual({ status, message: 'The shop is down.' });
  },
);

it('runs the failover tests only after the learner has agreed', async () => {
  vi.mocked(checkRepair).mockImplementation(async (_, { confirmTests }) => {
    await confirmTests();
    return { grade: { status: 'passed' } } as Checked;
  });
  expect(await check(false)).toEqual({ status: 'unconfirmed', message: FAILOVER_TEST_WARNING });
  expect(await check(true)).toEqual({ status: 'passed' });
});

it('offers only the incidents and exams of the course that it is limited to', async () => {
  const actions = createIncidentActions('test', false, 'heartbeat');
  const courses = (await actions.listTickets()).map(({ course }) => course);
  expect(new Set(courses)).toEqual(new Set(['heartbeat']));
  expect(await actions.exams.list()).toEqual([]);
  const request = { course: 'pacemaker', name: 'one-hour' };
  await expect(
    actions.exams.start(request, () => {}, new AbortController().signal),
  ).rejects.toThrow('There is no exam "one-hour"');
});
