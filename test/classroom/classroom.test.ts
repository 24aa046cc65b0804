import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import type { BoardRow } from '../../src/classroom/protocol.ts';
import { findFreePorts } from '../../src/lab/ssh/ports.ts';
import { getProcessIdentity } from '../../src/util/process.ts';
import { until } from '../support/wait.ts';
import { EventSubscriber, TerminalClient } from '../web/client.ts';
import type { HubClient } from './client.ts';
import { buildSeatProgram, TestHub } from './test-hub.ts';

// One class from start to end. Each test continues where the previous one has stopped.

const seatProgram = await buildSeatProgram();
const [metricsPort] = await findFreePorts(1);
const hub = new TestHub();
let instructor: HubClient;
let ada: HubClient;
let ben: HubClient;
let rows: Record<number, BoardRow | null>;

beforeAll(async () => {
  await hub.start(seatProgram, { maxSeats: 2, warmSeats: 1, parallelJobs: 1, metricsPort });
  instructor = await hub.signInInstructor();
  rows = instructor.followBoard();
});
afterEach(() => ada.closeSockets());
afterAll(() => hub.close());

const expectRow = (number: number, expected: object) =>
  until(() => expect(rows[number]).toMatchObject(expected));
const readSeatPid = (number: number): number =>
  JSON.parse(readFileSync(join(hub.seatsDir, String(number), 'process.json'), 'utf8')).pid;
const openTerminal = (client: HubClient, prefix = ''): TerminalClient =>
  new TerminalClient(client.socket(`${prefix}api/terminals/node1?columns=100&rows=30`));
const expectOutput = (terminal: TerminalClient, expected: RegExp) =>
  until(() => expect(terminal.text).toMatch(expected));
const firstTask = { lesson: 'node-setup', task: 'names' };

it('gives the first learner the warm seat, and warms another one', async () => {
  await expectRow(1, { name: null, phase: 'ready' });
  ada = await hub.join('Ada');
  await expectRow(1, { name: 'Ada', phase: 'ready', isPresent: false });
  await expectRow(2, { name: null, phase: 'ready' });
});

it('refuses a learner while joining is closed, and when all seats are taken', async () => {
  await instructor.command({ kind: 'joining', isOpen: false });
  await expect(hub.join('Ben')).rejects.toThrow('Joining is closed.');
  await instructor.command({ kind: 'joining', isOpen: true });
  ben = await hub.join('Ben');
  await expect(hub.join('Cleo')).rejects.toThrow('All seats are taken.');
});

it('lets a learner return with their personal code, however it is typed', async () => {
  const view = ada.followSeat();
  await until(() => expect(view.returnCode).toMatch(/^\w{4}-\w{4}-\w{4}$/));
  const returnCode = ` ${view.returnCode?.toLowerCase().replaceAll('-', '').replaceAll('0', 'o')}`;
  expect((await hub.anonymous().signIn({ returnCode })).path).toBe(ada.path);
  await expectRow(1, { isPresent: true });
});

