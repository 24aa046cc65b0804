import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { messages } from '../../../src/app/live/messages.ts';
import { setStartedByNpm } from '../../../src/util/halab-command.ts';
import { receiveServerMessage } from '../../../src/web/page/server-message.ts';
import { TestClient } from '../client.ts';
import { serveInMemory } from '../in-memory-server.ts';

it.each([
  ['npm start -- --lab test desk', true],
  ['halab --lab test desk', false],
])("suggests `%s` after the server's first message", async (command, isStartedByNpm) => {
  setStartedByNpm(isStartedByNpm);
  onTestFinished(() => setStartedByNpm(false));
  const served = await serveInMemory();
  onTestFinished(() => served.close());
  const [firstMessage] = await once(new TestClient(served.server).socket('/api/events'), 'message');

  // Here the page shares the flag with the server. In a browser, it has a separate copy.
  setStartedByNpm(!isStartedByNpm);
  expect(receiveServerMessage(String(firstMessage))).toEqual({ kind: 'launch', isStartedByNpm });
  expect(messages.serverStopped('test').split(': ').at(-1)).toBe(command);
});
