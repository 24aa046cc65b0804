import { isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';

/** This computer's network interfaces, as Node tells of them. */
export type Interfaces = ReturnType<typeof networkInterfaces>;

/** An address as it stands in a URL. */
export const hostOf = (address: string): string => (isIPv6(address) ? `[${address}]` : address);

/**
 * The addresses of this computer that a browser can open. One that holds on a single link is none: a URL has no room for the link's name
 * (RFC 4291, 2.5.6).
 */
const openable = (interfaces: Interfaces) =>
  Object.values(interfaces)
    .flatMap((found) => found ?? [])
    .filter(({ address }) => !/^fe[89ab]/.test(address));

/** The addresses by which other computers may reach this one. */
export const ownAddresses = (interfaces: Interfaces = networkInterfaces()): string[] =>
  openable(interfaces)
    .filter(({ internal }) => !internal)
    .map(({ address }) => address);

/** Whether a browser can open the address, there or here. The whole of 127.0.0.0/8 is this computer's, and one of it is told of. */
export const isOwnAddress = (address: string, interfaces: Interfaces): boolean =>
  /^127\./.test(address) || openable(interfaces).some((found) => found.address === address);
