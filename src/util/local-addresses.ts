import { isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';

/** The host's network interfaces, as `os.networkInterfaces()` returns them. */
export type NetworkInterfaces = ReturnType<typeof networkInterfaces>;

/** Formats an IP address for the host part of a URL, with brackets around IPv6 addresses. */
export const formatUrlHost = (address: string): string =>
  isIPv6(address) ? `[${address}]` : address;

/**
 * Lists the host's IP addresses that can be used in a browser URL. IPv6 link-local addresses (RFC
 * 4291, 2.5.6) are excluded, because they need an interface name, which a URL cannot contain.
 */
const listBrowsableAddresses = (interfaces: NetworkInterfaces) =>
  Object.values(interfaces)
    .flatMap((entry) => entry ?? [])
    .filter(({ address }) => !/^fe[89ab]/.test(address));

/** Lists the addresses at which other hosts may reach this one. Loopback is excluded. */
export const listExternalAddresses = (
  interfaces: NetworkInterfaces = networkInterfaces(),
): string[] =>
  listBrowsableAddresses(interfaces)
    .filter(({ internal }) => !internal)
    .map(({ address }) => address);

/**
 * Returns true if an IP address belongs to this host and can be used in a browser URL. Every
 * address in 127.0.0.0/8 is accepted, although `interfaces` lists only one address from that range.
 */
export const isLocalAddress = (address: string, interfaces: NetworkInterfaces): boolean =>
  /^127\./.test(address) ||
  listBrowsableAddresses(interfaces).some((entry) => entry.address === address);
