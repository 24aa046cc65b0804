import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { ExitCode, HalabError, usageError } from '../util/errors.ts';
import { hostOf, type Interfaces, isOwnAddress, ownAddresses } from '../util/own-addresses.ts';

/** Where browsers find the desk. */
export interface Place {
  /** One of this computer's own, as browsers write it, but without brackets. */
  readonly address: string;
  /** 0: any that is free. */
  readonly port: number;
  /** The certificate for the address, and its key; null: plain HTTP, for the loopback address. */
  readonly pem: string | null;
}

/**
 * Reads ADDRESS or ADDRESS:PORT; before a port, IPv6 stands in brackets. It must be one address of this computer's, in figures: the desk
 * answers to that alone, so that no name which others have lead here opens it, and its certificate is for that.
 * @returns the port as null where none is named.
 * @throws HalabError (exit 2) for anything else, 0.0.0.0 and :: too.
 */
export function addressIn(
  text: string,
  interfaces: Interfaces = networkInterfaces(),
): { readonly address: string; readonly port: number | null } {
  const [, before = text, digits] = (isIP(text) === 0 && /^(.*):(\d+)$/.exec(text)) || [];
  const port = digits === undefined ? null : Number(digits);
  if (port !== null && (port < 1 || port > 65_535))
    throw usageError(`There is no port ${digits}.`, 'Name one from 1 to 65535, or none.');
  const address = asBrowsersWrite(before.replace(/^\[(.*)\]$/, '$1'));
  if (isIP(address) === 0 || !isOwnAddress(address, interfaces)) throw notHere(address, interfaces);
  return { address, port };
}

/** IPv6 can be written in many ways, and browsers have one. What is no address, or holds on one link alone, stays as it is. */
const asBrowsersWrite = (text: string): string =>
  isIP(text) === 6 && !text.includes('%')
    ? new URL(`https://${hostOf(text)}`).hostname.slice(1, -1)
    : text;

/** For who has named an address at which the desk cannot be served. */
function notHere(address: string, interfaces: Interfaces): HalabError {
  const own = ownAddresses(interfaces);
  const [first] = own;
  return new HalabError(`"${address}" is no address of this computer.`, {
    exitCode: ExitCode.usage,
    ...(first === undefined
      ? {
          reason: 'It is in no network now.',
          next: 'Connect it. For a browser of its own: halab desk',
        }
      : {
          reason: `The desk is served at one address, and answers to no other. This computer has: ${own.join(', ')}`,
          next: `halab desk --listen ${first}`,
        }),
  });
}
