import { once } from 'node:events';
import type { Server } from 'node:net';
import { usageError } from './errors.ts';

/**
 * Has a server listen at an address of this computer; port 0: any that is free.
 * @throws HalabError (exit 2) when the two are not to be had; `next`: what to type then.
 */
export async function listenOn(
  server: Server,
  { address, port }: { readonly address: string; readonly port: number },
  next: string,
): Promise<void> {
  try {
    server.listen(port, address);
    await once(server, 'listening');
  } catch (error) {
    const { code, syscall, message } = error as NodeJS.ErrnoException;
    if (code === 'EADDRINUSE') throw usageError(`The port ${port} is taken.`, next);
    if (code === 'EACCES') throw usageError(`You may not use the port ${port}: ${message}`, next);
    // A name may lead nowhere, or there may be nobody to ask for it.
    if (code === 'EADDRNOTAVAIL' || syscall === 'getaddrinfo')
      throw usageError(`"${address}" is no address of this computer.`, next);
    throw error;
  }
}
