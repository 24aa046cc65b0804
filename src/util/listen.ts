import { once } from 'node:events';
import type { Server } from 'node:net';
import { usageError } from './errors.ts';

/**
 * Makes a server listen on a local address. Port 0 selects any free port.
 * @param advice The next step to suggest to the user if the server cannot listen.
 * @throws HalabError (exit code 2) if the port is in use or privileged, or the address is not
 * local.
 */
export async function listenOn(
  server: Server,
  { address, port }: { readonly address: string; readonly port: number },
  advice: string,
): Promise<void> {
  try {
    server.listen(port, address);
    await once(server, 'listening');
  } catch (error) {
    const { code, syscall, message } = error as NodeJS.ErrnoException;
    if (code === 'EADDRINUSE') throw usageError(`Port ${port} is already in use.`, advice);
    if (code === 'EACCES')
      throw usageError(`You do not have permission to listen on port ${port}: ${message}`, advice);
    // A host name may not resolve, or the DNS server may be unreachable.
    if (code === 'EADDRNOTAVAIL' || syscall === 'getaddrinfo')
      throw usageError(`"${address}" is not an address of this host.`, advice);
    throw error;
  }
}
