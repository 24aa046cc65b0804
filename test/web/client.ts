import { request } from 'node:http';
import { request as requestSafely } from 'node:https';
import type { ConnectionOptions } from 'node:tls';
import { WebSocket } from 'ws';
import { getBasePath } from '../../src/web/auth.ts';
import type {
  ActionName,
  Actions,
  ErrorView,
  ServerMessage,
  TerminalClientMessage,
} from '../../src/web/protocol.ts';
import type { WebServer } from '../../src/web/server.ts';

export interface HttpResponse {
  readonly status: number;
  readonly headers: NodeJS.Dict<string | string[]>;
  readonly text: string;
}

/**
 * An HTTP and WebSocket client with a browser's credentials. Tests override headers to act as an
 * attacker.
 */
export class TestClient {
  readonly port: number;
  readonly token: string;
  /** The server's secret base path, which `request` and `socket` prepend. */
  readonly path: string;
  readonly headers: Record<string, string>;
  private readonly url: URL;
  private readonly trusted: Pick<ConnectionOptions, 'ca' | 'checkServerIdentity'>;

  /** Creates a client. `ca` is the only certificate that it trusts, if any. */
  constructor(
    { url: serverUrl }: Pick<WebServer, 'url'>,
    headers: Record<string, string> = {},
    ca?: string,
  ) {
    const url = new URL(serverUrl);
    this.url = url;
    // Skip the identity check: it uses the Host header, which an attacker may set to anything.
    this.trusted = ca === undefined ? {} : { ca, checkServerIdentity: () => undefined };
    this.port = Number(url.port);
    this.token = url.searchParams.get('token') ?? '';
    this.path = getBasePath(this.token);
    this.headers = {
      host: url.host,
      origin: url.origin,
      cookie: `halab-desk=${this.token}`,
      ...headers,
    };
  }

  /** Requests the URL that the server printed. */
  logIn(token = this.token): Promise<HttpResponse> {
    return this.request(`/?token=${token}`, { prefix: '' });
  }

  request(
    relativePath: string,
    { method = 'GET', body = '', prefix = this.path } = {},
  ): Promise<HttpResponse> {
    const path = `${prefix}${relativePath}`;
    return new Promise((resolve, reject) => {
      const { port, headers, trusted, url } = this;
      // Use node:http, because fetch does not allow overriding the Host header.
      const send = url.protocol === 'https:' ? requestSafely : request;
      const to = { host: url.hostname, agent: false, port, path, method, headers, ...trusted };
      const outgoing = send(to);
      outgoing.once('error', reject);
      outgoing.once('response', async (response) => {
        const parts = await response.toArray();
        const text = Buffer.concat(parts).toString();
        resolve({ status: response.statusCode ?? 0, headers: response.headers, text });
      });
      outgoing.end(body);
    });
  }

  async runAction<Name extends ActionName>(
    name: Name,
    body: Actions[Name]['request'],
  ): Promise<Partial<Actions[Name]['response']> & { readonly error?: ErrorView }> {
    const { text } = await this.request(`/api/actions/${name}`, {
      method: 'POST',
      body: JSON.stringify(body),
    });
    return JSON.parse(text);
  }

  socket(path: string): WebSocket {
    const { host, ...headers } = this.headers;
    const { origin } = this.url;
    return new WebSocket(`${origin.replace('http', 'ws')}${this.path}${path}`, {
      ...this.trusted,
      headers: { ...headers, ...(host === undefined ? {} : { host }) },
    });
  }
}

/** Resolves to the HTTP status that rejected a socket, or to its close code. */
export const waitForClose = (socket: WebSocket): Promise<number> =>
  new Promise((resolve) => {
    socket.once('unexpected-response', (_, { statusCode = 0 }) => resolve(statusCode));
    socket.once('close', resolve);
    socket.on('error', () => {});
  });

/** Collects the messages of an events socket, like a page does. */
export class EventSubscriber {
  /** The latest message of each kind. `lessons` holds the lessons by id. */
  readonly received: { [Kind in ServerMessage['kind']]?: Extract<ServerMessage, { kind: Kind }> } =
    {};
  readonly lessons: Record<string, Extract<ServerMessage, { kind: 'lesson' }>['lesson']> = {};

  constructor(socket: WebSocket) {
    socket.on('message', (data) => {
      const message = JSON.parse(String(data)) as ServerMessage;
      if (message.kind === 'lesson') this.lessons[message.lesson.id] = message.lesson;
      Object.assign(this.received, { [message.kind]: message });
    });
  }
}

/** The page's side of a terminal socket. */
export class TerminalClient {
  readonly socket: WebSocket;
  readonly received: string[] = [];
  /** The last 2000 characters of output. */
  text = '';
  bytes = 0;
  /** Whether it acknowledges the output that it receives. */
  sendsAcks = true;

  constructor(socket: WebSocket) {
    this.socket = socket;
    socket.on('error', () => {});
    socket.on('message', (data: Buffer, isBinary: boolean) => {
      if (isBinary) {
        this.text = `${this.text}${data}`.slice(-2000);
        this.bytes += data.length;
        if (this.sendsAcks) this.send({ ackBytes: data.length });
      } else {
        const { state, reason } = JSON.parse(String(data));
        this.received.push(reason ?? state);
      }
    });
  }

  type(text: string): void {
    this.socket.send(Buffer.from(text));
  }

  send(body: TerminalClientMessage): void {
    this.socket.send(JSON.stringify(body));
  }
}
