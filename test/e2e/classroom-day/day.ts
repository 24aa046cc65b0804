// Simulates a bad day in a classroom: a lesson, an incident and an exam, while the hub and the
// seats are killed at random, the disk fills up and every command is sent twice. The hub and the
// seats are real processes, and the labs are in memory. It mounts a small file system, so run it in
// namespaces, which also end all of its processes:
//
//   unshare --map-root-user --pid --kill-child --mount-proc \
//     node test/e2e/classroom-day/day.ts [SEATS] [KILLS]

import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { listResults } from '../../../src/classroom/hub/export.ts';
import {
  createClassroomState,
  readClassroomState,
  writeClassroomState,
} from '../../../src/classroom/hub/state.ts';
import type { Assignment, Command } from '../../../src/classroom/protocol.ts';
import { getSharedDir } from '../../../src/classroom/spawners/local.ts';
import { getAddedCoursesDir } from '../../../src/course/model/courses.ts';
import { findFreePorts } from '../../../src/lab/ssh/ports.ts';
import { getFreeBytes } from '../../../src/util/free-space.ts';
import { isProcessAlive } from '../../../src/util/process.ts';
import { tryReadText } from '../../../src/util/read-file.ts';
import { HubClient } from '../../classroom/client.ts';
import { shopDir } from '../../fixtures/shop.ts';
import { buildPrograms } from '../../support/build-programs.ts';

assert.equal(process.pid, 1, 'Run this with the command at the top of the file.');
const [seatCount = 30, killCount = 50] = process.argv.slice(2).map(Number);
const TIMEOUT_MS = 20 * 60_000;

const here = 'test/e2e/classroom-day';
const simulated = [
  'src/app/images/context',
  'src/app/lab/preflight',
  'src/cluster/observe',
  'src/util/host-speed',
];
const programs = await buildPrograms(
  { hub: `${here}/hub-main`, seat: `${here}/seat-main` },
  Object.fromEntries(simulated.map((path) => [path, `${here}/simulated-host`])),
);
process.once('exit', () => rmSync(programs, { recursive: true }));

const vmsDir = mkdtempSync(join(tmpdir(), 'halab-day-'));
const disk = join(vmsDir, 'disk');
const seatsDir = join(disk, 'seats');
console.log(`After a failure, the logs are in ${vmsDir}.`);
mkdirSync(disk);
execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=1g', 'tmpfs', disk]);
// Wrong work is graded by waiting, and the load of this test would stretch that tenfold.
process.env.HALAB_TIMEOUT_SCALE = '1';
process.env.HALAB_HOME = join(disk, 'hub');
mkdirSync(join(getSharedDir(seatsDir), 'images'), { recursive: true });
for (const dir of [getAddedCoursesDir(), join(getSharedDir(seatsDir), 'courses')])
  cpSync(shopDir, join(dir, 'shop'), { recursive: true });
const state = {
  ...createClassroomState({
    id: 'day',
    course: 'shop',
    placement: { kind: 'shared-account', dir: seatsDir },
    firstLesson: 'base',
  }),
  url: `http://127.0.0.1:${(await findFreePorts(1))[0]}`,
};
writeClassroomState(state);

function spawnHub() {
  const args = [
    join(programs, 'hub.js'),
    join(programs, 'seat.js'),
    seatsDir,
    vmsDir,
    `${seatCount}`,
  ];
  return spawn(process.execPath, args, { stdio: 'inherit' }).once('exit', (_, signal) =>
    assert.equal(signal, 'SIGKILL', 'The hub has crashed.'),
  );
}
let hub = spawnHub();

async function killHub(): Promise<void> {
  hub.kill('SIGKILL');
  await once(hub, 'exit');
  hub = spawnHub();
}

/** Repeats something until it succeeds, as a person does whose request gets no answer. */
async function insist<T>(attempt: () => T | Promise<T>): Promise<T> {
  for (const deadlineMs = Date.now() + TIMEOUT_MS; ; await sleep(2000))
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > deadlineMs) throw error;
    }
}

