// Stores what the machines of a running lab answer to the probe, as fixtures for tests:
//
//   npm run build && npm run record -- NAME [--lesson ID] [--lab LAB] [--note TEXT]
//   npm run record -- NAME --ssh node1='ssh -p 2201 -i KEY vagrant@127.0.0.1' --ssh node2=... [--course COURSE]
//   npm run record -- --undos --lesson ID [--lesson ID ...] [--lab LAB] [--flavour pcs] [--times FILE]
//
// The fixture is test/fixtures/cluster/COURSE-VERSION/LESSON/NAME.txt, with the version of that course's stack; test/fixtures/recorded.ts tells its form.
// With --lesson it asks what the checks of that lesson need to know besides; without, LESSON is no-lesson. One of that
// name stays in its folder. The second form needs no lab of halab's: each --ssh names a machine and the command that
// runs there what follows it. The third form plays lessons in the lab as `halab smoke` does, and records what the
// machines answer after each undo step as ID-TASK-without-1 and so on: the wrong turns that a lesson itself names.
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { runnerImport } from 'vite';

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    lab: { type: 'string', default: 'default' },
    ssh: { type: 'string', multiple: true, default: [] },
    course: { type: 'string' },
    lesson: { type: 'string', multiple: true, default: [] },
    note: { type: 'string', default: '' },
    undos: { type: 'boolean', default: false },
    flavour: { type: 'string', default: 'crmsh' },
    times: { type: 'string' },
  },
});
const [given, ...rest] = positionals;
if (
  values.undos
    ? given !== undefined || values.lesson.length === 0
    : rest.length > 0 || !/^[a-z0-9]+(-[a-z0-9]+)*$/.test(given ?? '')
) {
  console.error('Wanted: one NAME for the fixture, of small letters, digits and hyphens.');
  process.exit(2);
}

const { collect } = await import('../src/cluster/collect.ts');
const { runLocally } = await import('../src/util/local-runner.ts');
const {
  module: { storeRecorded },
} = await runnerImport(fileURLToPath(new URL('../test/fixtures/recorded.ts', import.meta.url)));

/** Whose lessons are meant: those of the lab, unless another course is named. */
async function courseName() {
  const { createStubLab, readLab } = await import('../src/lab/lab.ts');
  const lab = values.ssh.length > 0 ? createStubLab('recorder') : readLab(values.lab);
  return values.course ?? lab.record.course;
}

/** What a course's stack calls its version, and how it is asked. */
const versions = {
  pacemaker: { command: 'pacemakerd --version', answer: /^Pacemaker (\d+\.\d+\.\d+)/m },
  heartbeat: { command: '/usr/libexec/heartbeat/heartbeat -V 2>&1', answer: /^(\d+\.\d+\.\d+)/m },
};

/** A shell from --ssh options: the machine's name, then the command. */
function shellOf(given) {
  const commands = Object.fromEntries(
    given.map((text) => [text.slice(0, text.indexOf('=')), text.slice(text.indexOf('=') + 1)]),
  );
  const order = ['node1', 'node2', 'storage'];
  const machines = Object.keys(commands).map((machine) => ({
    name: machine,
    role: machine === 'storage' ? 'storage' : 'node',
    ip: `192.168.56.${11 + order.indexOf(machine)}`,
  }));
  const shell = {
    async runAsRoot(machine, script, { timeout = 15_000 } = {}) {
      const command = [...commands[machine].split(' '), 'sudo -n bash -s'];
      const result = await runLocally(command, { input: script, timeout });
      // ssh(1): exit status 255 is ssh's own failure.
      const reached = result.exitCode !== null && result.exitCode !== 255;
      return { ...result, reached, stderr: result.timedOut ? 'it does not answer' : result.stderr };
    },
  };
  return { shell, machines };
}

async function shellOfLab(lab) {
  const { readLab } = await import('../src/lab/lab.ts');
  const { providerOf } = await import('../src/lab/providers/index.ts');
  const { sshShell } = await import('../src/lab/ssh.ts');
  const found = readLab(lab);
  const provider = providerOf(found, runLocally);
  return { shell: sshShell(found, runLocally), machines: found.machines, provider };
}

