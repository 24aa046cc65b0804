/** What a machine has to reset itself by. */
export interface OwnReset {
  /** SBD's settings by name, "SBD_WATCHDOG_TIMEOUT": those of /etc/default/sbd; what is not set there is not here. */
  readonly settings: Readonly<Record<string, string>>;
  /** The watchdogs that the kernel drives, by their names: "watchdog0". */
  readonly watchdogs: Readonly<Record<string, Watchdog>>;
}

export interface Watchdog {
  /** The kernel's name for the kind: "i6300ESB timer"; "Software Watchdog" is no card, but the kernel itself. */
  readonly identity: string;
  /** Whether a program has it open and feeds it. */
  readonly active: boolean;
  /** Seconds without a sign of life after which it resets the machine. */
  readonly timeout: number;
}

/**
 * Reads lines of a systemd.exec(5) environment file, `SBD_WATCHDOG_TIMEOUT=15`, and of files in sysfs with their paths,
 * `/sys/class/watchdog/watchdog0/identity:i6300ESB timer` (the kernel's Documentation/ABI/testing/sysfs-class-watchdog).
 */
export function parseOwnReset(text: string): OwnReset {
  const settings: Record<string, string> = {};
  const files = new Map<string, Record<string, string>>();
  for (const line of text.split('\n')) {
    const [, name = '', value = ''] = /^\s*(SBD_\w+)\s*=\s*(.*?)\s*$/.exec(line) ?? [];
    if (name !== '') settings[name] = value.replace(/^(["'])(.*)\1$/, '$2');
    const [, card = '', file = '', said = ''] =
      /^\/sys\/class\/watchdog\/(\w+)\/(\w+):(.*)$/.exec(line) ?? [];
    if (card !== '') files.set(card, { ...files.get(card), [file]: said });
  }
  const watchdogs = [...files].map(([name, { identity = '', state, timeout }]) => [
    name,
    { identity, active: state === 'active', timeout: Number(timeout ?? 0) },
  ]);
  return { settings, watchdogs: Object.fromEntries(watchdogs) };
}
