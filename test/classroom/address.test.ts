import { X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { type AddressOptions, resolveHubAddress } from '../../src/classroom/address.ts';

const resolve = (options: Partial<AddressOptions>) =>
  resolveHubAddress({ port: 0, tls: true, ...options });

it('uses plain HTTP on loopback by default', async () => {
  expect((await resolve({})).listenAddress).toEqual({ address: '127.0.0.1', port: 0, pem: null });
});

it('creates a certificate for the name in --url, and accepts it as a given one', async () => {
  const created = await resolve({ listen: '127.0.0.1', url: 'https://class.example.org:8614/' });
  expect(created).toMatchObject({ url: 'https://class.example.org:8614', isSelfSigned: true });
  const pem = created.listenAddress.pem ?? '';
  expect(new X509Certificate(pem).subjectAltName).toBe('DNS:class.example.org');
  const file = join(process.env.HOME ?? '', 'given.pem');
  writeFileSync(file, pem);
  const given = await resolve({ cert: file, key: file });
  expect(given).toMatchObject({ isSelfSigned: false, listenAddress: { pem: `${pem}\n${pem}` } });
});

it.each([
  [{ listen: 'class.example.org' }, /is not an IP address/],
  [{ listen: '192.0.2.1' }, /is not an address of this host/],
  [{ listen: '0.0.0.0' }, /cannot tell which address/],
  [{ url: 'http://class.example.org' }, /must be an https address/],
  [{ url: 'https://example.org/class' }, /without a path/],
  [{ cert: 'cert.pem' }, /must be given together/],
  [{ cert: 'missing.pem', key: 'missing.pem' }, /Cannot use the TLS certificate/],
  [{ listen: '127.0.0.1', tls: false }, /behind a proxy/],
])('rejects %o', async (options, message) => {
  const error = { exitCode: 2, message: expect.stringMatching(message) };
  await expect(resolve(options)).rejects.toMatchObject(error);
});