/** A lesson by its id, in a lab of as many machines. */
async function lessonOf(id, machineCount) {
  const { courseOf } = await import('../src/app/session/kept-course.ts');
  const { createStubLab } = await import('../src/lab/lab.ts');
  const lab = createStubLab('recorder', { machineCount, course: await courseName() });
  const course = await courseOf(lab);
  const lesson = course.lessons.find((candidate) => candidate.id === id);
  if (lesson === undefined) {
    console.error(`There is no lesson ${id}.`);
    process.exit(2);
  }
  return { lab, course, lesson };
}

/** What a lesson's checks ask: questions, and units that are not standard ones. */
async function wantedBy(id, machineCount) {
  if (id === undefined) return {};
  const { lookAtFencing, questionsOf } = await import('../src/course/checks/index.ts');
  const { unitsOf } = await import('../src/course/units.ts');
  const { lab, course, lesson } = await lessonOf(id, machineCount);
  const { entry, tasks, drills } = lesson;
  const checks = [entry, ...tasks.map((task) => task.checks)].flat();
  checks.push(...drills.flatMap(({ then, never = [], after }) => [...then, ...never, ...after]));
  return {
    questions: questionsOf(checks, lab.machines),
    units: unitsOf(course),
    fencing: lookAtFencing(checks),
  };
}

/** Stores what the machines answer now. */
async function record(name, note, lesson, { shell, machines, provider }) {
  const wanted = await wantedBy(lesson, machines.length);
  if (wanted.fencing && provider?.noPowerSwitch === null) wanted.switchings = provider.switchings();
  // Patient: a fixture should be whole.
  const raw = await collect(shell, machines, { timeout: 60_000, ...wanted });
  const up = machines.find((machine) => raw.answers[machine.name].reached);
  if (up === undefined) {
    console.error(`No machine answered: ${JSON.stringify(raw.answers)}`);
    process.exit(3);
  }
  const course = await courseName();
  const { command, answer } = versions[course];
  const { stdout } = await shell.runAsRoot(up.name, command);
  const version = answer.exec(stdout)?.[1];
  if (version === undefined) {
    console.error(`${command} on ${up.name} said: ${stdout}`);
    process.exit(3);
  }

  const file = storeRecorded(
    { versions: `${course}-${version}`, lesson: lesson ?? 'no-lesson', name },
    { note, ...raw },
  );
  const took = Object.entries(raw.answers).map(
    ([machine, { reached, reason, sentAt, answeredAt }]) =>
      reached ? `${machine} ${answeredAt - sentAt} ms` : `${machine}: ${reason}`,
  );
  console.log(`${file}\n  ${took.join(', ')}`);
}

/** Plays lessons as `halab smoke` does, and records each undo step of their tasks alone. */
async function recordUndos(lab) {
  const { openSession } = await import('../src/app/session/open.ts');
  const { withLock } = await import('../src/lab/lock.ts');
  const { dropStaleStarts } = await import('../src/app/session/reset.ts');
  const { lessonsToPlay } = await import('../src/app/smoke/parts.ts');
  const { playLessons } = await import('../src/app/smoke/play.ts');
  const { reporters } = await import('../src/app/smoke/reporters.ts');
  const { writeTimes } = await import('../src/app/smoke/times.ts');
  const reporter = reporters.tap();
  const results = await withLock(lab, 'the recorder', async () => {
    const session = await openSession(lab, () => {}, { isLocked: true });
    await dropStaleStarts(session);
    const played = await playLessons(session, lessonsToPlay(session.course, values.lesson), {
      by: 'solutions',
      flavour: values.flavour,
      emit: () => {},
      keepStarts: true,
      rebuild: async () => session,
      onResult: async (result) => {
        process.stdout.write(reporter.result(result));
        if (values.times !== undefined && result.outageSeconds !== undefined)
          await writeTimes(values.times, session, [result], values.flavour);
      },
      onFailure: async () => {},
      onUndone: ({ shell, provider, lab: { machines } }, lesson, task, number) => {
        const name = `${lesson.id}-${task.id}-without-${number}`;
        return record(name, `without ${task.undo[number - 1].what}`, lesson.id, {
          shell,
          machines,
          provider,
        });
      },
    });
    return played;
  });
  process.stdout.write(reporter.end(results));
  return results.every(({ passed }) => passed);
}

if (values.undos) process.exit((await recordUndos(values.lab)) ? 0 : 1);
const source = values.ssh.length > 0 ? shellOf(values.ssh) : await shellOfLab(values.lab);
await record(given, values.note, values.lesson[0], source);
// What a session keeps open must not keep the recorder alive.
process.exit(0);
