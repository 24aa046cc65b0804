import { loadavg } from 'node:os';
import { afterEach, expect, it, vi } from 'vitest';
import {
  computeSlowdown,
  computeTimeoutScale,
  getTimeoutScale,
  watchLoadPerCore,
} from '../../src/util/host-speed.ts';
import * as files from '../../src/util/read-file.ts';
import { waitFor } from '../../src/util/wait.ts';

vi.mock('node:os', async (importOriginal) => ({
  ...(await importOriginal<typeof import('node:os')>()),
  loadavg: vi.fn(),
}));

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

it.each([
  ['an idle host', { benchmarkMs: 0.3, cores: 2, load: 0 }, 1, 1],
  ['a host with free cores', { benchmarkMs: 0.3, cores: 16, load: 8 }, 1, 1],
  ['four busy VMs on two cores', { benchmarkMs: 0.5, cores: 2, load: 3 }, Math.SQRT2, 3],
  ['a slow CPU', { benchmarkMs: 1.5, cores: 4, load: 0 }, 3, 5],
  ['a slow and busy host', { benchmarkMs: 1, cores: 2, load: 17 }, 6, 10],
])('scales estimates and timeouts for %s', (_, speed, slowdown, timeoutScale) => {
  expect([computeSlowdown(speed), computeTimeoutScale(speed)]).toEqual([slowdown, timeoutScale]);
});

it.each([
  [10_000, 0],
  [0, 10_000],
])('follows the load averages %d and %d unless the variable is set', (oneMinute, fiveMinutes) => {
  vi.mocked(loadavg).mockReturnValue([oneMinute, fiveMinutes, 0]);
  vi.stubEnv('HALAB_TIMEOUT_SCALE', '');
  expect(getTimeoutScale()).toBe(10);
  vi.stubEnv('HALAB_TIMEOUT_SCALE', '2');
  expect(getTimeoutScale()).toBe(2);
});

it('extends a wait when the host becomes busy during it', async () => {
  vi.stubEnv('HALAB_TIMEOUT_SCALE', undefined);
  vi.mocked(loadavg).mockReturnValue([0, 0, 0]);
  let nowMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const poll = (): null => {
    vi.mocked(loadavg).mockReturnValue([10_000, 0, 0]);
    nowMs += 500;
    return null;
  };
  await waitFor(poll, { timeoutMs: 1000, intervalMs: 0 });
  expect(nowMs).toBe(10_000);
});

it.each([
  ['no quota', 0, 0],
  ['a quota that grants half of the wanted time', 1000, 2],
  ['a quota that grants a quarter of the wanted time', 3000, 4],
])('reads the load of an idle host with %s', async (_, throttledUsec, loadPerCore) => {
  vi.mocked(loadavg).mockReturnValue([0, 0, 0]);
  let stat = 'usage_usec 5000\nuser_usec 1\nthrottled_usec 700\n';
  vi.spyOn(files, 'tryReadText').mockImplementation((path) =>
    path === '/sys/fs/cgroup/cpu.stat' ? stat : null,
  );
  const work = async (): Promise<void> => {
    stat = `usage_usec 6000\nuser_usec 1\nthrottled_usec ${700 + throttledUsec}\n`;
  };
  expect(await watchLoadPerCore(work)).toMatchObject({ loadPerCore });
});
