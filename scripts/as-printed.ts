// Types the commands of lessons' texts on the machines of a running lab, as they are printed there:
//
//   npm run build && npm run as-printed -- [LESSON ...] [--lab LAB] [--flavour pcs|crmsh|both] [--shard 1/4]
//
// With each tool it goes through the lessons as a learner does: each begins with what the one before has left, or with a reset
// where it stands on more than that. Task by task it prints each command with what came and, where that has another shape,
// what the text shows; then it checks the task, and solves it when the printed commands did not.
// How a text is read: src/course/printed.ts; how it is typed: src/app/session/typing.ts.
//
// Texts say "if node1 has it" and go on with node1. Where it is node2, each node's name stands for the other one.
// Ends with 1 when a task was not done by what its text prints, or a tool calls a command deprecated. The rest is for a
// reader to judge: a text may show a state that lasts for seconds, or a command that fails on purpose.
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { $ } from 'zx';

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    lab: { type: 'string', default: 'default' },
    flavour: { type: 'string', default: 'both' },
    shard: { type: 'string' },
  },
});
const flavours = { pcs: ['pcs'], crmsh: ['crmsh'], both: ['pcs', 'crmsh'] }[values.flavour];
const [, index, count] = /^(\d+)\/(\d+)$/.exec(values.shard ?? '1/1') ?? [];
if (flavours === undefined || count === undefined) {
  console.error('Wanted: lessons or none, --flavour pcs, crmsh or both, and --shard such as 1/4.');
  process.exit(2);
}

const { commandsFor, commandsIn } = await import('../src/course/printed.ts');
const { lessonsBefore } = await import('../src/course/progress.ts');
const { whereTheServiceIs } = await import('../src/app/session/active.ts');
const { judgeTask } = await import('../src/app/session/check.ts');
const { openSession } = await import('../src/app/session/open.ts');
const { beginLesson, saveLessonStart } = await import('../src/app/session/reset.ts');
const { runSolution } = await import('../src/app/session/solve.ts');
const { isDeprecated, isEndless, typeCommands } = await import('../src/app/session/typing.ts');
const { lessonsToPlay } = await import('../src/app/smoke/parts.ts');

const main = fileURLToPath(new URL('../dist/main.js', import.meta.url));
const indent = (text) => text.trimEnd().replace(/^/gm, '    ');

/** What wants a name of the reader's own, a pager or the whole screen. */
const notTyped =
  /\b(NODE|ID|NAME|DISK|QUEUE)\b|configure edit \S+$|^sudo crm_mon$|^(man|less|watch) |\| less$/;
/** How a text says that its node1 is the one where the service is. */
const takesNode1 = /\bif (it is on )?node1\b|node1 is the active node|here it is node1/i;

const other = { node1: 'node2', node2: 'node1' };
const renamed = (text) => text.replace(/\bnode[12]\b/g, (name) => other[name]);
const mirrored = (command) => ({
  ...command,
  on: other[command.on] ?? command.on,
  command: renamed(command.command),
  input: command.input && renamed(command.input),
  shown: command.shown.map(renamed),
});

const totals = { typed: 0, failures: [], otherwise: [], deprecated: [], helped: [], left: [] };

const untold = () => {};
const patiently = { patient: true, expected: 'pass' };

async function playTexts(lessons, flavour) {
  /** The lessons that are done on the machines; null: nobody knows what is on them. */
  let done = null;
  for (const lesson of lessons) {
    const before = lessonsBefore(course, lesson);
    const goesOn = done !== null && before.every((one) => done.includes(one));
    const reset = ['reset', lesson.id, '--forget-later', '--flavour', flavour];
    if (!goesOn)
      await $({ stdio: 'inherit' })`${process.execPath} ${main} --yes --lab ${values.lab} ${reset}`;
    const session = await openSession(values.lab, untold);
    if (goesOn) {
      await beginLesson(session, lesson, untold);
      // For whoever mends the text, and plays it again.
      await saveLessonStart(session, lesson, untold);
    }
    await playText(session, lesson, flavour);
    done = [...(goesOn ? done : before), lesson];
  }
}

