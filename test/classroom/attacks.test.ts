import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, renameSync, rmdirSync } from 'node:fs';
import { Agent, get } from 'node:http';
import { createServer, request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  MAX_CONNECTIONS_PER_LEARNER,
  MAX_PAGES_PER_LEARNER,
} from '../../src/classroom/hub/quota.ts';
import { WRONG_CODE_LIMIT } from '../../src/classroom/hub/sign-in.ts';
import type { BoardRow } from '../../src/classroom/protocol.ts';
import { createSeatKey, getHubTlsOptions } from '../../src/classroom/seat/tls.ts';
import { runLocally } from '../../src/util/local-runner.ts';
import { ensureCertificate } from '../../src/web/certificate.ts';
import { until } from '../support/wait.ts';
import { TerminalClient, waitForClose } from '../web/client.ts';
import { HubClient } from './client.ts';
import { buildSeatProgram, TestHub } from './test-hub.ts';

// Mallory has joined the class and attacks Ada, the instructor and the hub from her browser.

const seatProgram = await buildSeatProgram();
const hub = new TestHub();
let instructor: HubClient;
let ada: HubClient;
let mallory: HubClient;
let rows: Record<number, BoardRow | null>;

beforeAll(async () => {
  await hub.start(seatProgram, { maxSeats: 2 });
  instructor = await hub.signInInstructor();
  rows = instructor.followBoard();
  ada = await hub.join('Ada');
  mallory = await hub.join('=HYPERLINK("x")\n\u202e;@SUM(1)');
  await until(() => expect([rows[1]?.phase, rows[2]?.phase]).toEqual(['ready', 'ready']));
});
afterAll(() => hub.close());

/** Returns a client that knows somebody else's secret path, but has Mallory's cookie. */
const intrude = ({ url, path }: HubClient): HubClient => new HubClient(url, path, mallory.headers);

describe('requests that would be expensive', () => {
  it('rejects an overlong code, even if it is the right one', async () => {
    const returnCode = `${hub.state.seats[0]?.learner?.returnCode}${' '.repeat(100)}`;
    expect((await hub.anonymous().post('api/sign-in', { returnCode })).status).toBe(400);
  });

  it('rejects a URL with thousands of escapes', async () => {
    expect((await hub.anonymous().get(`assets/${'%ffa'.repeat(3000)}`)).status).toBe(414);
  });

  it.each(['sign-in', 'sign-in/options'])('rejects a chunked or large body at %s', async (path) => {
    const { url, headers } = hub.anonymous();
    const chunked = { method: 'POST', headers, body: new Blob(['{}']).stream(), duplex: 'half' };
    expect((await fetch(`${url}/api/${path}`, chunked)).status).toBe(411);
    const large = { joinToken: 'x'.repeat(100_000) };
    expect((await hub.anonymous().post(`api/${path}`, large)).status).toBe(413);
  });
});

describe('sessions', () => {
  it("rejects the instructor's cookie below another path", async () => {
    const client = new HubClient(instructor.url, '/board/x/', instructor.headers);
    expect((await client.get('api/session')).status).toBe(401);
  });

  it("keeps a learner out of another learner's desk, even with its path", async () => {
    expect((await intrude(ada).post('api/hand', { note: 'x' })).status).toBe(401);
    for (const path of ['api/seat', 'api/events', 'api/terminals/node1'])
      expect(await waitForClose(intrude(ada).socket(path))).toBe(401);
  });

  it("keeps a learner out of the instructor's functions, even with their path", async () => {
    const intruder = intrude(instructor);
    expect(
      (await intruder.post('api/commands', { kind: 'remove', seat: hub.getSeatId(1) })).status,
    ).toBe(401);
    for (const path of ['results.csv', 'results.json'])
      expect((await intruder.get(path)).status).toBe(401);
    for (const path of ['api/board', 'watch/1/api/events', 'type/1/api/terminals/node1'])
      expect(await waitForClose(intruder.socket(path))).toBe(401);
    const instructorToken = hub.state.seats[1]?.learner?.sessionKey ?? '';
    await expect(hub.anonymous().signIn({ instructorToken })).rejects.toThrow(
      /^This link is wrong/,
    );
  });

  it('refuses requests and WebSockets that another site has started', async () => {
    const { url, path, headers } = instructor;
    const forged = new HubClient(url, path, { ...headers, origin: 'http://127.0.0.1:1' });
    expect(
      (await forged.post('api/commands', { kind: 'remove', seat: hub.getSeatId(1) })).status,
    ).toBe(403);
    expect(await waitForClose(forged.socket('api/board'))).toBe(403);
    const withoutOrigin = { method: 'POST', headers: { cookie: headers.cookie ?? '' } };
    expect((await fetch(`${url}${path}api/commands`, withoutOrigin)).status).toBe(403);
  });

  it("limits a cookie to its owner's secret path, and hides it from scripts", async () => {
    const { instructorToken } = hub.state;
    const response = await hub.anonymous().post('api/sign-in', { instructorToken });
    expect(response.headers.get('set-cookie')).toContain(`Path=${instructor.path}; HttpOnly`);
    expect(instructor.path).toMatch(/^\/board\/[0-9a-f]{32}\/$/);
  });
});

