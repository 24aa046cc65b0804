// Tests a lesson's checks with wrong and with unusual set-ups, on the VMs of a running lab.
//
//   node test/e2e/setups.ts --lab LAB [--dir DIR] [--cold-start] LESSON [NAME ...]
//
// The lab must be at the end of the lesson, as `halab smoke --keep LESSON` leaves it. For each set-up
// in DIR/LESSON.yaml, this script applies the set-up, checks one task, and restores the VMs.
// DIR defaults to test/e2e/setups.
// With --cold-start, a set-up that passes the task must also pass the lesson's cold-start trial.
// Exits with 1 if a verdict is wrong.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { parse } from 'yaml';
import * as z from 'zod';
import {
  deleteCheckpoints,
  restoreCheckpoint,
  saveCurrentWork,
} from '../../src/app/checkpoints/checkpoints.ts';
import { runDrill } from '../../src/app/drills/run.ts';
import { openSession } from '../../src/app/saved-work/open.ts';
import { waitUntilTaskSolved } from '../../src/app/smoke/expectations.ts';
import { runSteps } from '../../src/app/tasks/solve.ts';
import { getLesson } from '../../src/course/progress/pick.ts';
import { evaluateTask } from '../../src/trial/settle.ts';
import { HalabError } from '../../src/util/errors.ts';
import { log } from './log.ts';

const stepsSchema = z.array(z.strictObject({ on: z.array(z.string()), run: z.string() }));
const setupSchema = z.strictObject({
  name: z.string(),
  task: z.string(),
  expected: z.enum(['passed', 'failed']),
  why: z.string(),
  apply: stepsSchema,
});

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    lab: { type: 'string', default: 'smoke' },
    dir: { type: 'string', default: join(import.meta.dirname, 'setups') },
    'cold-start': { type: 'boolean' },
  },
});
const [lessonId = '', ...names] = positionals;
const CHECKPOINT = 'before-set-up';
const emit = () => {};
const session = await openSession(values.lab, emit);
const lesson = getLesson(session.course, lessonId);
const coldStart = values['cold-start'] && lesson.drills.find(({ id }) => id === 'cold-start');
const setups = z
  .array(setupSchema)
  .parse(parse(readFileSync(join(values.dir, `${lesson.id}.yaml`), 'utf8')))
  .filter(({ name }) => names.length === 0 || names.includes(name));
if (setups.length === 0) throw new Error(`No set-up is named ${names.join(' or ')}.`);

/** Returns whether the task's checks give the expected verdict for a set-up. */
async function testSetup(setup: z.infer<typeof setupSchema>): Promise<boolean> {
  const task = lesson.tasks.find(({ id }) => id === setup.task);
  if (task === undefined) throw new Error(`The lesson has no task "${setup.task}".`);
  // A refusal proves nothing unless the task passed before.
  const before = await waitUntilTaskSolved(session, task);
  if (!before.passed) throw new Error(`The task fails before "${setup.name}":\n${before.detail}`);
  try {
    await runSteps(session, setup.apply, `The set-up "${setup.name}"`);
    const shouldPass = setup.expected === 'passed';
    const checked = await evaluateTask(session, task, {
      policy: shouldPass ? 'expect-pass' : 'expect-refusal',
    });
    const { passed, verdicts } =
      checked.passed && coldStart ? await runDrill(session, coldStart, { emit }) : checked;
    const isRight = shouldPass ? passed : verdicts.some(({ status }) => status === 'failed');
    log(`${isRight ? 'ok' : 'WRONG'}: ${setup.name} (expected: ${setup.expected})`);
    for (const { status, expectation, evidence } of verdicts)
      if (status !== 'passed') log(`  ${status}: ${expectation}: ${evidence}`);
    return isRight;
  } catch (error) {
    if (!(error instanceof HalabError)) throw error;
    log(`WRONG: ${setup.name} has no verdict. ${error.message} ${error.reason ?? ''}`);
    return false;
  } finally {
    await restoreCheckpoint(session, CHECKPOINT, emit);
  }
}

await saveCurrentWork(session, CHECKPOINT, emit);
let wrongCount = 0;
for (const setup of setups) if (!(await testSetup(setup))) wrongCount += 1;
await deleteCheckpoints(session, [CHECKPOINT]);
console.log(`${setups.length - wrongCount} passed, ${wrongCount} failed`);
process.exit(wrongCount === 0 ? 0 : 1);
