import { expect, it, onTestFinished, vi } from 'vitest';
import * as timeouts from '../../../src/util/timeouts.ts';
import { createFakeHost } from './fake-host.ts';

it('cuts the power of a machine that does not shut down, and says so', async () => {
  const host = createFakeHost();
  onTestFinished(host.remove);
  await host.up();
  host.provisioned.delete('node2');
  vi.spyOn(timeouts, 'scaleTimeout').mockReturnValue(0);
  await host.down();
  expect(host.power).toMatchObject({ node1: 'off', node2: 'off' });
  expect(host.events.filter((event) => 'code' in event && event.code === 'power-cut')).toEqual([
    expect.objectContaining({ text: expect.stringMatching(/^node2 did not finish its shutdown/) }),
  ]);
});
