import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createLabActions } from '../../src/app/actions/create-lab-actions.ts';
import { createIncidentActions } from '../../src/app/actions/incident-actions.ts';
import { openCourseState } from '../../src/app/course/course-state.ts';
import { createWatcher, type Watcher } from '../../src/app/live/leader-election.ts';
import type { LabState } from '../../src/lab/state/lab.ts';
import { runLocally } from '../../src/util/local-runner.ts';
import { ensureCertificate } from '../../src/web/certificate.ts';
import type { ListenAddress } from '../../src/web/listen-address.ts';
import { startWebServer, type WebServer } from '../../src/web/server.ts';
import { writeFakeExecutable } from '../support/fake-executable.ts';
import { createInMemoryLab, type InMemoryLab } from '../support/in-memory-lab.ts';

/**
 * A web server for an in-memory lab. Its terminals run a shell on the host in a pseudo-terminal.
 */
export interface InMemoryServer {
  readonly memory: InMemoryLab;
  readonly server: WebServer;
  readonly listenAddress: ListenAddress;
  readonly watcher: Watcher;
  /** The directory that contains the fake ssh. */
  readonly binDir: string;
  close(): Promise<void>;
}

interface InMemoryServerOptions {
  readonly labState?: Partial<LabState>;
  /** The name of the fixture that polls return. */
  readonly fixture?: string;
  /** The directory with the built page. The default is a one-line stub page. */
  readonly pageDir?: string;
  readonly port?: number;
  /** An external address to listen on, with TLS. */
  readonly listen?: string;
  /** How many real milliseconds the poller treats as one second. */
  readonly secondMs?: number;
  /** The clock for rate limiting. */
  readonly clock?: () => number;
  /** Runs after HALAB_HOME is set and before the course is loaded. */
  readonly prepare?: () => void;
}

export async function serveInMemory(options: InMemoryServerOptions = {}): Promise<InMemoryServer> {
  const { labState, fixture = 'vip-started', port = 0, secondMs = 20, listen } = options;
  const memory = createInMemoryLab({ machineCount: 3, ...labState });
  memory.fixture = () => fixture;
  options.prepare?.();
  const dir = mkdtempSync(join(tmpdir(), 'halab-desk-'));
  const page = join(dir, 'page');
  mkdirSync(join(page, 'assets'), { recursive: true });
  writeFileSync(join(page, 'index.html'), '<!doctype html><title>halab</title>');
  writeFileSync(join(page, 'assets', 'page-1234.js'), 'document.title = "page"');
  const binDir = join(dir, 'programs');
  writeFakeSsh(binDir);
  const originalPath = process.env.PATH;
  process.env.PATH = `${binDir}${delimiter}${originalPath}`;
  const stop = new AbortController();
  const watcher = await createWatcher('test', memory.deps, secondMs);
  const watching = watcher.watch(stop.signal);
  watching.catch(() => {});
  const listenAddress: ListenAddress =
    listen === undefined
      ? { address: '127.0.0.1', port, pem: null }
      : { address: listen, port, pem: await ensureCertificate(listen, runLocally) };
  const server = await startWebServer({
    ...{ lab: memory.lab, courseState: await openCourseState('test'), watcher, listenAddress },
    pageDir: options.pageDir ?? page,
    clock: options.clock,
    incidents: labState?.purpose === 'incidents' ? createIncidentActions('test', false) : undefined,
    shell: memory.deps.createShell(memory.lab),
    getActions: async () => createLabActions('test', await openCourseState('test'), memory.deps),
  });
  return {
    ...{ memory, server, listenAddress, watcher, binDir },
    async close() {
      stop.abort();
      await watching.catch(() => {});
      await server.close(null);
      process.env.PATH = originalPath;
      memory.remove();
      rmSync(dir, { recursive: true });
    },
  };
}

/** Creates a directory with an `ssh` that runs a shell on the host instead of on a VM. */
export function writeFakeSsh(binDir: string): void {
  mkdirSync(binDir);
  const ssh = fileURLToPath(new URL('fake-ssh.mjs', import.meta.url));
  // Skip the host's and the user's shell profiles, whose effects and run time are unpredictable.
  writeFakeExecutable(binDir, 'shell', 'exec bash --noprofile --norc');
  writeFakeExecutable(
    binDir,
    'ssh',
    `SHELL="${join(binDir, 'shell')}" exec "${process.execPath}" "${ssh}" "$@"`,
  );
}
