// Types the commands from the text of lessons on the VMs of a running lab, exactly as printed.
//
//   node scripts/as-printed.ts [LESSON ...] --lab LAB [--flavour pcs|crmsh|both]
//     [--shard 1/4]
//
// It goes through the lessons in order, and resets the lab only if a lesson's prerequisites are not
// in place. For each task it prints every command with its output, and the lesson's sample output
// if that differs. Then it checks the task, and applies the solution if the check fails. If a text
// assumes that one node is active and another one is, the two names are swapped.
//
// Exits with 1 if the printed commands did not solve a task, or if a tool reported a command as
// deprecated. Review the other reports by hand: a lesson may show a transient state, or a command
// that fails on purpose.

import { parseArgs } from 'node:util';
import { $ } from 'zx';
import type { Session } from '../src/app/course/session.ts';
import { openSession } from '../src/app/saved-work/open.ts';
import { selectLessons } from '../src/app/smoke/sharding.ts';
import { runLessonStart, saveLessonStart } from '../src/app/tasks/reset.ts';
import {
  hasDeprecationWarning,
  runLessonCommands,
  runsUntilInterrupted,
} from '../src/app/tasks/run-lesson-commands.ts';
import { runSolution } from '../src/app/tasks/solve.ts';
import { flavours as allFlavours, type Flavour } from '../src/course/model/flavours.ts';
import type { Lesson } from '../src/course/model/lesson.ts';
import { getPrerequisites } from '../src/course/progress/progress.ts';
import { getText } from '../src/course/progress/reached-texts.ts';
import {
  extractCommands,
  extractCommandsForFlavour,
  findAssumedActiveNode,
  type LessonCommand,
} from '../src/course/text/extract-commands.ts';
import { selectFlavour, splitDetail } from '../src/course/text/layers.ts';
import { findServiceNode } from '../src/trial/active-node.ts';
import { evaluateTask } from '../src/trial/settle.ts';
import { mainScript } from '../src/util/paths.ts';
import { assertLabNamed } from './protect-labs.ts';

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    lab: { type: 'string', default: 'default' },
    flavour: { type: 'string', default: 'both' },
    shard: { type: 'string' },
  },
});
assertLabNamed();
const flavours = allFlavours.filter((name) => [name, 'both'].includes(values.flavour));
const [, index, count] = /^(\d+)\/(\d+)$/.exec(values.shard ?? '1/1') ?? [];
if (flavours.length === 0 || count === undefined) {
  console.error('Expected lesson ids, --flavour pcs, crmsh or both, and a --shard such as 1/4.');
  process.exit(2);
}

const indent = (text: string) => text.trimEnd().replace(/^/gm, '    ');

/**
 * Matches commands that contain a placeholder, or that open an editor, a pager or a full screen.
 */
const notTyped =
  /\b(NODE|ID|NAME|NUMBER|DISK|QUEUE)\b(?!,)|configure edit \S+$|^sudo crm_mon$|^(man|less|watch) |\| less$/;

/** Replaces the node names in a command, its target and its output. */
function renameNodes(command: LessonCommand, names: ReadonlyMap<string, string>): LessonCommand {
  const rename = (text: string) => text.replace(/\w+/g, (word) => names.get(word) ?? word);
  return {
    ...command,
    on: rename(command.on),
    command: rename(command.command),
    input: command.input && rename(command.input),
    expectedOutput: command.expectedOutput.map(rename),
  };
}

const totals = {
  typed: 0,
  failures: [] as string[],
  differences: [] as string[],
  deprecated: [] as string[],
  unsolved: [] as string[],
  skipped: [] as string[],
};

const ignoreEvent = () => {};
const waitForPass = { policy: 'expect-pass' } as const;

async function runLessonTexts(lessons: readonly Lesson[], flavour: Flavour) {
  /** The lessons that are solved on the VMs. */
  let done: readonly Lesson[] = [];
  for (const lesson of lessons) {
    const before = getPrerequisites(course, lesson);
    const canContinue: boolean = done.length > 0 && before.every((item) => done.includes(item));
    const reset = ['reset', lesson.id, '--forget-later', '--flavour', flavour];
    if (!canContinue)
      await $({
        stdio: 'inherit',
      })`${process.execPath} ${mainScript} --yes --lab ${values.lab} ${reset}`;
    const session = await openSession(values.lab, ignoreEvent);
    if (canContinue) {
      await runLessonStart(session, lesson, ignoreEvent);
      // Lets an author fix the text and rerun the lesson without rebuilding its start.
      await saveLessonStart(session, lesson, ignoreEvent);
    }
    await runLessonText(session, lesson, flavour);
    done = [...(canContinue ? done : before), lesson];
  }
}