describe('a seat', () => {
  const readAdaProcess = (): { pid: number; port: number } =>
    JSON.parse(readFileSync(join(hub.seatsDir, '1', 'process.json'), 'utf8'));

  /** Resolves to the HTTP status with which a seat answers, or to the code of a TLS error. */
  function callSeat(tls: object, port = readAdaProcess().port): Promise<number | string> {
    return new Promise((resolve) => {
      const options = { ...tls, host: '127.0.0.1', port, path: '/none', agent: false };
      request(options, (response) => resolve(response.resume().statusCode ?? 0))
        .on('error', ({ code = '' }: NodeJS.ErrnoException) => resolve(code))
        .end();
    });
  }

  it('accepts only a client with its own key', async () => {
    const [adaKey = '', malloryKey = ''] = hub.state.seats.map(({ key }) => key);
    expect(await callSeat(getHubTlsOptions(adaKey))).toBe(404);
    for (const key of [malloryKey, createSeatKey()])
      expect(await callSeat(getHubTlsOptions(key))).toBe('EPROTO');
    expect(await callSeat({ rejectUnauthorized: false })).toBe('EPROTO');
  });

  it('cannot be impersonated by a server with a trusted certificate', async () => {
    const pem = await ensureCertificate('127.0.0.1', runLocally);
    const impostor = createServer({ key: pem, cert: pem }, (_, response) => response.end());
    await once(impostor.listen(0, '127.0.0.1'), 'listening');
    const { port } = impostor.address() as AddressInfo;
    const withoutKey = await callSeat({ ca: pem }, port);
    // EPROTO means that the handshake has failed before the hub looked at the certificate.
    const asHub = await callSeat(getHubTlsOptions(createSeatKey()), port);
    impostor.close();
    expect([withoutKey, asHub]).toEqual([200, 'EPROTO']);
  });

  it("does not get the hub's environment, and has no secret in its arguments", ({ skip }) => {
    const { pid } = readAdaProcess();
    if (!existsSync(`/proc/${pid}`)) skip();
    expect(process.env.VITEST).toBeDefined();
    expect(readFileSync(`/proc/${pid}/environ`, 'utf8')).not.toContain('VITEST');
    expect(readFileSync(`/proc/${pid}/cmdline`, 'utf8')).not.toContain(hub.state.seats[0]?.key);
  });
});

describe('hostile input', () => {
  it('keeps a name from becoming a formula or a second line in the CSV', async () => {
    const [, adaLine = '', malloryLine = ''] = (
      await (await instructor.get('results.csv')).text()
    ).split('\n');
    expect(malloryLine).toContain(`2,"'=HYPERLINK(""x"") ;@SUM(1)",`);
    // Every name needs quotes, because some spreadsheets also start a new cell at a semicolon.
    expect(adaLine).toContain('1,"Ada",');
  });

  it('leaves all secrets out of the export', async () => {
    const text = await (await instructor.get('results.json')).text();
    const secrets = hub.state.seats.flatMap((s) => [
      s.key,
      s.learner?.sessionKey,
      s.learner?.returnCode,
    ]);
    for (const secret of secrets) expect(text).not.toContain(secret);
  });

  it('rejects an empty name, a long name and a long note', async () => {
    for (const name of [' \n', 'x'.repeat(61)])
      await expect(hub.join(name)).rejects.toThrow(/name of up to 60 characters/);
    expect(await mallory.postForError('api/hand', { note: 'x'.repeat(201) })).toMatch(/up to 200/);
  });

  it('does not let a learner start an exam or an incident', async () => {
    const exam = { course: 'pacemaker', name: 'one-hour' };
    for (const name of ['exam-start', 'incident-start'])
      expect(await mallory.postForError(`api/actions/${name}`, exam)).toMatch(/^The instructor/);
  });

  it("does not let a learner reach the seat's control socket through the gateway", async () => {
    for (const path of ['api/control', 'api/terminals/..%2Fcontrol', 'api/terminals/%2E%2E'])
      expect(await waitForClose(mallory.socket(path))).toBe(404);
    // The seat would decode this name after the hub has compared it with the forbidden ones.
    expect((await mallory.post('api/actions/exam%252Dstart')).status).toBe(404);
  });
});

