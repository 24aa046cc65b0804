import type { WebSocket } from 'ws';
import type { Told } from './protocol.ts';

/** What is told under one name takes the place of what was told before. */
const nameOf = (told: Told): string =>
  told.kind === 'lesson' ? `lesson ${told.lesson.id}` : told.kind;

/** A page that listens. */
interface Listener {
  /** Names of what it has still to be told. */
  readonly waiting: Set<string>;
  isTelling: boolean;
}

/**
 * Tells every page how things are, each thing when it has changed. Who reads slowly has one message on its way, and is told of a
 * thing as it is then: nothing piles up.
 */
export class Live {
  /** All that there is to tell, as text, by name. */
  private readonly texts = new Map<string, string>();
  /** What made each of them another one. */
  private readonly news = new Map<string, string>();
  private readonly listeners = new Map<WebSocket, Listener>();

  /** How many pages listen. */
  get size(): number {
    return this.listeners.size;
  }

  /** `news`: what of it must have changed for it to be told again. */
  tell(told: Told, news: unknown = told): void {
    const name = nameOf(told);
    const text = JSON.stringify(news);
    // Also what is no news: a page that comes later sets its clock by the time in it.
    this.texts.set(name, JSON.stringify(told));
    if (this.news.get(name) === text) return;
    this.news.set(name, text);
    for (const [socket, listener] of this.listeners) {
      listener.waiting.add(name);
      void this.speak(socket, listener);
    }
  }

  /** Tells it at once, before what waits: there is no later. */
  tellLast(told: Told): void {
    for (const socket of this.listeners.keys()) socket.send(JSON.stringify(told));
  }

  /** Tells a page everything, and from then on what changes. */
  join(socket: WebSocket): void {
    const listener = { waiting: new Set(this.texts.keys()), isTelling: false };
    this.listeners.set(socket, listener);
    socket.on('close', () => this.listeners.delete(socket));
    void this.speak(socket, listener);
  }

  private async speak(socket: WebSocket, listener: Listener): Promise<void> {
    if (listener.isTelling) return;
    listener.isTelling = true;
    for (const name of listener.waiting) {
      listener.waiting.delete(name);
      // A socket that has closed says so by an error, and is no listener any more.
      await new Promise((resolve) => socket.send(this.texts.get(name) ?? '', resolve));
    }
    listener.isTelling = false;
  }
}
