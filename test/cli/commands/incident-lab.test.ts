import { afterEach, beforeEach, expect, it } from 'vitest';
import { describeActiveFaults } from '../../../src/app/lab/active-faults.ts';
import { createLabState, type LabState, labExists, writeLab } from '../../../src/lab/state/lab.ts';
import { recordOpenAttempt } from '../../support/open-attempt.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../isolated-halab.ts';

// Tests the commands other than `halab incident` in a lab for incidents.

let halab: IsolatedHalab;
beforeEach(() => {
  halab = createIsolatedHalab();
});
afterEach(() => halab.remove());

const createLab = (state: Partial<LabState> = {}) =>
  writeLab(createLabState('incident', { purpose: 'incidents', ...state }));
const run = (line: string) => halab.run('--lab', 'incident', ...line.split(' '));

it.each(['learn', 'lessons', 'check', 'hint', 'solution', 'drill', 'reset', 'up --at 1'])(
  'refuses the course command "%s"',
  async (line) => {
    createLab({ complete: true });
    expect(await run(line)).toEqual({ code: 2, output: expect.stringContaining('has no lessons') });
  },
);

it('refuses a course command before the lab for incidents exists', async () => {
  expect(await run('hint')).toEqual({ code: 2, output: expect.stringContaining('has no lessons') });
});

it('does not mistake "incident hint" for a course command', async () => {
  createLab({ complete: true });
  recordOpenAttempt('incident');
  expect(await run('incident hint')).toEqual({
    code: 0,
    output: expect.stringContaining('Hint 1'),
  });
});

it.each(['up', 'shell node1 -- true', 'status'])(
  'suggests "incident start" for "%s" after an interrupted preparation',
  async (line) => {
    createLab({ pendingClone: { lesson: 'incidents-web' } });
    expect((await run(line)).output).toContain('start an incident: halab incident start');
  },
);

it('does not let "up" take the name of the lab for incidents', async () => {
  expect((await run('up')).output).toContain('halab incident start');
  expect(labExists('incident')).toBe(false);
});

it('shows the title of the ticket in the status, and neither a lesson nor the cause', async () => {
  createLab();
  recordOpenAttempt('incident');
  const { output } = await run('status');
  expect(output).toMatch(/Incident:? The shop/);
  expect(output + (await run('status --json')).output).not.toMatch(/Lesson|node-setup|\bban\b/);
});

it('suggests "up" instead of a refused command to finish an interrupted restore', () => {
  const { state } = createLab({ pendingCheckpoint: { operation: 'restoring', name: 'saved' } });
  expect(describeActiveFaults(state, new Date())).toEqual([
    expect.stringMatching(/halab --lab incident up$/),
  ]);
});

it('refuses to restore the working cluster from before the incident', async () => {
  createLab({ complete: true });
  expect(await run('checkpoint restore lesson-incidents-web --yes')).toEqual({
    code: 2,
    output: expect.stringContaining('from before the incident'),
  });
});
