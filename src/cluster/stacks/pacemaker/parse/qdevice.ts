import { excerpt } from '../../../../util/excerpt.ts';

/** What corosync-qdevice says of its witness. */
export interface QdeviceStatus {
  /** Address and port of corosync-qnetd. */
  readonly host: string;
  /** "Connected", or what is in the way: "Connecting", "Connect failed", "Disconnected". */
  readonly state: string;
}

/**
 * Reads `corosync-qdevice-tool -s` (corosync-qdevice 3.0.3: qdevices/qdevice-net-ipc-cmd.c).
 * @throws Error with what the tool says when the daemon does not answer it.
 */
export function parseQdevice(text: string): QdeviceStatus {
  const value = (label: string): string => {
    const found = new RegExp(`^${label}:[ \\t]*(.*?)[ \\t]*$`, 'm').exec(text)?.[1];
    if (found === undefined) throw new Error(excerpt(text));
    return found;
  };
  return { host: value('QNetd host'), state: value('State') };
}
