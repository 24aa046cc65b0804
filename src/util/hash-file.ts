import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';

/** Returns a file's SHA-256 in hex. The file is streamed, so it may be larger than memory. */
export async function hashFile(file: string, signal?: AbortSignal): Promise<string> {
  const hash = createHash('sha256');
  const readOptions = { highWaterMark: 1024 * 1024, signal };
  for await (const chunk of createReadStream(file, readOptions)) hash.update(chunk);
  return hash.digest('hex');
}
