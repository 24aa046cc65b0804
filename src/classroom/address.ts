import { readFileSync } from 'node:fs';
import { createServer, isIP } from 'node:net';
import { createSecureContext } from 'node:tls';
import type { Logger } from 'pino';
import { ExitCode, HalabError, usageError } from '../util/errors.ts';
import { listenOn } from '../util/listen.ts';
import { listExternalAddresses } from '../util/local-addresses.ts';
import { runLocally } from '../util/local-runner.ts';
import { ensureCertificate } from '../web/certificate.ts';
import type { ListenAddress } from '../web/listen-address.ts';

/** The options of `halab classroom start` that say how browsers reach the hub. */
export interface AddressOptions {
  readonly listen?: string | undefined;
  readonly port: number;
  readonly url?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  /** False if a proxy in front of the hub provides TLS. */
  readonly tls: boolean;
}

interface HubAddress {
  readonly listenAddress: ListenAddress;
  /** The origin of `--url`, or undefined if browsers use the listen address. */
  readonly url: string | undefined;
  readonly isSelfSigned: boolean;
}

/**
 * Checks where the hub will listen, and loads or creates its certificate. Without `--listen` and
 * `--cert`, the hub uses plain HTTP on loopback.
 * @throws HalabError (exit 2) if the options conflict, or the address or a file cannot be used.
 */
export async function resolveHubAddress(options: AddressOptions): Promise<HubAddress> {
  const { listen, port, cert, key, tls } = options;
  const address = listen ?? '127.0.0.1';
  const url = options.url === undefined ? undefined : parseUrl(options.url);
  const addressAdvice = `Give --listen one of this host's addresses: ${[...listExternalAddresses(), '127.0.0.1'].join(', ')}`;
  if (isIP(address) === 0) throw usageError(`"${address}" is not an IP address.`, addressAdvice);
  if (['0.0.0.0', '::'].includes(address) && url === undefined)
    throw usageError(
      `With --listen ${address}, halab cannot tell which address to put into the links.`,
      'Add the address that browsers use, such as --url https://class.example.org:8614',
    );
  if ((cert === undefined) !== (key === undefined) || (cert !== undefined && !tls))
    throw usageError('--cert and --key must be given together, and without --no-tls.');
  if (!tls && url === undefined)
    throw usageError(
      '--no-tls is for a hub behind a proxy that provides TLS.',
      "Add the proxy's address, such as --url https://class.example.org",
    );
  const probe = createServer();
  await listenOn(probe, { address, port }, `Choose another port with --port. ${addressAdvice}`);
  await new Promise((resolve) => probe.close(resolve));
  const isSelfSigned = tls && listen !== undefined && cert === undefined;
  const host = url?.hostname.replace(/^\[(.*)\]$/, '$1') ?? address;
  const givenPem = cert === undefined || key === undefined ? null : readPem(cert, key);
  const pem = isSelfSigned ? await ensureCertificate(host, runLocally) : givenPem;
  return { listenAddress: { address, port, pem }, url: url?.origin, isSelfSigned };
}

function parseUrl(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : null;
  const isPlainHost = url !== null && /^[a-z0-9.:[\]-]+$/.test(url.hostname);
  if (isPlainHost && url.protocol === 'https:' && url.href === `${url.origin}/`) return url;
  throw usageError(
    `--url must be an https address without a path, but it is "${text}".`,
    'For example: --url https://class.example.org',
  );
}

function readPem(certFile: string, keyFile: string): string {
  try {
    const pem = `${readFileSync(certFile, 'utf8')}\n${readFileSync(keyFile, 'utf8')}`;
    createSecureContext({ cert: pem, key: pem });
    return pem;
  } catch (cause) {
    throw new HalabError('Cannot use the TLS certificate and its key.', {
      exitCode: ExitCode.usage,
      reason: (cause as Error).message,
      next: 'Give --cert a certificate chain and --key its unencrypted private key, both in PEM format.',
      cause,
    });
  }
}

const RELOAD_INTERVAL_MS = 60_000;

/**
 * Reads `--cert` and `--key` again every minute and on SIGHUP. While they are invalid, such as in
 * the middle of a renewal, the old certificate stays in use.
 * @returns A function that stops the reloading.
 */
export function watchCertificate(
  { cert, key }: Pick<AddressOptions, 'cert' | 'key'>,
  onChange: (pem: string) => void,
  log: Logger,
): () => void {
  if (cert === undefined || key === undefined) return () => {};
  let loaded: string | null = null;
  const reload = (): void => {
    try {
      const pem = readPem(cert, key);
      if (pem === loaded) return;
      onChange(pem);
      loaded = pem;
      log.info('certificate loaded');
    } catch (error) {
      log.error({ err: error }, 'cannot reload the certificate');
    }
  };
  const timer = setInterval(reload, RELOAD_INTERVAL_MS);
  process.on('SIGHUP', reload);
  return () => {
    clearInterval(timer);
    process.off('SIGHUP', reload);
  };
}
