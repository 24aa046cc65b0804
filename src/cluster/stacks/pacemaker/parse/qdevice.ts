import { quoteFirstLine } from '../../../../util/excerpt.ts';

/** The state of the connection from corosync-qdevice to its qnetd server. */
export interface QdeviceStatus {
  /** The address and port of corosync-qnetd. */
  readonly host: string;
  /** One of "Connected", "Connecting", "Connect failed" and "Disconnected". */
  readonly state: string;
}

/**
 * Parses the output of `corosync-qdevice-tool -s` (corosync-qdevice 3.0.3,
 * qdevices/qdevice-net-ipc-cmd.c).
 * @throws If a field is missing, for example because the daemon does not respond. The error message
 * quotes the first line of the tool's output.
 */
export function parseQdevice(text: string): QdeviceStatus {
  const value = (label: string): string => {
    const field = new RegExp(`^${label}:[ \\t]*(.*?)[ \\t]*$`, 'm').exec(text)?.[1];
    if (field === undefined) throw new Error(quoteFirstLine(text));
    return field;
  };
  return { host: value('QNetd host'), state: value('State') };
}
