import { randomBytes } from 'node:crypto';
import { type ConnectionOptions, createSecureContext, type TlsOptions } from 'node:tls';

// The hub and a seat authenticate each other with TLS and a pre-shared key (RFC 7905). Each seat
// has its own key, so neither side depends on the network to keep others out.

/**
 * TLS 1.3 would also let a server authenticate with any valid certificate. In TLS 1.2, this cipher
 * suite makes the key mandatory.
 */
const pskOnly = { ciphers: 'ECDHE-PSK-CHACHA20-POLY1305', maxVersion: 'TLSv1.2' } as const;

/** Creates a key for a new seat, as 64 hexadecimal digits. */
export const createSeatKey = (): string => randomBytes(32).toString('hex');

export const isSeatKey = (text: string): boolean => /^[0-9a-f]{64}$/.test(text);

export const getSeatTlsOptions = (key: string): TlsOptions => ({
  ...pskOnly,
  pskCallback: () => Buffer.from(key, 'hex'),
});

/** Without a shared context, each of the hub's connections would allocate its own. */
const hubContext = createSecureContext(pskOnly);

export const getHubTlsOptions = (key: string): ConnectionOptions => ({
  secureContext: hubContext,
  pskCallback: () => ({ identity: 'hub', psk: Buffer.from(key, 'hex') }),
  // There is no certificate whose host name could be checked.
  checkServerIdentity: () => undefined,
});
