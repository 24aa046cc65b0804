import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import type { WebSocket } from 'ws';
import type { SeatView } from '../../src/classroom/protocol.ts';
import { until } from '../support/wait.ts';
import { waitForClose } from '../web/client.ts';
import type { HubClient } from './client.ts';
import { HostileSeat } from './hostile-seat.ts';
import { TestHub } from './test-hub.ts';

const seat = new HostileSeat();
const hub = new TestHub();
let learner: HubClient;
let view: Partial<SeatView>;

beforeAll(async () => {
  await hub.start('', { spawner: seat.spawner });
  learner = await hub.join('Mallory');
  view = learner.followSeat();
});
beforeEach(() =>
  until(() => {
    expect(seat.sockets.get('/control')?.readyState).toBe(1);
    expect(view.phase).toBe('ready');
  }),
);
afterAll(() => hub.close());

const script = '<script>alert(1)</script>';

/** Runs an attack on the control socket, and waits until the hub has dropped and reopened it. */
async function expectDisconnect(attack: () => void): Promise<void> {
  const closed = once(seat.sockets.get('/control') as WebSocket, 'close');
  attack();
  expect((await closed)[0]).not.toBe(1000);
  await until(() => expect(view.phase).toBe('lost'));
}

it("passes on none of a seat's headers, and only JSON", async () => {
  const headers = { 'content-type': 'text/html', 'set-cookie': 'stolen=1', location: '/elsewhere' };
  seat.respond = (response) => response.writeHead(302, headers).end(JSON.stringify({ script }));
  const response = await learner.post('api/actions/stop');
  expect(response.status).toBe(400);
  expect(response.headers.get('content-type')).toBe('application/json');
  expect(response.headers.get('x-content-type-options')).toBe('nosniff');
  expect([response.headers.get('set-cookie'), response.headers.get('location')]).toEqual([
    null,
    null,
  ]);
  seat.respond = (answer) => answer.writeHead(200, headers).end(script);
  expect(await learner.postForError('api/actions/stop')).toBe('Your seat did not answer.');
  const [upgrade] = (await once(learner.socket('api/events'), 'upgrade')) as [IncomingMessage];
  expect(upgrade.headers['set-cookie']).toBeUndefined();
});

it("serves the desk's page itself, and forbids inline scripts", async () => {
  seat.respond = (answer) => answer.end(JSON.stringify({ script }));
  const response = await learner.get('');
  expect(await response.text()).not.toContain(script);
  expect(response.headers.get('content-security-policy')).toContain("script-src 'self';");
  expect((await learner.get('assets/index.js')).status).toBe(404);
});

it('does not buffer an endless response', { tags: 'slow' }, async () => {
  seat.respond = (response) => response.end(JSON.stringify({ text: 'x'.repeat(600_000) }));
  expect(await learner.postForError('api/actions/stop')).toBe('Your seat did not answer.');
});

it('does not collect requests that a seat never answers', { tags: 'slow' }, async () => {
  const held: ServerResponse[] = [];
  seat.respond = (response) => held.push(response);
  const errors = Array.from({ length: 10 }, () => learner.postForError('api/actions/stop'));
  expect(await Promise.race(errors)).toBe('Your seat did not answer.');
  await until(() => expect(held).toHaveLength(6));
  for (const response of held) response.end('{}');
  await Promise.all(errors);
});

it('disconnects a seat that sends an oversized text', () =>
  expectDisconnect(() => seat.sendStatus({ job: { ...seat.status.job, text: 'x'.repeat(401) } })));

it('disconnects a seat that sends an oversized status', () =>
  // The schema ignores unknown fields, so only the size limit can refuse this status.
  expectDisconnect(() => seat.sendStatus({ padding: 'x'.repeat(200_000) })));

it('disconnects a seat that floods it with statuses', { tags: 'slow' }, () =>
  expectDisconnect(() => {
    for (let count = 0; count < 5000; count += 1) seat.sendStatus();
  }),
);