async function runLessonText(session: Session, lesson: Lesson, flavour: Flavour) {
  const swappedNames = new Map<string, string>();
  for (const task of lesson.tasks) {
    const text = [lesson.text.tasks, lesson.text.taskDebriefs]
      .map((texts) => splitDetail(selectFlavour(getText(texts, task.id), flavour)).main)
      .join('\n\n');
    console.log(`\n=== ${lesson.id}, ${task.id}, with ${flavour}: ${task.title}`);
    const assumed = findAssumedActiveNode(text);
    if (swappedNames.size === 0 && assumed !== undefined) {
      const actual = findServiceNode(await session.observe(), session.lab.machines) ?? assumed;
      swappedNames.set(assumed, actual).set(actual, assumed);
    }
    for (const printed of extractCommands(text, { includeInline: true })) {
      await typePrinted(session, renameNodes(printed, swappedNames), `${lesson.id}, ${task.id}`);
    }
    const { passed, verdicts } = await evaluateTask(session, task, waitForPass);
    console.log(`\n--- ${task.id}: ${passed ? 'done' : 'NOT done by the printed commands'}`);
    if (passed) continue;
    for (const { status, expectation, evidence } of verdicts)
      if (status !== 'passed') console.log(`  ${expectation}: ${evidence}`);
    totals.unsolved.push(`${lesson.id}, ${task.id}, with ${flavour}`);
    await runSolution(session, task, flavour);
    await evaluateTask(session, task, waitForPass);
  }
  // These commands depend on the state after a drill, and no drill runs here.
  const { intro, drills, drillDebriefs, summary } = lesson.text;
  for (const text of [intro, ...Object.values(drills), ...Object.values(drillDebriefs), summary])
    for (const { command } of extractCommandsForFlavour(text, flavour))
      totals.skipped.push(`${lesson.id}, outside its tasks: ${command}`);
}

async function typePrinted(session: Session, printed: LessonCommand, where: string) {
  // A word in a here-document is the content of a file, not a placeholder.
  if (notTyped.test(printed.command.replace(/<<.*/s, ''))) {
    console.log(
      `\n${printed.on}$ ${printed.command}\n  (skipped: it is interactive or has a placeholder)`,
    );
    totals.skipped.push(`${where}: ${printed.command}`);
    return;
  }
  await runLessonCommands(session, [printed], (typed) => {
    const { machine, command, result, missingOutput: missing } = typed;
    totals.typed += 1;
    const line = `${machine}$ ${command.command}`;
    console.log(`\n${line}`);
    if (command.input !== null) console.log(command.input.trimEnd().replace(/^/gm, '  < '));
    console.log(indent(`${result.stdout}${result.stderr}`));
    if (hasDeprecationWarning(typed)) totals.deprecated.push(`${where}: ${line}`);
    // A command that fails as the lesson shows ("inactive", "not found") behaves as intended.
    const isExpected = command.expectedOutput.length > 0 && missing === null;
    const allowedExitCodes: (number | null)[] = runsUntilInterrupted(command) ? [0, 124] : [0];
    if (!isExpected && !allowedExitCodes.includes(result.exitCode)) {
      console.log(`  exit code ${result.exitCode}`);
      totals.failures.push(`${where}: ${line}: exit code ${result.exitCode}`);
    }
    if (missing === null) return;
    console.log(`  The lesson's sample output differs, starting at "${missing.slice(0, 60)}":`);
    console.log(indent(command.expectedOutput.join('\n')));
    totals.differences.push(`${where}: ${line}: no "${missing.slice(0, 60)}"`);
  });
}

const { course } = await openSession(values.lab, ignoreEvent);
const shard = { index: Number(index), count: Number(count) };
const lessons = selectLessons(course, positionals, count === '1' ? null : shard);
for (const flavour of flavours) await runLessonTexts(lessons, flavour);

const printList = (title: string, list: readonly string[]) => {
  console.log(`${title}: ${list.length || 'none'}`);
  for (const item of list) console.log(`  ${item}`);
};
console.log(`\n${totals.typed} commands typed.`);
printList('Skipped', totals.skipped);
printList('Failed', totals.failures);
printList('Output differs from the lesson', totals.differences);
printList('Deprecated', totals.deprecated);
printList('Tasks that needed the solution', totals.unsolved);
process.exit(totals.unsolved.length + totals.deprecated.length === 0 ? 0 : 1);
