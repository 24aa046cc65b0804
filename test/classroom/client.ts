import { WebSocket } from 'ws';
import type {
  BoardMessage,
  BoardRow,
  Command,
  CommandResponse,
  SeatView,
  SignInRequest,
} from '../../src/classroom/protocol.ts';

/** What a browser does for one person: it sends their cookie and the page's origin. */
export class HubClient {
  readonly url: string;
  /** The path of the person's page, with a trailing slash. */
  readonly path: string;
  readonly headers: Record<string, string>;
  private readonly sockets = new Set<WebSocket>();

  constructor(url: string, path = '/', headers: Record<string, string> = {}) {
    this.url = url;
    this.path = path;
    this.headers = { origin: url, ...headers };
  }

  /** @throws Error with the hub's message if it refuses. */
  async signIn(request: SignInRequest): Promise<HubClient> {
    const response = await this.post('api/sign-in', request);
    // Node.js itself answers a request that arrives too slowly, with 408 and no body.
    const { path, error } = await response.json().catch(() => {
      throw new Error(`The hub has answered with status ${response.status} and no JSON.`);
    });
    if (!response.ok) throw new Error(error.message);
    const [cookie = ''] = (response.headers.get('set-cookie') ?? '').split(';');
    return new HubClient(this.url, path, { cookie });
  }

  get(path: string): Promise<Response> {
    return fetch(`${this.url}${this.path}${path}`, { headers: this.headers, redirect: 'manual' });
  }

  post(path: string, body: unknown = {}): Promise<Response> {
    const request = { method: 'POST', headers: this.headers, body: JSON.stringify(body) };
    return fetch(`${this.url}${this.path}${path}`, request);
  }

  /** Returns the message of the error with which the hub answers, or null if there is none. */
  async postForError(path: string, body: unknown = {}): Promise<string | null> {
    return (await (await this.post(path, body)).json()).error?.message ?? null;
  }

  async command(command: Command): Promise<CommandResponse> {
    const { error, ...response } = await (await this.post('api/commands', command)).json();
    if (error !== undefined) throw new Error(error.message);
    return response;
  }

  socket(path: string): WebSocket {
    const address = `${this.url.replace('http', 'ws')}${this.path}${path}`;
    const socket = new WebSocket(address, { headers: this.headers });
    socket.on('error', () => {});
    this.sockets.add(socket);
    return socket;
  }

  /** Returns an object that always holds the seat's latest view. */
  followSeat(prefix = ''): Partial<SeatView> {
    const view = {};
    this.socket(`${prefix}api/seat`).on('message', (data) =>
      Object.assign(view, JSON.parse(String(data))),
    );
    return view;
  }

  /** Returns an object that always holds the board's latest rows, by seat number. */
  followBoard(): Record<number, BoardRow | null> {
    const rows: Record<number, BoardRow | null> = {};
    this.socket('api/board').on('message', (data) => {
      const message = JSON.parse(String(data)) as BoardMessage;
      if (message.kind === 'seat') rows[message.number] = message.row;
    });
    return rows;
  }

  closeSockets(): void {
    for (const socket of this.sockets) socket.terminate();
    this.sockets.clear();
  }
}
