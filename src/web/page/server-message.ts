import { setStartedByNpm } from '../../util/halab-command.ts';
import type { ServerMessage } from '../protocol.ts';

/**
 * Parses a JSON message from the server. As a side effect, a message of kind `launch` configures
 * the page to suggest either `npm start` or `halab` in shell commands. The server sends that
 * message because only the server knows how the user started halab.
 */
export function receiveServerMessage(json: string): ServerMessage {
  const message = JSON.parse(json) as ServerMessage;
  if (message.kind === 'launch') setStartedByNpm(message.isStartedByNpm);
  return message;
}
