/**
 * Returns a function that removes the signal listeners added since this call. halab never removes
 * them itself, because its process normally exits.
 */
export function trackSignalListeners(): () => void {
  const signals = ['SIGINT', 'SIGTERM'] as const;
  const before = signals.map((signal) => process.listeners(signal));
  return () => {
    for (const [index, signal] of signals.entries())
      for (const listener of process.listeners(signal))
        if (before[index]?.includes(listener) === false) process.off(signal, listener);
  };
}
