import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { ExitCode, HalabError, usageError } from '../util/errors.ts';
import { halabCommand } from '../util/halab-command.ts';
import {
  formatUrlHost,
  isLocalAddress,
  listExternalAddresses,
  type NetworkInterfaces,
} from '../util/local-addresses.ts';

/** Where the web server listens. */
export interface ListenAddress {
  /** An IP address of the host in the form that browsers use, without IPv6 brackets. */
  readonly address: string;
  /** The TCP port, or 0 for any free port. */
  readonly port: number;
  /** The PEM certificate and key for the address, or null for plain HTTP on loopback. */
  readonly pem: string | null;
}

/**
 * Parses the value of `--listen`, such as "192.0.2.5", "192.0.2.5:8443" or "[2001:db8::5]:8443".
 * The address must be a single numeric IP address of this host, for two reasons. The TLS
 * certificate is issued for that address. Also, to prevent DNS rebinding, the server accepts only
 * that address in the `Host` header.
 * @returns The address and the port. The port is null if none was given.
 * @throws HalabError (exit code 2) for any other value, including 0.0.0.0 and `::`.
 */
export function parseListenAddress(
  labName: string,
  text: string,
  interfaces: NetworkInterfaces = networkInterfaces(),
): { readonly address: string; readonly port: number | null } {
  const [, hostPart = text, portText] = (isIP(text) === 0 && /^(.*):(\d+)$/.exec(text)) || [];
  const port = portText === undefined ? null : Number(portText);
  if (port !== null && (port < 1 || port > 65_535))
    throw usageError(
      `${portText} is not a valid port.`,
      'Use a port from 1 to 65535, or omit the port.',
    );
  const address = normalizeAddress(hostPart.replace(/^\[(.*)\]$/, '$1'));
  if (isIP(address) === 0 || !isLocalAddress(address, interfaces))
    throw createNotLocalError(labName, address, interfaces);
  return { address, port };
}

/**
 * Converts an IPv6 address to the canonical form that browsers use. Any other text is returned
 * unchanged. An IPv6 address with a zone, such as "fe80::1%eth0", is also returned unchanged.
 */
const normalizeAddress = (text: string): string =>
  isIP(text) === 6 && !text.includes('%')
    ? new URL(`https://${formatUrlHost(text)}`).hostname.slice(1, -1)
    : text;

/**
 * Creates the usage error for a `--listen` address that does not belong to this host. The error
 * lists the host's addresses.
 */
function createNotLocalError(
  labName: string,
  address: string,
  interfaces: NetworkInterfaces,
): HalabError {
  const addresses = listExternalAddresses(interfaces);
  const [first] = addresses;
  return new HalabError(`"${address}" is not an address of this host.`, {
    exitCode: ExitCode.usage,
    ...(first === undefined
      ? {
          reason: 'The host is not connected to any network.',
          next: `Connect the host to a network. If you only need the web UI on this host, run: ${halabCommand(labName, 'desk')}`,
        }
      : {
          reason: `The web UI must listen on a single IP address of this host. The host's addresses are: ${addresses.join(', ')}`,
          next: halabCommand(labName, `desk --listen ${first}`),
        }),
  });
}
