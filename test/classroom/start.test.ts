import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { startHub } from '../../src/classroom/hub/server.ts';
import {
  classroomExists,
  createSeatRecord,
  writeClassroomState,
} from '../../src/classroom/hub/state.ts';
import { prepareSpawner, stopLocalSeats } from '../../src/classroom/placement.ts';
import {
  type ClassroomRequest,
  loadOrCreateState,
  startClassroom,
} from '../../src/classroom/start.ts';
import { runClassroomStartCommand } from '../../src/cli/commands/classroom.ts';
import type { GlobalOptions } from '../../src/cli/context.ts';
import { buildProgram } from '../../src/cli/program.ts';
import { findFreePorts } from '../../src/lab/ssh/ports.ts';
import { createInMemoryLab } from '../support/in-memory-lab.ts';

vi.mock('../../src/classroom/hub/server.ts', () => ({
  startHub: vi.fn(async () => ({ close: () => Promise.reject(new Error('The disk is full.')) })),
}));
vi.mock('../../src/classroom/placement.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  prepareSpawner: vi.fn(async () => ({})),
  stopLocalSeats: vi.fn(),
}));
// The page's sources stand in for the built page, so that the tests need no build.
vi.mock('../../src/util/paths.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  distDir: `${import.meta.dirname}/../../src`,
}));

const request = { seats: 1, port: 0, tls: true, kubernetes: 'config.json' } as ClassroomRequest;
const start = (change: Partial<ClassroomRequest> = {}) =>
  startClassroom({ ...request, ...change }, () => {}, new AbortController().signal);

beforeEach(() => createInMemoryLab().remove);

it('needs the OpenID Connect provider only for a new classroom', async () => {
  const [closedPort] = await findFreePorts(1);
  const oidc = { oidcIssuer: `http://127.0.0.1:${closedPort}`, oidcClientId: 'halab' };
  await expect(start(oidc)).rejects.toThrow('Cannot use the OpenID Connect provider');
  writeClassroomState({ ...(await loadOrCreateState(request)), seats: [createSeatRecord(1)] });
  expect((await start(oidc)).state.seats).toHaveLength(1);
});

it.each([
  ['refuses codes by default', [], false],
  ['accepts codes on request', ['--oidc-allow-codes'], true],
])('with OpenID Connect, %s', async (_, flags, allowsCodes) => {
  writeClassroomState({ ...(await loadOrCreateState(request)), seats: [createSeatRecord(1)] });
  const program = buildProgram('0', async (_load, _global, [options]) => {
    await start({ ...(options as ClassroomRequest), port: 0 });
  });
  const args = 'classroom start --seats=1 --oidc-issuer=https://example.org --oidc-client-id=halab';
  await program.parseAsync([...args.split(' '), ...flags], { from: 'user' });
  expect(vi.mocked(startHub).mock.lastCall?.[0].oidc?.allowsCodes).toBe(allowsCodes);
});

it.each([
  ['creates no classroom', false],
  ['keeps an existing classroom', true],
])('%s if the seats cannot run', async (_, exists) => {
  if (exists) await loadOrCreateState(request);
  vi.mocked(prepareSpawner).mockRejectedValueOnce(new Error('The seats do not fit.'));
  await expect(start()).rejects.toThrow('The seats do not fit.');
  expect(classroomExists()).toBe(exists);
});

it('stops the seats even if the hub cannot save its state', async () => {
  await expect((await start()).stop(() => {})).rejects.toThrow('The disk is full.');
  expect(stopLocalSeats).toHaveBeenCalledOnce();
});

it('handles SIGHUP before it starts the hub', async () => {
  const on = vi.spyOn(process, 'on').mockReturnValue(process);
  onTestFinished(() => on.mockRestore());
  const running = runClassroomStartCommand({} as GlobalOptions, { ...request, listen: 'invalid' });
  await expect(running).rejects.toThrow('not an IP address');
  expect(on).toHaveBeenCalledWith('SIGHUP', expect.any(Function));
});
