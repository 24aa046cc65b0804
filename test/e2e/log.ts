/** Prints a line, prefixed with the seconds since the process started. */
export function log(text: string): void {
  console.log(`[${(performance.now() / 1000).toFixed(0).padStart(5)} s] ${text}`);
}
