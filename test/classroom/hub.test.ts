import { once } from 'node:events';
import { existsSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { enqueue } from '../../src/classroom/hub/queue.ts';
import { getClassroomDir } from '../../src/classroom/hub/state.ts';
import { until } from '../support/wait.ts';
import { HostileSeat } from './hostile-seat.ts';
import { TestHub } from './test-hub.ts';

// Each test gets a new hub with one scripted seat.

let seat: HostileSeat;
let hub: TestHub;

beforeEach(async () => {
  seat = new HostileSeat();
  hub = await new TestHub().start('', { spawner: seat.spawner, maxSeats: 1 });
});
afterEach(() => {
  vi.restoreAllMocks();
  return hub.close();
});

async function joinAda() {
  const ada = await hub.join('Ada');
  const view = ada.followSeat();
  await until(() => expect(view.phase).toBe('ready'));
  return { ada, record: hub.state.seats[0] ?? expect.unreachable() };
}

it.each([
  { kind: 'exam', exam: 'one-hour', seed: 1 },
  { kind: 'submit', at: '2026-01-01T10:00:00Z', isFinal: true },
] as const)('drops keyboard input while the job $kind is pending', async (work) => {
  const { ada, record } = await joinAda();
  // The seat ignores its orders, so the job stays pending.
  seat.sockets.get('/control')?.removeAllListeners('message');
  const received: string[] = [];
  seat.onSocket = (_, socket) => socket.on('message', (data) => received.push(String(data)));
  const terminal = ada.socket('api/terminals/storage');
  await once(terminal, 'open');
  terminal.send(Buffer.from('early'));
  await until(() => expect(received).toEqual(['early']));
  enqueue(hub.state, record, work);
  terminal.send(Buffer.from('late'));
  // A text message is not keyboard input, so it always arrives.
  terminal.send('{}');
  await until(() => expect(received).toContain('{}'));
  expect(received).toEqual(['early', '{}']);
});

it("restarts a seat at the instructor's command", async () => {
  const { record } = await joinAda();
  await (await hub.signInInstructor()).command({ kind: 'restart', seat: record.id });
  await until(() => expect(seat.spawnerCalls).toContain('restart'));
});

it("gives the class's assignment to a learner who joins later", async () => {
  const assignment = { kind: 'incident', level: 'easy' } as const;
  await (await hub.signInInstructor()).command({ kind: 'assign', seat: null, assignment });
  const { record } = await joinAda();
  expect(record.current).toEqual({ assignment, seed: hub.state.current?.seed });
});

it.skipIf(!existsSync('/dev/full'))(
  'signs in and exports while the audit log is full',
  async () => {
    const file = join(getClassroomDir(), 'audit.jsonl');
    rmSync(file, { force: true });
    symlinkSync('/dev/full', file);
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    expect((await (await hub.signInInstructor()).get('results.csv')).status).toBe(200);
    expect(write).toHaveBeenCalledWith(expect.stringContaining('"kind":"export"'));
  },
);
