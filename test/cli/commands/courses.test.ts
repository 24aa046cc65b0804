import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { newRecord, writeLab } from '../../../src/lab/lab.ts';
import { type OwnHalab, ownHalab } from './halab.ts';

let halab: OwnHalab;
beforeEach(() => {
  halab = ownHalab();
});
afterEach(() => halab.remove());

describe('halab courses', () => {
  it('lists them, and how a lab for one is made', async () => {
    const { code, said } = await halab.run('courses');
    expect(code).toBe(0);
    expect(said).toMatch(/^pacemaker: .* heartbeat: .* Make a lab for one: halab up --course/);
  });

  it('says which one a lab is for, and all that tells of lessons goes by that', async () => {
    writeLab(newRecord('classic', { course: 'heartbeat' }));
    const { said } = await halab.run('--lab', 'classic', 'courses');
    expect(said).toContain('the lab "classic" is for it');
    expect(said).toContain('halab --lab pacemaker up --course pacemaker');
    const json = JSON.parse((await halab.run('--lab', 'classic', 'courses', '--json')).said);
    expect(json).toMatchObject([
      { name: 'pacemaker', lab: null },
      { name: 'heartbeat', lab: 'classic' },
    ]);
    expect((await halab.run('--lab', 'classic', 'lessons')).said).toContain('One address');
    expect((await halab.run('--lab', 'classic', 'words', 'initdead')).code).toBe(0);
    expect((await halab.run('--lab', 'classic', 'words', 'constraint')).code).toBe(2);
    expect((await halab.run('lessons')).said).not.toContain('One address');
  });
});
