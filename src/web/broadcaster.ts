import type { WebSocket } from 'ws';

/** The send state of one connected page. */
interface Subscriber {
  /** Topics that have changed since they were last sent to this page. */
  readonly pendingTopics: Set<string>;
  isSending: boolean;
}

/**
 * Publishes state to all connected pages when it changes. Each page has at most one message in
 * flight and then gets the latest value of each topic, so a slow reader causes no backlog.
 */
export class Broadcaster<Message> {
  /** The latest message of each topic, as JSON. */
  private readonly latest = new Map<string, string>();
  /** The JSON that is compared to decide whether a topic has changed. */
  private readonly fingerprints = new Map<string, string>();
  private readonly subscribers = new Map<WebSocket, Subscriber>();

  private readonly getTopic: (message: Message) => string;

  /** @param getTopic Names the part of the state that a message replaces. */
  constructor(getTopic: (message: Message) => string) {
    this.getTopic = getTopic;
  }

  /** The number of connected pages. */
  get size(): number {
    return this.subscribers.size;
  }

  /**
   * Sends a message to all connected pages, unless it equals the previous message of the same topic.
   * The message is also cached for pages that connect later.
   * @param comparable The value that is compared to detect a change. The default is the whole
   * message. For example, to ignore changed timestamps, pass a copy without them.
   */
  publish(message: Message, comparable: unknown = message): void {
    const topic = this.getTopic(message);
    const fingerprint = JSON.stringify(comparable);
    // Store it even if it is unchanged: a page that connects later sets its clock from the
    // timestamp.
    this.latest.set(topic, comparable === message ? fingerprint : JSON.stringify(message));
    if (this.fingerprints.get(topic) === fingerprint) return;
    this.fingerprints.set(topic, fingerprint);
    for (const [socket, subscriber] of this.subscribers) {
      subscriber.pendingTopics.add(topic);
      void this.flush(socket, subscriber);
    }
  }

  /**
   * Sends a message to all connected pages immediately, ahead of any queued messages. It is used to
   * announce that the server is shutting down.
   */
  publishFinal(message: Message): void {
    for (const socket of this.subscribers.keys()) socket.send(JSON.stringify(message));
  }

  /**
   * Registers a page's WebSocket. The page immediately receives the latest message of each topic. It
   * then receives updates until the socket closes.
   */
  subscribe(socket: WebSocket): void {
    const subscriber = { pendingTopics: new Set(this.latest.keys()), isSending: false };
    this.subscribers.set(socket, subscriber);
    socket.on('close', () => this.subscribers.delete(socket));
    void this.flush(socket, subscriber);
  }

  private async flush(socket: WebSocket, subscriber: Subscriber): Promise<void> {
    if (subscriber.isSending) return;
    subscriber.isSending = true;
    for (const topic of subscriber.pendingTopics) {
      subscriber.pendingTopics.delete(topic);
      // Send errors are ignored: they mean that the socket has closed, which unsubscribes it.
      await new Promise((resolve) => socket.send(this.latest.get(topic) ?? '', resolve));
    }
    subscriber.isSending = false;
  }
}
