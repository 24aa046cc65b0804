import { onAbort, throwIfAborted } from '../../util/interruption.ts';

/** Holds back the desk's heavy action until the hub sends the job `turn`. */
export class Turns {
  private admit: (() => void) | null = null;

  get isWaiting(): boolean {
    return this.admit !== null;
  }

  /** @throws HalabError (exit 130) if the signal aborts. */
  async wait(signal: AbortSignal): Promise<void> {
    await new Promise<void>((resolve) => {
      this.admit = resolve;
      onAbort(signal, resolve);
    });
    this.admit = null;
    throwIfAborted(signal);
  }

  /** Lets the waiting action begin. Returns false if there is none. */
  grant(): boolean {
    const { admit } = this;
    admit?.();
    return admit !== null;
  }
}
