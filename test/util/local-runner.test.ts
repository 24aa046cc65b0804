import { expect, it } from 'vitest';
import { runLocally } from '../../src/util/local-runner.ts';
import { until } from '../support/wait.ts';

it('flags a missing executable, but not a command that fails or times out', async () => {
  expect(await runLocally(['halab-missing-executable'])).toMatchObject({ notFound: true });
  expect(await runLocally(['false'])).not.toHaveProperty('notFound');
  const slow = await runLocally(['sleep', '600'], { timeoutMs: 10.5 });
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

it('cuts a streamed line that is too long, and continues with the next one', async () => {
  const lines: string[] = [];
  const script = String.raw`head -c 3000000 /dev/zero; printf '\nnext\r\n\303'; printf '\244'`;
  await runLocally(['bash', '-c', script], { onLine: (line) => lines.push(line) });
  expect(lines.map(({ length }) => length)).toEqual([65_536, 4, 1]);
  expect(lines.slice(1)).toEqual(['next', 'ä']);
});

it('limits the standard error of a streamed command', async () => {
  const { stderr } = await runLocally(['bash', '-c', 'head -c 3000000 /dev/zero >&2'], {
    onLine: () => {},
  });
  expect(stderr.length).toBe(1024 * 1024);
});

// The background process keeps the output pipes open until they have no reader.
const holdPipes = ['sh', '-c', 'echo started; (while echo waiting >&2; do sleep 0.1; done) & wait'];

it('returns at the timeout although another process holds the output open', async () => {
  expect((await runLocally(holdPipes, { timeoutMs: 200 })).timedOut).toBe(true);
});

it('returns when it is aborted although another process holds the output open', async () => {
  const controller = new AbortController();
  const options = { signal: controller.signal, onLine: () => controller.abort() };
  expect((await runLocally(holdPipes, options)).exitCode).toBeNull();
});

it('accepts a timeout that is longer than any timer', async () => {
  expect(await runLocally(['true'], { timeoutMs: 3e9 })).toMatchObject({ exitCode: 0 });
});
