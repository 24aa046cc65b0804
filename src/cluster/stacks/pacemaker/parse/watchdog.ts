/** The SBD settings and watchdog devices that a machine uses for self-fencing. */
export interface SelfFencing {
  /**
   * The variables that /etc/default/sbd sets, such as "SBD_WATCHDOG_TIMEOUT". Defaults are omitted.
   */
  readonly settings: Readonly<Record<string, string>>;
  /** The kernel's watchdog devices by name, such as "watchdog0". */
  readonly watchdogs: Readonly<Record<string, Watchdog>>;
}

export interface Watchdog {
  /** The driver's name, such as "i6300ESB timer". "Software Watchdog" is softdog, not hardware. */
  readonly identity: string;
  /** True if a process has opened the device, which starts the timer. */
  readonly active: boolean;
  /** How long the watchdog waits for a keepalive before it resets the machine. */
  readonly timeoutSeconds: number;
}

/**
 * Parses a machine's SBD settings and the state of its watchdog devices. The text has two kinds of
 * lines:
 * - SBD settings, such as `SBD_WATCHDOG_TIMEOUT=15` (the environment file format of
 * systemd.exec(5)).
 * - Watchdog values from sysfs, such as `/sys/class/watchdog/watchdog0/identity:i6300ESB timer`
 * (see the kernel's Documentation/ABI/testing/sysfs-class-watchdog).
 */
export function parseSelfFencing(text: string): SelfFencing {
  const settings: Record<string, string> = {};
  const files = new Map<string, Record<string, string>>();
  for (const line of text.split('\n')) {
    const [, name = '', value = ''] = /^\s*(SBD_\w+)\s*=\s*(.*?)\s*$/.exec(line) ?? [];
    if (name !== '') settings[name] = value.replace(/^(["'])(.*)\1$/, '$2');
    const [, device = '', file = '', content = ''] =
      /^\/sys\/class\/watchdog\/(\w+)\/(\w+):(.*)$/.exec(line) ?? [];
    if (device !== '') files.set(device, { ...files.get(device), [file]: content });
  }
  const watchdogs = [...files].map(([name, { identity = '', state, timeout }]) => [
    name,
    { identity, active: state === 'active', timeoutSeconds: Number(timeout ?? 0) },
  ]);
  return { settings, watchdogs: Object.fromEntries(watchdogs) };
}
