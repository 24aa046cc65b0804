import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { watcherOf } from '../../app/live/watcher.ts';
import { openStudy } from '../../app/session/study.ts';
import { type Lab, readLab } from '../../lab/lab.ts';
import { kindOf } from '../../lab/providers/index.ts';
import { sshShell } from '../../lab/ssh.ts';
import { ExitCode, HalabError, usageError } from '../../util/errors.ts';
import { runLocally } from '../../util/local-runner.ts';
import { packageRoot } from '../../util/paths.ts';
import { openerIn, openInBrowser } from '../../web/browser.ts';
import { certificateFor, fingerprintOf } from '../../web/certificate.ts';
import { addressIn, type Place } from '../../web/place.ts';
import { openDesk } from '../../web/server.ts';
import { type GlobalOptions, labName, say } from './context.ts';
import { interruption } from './ctrl-c.ts';
import { actionsOn } from './lab-actions.ts';

interface DeskOptions {
  readonly port?: number;
  readonly listen?: string;
  /** false: --no-open. */
  readonly open?: boolean;
}

/** Serves the lab in a browser until Ctrl-C: one of this computer, or, where an address is named, of another. */
export async function desk(global: GlobalOptions, options: DeskOptions): Promise<ExitCode> {
  const name = labName(global);
  const lab = readLab(name);
  const page = join(packageRoot, 'dist', 'web', 'page');
  if (!existsSync(join(page, 'index.html')))
    throw new HalabError('The page has not been built yet.', { next: 'npm run build' });
  const at = await placeOf(options);
  const interrupted = interruption();
  const study = await openStudy(name);
  const watcher = await watcherOf(name);
  const served = await openDesk({
    lab,
    study,
    watcher,
    page,
    at,
    shell: sshShell(lab, runLocally, { onLooker: true }),
    actions: async () => actionsOn(name, await openStudy(name)),
  });
  say(
    at.pem === null
      ? `Your browser finds the lab at this address, which is yours alone:\n\n    ${served.address}\n`
      : toOthers(served.address, fingerprintOf(at.pem), lab),
  );
  say('It is there as long as this runs. Ctrl-C ends it.');
  const { stdout, platform, env } = process;
  const opener = openerIn({ isTerminal: stdout.isTTY === true, platform, env });
  if (opener !== null && options.open !== false && options.listen === undefined)
    openInBrowser(served.address, opener);
  try {
    await watcher.watch(interrupted);
    const work = served.atWork();
    if (work !== null) say(`Stopping in order: ${work}. A second Ctrl-C stops at once.`);
    await served.close(null);
  } catch (error) {
    await served.close(error);
    throw error;
  }
  return ExitCode.interrupted;
}

/** The loopback address, unless another one is named. */
async function placeOf({ port = 0, listen }: DeskOptions): Promise<Place> {
  if (listen === undefined) return { address: '127.0.0.1', port, pem: null };
  const named = addressIn(listen);
  if (named.port !== null && port !== 0)
    throw usageError(
      'The port is named twice.',
      `halab desk --listen ${named.address} --port ${port}`,
    );
  const pem = await certificateFor(named.address, runLocally);
  return { address: named.address, port: named.port ?? port, pem };
}

/** Two lines of 16 bytes each, to be compared by eye. */
const inTwo = (fingerprint: string): string =>
  `    ${fingerprint.slice(0, 47)}\n    ${fingerprint.slice(48)}`;

/** What a guest has besides the machines; see SECURITY.md. */
const besides = (lab: Pick<Lab, 'record'>): string =>
  kindOf(lab).ownNetwork
    ? 'Nothing else on this computer is given away.'
    : `From the machines they reach every network that the provider ${lab.record.provider} allows:
that may be this computer, your own network and the internet.`;

/** What is said when other computers are let in. */
export const toOthers = (
  address: string,
  fingerprint: string,
  lab: Pick<Lab, 'record'>,
): string => `\
Other computers can open the lab now, at this address:

    ${address}

Whoever has it gets root shells on the lab's machines, and can run drills, reset
the lab, shut it down and bring it up.
${besides(lab)}
So tell the address to nobody whom you would not let sit here.

The browser will warn, since halab has made the certificate itself. Look at the
certificate, and go on only if it has this SHA-256 fingerprint:

${inTwo(fingerprint)}
`;
