import tls from 'node:tls';
import type { Response } from 'undici';
import { ExitCode, HalabError, usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';

/** Thrown instead of a plain HTTP request for a file whose checksum halab does not know. */
export class PlainHttpError extends HalabError {
  declare readonly next: string;

  constructor(origin: string) {
    super(
      `The file comes from ${origin} over plain HTTP and without a checksum, so others on the network could change what the VMs run.`,
      {
        next: `Add --sha256 HASH, with the checksum that "${halabCommand(null, 'box serve')}" prints on the server. To download without a checksum, add --yes.`,
        exitCode: ExitCode.usage,
      },
    );
  }
}

/** An HTTP client that honours the proxy environment variables. */
export interface HttpClient {
  /** Whether a proxy is configured. NO_PROXY may still exempt a host. */
  readonly hasProxy: boolean;
  get(url: string, headers: Record<string, string>, signal?: AbortSignal): Promise<Response>;
  /** Closes all connections, including those with an unread response. */
  close(): Promise<void>;
}

/**
 * Creates an HTTP client that honours HTTP_PROXY, HTTPS_PROXY and NO_PROXY, which Node's built-in
 * fetch ignores. The HTTP library (undici) is imported lazily, to keep other commands fast.
 * @param isHttpsOnly Makes a request fail with the cause PlainHttpError if its URL, or the target
 * of any redirect, uses plain HTTP.
 * @throws HalabError (exit 2) if a proxy variable is not a valid URL.
 */
export async function createHttpClient(isHttpsOnly = false): Promise<HttpClient> {
  const httpProxy = readProxyUrl('HTTP_PROXY');
  const httpsProxy = readProxyUrl('HTTPS_PROXY');
  const { EnvHttpProxyAgent, fetch } = await import('undici');
  // A company installs its own certificate authority in the system's store.
  const trust = { ca: [...tls.getCACertificates('default'), ...tls.getCACertificates('system')] };
  // Send plain HTTP as ordinary proxy requests: many proxies allow CONNECT only to port 443.
  const agent = new EnvHttpProxyAgent({
    httpProxy,
    httpsProxy,
    proxyTunnel: false,
    connect: trust,
    requestTls: trust,
    proxyTls: trust,
  });
  const dispatcher = agent.compose((dispatch) => (request, handler) => {
    const origin = String(request.origin);
    if (isHttpsOnly && !origin.startsWith('https:')) throw new PlainHttpError(origin);
    return dispatch(request, handler);
  });
  return {
    hasProxy: httpProxy !== '' || httpsProxy !== '',
    get: (url, headers, signal) => fetch(url, { headers, signal: signal ?? null, dispatcher }),
    close: () => agent.destroy(),
  };
}

/**
 * Reads a proxy URL from the environment, or returns an empty string if none is set. As in curl,
 * the lowercase variable takes precedence and the default scheme is http.
 */
function readProxyUrl(uppercaseName: string): string {
  const name = [uppercaseName.toLowerCase(), uppercaseName].find((key) => process.env[key]);
  if (name === undefined) return '';
  const value = process.env[name] ?? '';
  const url = value.includes('://') ? value : `http://${value}`;
  if (isValidProxyUrl(url)) return url;
  // Do not show the value, because it may contain a password.
  throw usageError(
    `The environment variable ${name} is not a valid proxy URL.`,
    'Use the form http://HOST:PORT or http://USER:PASSWORD@HOST:PORT, and percent-encode special characters in the password.',
  );
}

function isValidProxyUrl(text: string): boolean {
  try {
    const { protocol, username, password } = new URL(text);
    // undici decodes the credentials, which throws on a malformed percent escape.
    decodeURIComponent(`${username}:${password}`);
    return ['http:', 'https:', 'socks:', 'socks5:'].includes(protocol);
  } catch {
    return false;
  }
}