it("shows a learner's task, failing check and hints on the board", async () => {
  const page = new EventSubscriber(ada.socket('api/events'));
  await until(() => expect(page.received.course?.course.current).toBe('node-setup'));
  expect(await ada.postForError('api/actions/hint', firstTask)).toBeNull();
  await expectRow(1, {
    activity: {
      title: 'Host names and virtual IP addresses',
      task: expect.stringMatching(/^1\/\d Add every VM's host name/),
      failingCheck: expect.stringContaining('node'),
      hintsUsed: 1,
      hintCount: 3,
    },
    health: { sign: 'good' },
  });
  expect(rows[2]?.activity?.hintsUsed).toBe(0);
});

it('shows a raised hand, and delivers a message to one learner or to all', async () => {
  const [adaView, benView] = [ada.followSeat(), ben.followSeat()];
  await ada.post('api/hand', { note: 'Which file?' });
  await expectRow(1, { hand: { text: 'Which file?' } });
  await instructor.command({ kind: 'message', seat: null, text: 'Welcome' });
  await instructor.command({ kind: 'message', seat: hub.getSeatId(1), text: 'See hosts(5)' });
  await instructor.command({ kind: 'lower-hand', seat: hub.getSeatId(1) });
  await until(() =>
    expect(adaView).toMatchObject({ hand: null, message: { text: 'See hosts(5)' } }),
  );
  await until(() => expect(benView.message?.text).toBe('Welcome'));
});

it('keeps the shell and its screen when the page is reloaded', async () => {
  const first = openTerminal(ada);
  await until(() => expect(first.received).toContain('connected'));
  first.type('kept=$((6 * 7)); echo before=$kept\n');
  await expectOutput(first, /before=42/);
  first.socket.close();
  const second = openTerminal(ada);
  await expectOutput(second, /before=42/);
  second.type('echo after=$kept\n');
  await expectOutput(second, /after=42/);
  second.socket.close();
});

it('lets the instructor watch without typing, or type, and tells the learner', async () => {
  const view = ada.followSeat();
  const own = openTerminal(ada);
  const watching = openTerminal(instructor, 'watch/1/');
  await expectOutput(watching, /after=42/);
  await until(() => expect(view.instructor).toBe('watch'));
  watching.type('kept=watched\n');
  const typing = openTerminal(instructor, 'type/1/');
  await expectOutput(typing, /after=42/);
  typing.type('echo typed=$kept\n');
  await expectOutput(own, /typed=42/);
  await expectOutput(watching, /typed=42/);
  await until(() => expect(view.instructor).toBe('type'));
  expect(await instructor.postForError('type/1/api/actions/hint', firstTask)).toMatch(
    /^Only the learner/,
  );
  instructor.closeSockets();
  rows = instructor.followBoard();
  await until(() => expect(view.instructor).toBeNull());
});

it('keeps a terminal usable while another page of it reads nothing', async () => {
  const [stalled, reading] = [openTerminal(ada), openTerminal(ada)];
  stalled.sendsAcks = false;
  await expectOutput(reading, /typed=42/);
  reading.type('seq 100000; echo flood=$kept\n');
  await expectOutput(reading, /flood=42/);
  expect(stalled.bytes).toBeLessThan(400_000);
  stalled.send({ ackBytes: stalled.bytes });
  await expectOutput(stalled, /flood=42/);
});

it('refuses actions on lessons beyond the limit', async () => {
  await instructor.command({ kind: 'limit', lastLesson: 'node-setup' });
  for (const lesson of ['first-cluster', '2'])
    expect(await ada.postForError('api/actions/reset', { lesson, forget: false })).toBe(
      'The instructor has opened the course only up to "Host names and virtual IP addresses".',
    );
  expect(await ada.postForError('api/actions/hint', firstTask)).toBeNull();
});

it("reports a job that fails, and leaves the learner's desk open", async () => {
  const work = { kind: 'drill', lesson: 'virtual-ip', drill: 'power-cut' } as const;
  await instructor.command({ seat: hub.getSeatId(1), ...work });
  await expectRow(1, { phase: 'ready', error: expect.stringContaining('locked') });
  const unknown = instructor.command({ seat: hub.getSeatId(1), ...work, drill: 'other' });
  await expect(unknown).rejects.toThrow('There is no drill "other".');
});

it('restarts a crashed seat with its progress, and tells its learner', async () => {
  writeFileSync(join(hub.getSeatHome(1), 'fixture'), 'hosts-right');
  expect(await (await ada.post('api/actions/check', firstTask)).json()).toMatchObject({
    passed: true,
  });
  const phases: string[] = [];
  ada.socket('api/seat').on('message', (data) => phases.push(JSON.parse(String(data)).phase));
  await until(() => expect(phases).toContain('ready'));
  process.kill(readSeatPid(1), 'SIGKILL');
  await until(() => expect(phases).toContain('lost'));
  await until(() => expect(phases.at(-1)).toBe('ready'));
  const page = new EventSubscriber(ada.socket('api/events'));
  await until(() => expect(page.lessons['node-setup']?.tasks[0]?.done).toBe(true));
});

it('restarts a seat whose process hangs, with its progress', { tags: 'slow' }, async () => {
  const pid = readSeatPid(1);
  process.kill(pid, 'SIGSTOP');
  await instructor.command({ kind: 'restart', seat: hub.getSeatId(1) });
  await until(() => expect(readSeatPid(1)).not.toBe(pid));
  await until(async () => expect(await ada.postForError('api/actions/stop')).toBeNull());
  await expectRow(1, { phase: 'ready', solved: { hints: 1 } });
});

it('keeps the seats, the sessions and the queue when the hub restarts', async () => {
  const pid = readSeatPid(1);
  await instructor.command({ kind: 'suspend', seat: hub.getSeatId(2) });
  await hub.restart();
  rows = instructor.followBoard();
  await expectRow(1, { name: 'Ada', phase: 'ready' });
  await expectRow(2, { name: 'Ben', phase: 'suspended' });
  expect(readSeatPid(1)).toBe(pid);
});

it('ends the process of a suspended seat, and resumes its VMs from the checkpoint', {
  tags: 'slow',
}, async () => {
  await until(() => expect(getProcessIdentity(readSeatPid(2))).toBeNull());
  const vms = JSON.parse(readFileSync(join(hub.getSeatHome(2), 'vms.json'), 'utf8'));
  expect(vms.power).toEqual({ node1: 'off', node2: 'off', storage: 'off' });
  // The server has lost KVM in the meantime.
  const labFile = join(hub.getSeatHome(2), 'labs/test/lab.json');
  const readLabState = () => JSON.parse(readFileSync(labFile, 'utf8'));
  writeFileSync(labFile, JSON.stringify({ ...readLabState(), requestedAccelerator: 'kvm' }));
  await ben.post('api/resume');
  await expectRow(2, { phase: 'ready', health: { sign: 'good' } });
  expect(readLabState().requestedAccelerator).toBe('tcg');
});

it("holds a learner's heavy action until a slot is free, and lets them stop waiting", async () => {
  // Ben's seat takes the only slot, and cannot finish its job.
  process.kill(readSeatPid(2), 'SIGSTOP');
  await instructor.command({
    kind: 'assign',
    seat: hub.getSeatId(2),
    assignment: { kind: 'return-to-course' },
  });
  const waiting = { phase: 'ready', detail: expect.stringContaining('Number 1 in the queue') };
  const stopped = ada.postForError('api/actions/inspect', { isInspecting: true });
  await expectRow(1, waiting);
  await ada.post('api/actions/stop');
  expect(await stopped).toMatch(/interrupted/i);
  await expectRow(1, { detail: '' });
  const started = ada.postForError('api/actions/inspect', { isInspecting: true });
  await expectRow(1, waiting);
  process.kill(readSeatPid(2), 'SIGCONT');
  expect(await started).toMatch(/cold start/);
  for (const number of [1, 2]) await expectRow(number, { phase: 'ready', detail: '' });
});

it('exports the results, the metrics and an audit log', async () => {
  const { learners } = await (await instructor.get('results.json')).json();
  expect(learners[0]).toMatchObject({
    name: 'Ada',
    results: [{ kind: 'lesson', key: 'node-setup', score: 1, hintsUsed: 2 }],
  });
  expect(await (await instructor.get('results.csv')).text()).toMatch(
    /"solvedAlone","solvedWithHints","solvedBySolution","challenge"\n1,"Ada",,"lesson","node-setup",.*,0,1,0,\n/,
  );
  const metrics = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
  expect(metrics).toContain('halab_seats{phase="ready"} 2');
  const audit = readFileSync(join(hub.dir, 'hub', 'classroom', 'audit.jsonl'), 'utf8');
  const entries = audit
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(entries).toContainEqual(expect.objectContaining({ kind: 'type', learner: 'Ada' }));
  expect(entries).toContainEqual(expect.objectContaining({ kind: 'message', text: 'Welcome' }));
  expect(entries.at(-1)).toMatchObject({ kind: 'export', address: '127.0.0.1' });
});

it("deletes a removed learner's seat, and gives the next learner a new one", {
  tags: 'slow',
}, async () => {
  const socket = ada.socket('api/seat');
  await until(() => expect(socket.readyState).toBe(socket.OPEN));
  const pid = readSeatPid(1);
  await instructor.command({ kind: 'remove', seat: hub.getSeatId(1) });
  await until(() => expect(socket.readyState).toBe(socket.CLOSED));
  expect((await ada.get('api/session')).status).toBe(401);
  await expectRow(1, { name: null, phase: 'ready' });
  expect(getProcessIdentity(pid)).toBeNull();
  expect(existsSync(join(hub.getSeatHome(1), 'fixture'))).toBe(false);
});
