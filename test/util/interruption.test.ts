import { describe, expect, it, vi } from 'vitest';
import { onAbort, throwIfAborted } from '../../src/util/interruption.ts';

describe('abort signals', () => {
  it('calls the listener immediately if the signal has already aborted', () => {
    const listener = vi.fn();
    onAbort(AbortSignal.abort(), listener);
    expect(listener).toHaveBeenCalledTimes(1);
  });

  it('calls the listener once on abort, unless it was removed', () => {
    const controller = new AbortController();
    const [active, removed] = [vi.fn(), vi.fn()];
    onAbort(controller.signal, active);
    onAbort(controller.signal, removed)();
    expect(active).not.toHaveBeenCalled();
    controller.abort();
    expect(active).toHaveBeenCalledTimes(1);
    expect(removed).not.toHaveBeenCalled();
    expect(() => onAbort(undefined, active)()).not.toThrow();
  });

  it('throws an error with exit code 130 only after an abort', () => {
    expect(() => throwIfAborted(undefined)).not.toThrow();
    expect(() => throwIfAborted(new AbortController().signal)).not.toThrow();
    expect(() => throwIfAborted(AbortSignal.abort())).toThrow(
      expect.objectContaining({ exitCode: 130 }),
    );
  });
});
