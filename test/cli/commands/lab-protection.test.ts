import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { writeProgress } from '../../../src/app/course/progress-file.ts';
import { ensureIncidentLab } from '../../../src/app/incidents/prepare.ts';
import { createEmptyProgress } from '../../../src/course/progress/progress.ts';
import {
  createLabState,
  createStubLab,
  type Lab,
  type LabState,
  labFiles,
  listLabNames,
  readLab,
  writeLab,
} from '../../../src/lab/state/lab.ts';
import { getStash } from '../../../src/lab/state/stashes.ts';
import { writeVagrantConfig } from '../../../src/lab/vagrant/config.ts';
import { recordOpenAttempt } from '../../support/open-attempt.ts';
import { recordCheckpoints } from '../../support/record-checkpoints.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../isolated-halab.ts';

// No command removes a learner's VMs, checkpoints or progress unless the user confirmed that.

let halab: IsolatedHalab;
beforeEach(() => {
  halab = createIsolatedHalab();
});
afterEach(() => halab.remove());

function createLearnerLab(name: string, state: Partial<LabState> = {}): Lab {
  const lab = writeLab(createLabState(name, state));
  const tasks = { hosts: { doneAt: lab.state.createdAt, evidence: '' } };
  const lesson = { enteredAt: null, skippedAt: null, tasks, drills: {}, hints: {} };
  writeProgress(labFiles.progress(lab), {
    ...createEmptyProgress(),
    lessons: { 'node-setup': lesson },
  });
  return lab;
}

/** Removes the state file together with its backups. */
function removeState({ dir }: Lab): void {
  for (const name of readdirSync(dir)) if (name.startsWith('lab.json')) rmSync(join(dir, name));
}

async function expectRefused(lab: Lab, line: string, message: string): Promise<void> {
  const files = [labFiles.state(lab), labFiles.progress(lab), labFiles.incidents(lab)];
  const readFiles = () => files.map((file) => existsSync(file) && readFileSync(file, 'utf8'));
  const before = readFiles();
  const { code, output } = await halab.run(...line.split(' '));
  expect(output).toContain(message);
  expect(code).toBeGreaterThan(1);
  expect(readFiles()).toEqual(before);
  expect(listLabNames()).toEqual([lab.state.name]);
}

describe.each([
  ['smoke', '--yes smoke node-setup'],
  ['mine', '--yes --lab mine smoke node-setup --keep'],
  ['mine-2', '--yes --lab mine smoke --labs 2'],
  ['mine', '--yes --lab mine smoke --incidents'],
  ['mine', '--yes --lab mine smoke --exams --keep'],
  ['image-build', '--yes image build node-setup'],
])('with a lab named %s, "%s"', (name, line) => {
  it.each(['course', 'incidents'] as const)('refuses a lab with the purpose %s', (purpose) =>
    expectRefused(createLearnerLab(name, { purpose }), line, 'which it did not create'),
  );

  it('refuses a lab whose state is missing or damaged', async () => {
    const lab = createLearnerLab(name);
    removeState(lab);
    await expectRefused(lab, line, 'is missing');
    writeFileSync(labFiles.state(lab), '{');
    await expectRefused(lab, line, labFiles.state(lab));
  });
});

it.each([
  ['destroy', 'Delete the lab'],
  ['reset', 'confirmation'],
  ['checkpoint restore mine', 'will be lost'],
  ['checkpoint save suspended', 'reserved'],
  ['checkpoint save submitted', 'reserved'],
  ['checkpoint save your-work', 'reserved'],
  ['--yes incident start', 'is used for a course'],
  ['--yes exam start', 'is used for a course'],
  ['--yes box remove', 'while these labs exist'],
])('keeps a course lab after "%s"', (line, message) =>
  expectRefused(createLearnerLab('mine', { complete: true }), `--lab mine ${line}`, message),
);

it.each([
  ['up --at node-setup', 'only to a new lab'],
  ['up --course heartbeat', 'only one course'],
  ['destroy --all', 'Delete the lab'],
  ['--lab incident smoke --keep', 'reserved'],
  [`--lab ${'a'.repeat(31)} smoke --labs 2`, 'not a valid lab name'],
])('keeps the progress of a lab without VMs after "%s"', (line, message) =>
  expectRefused(createLearnerLab('default'), line, message),
);

it.each(['incident start', 'exam start'])('keeps an open incident after "%s"', (line) => {
  const lab = createLearnerLab('incident', { purpose: 'incidents', complete: true });
  recordOpenAttempt('incident');
  return expectRefused(lab, line, '--yes');
});

it.each(['incident start', 'exam start'])('names the checkpoints that "%s" deletes', (line) => {
  const lab = createLearnerLab('incident', { purpose: 'incidents', complete: true });
  recordCheckpoints(lab, ['lesson-incidents-web', 'submitted', 'mine']);
  return expectRefused(lab, line, 'Discard your checkpoint "mine"?');
});

it.each(['incident start', 'exam start'])('keeps the VMs of the last exam after "%s"', (line) => {
  const lab = createLearnerLab('incident', { purpose: 'incidents', complete: true });
  mkdirSync(labFiles.image(getStash(lab, 'part-1')), { recursive: true });
  return expectRefused(lab, line, 'Discard the VMs that you submitted');
});

it('does not give a course lab to the incidents of the web UI or a classroom', () => {
  createLearnerLab('incident');
  expect(() => ensureIncidentLab('incident')).toThrow('is used for a course');
});

it('lets only "destroy" replace a lab whose state is missing', async () => {
  const lab = createStubLab('mine');
  mkdirSync(labFiles.machines(lab), { recursive: true });
  for (const line of ['up --at node-setup', 'incident start'])
    await expectRefused(lab, `--lab mine ${line}`, 'is missing');
  await halab.run('--lab', 'mine', 'destroy', '--yes');
  expect(listLabNames()).toEqual([]);
});

it('keeps the purpose when it recovers a damaged state', async () => {
  const lab = createLearnerLab('mine', { purpose: 'incidents' });
  writeVagrantConfig(lab);
  writeFileSync(labFiles.state(lab), '{');
  await halab.run('image', 'list');
  expect(readLab('mine').state.purpose).toBe('incidents');
});

it.each(['hint', 'learn', 'learn 1', 'solution --yes'])(
  'saves no progress for "%s" without a lab',
  async (line) => {
    const lab = createStubLab('default');
    mkdirSync(lab.dir, { recursive: true });
    await halab.run(...line.split(' '));
    expect(existsSync(labFiles.progress(lab))).toBe(false);
  },
);