/** Opens the desk's events, and returns the page's end and the seat's end of the relay. */
async function openRelay(): Promise<{ page: WebSocket; socket: WebSocket }> {
  seat.sockets.delete('/events');
  const page = learner.socket('api/events');
  await once(page, 'open');
  await until(() => expect(seat.sockets.has('/events')).toBe(true));
  return { page, socket: seat.sockets.get('/events') as WebSocket };
}

it('does not relay an oversized message', async () => {
  const { page, socket } = await openRelay();
  socket.send(Buffer.alloc(5_000_000));
  const relayed = once(page, 'message').then(() => 'relayed');
  expect(await Promise.race([waitForClose(page), relayed])).toBe(1006);
});

it('closes a relay that a seat floods with messages', { tags: 'slow' }, async () => {
  const { page, socket } = await openRelay();
  const closed = waitForClose(page);
  for (let count = 0; count < 60_000; count += 1) socket.send('');
  expect(await closed).toBe(1006);
});

it('stops reading from a seat while the page reads nothing', { tags: 'slow' }, async () => {
  const { page, socket } = await openRelay();
  page.pause();
  const megabyte = Buffer.alloc(1_000_000);
  let sentCount = 0;
  const sendNext = (): void => {
    if (++sentCount < 200) socket.send(megabyte, (error) => error ?? sendNext());
  };
  sendNext();
  // The sending has stalled once a hundred requests to the hub see no progress.
  for (let idle = 0, seen = 0; idle < 100; seen = sentCount) {
    await hub.anonymous().get('healthz');
    idle = seen === sentCount ? idle + 1 : 0;
  }
  expect(sentCount).toBeLessThan(100);
});

it('slows down a seat that sends large messages to a page that reads them all', {
  tags: 'slow',
}, async () => {
  const { page, socket } = await openRelay();
  let receivedCount = 0;
  page.on('message', () => {
    receivedCount += 1;
  });
  const startedAtMs = performance.now();
  for (let count = 0; count < 21; count += 1) socket.send(Buffer.alloc(1_000_000));
  await until(() => expect(receivedCount).toBe(21));
  expect(performance.now() - startedAtMs).toBeGreaterThan(1500);
});

it("queues a learner's reset instead of passing it on", async () => {
  const { jobCount, seats } = hub.state;
  const activity = {
    kind: 'lesson',
    title: '',
    task: '',
    failingCheck: null,
    hintsUsed: 0,
    hintCount: 0,
    expectedMinutes: null,
  };
  seat.sendStatus({ report: { activity, health: { sign: 'good', text: '' }, results: [] } });
  await until(() => expect(seats[0]?.learner?.activity).toEqual(activity));
  const response = await learner.post('api/actions/reset', { lesson: 'drbd', forget: true });
  expect([response.status, hub.state.jobCount]).toEqual([202, jobCount + 1]);
  await until(() => expect(seats[0]?.jobs).toEqual([]));
});

it('answers the learner if the seat responds with status 101', async () => {
  seat.respond = ({ socket }) =>
    socket?.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: x\r\n\r\n');
  expect(await learner.postForError('api/actions/stop')).toBe('Your seat did not answer.');
});

it('says that a seat has another version, and stops it so that it is replaced', async () => {
  const { status } = seat;
  seat.spawnerCalls.length = 0;
  Object.assign(seat, { status: { version: 0 } });
  seat.sendStatus();
  await until(() => expect(view.detail).toMatch(/another version/));
  await until(() => expect(seat.spawnerCalls).toEqual(['stop']));
  seat.status = status;
});

it('parses only a limited number of bytes from a seat', { tags: 'slow' }, async () => {
  seat.respond = (response) => response.end(JSON.stringify({ text: 'x'.repeat(500_000) }));
  const errors = await Promise.all(
    Array.from({ length: 6 }, () => learner.postForError('api/actions/stop')),
  );
  expect(new Set(errors)).toEqual(new Set([null, 'Your seat did not answer.']));
});
