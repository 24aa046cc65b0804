import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import writeFileAtomic from 'write-file-atomic';
import { HalabError } from '../util/errors.ts';
import { describeFailure } from '../util/local-runner.ts';
import { getHalabHome, makeDir } from '../util/paths.ts';
import { textOf } from '../util/read-file.ts';
import type { Runner } from '../util/run.ts';

const day = 24 * 60 * 60 * 1000;
/** Days that a certificate lasts: Safari and Chrome on a Mac take none of more than 825, not even from who insists. */
const lasts = 365;
/** One with fewer days left is made anew: it must outlast a course. */
const spare = 30;

/**
 * The certificate for one of this computer's addresses, and its key, both as PEM in one text. They are kept, so that a browser that was
 * told to go on does so the next time, and belong to no lab: all labs share the computer's addresses.
 * @throws HalabError when openssl is not there, or fails.
 */
export async function certificateFor(address: string, run: Runner): Promise<string> {
  const folder = join(getHalabHome(), 'desk');
  const file = join(folder, `${address}.pem`);
  const kept = textOf(file);
  if (kept !== null && isGood(kept)) return kept;
  makeDir(folder);
  const pem = await make(address, folder, run);
  writeFileAtomic.sync(file, pem, { mode: 0o600 });
  return pem;
}

/** The SHA-256 fingerprint, as browsers show it. */
export const fingerprintOf = (pem: string): string => new X509Certificate(pem).fingerprint256;

function isGood(pem: string): boolean {
  try {
    return Date.parse(new X509Certificate(pem).validTo) > Date.now() + spare * day;
  } catch {
    // A damaged one is none.
    return false;
  }
}

async function make(address: string, folder: string, run: Runner): Promise<string> {
  const { privateKey } = generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
    publicKeyEncoding: { type: 'spki', format: 'pem' },
  });
  const workshop = mkdtempSync(join(folder, 'new-'));
  try {
    const [key, settings] = [join(workshop, 'key.pem'), join(workshop, 'openssl.cnf')];
    writeFileSync(key, privateKey, { mode: 0o600 });
    writeFileSync(settings, settingsFor(address));
    const made = await run(
      ['openssl', 'req', '-new', '-x509', '-key', key, '-config', settings, '-days', `${lasts}`],
      { timeout: 60_000 },
    );
    if (made.exitCode !== 0)
      throw new HalabError('The certificate for the desk could not be made.', {
        reason: describeFailure(made),
        next: 'Install the package openssl, or mend it, then type the command again.',
      });
    return `${made.stdout.trim()}\n${privateKey}`;
  } finally {
    rmSync(workshop, { recursive: true });
  }
}

/** All of it said here: the computer's own openssl.cnf may make it an authority, which Firefox does not take for a server. */
const settingsFor = (address: string): string => `[req]
prompt = no
distinguished_name = name
x509_extensions = use
[name]
CN = halab desk at ${address}
[use]
subjectAltName = IP:${address}
basicConstraints = critical, CA:FALSE
keyUsage = critical, digitalSignature
extendedKeyUsage = serverAuth
`;
