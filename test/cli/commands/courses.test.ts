import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createLabState, writeLab } from '../../../src/lab/state/lab.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../isolated-halab.ts';

let halab: IsolatedHalab;
beforeEach(() => {
  halab = createIsolatedHalab();
});
afterEach(() => halab.remove());

describe('halab courses', () => {
  it('lists the courses and how to create a lab for one', async () => {
    const { code, output } = await halab.run('courses');
    expect(code).toBe(0);
    expect(output).toMatch(
      /^pacemaker: .* heartbeat: .* To create a lab for a course, run: halab up --course/,
    );
  });

  it("marks the lab's course, which lessons and glossary also use", async () => {
    writeLab(createLabState('classic', { course: 'heartbeat' }));
    const { output } = await halab.run('--lab', 'classic', 'courses');
    expect(output).toContain('used by the lab "classic"');
    expect(output).toContain('halab --lab pacemaker up --course pacemaker');
    const json = JSON.parse((await halab.run('--lab', 'classic', 'courses', '--json')).output);
    expect(json).toMatchObject([
      { name: 'pacemaker', lab: null },
      { name: 'heartbeat', lab: 'classic' },
      { name: 'load-balancing', lab: null },
      { name: 'production', lab: null },
    ]);
    expect((await halab.run('--lab', 'classic', 'lessons')).output).toContain(
      'A virtual IP in haresources',
    );
    expect((await halab.run('--lab', 'classic', 'glossary', 'initdead')).code).toBe(0);
    expect((await halab.run('--lab', 'classic', 'glossary', 'XPath')).code).toBe(2);
    expect((await halab.run('lessons')).output).not.toContain('A virtual IP in haresources');
  });
});
