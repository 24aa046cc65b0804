import { expect, it } from 'vitest';
import type { Session } from '../../../src/app/course/session.ts';
import { runSteps } from '../../../src/app/tasks/solve.ts';

function runUnfinishedScript(stderr: string, timedOut: boolean): Promise<void> {
  const result = { reached: false, exitCode: null, stdout: 'Confirmed.\n', stderr, timedOut };
  const session = {
    lab: { state: { name: 'default' }, machines: [] },
    shell: { runAsRoot: async () => result },
  } as unknown as Session;
  return runSteps(session, [{ on: ['node1'], run: 'wait' }], 'The solution');
}

it('shows how far a script got before it timed out', async () => {
  const running = runUnfinishedScript('the machine did not respond', true);
  await expect(running).rejects.toMatchObject({
    reason: expect.stringMatching(/^The script did not finish within .*\nConfirmed\.$/),
  });
});

it('reports a connection that failed before the timeout', async () => {
  const reason = 'the connection was refused';
  await expect(runUnfinishedScript(reason, false)).rejects.toMatchObject({ reason });
});
