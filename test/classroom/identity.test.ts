import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Agent, get, request } from 'node:http';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { findClientAddress, parseTrustedProxies } from '../../src/classroom/hub/client-address.ts';
import { until } from '../support/wait.ts';
import { HubClient } from './client.ts';
import { HostileSeat } from './hostile-seat.ts';
import { TestHub } from './test-hub.ts';

const hub = new TestHub();
const getReturnCode = (): string => hub.state.seats[0]?.learner?.returnCode ?? '';
const signInAda = () => hub.anonymous().signIn({ returnCode: getReturnCode() });
const signInProjector = () => hub.anonymous().signIn({ projectorToken: hub.state.projectorToken });

beforeAll(async () => {
  // The storage of seat 1 is left from a state that has been lost.
  const spawner = { ...new HostileSeat().spawner, list: async () => [1] };
  await hub.start('', { spawner, maxSeats: 1, trustedProxies: parseTrustedProxies(['127.0.0.1']) });
  await hub
    .anonymous({ 'x-forwarded-for': '192.0.2.9' })
    .signIn({ joinToken: hub.state.joinToken, name: 'Ada' });
});
afterEach(() => vi.useRealTimers());
afterAll(() => hub.close());

/** Checks that a client is signed in, and that `end` closes its socket and voids its cookie. */
async function expectSignOut(client: HubClient, socketPath: string, end: () => unknown) {
  const socket = client.socket(socketPath);
  await once(socket, 'message');
  await end();
  await until(() => expect(socket.readyState).toBe(socket.CLOSED));
  expect((await client.get('api/session')).status).toBe(401);
}

it("gives nobody the number of an orphaned seat, and audits a learner's sign-in", () => {
  const [line = ''] = readFileSync(join(hub.dir, 'hub/classroom/audit.jsonl'), 'utf8').split('\n');
  expect(JSON.parse(line)).toMatchObject({
    kind: 'learner-sign-in',
    learner: 'Ada',
    seat: 2,
    address: '192.0.2.9',
  });
});

it.each([
  ['api/seat', 7 * 24, signInAda],
  ['api/board', 16, () => hub.signInInstructor()],
  ['api/class', 16, signInProjector],
])(
  'ends the sign-in for %s after %i hours, even if the cookie is changed',
  async (path, hours, signIn) => {
    const client = await signIn();
    await expectSignOut(client, path, () =>
      vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + hours * 3_600_000 }),
    );
    const cookie = (client.headers.cookie ?? '').replace('=', '=9');
    expect(
      (await new HubClient(client.url, client.path, { cookie }).get('api/session')).status,
    ).toBe(401);
  },
);

it.each([
  ['api/seat', signInAda],
  ['api/board', () => hub.signInInstructor()],
])('signs the user of %s out, and lets them return', async (path, signIn) => {
  const client = await signIn();
  await expectSignOut(client, path, () => client.post('api/sign-out'));
  expect((await (await signIn()).get('api/session')).status).toBe(200);
});

it('replaces each link and code, and closes its connections', async () => {
  const { joinCode, joinToken, instructorToken, projectorToken } = hub.state;
  const old = [
    { joinCode },
    { joinToken },
    { instructorToken },
    { projectorToken },
    { returnCode: getReturnCode() },
  ];
  const instructor = await hub.signInInstructor();
  await instructor.command({ kind: 'replace-link', link: 'join' });
  await expectSignOut(await signInAda(), 'api/seat', () =>
    instructor.command({ kind: 'replace-code', seat: hub.getSeatId(2) }),
  );
  await expectSignOut(await signInProjector(), 'api/class', () =>
    instructor.command({ kind: 'replace-link', link: 'projector' }),
  );
  await expectSignOut(instructor, 'type/2/api/seat', () =>
    instructor.command({ kind: 'replace-link', link: 'instructor' }),
  );
  for (const secret of old)
    await expect(hub.anonymous().signIn({ ...secret, name: 'Eve' })).rejects.toThrow('is wrong');
});

it('tells the sign-in page whether its join link is the current one', async () => {
  const isLinkValid = async (joinToken: string | null) =>
    (await (await hub.anonymous().post('api/sign-in/options', { joinToken })).json()).isLinkValid;
  const old = hub.state.joinToken;
  await (await hub.signInInstructor()).command({ kind: 'replace-link', link: 'join' });
  const tokens = [hub.state.joinToken, old, null];
  expect(await Promise.all(tokens.map(isLinkValid))).toEqual([true, false, false]);
});

it("replaces the projector's link together with the instructor's link", async () => {
  const { projectorToken } = hub.state;
  await (await hub.signInInstructor()).command({ kind: 'replace-link', link: 'instructor' });
  await expect(hub.anonymous().signIn({ projectorToken })).rejects.toThrow('is wrong');
});

it('refuses a command whose body arrives after the link has been replaced', async () => {
  const instructor = await hub.signInInstructor();
  const command = { kind: 'replace-link', link: 'instructor' } as const;
  const body = JSON.stringify(command);
  const headers = { ...instructor.headers, 'content-length': body.length, expect: '100-continue' };
  const held = request(`${instructor.url}${instructor.path}api/commands`, {
    method: 'POST',
    headers,
  });
  await once(held, 'continue');
  const { newLink } = await instructor.command(command);
  const [response] = await once(held.end(body), 'response');
  expect(response.resume().statusCode).toBe(400);
  expect(newLink).toContain(hub.state.instructorToken);
});

it('sends the projector no name, and gives it no access to the board', async () => {
  const projector = await signInProjector();
  const view = String((await once(projector.socket('api/class'), 'message'))[0]);
  expect(JSON.parse(view).seats).toHaveLength(1);
  for (const secret of ['"Ada"', getReturnCode()]) expect(view).not.toContain(secret);
  const { url, path } = await hub.signInInstructor();
  expect((await new HubClient(url, path, projector.headers).get('results.json')).status).toBe(401);
  expect((await projector.post('api/commands', { kind: 'joining', isOpen: false })).status).toBe(
    404,
  );
});

it("does not count a proxy's idle connections against a learner, and keeps them open", async () => {
  const { url, path, headers } = await signInAda();
  const agents = Array.from({ length: 100 }, () => new Agent({ keepAlive: true }));
  const answers = new Set<string>();
  for (const agent of agents) {
    const [response] = await once(get(`${url}${path}api/session`, { agent, headers }), 'response');
    answers.add(`${response.resume().statusCode} ${response.headers['keep-alive']}`);
  }
  for (const agent of agents) agent.destroy();
  expect([...answers]).toEqual(['200 timeout=130']);
});

it.each([
  ['203.0.113.1', '198.51.100.1', '203.0.113.1'],
  ['::ffff:192.0.2.1', '203.0.113.7, 198.51.100.1:4711, 192.0.2.2', '198.51.100.1'],
  ['192.0.2.1', '[2001:db8::1]:4711', '2001:db8::1'],
  ['192.0.2.1', 'made-up', '192.0.2.1'],
])('takes the peer %s with X-Forwarded-For "%s" for %s', (peer, header, expected) => {
  expect(findClientAddress(parseTrustedProxies(['192.0.2.0/24']), peer, header)).toBe(expected);
});