describe('floods', () => {
  it("limits a learner's WebSockets, and serves the others meanwhile", async () => {
    const sockets = Array.from({ length: MAX_PAGES_PER_LEARNER }, () => mallory.socket('api/seat'));
    await Promise.all(sockets.map((socket) => once(socket, 'message')));
    const extra = mallory.socket('api/seat');
    const result = await Promise.race([waitForClose(extra), once(extra, 'message')]);
    expect(result).toBe(1006);
    const view = ada.followSeat();
    await until(() => expect(view.phase).toBe('ready'));
    mallory.closeSockets();
  });

  it("limits a learner's connections", async () => {
    const agent = new Agent({ keepAlive: true, maxFreeSockets: 1000 });
    const connect = () =>
      new Promise<string>((resolve) =>
        get(
          `${mallory.url}${mallory.path}api/session`,
          { agent, headers: mallory.headers },
          async (response) => resolve(String(Buffer.concat(await response.toArray()))),
        ),
      );
    const answers = await Promise.all(
      Array.from({ length: MAX_CONNECTIONS_PER_LEARNER + 1 }, connect),
    );
    agent.destroy();
    expect(answers).toContain('You have too many connections to the classroom.');
  });

  it('limits how often a learner makes the hub write to disk', async () => {
    const statuses: number[] = [];
    for (let count = 0; count < 40; count += 1)
      statuses.push((await mallory.post('api/hand', { note: `${count}` })).status);
    expect(statuses).toContain(429);
    const resumes = await Promise.all(Array.from({ length: 20 }, () => mallory.post('api/resume')));
    expect(resumes.map(({ status }) => status)).toContain(429);
  });

  it('survives an escape sequence with a huge repeat count', async () => {
    const terminal = new TerminalClient(mallory.socket('api/terminals/node1'));
    await until(() => expect(terminal.received).toContain('connected'));
    terminal.type(`${String.raw`printf '\e[2000000000S'; sleep 0.1; echo $((6 * 7))`}\n`);
    await until(() => expect(terminal.text).toContain('42\r\n'));
  });

  it('slows down a program that floods its terminal', { tags: 'slow' }, async () => {
    const terminal = new TerminalClient(mallory.socket('api/terminals/node2'));
    await until(() => expect(terminal.received).toContain('connected'));
    const startedAtMs = performance.now();
    terminal.type('head -c 2000000 /dev/zero; echo $((6 * 7))\n');
    await until(() => expect(terminal.text).toContain('42\r\n'));
    expect(performance.now() - startedAtMs).toBeGreaterThan(2500);
  });

  it("limits a learner's requests, and serves the others meanwhile", async () => {
    const flood = () => Promise.all(Array.from({ length: 20 }, () => mallory.get('api/session')));
    await until(async () => expect((await flood()).map(({ status }) => status)).toContain(429));
    expect((await ada.get('api/session')).status).toBe(200);
  });

  it('limits wrong codes, but locks out neither the instructor nor a returning learner', async () => {
    // Without a proxy, a forged address must not give Eve a new allowance.
    const eve = () => hub.anonymous({ 'x-forwarded-for': crypto.randomUUID() });
    const guess = (joinCode: string) => eve().post('api/sign-in', { joinCode, name: 'Eve' });
    const responses = await Promise.all(
      Array.from({ length: 3 * WRONG_CODE_LIMIT.burst }, () => guess('AAAA-AAAA')),
    );
    expect(new Set(responses.map(({ status }) => status))).toEqual(new Set([401, 429]));
    // The limit would not slow guessing down if the right code still got another answer.
    await until(async () => {
      await guess('AAAA-AAAA');
      expect((await guess(hub.state.joinCode)).status).toBe(429);
    });
    // The token in the join link gets past the limit, as far as the check for a free seat.
    await expect(
      hub.anonymous().signIn({ joinToken: hub.state.joinToken, name: 'Cleo' }),
    ).rejects.toThrow('All seats are taken.');
    await expect(hub.signInInstructor()).resolves.toBeDefined();
    const returnCode = hub.state.seats[0]?.learner?.returnCode ?? '';
    expect((await hub.anonymous().signIn({ returnCode })).path).toBe(ada.path);
  });
});

it('takes a change back if it cannot be saved, and keeps the desks working', async () => {
  const file = join(hub.dir, 'hub', 'classroom', 'classroom.json');
  renameSync(file, `${file}.kept`);
  mkdirSync(file);
  await expect(instructor.command({ kind: 'remove', seat: hub.getSeatId(1) })).rejects.toThrow(
    /could not/,
  );
  const firstTask = { lesson: 'node-setup', task: 'names' };
  expect(await ada.postForError('api/actions/hint', firstTask)).toBeNull();
  await until(async () => expect((await hub.anonymous().get('readyz')).status).toBe(503));
  rmdirSync(file);
  await until(async () => expect((await hub.anonymous().get('readyz')).status).toBe(200));
  expect(rows[1]?.name).toBe('Ada');
});
