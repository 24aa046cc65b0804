import { isIP } from 'node:net';
import ipaddr from 'ipaddr.js';
import { usageError } from '../../util/errors.ts';

/** The address ranges of the proxies whose `X-Forwarded-For` header the hub believes. */
export type TrustedProxies = readonly ReturnType<typeof ipaddr.parseCIDR>[];

/** @throws HalabError (exit 2) if an entry is neither an IP address nor a range in CIDR notation. */
export const parseTrustedProxies = (entries: readonly string[]): TrustedProxies =>
  entries.map((entry) => {
    const range = entry.includes('/') ? entry : `${entry}/${entry.includes(':') ? 128 : 32}`;
    if (ipaddr.isValidCIDR(range)) return ipaddr.parseCIDR(range);
    throw usageError(
      `"${entry}" is not an IP address or an address range.`,
      'For example: --trusted-proxy 127.0.0.1 192.0.2.0/24',
    );
  });

export function isTrustedProxy(proxies: TrustedProxies, text: string): boolean {
  const address = ipaddr.isValid(text) ? ipaddr.process(text) : null;
  return proxies.some((range) => address?.kind() === range[0].kind() && address.match(range));
}

/** A client can send a header with thousands of entries. */
const MAX_PROXIES = 10;

/**
 * Returns the address of a request's client. Each proxy appends its peer to `X-Forwarded-For`, so
 * the client is the last address that belongs to no trusted proxy.
 */
export function findClientAddress(
  proxies: TrustedProxies,
  peer: string,
  forwardedFor = '',
): string {
  let client = peer;
  for (const entry of forwardedFor.split(',').slice(-MAX_PROXIES).toReversed()) {
    // Some proxies add the port: "192.0.2.1:4711" or "[2001:db8::1]:4711".
    const address = entry.trim().replace(/^\[(.*)\](?::\d+)?$|^([\d.]+):\d+$/, '$1$2');
    if (!isTrustedProxy(proxies, client) || isIP(address) === 0) break;
    client = address;
  }
  return client;
}
