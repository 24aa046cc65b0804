import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ensureIncidentLab } from '../../app/incidents/prepare.ts';
import { isMeantForIncidents } from '../../app/lab/incident-lab.ts';
import { readLab } from '../../lab/state/lab.ts';
import { ExitCode, HalabError, usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { runLocally } from '../../util/local-runner.ts';
import { packageRoot } from '../../util/paths.ts';
import { findBrowserOpener, openInBrowser } from '../../web/browser.ts';
import { ensureCertificate, getFingerprint } from '../../web/certificate.ts';
import { type ListenAddress, parseListenAddress } from '../../web/listen-address.ts';
import { loadDeskOptions } from '../../web/open-desk.ts';
import { startWebServer } from '../../web/server.ts';
import { formatCertificateNotice } from '../certificate-notice.ts';
import { type GlobalOptions, getLabName, print, printText } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { renderText } from '../terminal/render/text.ts';

interface DeskOptions {
  readonly port?: number;
  readonly listen?: string;
  /** False if `--no-open` was given. */
  readonly open?: boolean;
}

/** Serves the web UI until Ctrl-C. Only this host can connect unless `--listen` is given. */
export async function runDeskCommand(
  global: GlobalOptions,
  options: DeskOptions,
): Promise<ExitCode> {
  const labName = getLabName(global);
  if (isMeantForIncidents(labName)) ensureIncidentLab(labName);
  // Report a missing lab before the server starts.
  readLab(labName);
  const pageDir = join(packageRoot, 'dist', 'web', 'page');
  if (!existsSync(join(pageDir, 'index.html')))
    throw new HalabError('The web UI cannot start, because it has not been built yet.', {
      next: 'npm run build',
    });
  const listenAddress = await resolveListenAddress(labName, options);
  const interrupted = createInterruptSignal();
  const deskOptions = await loadDeskOptions(labName, global.yes);
  const server = await startWebServer({ ...deskOptions, pageDir, listenAddress });
  print(
    listenAddress.pem === null
      ? `${renderText('Open this address in your browser. It grants access to the lab, so keep it private:')}\n\n    ${server.url}\n`
      : formatRemoteAccessNotice(server.url, getFingerprint(listenAddress.pem)),
  );
  printText('The web UI is available while this command runs. Press Ctrl-C to stop.');
  const { stdout, platform, env } = process;
  const opener = findBrowserOpener({ isTerminal: stdout.isTTY === true, platform, env });
  if (opener !== null && options.open !== false && options.listen === undefined)
    openInBrowser(server.url, opener);
  try {
    await deskOptions.watcher.watch(interrupted);
    const runningAction = server.getRunningAction();
    if (runningAction !== null)
      printText(
        `Waiting for the current action to stop: ${runningAction}. Press Ctrl-C again to exit immediately.`,
      );
    await server.close(null);
  } catch (error) {
    await server.close(error);
    throw error;
  }
  return ExitCode.interrupted;
}

/**
 * Returns the address and port on which the web UI listens. The default is 127.0.0.1 without TLS.
 * With `--listen`, this also loads or creates a TLS certificate for the given address.
 */
async function resolveListenAddress(
  labName: string,
  { port = 0, listen }: DeskOptions,
): Promise<ListenAddress> {
  if (listen === undefined) return { address: '127.0.0.1', port, pem: null };
  const parsed = parseListenAddress(labName, listen);
  if (parsed.port !== null && port !== 0)
    throw usageError(
      'Both --listen and --port specify a port. Specify the port only once.',
      halabCommand(labName, `desk --listen ${parsed.address} --port ${port}`),
    );
  const pem = await ensureCertificate(parsed.address, runLocally);
  return { address: parsed.address, port: parsed.port ?? port, pem };
}

/**
 * Formats the notice that `halab desk --listen` prints: the URL of the web UI, a security warning,
 * and the fingerprint of the TLS certificate.
 */
export const formatRemoteAccessNotice = (address: string, fingerprint: string): string => `\
Other hosts can now open the lab at this address:

    ${address}

Anyone who has this address gets root shells on the lab's VMs and can run
drills, reset the lab, shut it down and start it.
Remote users can access only the lab, and nothing else on this host.
Share the address only with people whom you would trust at your keyboard.

${formatCertificateNotice(fingerprint)}`;
