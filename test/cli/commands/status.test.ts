import { expect, onTestFinished, test, vi } from 'vitest';
import { collectStatus } from '../../../src/app/actions/status.ts';
import { formatFenceDeviceStatus, runStatusCommand } from '../../../src/cli/commands/status.ts';
import type { FenceEvent } from '../../../src/lab/engine/engine.ts';
import { createInMemoryLab } from '../../support/in-memory-lab.ts';

vi.mock('../../../src/app/actions/status.ts', () => ({ collectStatus: vi.fn() }));

const createFenceEvent = (machine: string, action: FenceEvent['action']): FenceEvent => ({
  at: '2026-12-17T17:00:00.000Z',
  by: 'node1',
  machine,
  action,
});

test.each([
  [[], /^not used yet$/],
  [[createFenceEvent('node2', 'off')], /^node1 turned node2 off at \d\d:00:00$/],
  [
    [createFenceEvent('node2', 'off'), createFenceEvent('node2', 'reboot')],
    /^node1 turned node2 off and on at /,
  ],
])('describes the last action of the fence device: %j', (fenceEvents, expected) => {
  expect(formatFenceDeviceStatus({ fenceEvents })).toMatch(expected);
});

test.each([
  { waitMs: 21_000, json: false, notices: 1 },
  { waitMs: 21_000, json: true, notices: 0 },
  { waitMs: 1000, json: false, notices: 0 },
])('announces only a long wait for the VMs: %j', async ({ waitMs, json, notices }) => {
  const lab = createInMemoryLab();
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  vi.useFakeTimers();
  onTestFinished(() => {
    vi.useRealTimers();
    write.mockRestore();
    lab.remove();
  });
  vi.mocked(collectStatus).mockImplementation(async () => {
    vi.advanceTimersByTime(waitMs);
    throw new Error('no report');
  });
  const global = { lab: 'test', isLabExplicit: true, yes: false, verbose: false };
  await expect(runStatusCommand(global, { json })).rejects.toThrow('no report');
  vi.runAllTimers();
  expect(write).toHaveBeenCalledTimes(notices);
});
