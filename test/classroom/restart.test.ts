import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { Hono } from 'hono';
import { pino } from 'pino';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { watchCertificate } from '../../src/classroom/address.ts';
import { loadCatalog } from '../../src/classroom/hub/catalog.ts';
import { Classroom, type ClassroomOptions } from '../../src/classroom/hub/classroom.ts';
import {
  createLearner,
  createSeatRecord,
  writeClassroomState,
} from '../../src/classroom/hub/state.ts';
import { type ClassroomRequest, loadOrCreateState } from '../../src/classroom/start.ts';
import { runLocally } from '../../src/util/local-runner.ts';
import { getHalabHome } from '../../src/util/paths.ts';
import { ensureCertificate } from '../../src/web/certificate.ts';
import { ConnectionPool } from '../../src/web/connection-pool.ts';
import { listen } from '../../src/web/listen.ts';
import { createInMemoryLab } from '../support/in-memory-lab.ts';

beforeEach(() => createInMemoryLab().remove);

it("keeps the class's lesson through a restart, unless --at has changed", async () => {
  const load = (at: string) =>
    loadOrCreateState({ at, seats: 1, kubernetes: 'config.json' } as ClassroomRequest);
  writeClassroomState({
    ...(await load('virtual-ip')),
    firstLesson: 'drbd',
    seats: [createSeatRecord(1)],
  });
  expect((await load('virtual-ip')).firstLesson).toBe('drbd');
  expect((await load('fencing')).firstLesson).toBe('fencing');
});

it('gives an exam back the time in which the host of a running hub has slept', async () => {
  const state = await loadOrCreateState({ kubernetes: 'config.json' } as ClassroomRequest);
  const catalog = await loadCatalog(state.course);
  const exam = { phase: 'working', deadline: new Date(Date.now() + 600_000).toISOString() };
  const learner = Object.assign(createLearner('Ada', null), { exam });
  state.seats.push({ ...createSeatRecord(1), learner, process: 'running' });
  const spawner = { start: async () => ({ problem: 'The seat is asleep too.' }) };
  const options = { state, catalog, spawner, log: pino({ enabled: false }) };
  const classroom = new Classroom(options as unknown as ClassroomOptions, []);
  vi.useFakeTimers({ toFake: ['Date', 'setTimeout', 'clearTimeout'], now: state.savedAtMs });
  classroom.start();
  vi.setSystemTime(Date.now() + 3_600_000);
  vi.advanceTimersByTime(3000);
  await classroom.stop().finally(vi.useRealTimers);
  expect(state.seats[0]?.jobs).toMatchObject([{ work: { kind: 'extend' } }]);
});

it('serves a renewed certificate without a restart, but not a half-written one', async () => {
  const pem = await ensureCertificate('old.example.org', runLocally);
  const renewed = await ensureCertificate('new.example.org', runLocally);
  const address = { address: '127.0.0.1', port: 0, pem };
  const server = await listen(address, new Hono(), new ConnectionPool(5), {
    access: '',
    otherPort: '',
  });
  const file = join(getHalabHome(), 'hub.pem');
  vi.useFakeTimers({ toFake: ['setInterval'] });
  const stopWatching = watchCertificate(
    { cert: file, key: file },
    server.setCertificate,
    pino({ enabled: false }),
  );
  onTestFinished(() => {
    vi.useRealTimers();
    stopWatching();
    return server.close();
  });
  for (const [content, expected] of [
    [renewed.slice(0, 100), 'old'],
    [renewed, 'new'],
  ] as const) {
    writeFileSync(file, content);
    vi.advanceTimersByTime(60_000);
    const socket = connect({ host: address.address, port: server.port, rejectUnauthorized: false });
    await once(socket, 'secureConnect');
    expect(socket.getPeerCertificate().subjectaltname).toBe(`DNS:${expected}.example.org`);
    socket.destroy();
  }
});
