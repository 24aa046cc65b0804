import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import tls from 'node:tls';
import { Server as ProxyServer } from 'proxy-chain';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { downloadFile } from '../../../src/lab/transfer/download.ts';
import { runLocally } from '../../../src/util/local-runner.ts';
import { ensureCertificate } from '../../../src/web/certificate.ts';

/** Starts an HTTPS server whose certificate no public authority has signed. */
async function startServer(usesProxy: boolean) {
  const pem = await ensureCertificate('127.0.0.1', runLocally);
  const server = createServer({ key: pem, cert: pem }, (_, response) => response.end('content'));
  const onConnection = vi.fn();
  await once(server.on('connection', onConnection).listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  if (usesProxy) {
    const proxy = new ProxyServer({ host: '127.0.0.1', port: 0 });
    await proxy.listen();
    vi.stubEnv('https_proxy', `http://127.0.0.1:${proxy.port}`);
    onTestFinished(() => proxy.close(true).finally(() => vi.unstubAllEnvs()));
  }
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const file = join(process.env.HOME ?? '', 'download');
  return { pem, onConnection, options: { url, file, reportProgress: () => {}, retryDelayMs: 0 } };
}

describe.each([false, true])('a download (through a proxy: %s)', (usesProxy) => {
  it('stops at an unknown certificate authority, and says how to trust it', async () => {
    const { options, onConnection } = await startServer(usesProxy);
    await expect(downloadFile(options)).rejects.toMatchObject({
      reason: expect.stringContaining('self-signed certificate'),
      next: expect.stringContaining('NODE_EXTRA_CA_CERTS'),
    });
    expect(onConnection).toHaveBeenCalledOnce();
  });

  // The "default" store includes NODE_EXTRA_CA_CERTS.
  it.each(['system', 'default'])('trusts the %s store of certificates', async (store) => {
    const { options, pem } = await startServer(usesProxy);
    const spy = vi.spyOn(tls, 'getCACertificates');
    spy.mockImplementation((type) => (type === store ? [pem] : []));
    onTestFinished(() => spy.mockRestore());
    await downloadFile(options);
    expect(readFileSync(options.file, 'utf8')).toBe('content');
  });
});
