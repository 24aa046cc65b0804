import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { writeFileDurably } from '../util/durable-file.ts';
import { HalabError } from '../util/errors.ts';
import { describeFailure } from '../util/local-runner.ts';
import { getHalabHome, makeDir } from '../util/paths.ts';
import { tryReadText } from '../util/read-file.ts';
import type { Runner } from '../util/run.ts';

const DAY_MS = 24 * 60 * 60 * 1000;
/**
 * Safari and Chrome on macOS reject certificates valid for over 825 days, with no way to override.
 */
const VALIDITY_DAYS = 365;
/**
 * A certificate is renewed when it has fewer days left, so that it cannot expire during a course.
 */
const MIN_REMAINING_DAYS = 30;
/** `ub-common-name` in RFC 5280. */
const MAX_COMMON_NAME_CHARS = 64;

/**
 * Returns a self-signed TLS certificate and its private key for an IP address or a DNS name, as one
 * PEM string. Creates the certificate if none is stored or the stored one expires soon. All labs
 * share the stored certificate, so the user has to accept it in the browser only once.
 * @throws HalabError if openssl is missing or fails.
 */
export async function ensureCertificate(address: string, run: Runner): Promise<string> {
  const dir = join(getHalabHome(), 'desk');
  const file = join(dir, `${address}.pem`);
  const stored = tryReadText(file);
  if (stored !== null && isCertificateUsable(stored)) return stored;
  makeDir(dir);
  const pem = await createCertificate(address, dir, run);
  writeFileDurably(file, pem, { mode: 0o600 });
  return pem;
}

/** Returns a certificate's SHA-256 fingerprint in the format that browsers display. */
export const getFingerprint = (pem: string): string => new X509Certificate(pem).fingerprint256;

function isCertificateUsable(pem: string): boolean {
  try {
    return Date.parse(new X509Certificate(pem).validTo) > Date.now() + MIN_REMAINING_DAYS * DAY_MS;
  } catch {
    // Treat a corrupt certificate as missing.
    return false;
  }
}

async function createCertificate(address: string, dir: string, run: Runner): Promise<string> {
  const { privateKey } = generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
    publicKeyEncoding: { type: 'spki', format: 'pem' },
  });
  const tempDir = mkdtempSync(join(dir, 'new-'));
  try {
    const [keyFile, configFile] = [join(tempDir, 'key.pem'), join(tempDir, 'openssl.cnf')];
    writeFileSync(keyFile, privateKey, { mode: 0o600 });
    writeFileSync(configFile, formatOpensslConfig(address));
    const result = await run(
      [
        'openssl',
        'req',
        '-new',
        '-x509',
        '-key',
        keyFile,
        '-config',
        configFile,
        '-days',
        `${VALIDITY_DAYS}`,
      ],
      { timeoutMs: 60_000 },
    );
    if (result.exitCode !== 0)
      throw new HalabError('Cannot create the TLS certificate for the web UI.', {
        reason: describeFailure(result),
        next: 'Install or repair the openssl package, then run the command again.',
      });
    return `${result.stdout.trim()}\n${privateKey}`;
  } finally {
    rmSync(tempDir, { recursive: true });
  }
}

/**
 * Returns the openssl configuration for creating a TLS server certificate for the given address.
 * The host's openssl.cnf is not used, because it may mark the certificate as a CA certificate.
 * Firefox rejects a server that presents a CA certificate.
 */
const formatOpensslConfig = (address: string): string => `[req]
prompt = no
distinguished_name = name
x509_extensions = use
[name]
CN = ${`halab at ${address}`.slice(0, MAX_COMMON_NAME_CHARS)}
[use]
subjectAltName = ${isIP(address) === 0 ? 'DNS' : 'IP'}:${address}
basicConstraints = critical, CA:FALSE
keyUsage = critical, digitalSignature
extendedKeyUsage = serverAuth
`;
