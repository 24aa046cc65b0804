/** Milliseconds before the page tries again: soon at first, as a desk that was started anew is back at once. */
const pauses = [250, 500, 1000, 2000, 4000];

interface Hearer {
  onOpen(socket: WebSocket): void;
  onMessage(data: string | ArrayBuffer): void;
  /** The connection is gone, and is tried again. */
  onLost(): void;
}

/** Keeps a WebSocket open to a path of the desk's, through everything. @returns what ends it. */
export function keepConnected(pathNow: () => string, hearer: Hearer): () => void {
  let failures = 0;
  let timer = 0;
  let socket: WebSocket;
  const connect = (): void => {
    const address = new URL(pathNow(), location.href);
    address.protocol = location.protocol.replace('http', 'ws');
    socket = new WebSocket(address);
    socket.binaryType = 'arraybuffer';
    socket.onopen = () => {
      failures = 0;
      hearer.onOpen(socket);
    };
    socket.onmessage = ({ data }) => hearer.onMessage(data);
    socket.onclose = () => {
      hearer.onLost();
      timer = window.setTimeout(connect, pauses[Math.min(failures, pauses.length - 1)]);
      failures += 1;
    };
  };
  connect();
  return () => {
    clearTimeout(timer);
    socket.onclose = null;
    socket.onmessage = null;
    socket.close();
  };
}
