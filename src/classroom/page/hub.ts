import { useEffect, useState } from 'preact/hooks';
import { messages } from '../../app/live/messages.ts';
import { postJson } from '../../web/page/actions.ts';
import { keepConnected } from '../../web/page/connection.ts';

/** `refused` means that the browser is not signed in, or that the seat has been removed. */
export type Connection = 'opening' | 'open' | 'lost' | 'refused';

/** Follows a WebSocket of the hub, and reconnects until the hub refuses this browser. */
export function useHubSocket<Message>(path: string, onMessage: (message: Message) => void) {
  const [connection, setConnection] = useState<Connection>('opening');
  useEffect(() => {
    const disconnect = keepConnected(() => path, {
      onOpen: () => setConnection('open'),
      onMessage: (data) => onMessage(JSON.parse(data as string)),
      async onLost() {
        setConnection('lost');
        // A browser does not tell why a WebSocket has failed, so ask with an ordinary request.
        const response = await fetch('api/session').catch(() => null);
        if (response?.status !== 401) return;
        disconnect();
        setConnection('refused');
      },
    });
    return disconnect;
  }, [path]);
  return connection;
}

/** Returns a function that posts to the hub, and the text of the latest request's error. */
export function useHubRequest() {
  const [error, setError] = useState<string | null>(null);
  async function post<Response>(path: string, request: unknown): Promise<Response | null> {
    const { response, error: failure } = await postJson<Response>(path, request);
    if (failure === messages.noResponse) setError('The classroom does not respond. Try again.');
    else setError(failure && `${failure.message} ${failure.next ?? ''}`);
    return response;
  }
  return { error, post };
}

/** Reads a field of a submitted form, and keeps the browser from loading another page. */
export function readForm(event: Event): (field: string) => string {
  event.preventDefault();
  const data = new FormData(event.currentTarget as HTMLFormElement);
  return (field) => String(data.get(field) ?? '');
}