async function playText(session, lesson, flavour) {
  let swap = null;
  for (const task of lesson.tasks) {
    const text = lesson.text.tasks[task.id];
    console.log(`\n=== ${lesson.id}, ${task.id}, with ${flavour}: ${task.title}`);
    if (swap === null && takesNode1.test(`${lesson.text.intro}\n${text}`))
      swap = whereTheServiceIs(await session.observe()) === 'node2';
    for (const printed of commandsIn(text, { inSentences: true })) {
      if (printed.flavour !== null && printed.flavour !== flavour) continue;
      await typePrinted(session, swap ? mirrored(printed) : printed, `${lesson.id}, ${task.id}`);
    }
    const { passed, verdicts } = await judgeTask(session, task, patiently);
    console.log(`\n--- ${task.id}: ${passed ? 'done' : 'NOT done by what the text prints'}`);
    if (passed) continue;
    for (const { passed, expectation, evidence } of verdicts)
      if (!passed) console.log(`  ${expectation}: ${evidence}`);
    totals.helped.push(`${lesson.id}, ${task.id}, with ${flavour}`);
    await runSolution(session, task, flavour);
    await judgeTask(session, task, patiently);
  }
  // These speak of what a drill has left, and none is played here.
  for (const text of [lesson.text.intro, ...Object.values(lesson.text.drills)])
    for (const { command } of commandsFor(text, flavour))
      totals.left.push(`${lesson.id}, outside of its tasks: ${command}`);
}

async function typePrinted(session, printed, where) {
  if (notTyped.test(printed.command)) {
    console.log(
      `\n${printed.on}$ ${printed.command}\n  (not typed: it wants a name or the screen)`,
    );
    totals.left.push(`${where}: ${printed.command}`);
    return;
  }
  await typeCommands(session, [printed], (typed) => {
    const { machine, command, result, missing } = typed;
    totals.typed += 1;
    const line = `${machine}$ ${command.command}`;
    console.log(`\n${line}`);
    if (command.input !== null) console.log(command.input.trimEnd().replace(/^/gm, '  < '));
    console.log(indent(`${result.stdout}${result.stderr}`));
    if (isDeprecated(typed)) totals.deprecated.push(`${where}: ${line}`);
    // What fails as the text shows it ("inactive", "not found") has done what it should.
    const isExpected = command.shown.length > 0 && missing === null;
    const mayEnd = isEndless(command) ? [0, 124] : [0];
    if (!isExpected && !mayEnd.includes(result.exitCode)) {
      console.log(`  exit code ${result.exitCode}`);
      totals.failures.push(`${where}: ${line}: exit code ${result.exitCode}`);
    }
    if (missing === null) return;
    console.log(`  The text shows something else, from "${missing.slice(0, 60)}" on:`);
    console.log(indent(command.shown.join('\n')));
    totals.otherwise.push(`${where}: ${line}: no "${missing.slice(0, 60)}"`);
  });
}

const { course } = await openSession(values.lab, untold);
const shard = { index: Number(index), count: Number(count) };
const lessons = lessonsToPlay(course, positionals, count === '1' ? null : shard);
for (const flavour of flavours) await playTexts(lessons, flavour);

const told = (what, list) => {
  console.log(`${what}: ${list.length || 'none'}`);
  for (const one of list) console.log(`  ${one}`);
};
console.log(`\n${totals.typed} commands typed.`);
told('Not typed', totals.left);
told('Ended with a failure', totals.failures);
told('Showed something else than the text', totals.otherwise);
told('Deprecated', totals.deprecated);
told('Tasks that needed the solution', totals.helped);
process.exit(totals.helped.length + totals.deprecated.length === 0 ? 0 : 1);
