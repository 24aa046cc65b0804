// Records the collector's output from the VMs of a running lab as a test fixture.
//
//   node scripts/record-state.ts NAME [--lesson ID] [--lab LAB] [--note TEXT]
//   node scripts/record-state.ts NAME --ssh node1='ssh -p 2201 …' --ssh node2=…
//       [--course COURSE]
//
// The fixture is test/fixtures/cluster/COURSE-VERSION/LESSON/NAME.txt, in the format that
// test/fixtures/recorded.ts describes. An existing fixture of that name stays in its directory.
// With --lesson, the fixture includes the extra data that the lesson's checks need. Without it,
// LESSON is "no-lesson".
//
// The second form needs no halab lab: each --ssh gives a machine name and its SSH command.

import assert from 'node:assert/strict';
import { parseArgs } from 'node:util';
import { loadLabCourse } from '../src/app/course/course-cache.ts';
import { getRequiredCommands, needsFencingHistory } from '../src/checks/index.ts';
import { collect, type ObserveOptions } from '../src/cluster/collect.ts';
import { listCourseUnits } from '../src/course/model/units.ts';
import { createEngine } from '../src/lab/engine/create-engine.ts';
import type { Engine } from '../src/lab/engine/engine.ts';
import { createSshShell } from '../src/lab/ssh/ssh.ts';
import { createStubLab, readLab } from '../src/lab/state/lab.ts';
import type { Machine, Shell } from '../src/lab/state/machine.ts';
import { runLocally } from '../src/util/local-runner.ts';
import { storeRecorded } from '../test/fixtures/recorded.ts';

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    lab: { type: 'string', default: 'default' },
    ssh: { type: 'string', multiple: true, default: [] },
    course: { type: 'string' },
    lesson: { type: 'string' },
    note: { type: 'string', default: '' },
  },
});
const [fixtureName, ...rest] = positionals;
if (rest.length > 0 || !/^[a-z0-9]+(-[a-z0-9]+)*$/.test(fixtureName ?? '')) {
  console.error('Expected one fixture NAME, made of lowercase letters, digits and hyphens.');
  process.exit(2);
}

/** The machines to record. Without an engine there is no fencing history. */
interface Source {
  readonly shell: Shell;
  readonly machines: readonly Machine[];
  readonly engine?: Engine;
}

/** Returns the course given by --course, or else the lab's course. */
async function getCourseName() {
  const lab = values.ssh.length > 0 ? createStubLab('recorder') : readLab(values.lab);
  return values.course ?? lab.state.course;
}

/**
 * For each course, the command that prints its cluster stack's version, and the pattern to find it.
 */
const versions: Record<string, { command: string; pattern: RegExp }> = {
  pacemaker: { command: 'pacemakerd --version', pattern: /^Pacemaker (\d+\.\d+\.\d+)/m },
  heartbeat: { command: '/usr/libexec/heartbeat/heartbeat -V 2>&1', pattern: /^(\d+\.\d+\.\d+)/m },
};

/** Creates a shell from --ssh options of the form NAME=COMMAND. */
function createShellFromOptions(sshOptions: readonly string[]): Source {
  const commands = Object.fromEntries(
    sshOptions.map((text) => [text.slice(0, text.indexOf('=')), text.slice(text.indexOf('=') + 1)]),
  );
  const machines = createStubLab('recorder').machines.filter(({ name }) => name in commands);
  const shell: Shell = {
    async runAsRoot(machine, script, { timeoutMs = 15_000 } = {}) {
      const command = [...(commands[machine] ?? '').split(' '), 'sudo -n bash -s'];
      const result = await runLocally(command, { input: script, timeoutMs });
      // Exit status 255 means that ssh itself failed (ssh(1)).
      const reached = result.exitCode !== null && result.exitCode !== 255;
      return { ...result, reached, stderr: result.timedOut ? 'timed out' : result.stderr };
    },
  };
  return { shell, machines };
}

function createLabShell(labName: string): Source {
  const lab = readLab(labName);
  const engine = createEngine(lab, runLocally);
  return { shell: createSshShell(lab, runLocally), machines: lab.machines, engine };
}

/**
 * Loads a lesson for a lab with the given number of machines. Exits with code 2 if it is unknown.
 */
async function loadLesson(id: string, machineCount: 2 | 3) {
  const lab = createStubLab('recorder', { machineCount, course: await getCourseName() });
  const course = await loadLabCourse(lab);
  const lesson = course.lessons.find((candidate) => candidate.id === id);
  if (lesson === undefined) {
    console.error(`There is no lesson ${id}.`);
    process.exit(2);
  }
  return { lab, course, lesson };
}

/** Returns the extra commands, systemd units and fencing data that a lesson's checks need. */
async function getCollectOptions(
  id: string | undefined,
  machineCount: 2 | 3,
): Promise<ObserveOptions> {
  if (id === undefined) return {};
  const { lab, course, lesson } = await loadLesson(id, machineCount);
  const { entry, tasks, drills } = lesson;
  const checks = [entry, ...tasks.map((task) => task.checks)].flat();
  checks.push(
    ...drills.flatMap(({ then = [], never = [], after }) => [...then, ...never, ...after]),
  );
  return {
    commands: getRequiredCommands(checks, lab.machines),
    units: listCourseUnits(course),
    fencing: needsFencingHistory(checks),
  };
}

/** Collects the current state of the machines and stores it as a fixture. */
async function recordFixture(
  name: string,
  note: string,
  lesson: string | undefined,
  { shell, machines, engine }: Source,
) {
  const wanted = await getCollectOptions(lesson, machines.length === 2 ? 2 : 3);
  const history =
    wanted.fencing && engine !== undefined ? { fenceEvents: engine.getFenceEvents() } : {};
  // Use a long timeout, so that the fixture is complete.
  const raw = await collect(shell, machines, { timeoutMs: 60_000, ...wanted, ...history });
  const up = machines.find((machine) => raw.responses[machine.name]?.reached);
  if (up === undefined) {
    console.error(`No machine is reachable: ${JSON.stringify(raw.responses)}`);
    process.exit(3);
  }
  const course = await getCourseName();
  const { command, pattern } = versions[course] ?? assert.fail(`Unknown course: ${course}`);
  const { stdout } = await shell.runAsRoot(up.name, command);
  const version = pattern.exec(stdout)?.[1];
  if (version === undefined) {
    console.error(`${command} on ${up.name} printed no version: ${stdout}`);
    process.exit(3);
  }

  const file = storeRecorded(
    { versions: `${course}-${version}`, lesson: lesson ?? 'no-lesson', name },
    { note, ...raw },
  );
  const timings = Object.entries(raw.responses).map(([machine, response]) =>
    response.reached
      ? `${machine} ${response.receivedAt - response.sentAt} ms`
      : `${machine}: ${response.reason}`,
  );
  console.log(`${file}\n  ${timings.join(', ')}`);
}

const source =
  values.ssh.length > 0 ? createShellFromOptions(values.ssh) : createLabShell(values.lab);
await recordFixture(fixtureName ?? '', values.note, values.lesson, source);
// The session's open connections would keep the process alive.
process.exit(0);
