import { rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { onTestFinished } from 'vitest';

export interface QmpRequest {
  readonly execute: string;
  readonly arguments?: Record<string, string>;
  readonly id: string;
}

/**
 * Listens in place of a monitor or a guest agent until the test ends.
 * @param respond Returns the result of a request, or undefined to send nothing.
 * @returns A list that grows with each request.
 */
export function serveQmp(
  path: string,
  respond: (request: QmpRequest, socket: Socket) => unknown,
): QmpRequest[] {
  const requests: QmpRequest[] = [];
  rmSync(path, { force: true });
  const server = createServer((socket) => {
    // The client may disconnect at any time.
    const lines = createInterface(socket.on('error', () => {})).on('error', () => {});
    lines.on('line', (line) => {
      // A client that is killed may have sent only the byte that resets the agent's parser.
      if (!line.includes('{')) return;
      const request: QmpRequest = JSON.parse(line.slice(line.indexOf('{')));
      requests.push(request);
      const result = respond(request, socket);
      if (result !== undefined)
        socket.write(`${JSON.stringify({ return: result, id: request.id })}\r\n`);
    });
  }).listen(path);
  onTestFinished(() => void server.close());
  return requests;
}

/** Returns the script of a guest-exec request, or '' for any other request. */
export const decodeScript = (request: QmpRequest): string =>
  Buffer.from(request.arguments?.['input-data'] ?? '', 'base64').toString();
