import { expect, it } from 'vitest';
import { runLocally } from '../../src/util/local-runner.ts';
import { until } from '../support/wait.ts';

it('hands over each line as it comes, until it is told to end', async () => {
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
