import { randomBytes } from 'node:crypto';
import { Hono } from 'hono';
import { halabCommand } from '../util/halab-command.ts';
import { formatUrlHost } from '../util/local-addresses.ts';
import { createAuthMiddleware, formatAccessHint, getBasePath } from './auth.ts';
import { ConnectionPool, markConnections } from './connection-pool.ts';
import { createDesk, type DeskOptions } from './desk.ts';
import { listen } from './listen.ts';
import type { ListenAddress } from './listen-address.ts';
import { addSecurityHeaders, limitRequestRate, servePageFiles } from './middleware.ts';
import { REQUEST_RATE_LIMIT, TokenBucket } from './rate-limit.ts';
import { servePrivateTerminal } from './terminal.ts';

const MAX_CONNECTIONS = 100;

interface WebServerOptions extends DeskOptions {
  /** The directory that contains the built page. */
  readonly pageDir: string;
  readonly listenAddress: ListenAddress;
}

/** A running web UI server. */
export interface WebServer {
  /** The URL to open, including the token. */
  readonly url: string;
  /** Returns the title of the running action, or null if the server is idle. */
  getRunningAction(): string | null;
  /**
   * Stops the running action, waits for it, notifies the pages and closes all connections.
   * @param error The cause of the shutdown, or null if the user requested it.
   */
  close(error: unknown): Promise<void>;
}

/**
 * Starts the web UI server for a lab, with a new random access token.
 * @throws HalabError if the address or port is unavailable.
 */
export async function startWebServer(options: WebServerOptions): Promise<WebServer> {
  const { listenAddress, pageDir, clock } = options;
  const { address, pem } = listenAddress;
  const labName = options.lab.state.name;
  const scheme = pem === null ? 'http' : 'https';
  const host = formatUrlHost(address);
  const token = randomBytes(32).toString('base64url');
  const basePath = getBasePath(token);
  const connections = new ConnectionPool(MAX_CONNECTIONS);
  const desk = createDesk(options, servePrivateTerminal);
  const app = new Hono();
  app.use(
    addSecurityHeaders,
    createAuthMiddleware(token, labName, {
      scheme,
      hosts: pem === null ? [host, 'localhost'] : [host],
    }),
    markConnections(connections),
    // Rate-limit after authentication. An unauthenticated client can have the same address as the
    // user, and must not be able to use up the user's quota.
    limitRequestRate(new TokenBucket(REQUEST_RATE_LIMIT, clock)),
  );
  app.route(`${basePath}/api`, desk.api);
  app.get(`${basePath}/*`, servePageFiles(pageDir, basePath));
  const server = await listen(listenAddress, app, connections, {
    access: formatAccessHint(labName),
    otherPort: `To let halab pick a free port, run the command without a port: ${halabCommand(labName, pem === null ? 'desk' : 'desk --listen ADDRESS')}`,
  }).catch(async (error) => {
    await desk.stop(error);
    throw error;
  });
  return {
    url: `${scheme}://${host}:${server.port}/?token=${token}`,
    getRunningAction: () => desk.runner.runningTitle,
    async close(error) {
      await desk.stop(error);
      await server.close();
    },
  };
}
