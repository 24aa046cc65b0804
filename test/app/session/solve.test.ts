import { expect, it } from 'vitest';
import type { Session } from '../../../src/app/session/session.ts';
import { runSteps } from '../../../src/app/session/solve.ts';
import { scaleTimeout } from '../../../src/util/timeouts.ts';

function runUnfinishedScript(stderr: string, durationMs: number): Promise<void> {
  const result = { reached: false, exitCode: null, stdout: 'Confirmed.\n', stderr, durationMs };
  const session = {
    lab: { state: { name: 'default' }, machines: [] },
    shell: { runAsRoot: async () => result },
  } as unknown as Session;
  return runSteps(session, [{ on: ['node1'], run: 'wait' }], 'The solution');
}

it('shows how far a script got before it timed out', async () => {
  const running = runUnfinishedScript('the machine did not respond', scaleTimeout(300_000));
  await expect(running).rejects.toMatchObject({
    reason: expect.stringMatching(/^The script did not finish within .*\nConfirmed\.$/),
  });
});

it('reports a connection that failed before the timeout', async () => {
  const reason = 'the connection was refused';
  await expect(runUnfinishedScript(reason, 20)).rejects.toMatchObject({ reason });
});
