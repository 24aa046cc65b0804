import { expect, it } from 'vitest';
import { runLocally } from '../../src/util/local-runner.ts';
import { until } from '../support/wait.ts';

it('flags a missing executable, but not a command that fails or times out', async () => {
  expect(await runLocally(['halab-missing-executable'])).toMatchObject({ notFound: true });
  expect(await runLocally(['false'])).not.toHaveProperty('notFound');
  const slow = await runLocally(['sleep', '600'], { timeoutMs: 10 });
  expect(slow.timedOut).toBe(true);
  expect(slow).not.toHaveProperty('notFound');
});

it('streams each output line until the signal aborts', async () => {
  const lines: string[] = [];
  const stop = new AbortController();
  const ended = runLocally(['bash', '-c', 'echo one; echo two; exec sleep 600'], {
    onLine: (line) => lines.push(line),
    signal: stop.signal,
  });
  await until(() => expect(lines).toEqual(['one', 'two']));
  stop.abort();
  expect(await ended).toMatchObject({ exitCode: null, stdout: '' });
});