const readSeatFile = (number: number, path: string) =>
  JSON.parse(tryReadText(join(seatsDir, `${number}`, path)) ?? 'null');
const readAttempts = (number: number) => readSeatFile(number, 'home/labs/incident/incidents.json');
const readSeats = () => readClassroomState()?.seats ?? [];

const kills = { hub: 0, seats: 0 };

/** Kills the hub one time in four, and otherwise a seat. Seats that run a job are hit more often. */
async function killSomething(): Promise<void> {
  const seats = readSeats();
  const busy = seats.filter(({ jobs }) => jobs[0]?.isAdmitted);
  const victims = (busy.length > 0 && randomInt(3) > 0 ? busy : seats)
    .map(({ number }) => readSeatFile(number, 'process.json'))
    .filter((known) => known !== null && isProcessAlive(known));
  const isHub = victims.length === 0 || randomInt(4) === 0;
  kills[isHub ? 'hub' : 'seats'] += 1;
  if (isHub) await killHub();
  else process.kill(victims[randomInt(victims.length)].pid, 'SIGKILL');
}

/** Runs a part of the day, with a share of the day's kills. */
async function runPeriod(title: string, killShare: number, work: () => Promise<unknown>) {
  const startedAtMs = Date.now();
  const killAtRandom = async (): Promise<void> => {
    for (let count = 0; count < Math.round(killCount * killShare); count += 1) {
      await sleep(randomInt(6000));
      await killSomething();
    }
  };
  await Promise.all([work(), killAtRandom()]);
  console.log(`${title}: ${Math.round((Date.now() - startedAtMs) / 1000)} s`);
}

const anonymous = new HubClient(state.url);
const signInInstructor = () =>
  insist(() => anonymous.signIn({ instructorToken: state.instructorToken }));
const instructor = await signInInstructor();
const learners: HubClient[] = [];
const joinClass = async () => {
  await signInInstructor();
  learners.push(
    await anonymous.signIn({ joinToken: state.joinToken, name: `Learner ${learners.length + 1}` }),
  );
};
const forAll = (work: (number: number) => Promise<unknown>) =>
  Promise.all(learners.map((_, index) => work(index + 1)));

async function sendTwice(command: Command): Promise<void> {
  await insist(() => instructor.command(command));
  await sleep(randomInt(2000));
  await insist(() => instructor.command(command));
}

const assign = (assignment: Assignment) => sendTwice({ kind: 'assign', seat: null, assignment });

const waitForEmptyQueue = () =>
  insist(() =>
    assert.deepEqual(
      readSeats().flatMap(({ jobs }) => jobs),
      [],
    ),
  );

/** Runs an action of a learner's desk, and returns the answer. @throws If it is refused. */
async function act(number: number, name: string, request: object) {
  const response = await learners[number - 1]?.post(`api/actions/${name}`, request);
  const body = await response?.json();
  assert(response?.ok, `Seat ${number}, ${name}: ${body?.error?.message}`);
  return body;
}

function typeCommand(number: number, command: string): () => void {
  const file = join(vmsDir, `${number}`, 'incident.typed');
  writeFileSync(`${file}.new`, command);
  renameSync(`${file}.new`, file);
  return () => assert(!existsSync(file), `Seat ${number} has not run "${command}".`);
}

const exportResults = (client = instructor): Promise<ReturnType<typeof listResults>> =>
  insist(async () => (await (await client.get('results.json')).json()).learners);

while (learners.length < seatCount - 1) await joinClass();
await runPeriod('The lesson', 0.2, async () => {
  await assign({ kind: 'reset', lesson: 'base' });
  await waitForEmptyQueue();
  await forAll((number) =>
    insist(async () =>
      assert(
        (await act(number, 'check', { lesson: 'base', task: 'build' })).passed,
        'The task has failed.',
      ),
    ),
  );
  await assign({ kind: 'reset', lesson: 'base' });
});

