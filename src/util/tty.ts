/** Returns true if stdin and stdout are both terminals, so that the user can be prompted. */
export const isInteractive = (): boolean =>
  process.stdin.isTTY === true && process.stdout.isTTY === true;
