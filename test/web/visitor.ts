import { request } from 'node:http';
import { request as requestSafely } from 'node:https';
import type { ConnectionOptions } from 'node:tls';
import { WebSocket } from 'ws';
import { pathOf } from '../../src/web/door.ts';
import type { Deed, Deeds, ErrorView, TerminalAsks, Told } from '../../src/web/protocol.ts';
import type { Desk } from '../../src/web/server.ts';

export interface Answer {
  readonly status: number;
  readonly headers: NodeJS.Dict<string | string[]>;
  readonly text: string;
}

/** A browser that has opened the desk's address, or an attacker that has some of it: what a header is here can be another one. */
export class Visitor {
  readonly port: number;
  readonly token: string;
  /** The desk's own, under which `ask` and `socket` ask. */
  readonly path: string;
  readonly headers: Record<string, string>;
  private readonly url: URL;
  private readonly trusted: Pick<ConnectionOptions, 'ca' | 'checkServerIdentity'>;

  /** `ca`: the one certificate that this browser trusts, if it is to trust any. */
  constructor(
    { address }: Pick<Desk, 'address'>,
    headers: Record<string, string> = {},
    ca?: string,
  ) {
    const url = new URL(address);
    this.url = url;
    // The certificate is held against the Host header, and an attacker's may be anything.
    this.trusted = ca === undefined ? {} : { ca, checkServerIdentity: () => undefined };
    this.port = Number(url.port);
    this.token = url.searchParams.get('token') ?? '';
    this.path = pathOf(this.token);
    this.headers = {
      host: url.host,
      origin: url.origin,
      cookie: `halab-desk=${this.token}`,
      ...headers,
    };
  }

  /** Opens the printed address. */
  enter(token = this.token): Promise<Answer> {
    return this.ask(`/?token=${token}`, { under: '' });
  }

  ask(what: string, { method = 'GET', body = '', under = this.path } = {}): Promise<Answer> {
    const path = `${under}${what}`;
    return new Promise((resolve, reject) => {
      const { port, headers, trusted, url } = this;
      // Node's own fetch sets Host itself.
      const ask = url.protocol === 'https:' ? requestSafely : request;
      const to = { host: url.hostname, agent: false, port, path, method, headers, ...trusted };
      const asking = ask(to);
      asking.once('error', reject);
      asking.once('response', async (response) => {
        const parts = await response.toArray();
        const text = Buffer.concat(parts).toString();
        resolve({ status: response.statusCode ?? 0, headers: response.headers, text });
      });
      asking.end(body);
    });
  }

  async do<Name extends Deed>(
    deed: Name,
    asks: Deeds[Name]['asks'],
  ): Promise<Partial<Deeds[Name]['answers']> & { readonly error?: ErrorView }> {
    const { text } = await this.ask(`/do/${deed}`, { method: 'POST', body: JSON.stringify(asks) });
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

/** How a socket ended that may never have opened: the status that it was refused with, or the code that it was closed with. */
export const endOf = (socket: WebSocket): Promise<number> =>
  new Promise((resolve) => {
    socket.once('unexpected-response', (_, { statusCode = 0 }) => resolve(statusCode));
    socket.once('close', resolve);
    socket.on('error', () => {});
  });

/** A page that listens. */
export class Listener {
  /** What was told last, by kind; lessons by their id. */
  readonly told: { [Kind in Told['kind']]?: Extract<Told, { kind: Kind }> } = {};
  readonly lessons: Record<string, Extract<Told, { kind: 'lesson' }>['lesson']> = {};

  constructor(socket: WebSocket) {
    socket.on('message', (data) => {
      const told = JSON.parse(String(data)) as Told;
      if (told.kind === 'lesson') this.lessons[told.lesson.id] = told.lesson;
      Object.assign(this.told, { [told.kind]: told });
    });
  }
}

/** A page's terminal. */
export class Screen {
  readonly socket: WebSocket;
  readonly told: string[] = [];
  /** The end of what it shows. */
  text = '';
  bytes = 0;
  /** Whether it tells what it has shown. */
  isAlive = true;

  constructor(socket: WebSocket) {
    this.socket = socket;
    socket.on('error', () => {});
    socket.on('message', (data: Buffer, isBinary: boolean) => {
      if (isBinary) {
        this.text = `${this.text}${data}`.slice(-2000);
        this.bytes += data.length;
        if (this.isAlive) this.say({ shown: data.length });
      } else {
        const { state, why } = JSON.parse(String(data));
        this.told.push(why ?? state);
      }
    });
  }

  type(text: string): void {
    this.socket.send(Buffer.from(text));
  }

  say(asks: TerminalAsks): void {
    this.socket.send(JSON.stringify(asks));
  }
}