await assign({ kind: 'incident', level: 'easy' });
await joinClass();
await runPeriod('The incident', 0.3, () =>
  forAll(async (number) => {
    await insist(() => act(number, 'incident-hint', {}));
    await insist(typeCommand(number, 'pcs-clear'));
    await insist(async () => {
      if (readAttempts(number).attempt.end === null)
        await act(number, 'incident-check', { mayDisturb: true });
      assert.equal(readAttempts(number).attempt.end?.outcome, 'solved');
    });
    assert.equal(readAttempts(number).attempt.seed, readClassroomState()?.current?.seed);
  }),
);

// Every fifth learner misses 30 of the 80 points. Half of the class submits, and the rest is collected.
const isRight = (number: number): boolean => number % 5 !== 0;
await runPeriod('The exam', 0.2, async () => {
  await assign({ kind: 'exam', exam: 'short' });
  await forAll(async (number) => {
    await insist(() => assert(readAttempts(number).exam, `Seat ${number} has no exam.`));
    if (isRight(number)) await insist(typeCommand(number, 'name-cluster'));
  });
  await assign({ kind: 'exam', exam: 'short' });
});

/** Every set of results that a seat has ever stored for the first part. */
const gradings = learners.map(() => new Set<string>());
const observer = setInterval(() => {
  for (const [index, seen] of gradings.entries()) {
    const [part] = readAttempts(index + 1).exam.parts;
    if (part.results !== null || seen.size > 0) seen.add(JSON.stringify(part));
  }
}, 200);

await runPeriod('The submissions', 0.1, () =>
  forAll((number) =>
    insist(async () => {
      const isDue = number % 2 === 0 && readAttempts(number).exam.parts[0].stoppedAt === null;
      if (isDue) await act(number, 'exam-submit', { part: 1 });
    }),
  ),
);

await runPeriod('The full disk', 0, async () => {
  const filler = join(disk, 'filler');
  spawnSync('dd', ['if=/dev/zero', `of=${filler}`, 'bs=1M']);
  assert(getFreeBytes(disk) < 1_000_000, 'The disk is not full.');
  await killHub();
  assert.equal((await exportResults(await signInInstructor())).length, seatCount);
  await sendTwice({ kind: 'collect', seat: null });
  await sleep(20_000);
  rmSync(filler);
});

await runPeriod('The grading', 0.2, async () => {
  await sendTwice({ kind: 'retry', seat: null });
  await assign({ kind: 'return-to-course' });
  await waitForEmptyQueue();
});
await waitForEmptyQueue();
clearInterval(observer);

assert.deepEqual(
  readSeats().flatMap(({ failure }) => failure ?? []),
  [],
);
await killHub();
for (const [index, { results }] of (await exportResults()).entries()) {
  const number = index + 1;
  const listScores = (kind: string) =>
    results.filter((result) => result.kind === kind).map(({ score }) => score);
  // The last learner has joined after the lesson.
  if (number < seatCount)
    assert.deepEqual(listScores('lesson'), [1], `The lesson of seat ${number}`);
  assert.deepEqual(listScores('incident'), [1], `The incident of seat ${number}`);
  assert.deepEqual(listScores('exam'), [isRight(number) ? 80 : 50], `The exam of seat ${number}`);
  assert.equal(
    results.find(({ kind }) => kind === 'exam')?.outcome,
    isRight(number) ? 'passed' : 'failed',
  );
  assert.equal(gradings[index]?.size, 1, `The gradings of seat ${number}`);
  assert.doesNotMatch(readFileSync(join(vmsDir, `${number}`, 'seat.log'), 'utf8'), /seat crashed/);
}
console.log(
  `All results of ${seatCount} learners are right. Kills: ${kills.hub} of the hub, ${kills.seats} of seats.`,
);
// In this PID namespace, -1 means the hub and the seats.
process.kill(-1, 'SIGKILL');
execFileSync('umount', ['--lazy', disk]);
rmSync(vmsDir, { recursive: true, maxRetries: 5 });
process.exit();
