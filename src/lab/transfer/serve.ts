import { createReadStream, statSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { pipeline } from 'node:stream';

/** A box or an image file that the server offers for download. */
export interface ServedFile {
  readonly file: string;
  /** The file name in the URL. */
  readonly name: string;
  /** The hex SHA-256 of the file. */
  readonly sha256: string;
}

/** A byte range of a file. Both ends are inclusive. */
interface ByteRange {
  readonly from: number;
  readonly to: number;
}

/**
 * Parses an HTTP Range header (RFC 9110) and returns the requested byte range. Returns null if the
 * header is missing or unsupported; the server then sends the whole file. Returns 'unsatisfiable'
 * if the range is outside the file.
 */
export function parseRange(
  header: string | undefined,
  size: number,
): ByteRange | null | 'unsatisfiable' {
  const [, first = '', last = ''] = /^bytes=(\d*)-(\d*)$/.exec(header ?? '') ?? [];
  if (first === '' && last === '') return null;
  const range =
    first === ''
      ? { from: Math.max(0, size - Number(last)), to: size - 1 }
      : { from: Number(first), to: Math.min(last === '' ? size - 1 : Number(last), size - 1) };
  return range.from > range.to ? 'unsatisfiable' : range;
}

/**
 * Creates a read-only HTTP server for boxes and image files. The URL path of each is its file
 * name. The path `/` returns a list of the files' checksums.
 */
export function createBoxServer(files: readonly ServedFile[]): Server {
  const byPath = new Map(files.map((served) => [`/${served.name}`, served]));
  return createServer((request, response) => {
    const served = byPath.get(request.url ?? '');
    if (request.method !== 'GET' && request.method !== 'HEAD')
      sendText(response, 405, { allow: 'GET, HEAD' });
    else if (request.url === '/') sendText(response, 200, {}, formatChecksumList(files));
    else if (served === undefined) sendText(response, 404, {});
    else sendFile(served, request, response);
  });
}

/** Returns the checksum and file name of each file, in the output format of sha256sum(1). */
const formatChecksumList = (files: readonly ServedFile[]): string =>
  files.map(({ sha256, name }) => `${sha256}  ${name}\n`).join('');

function sendFile(served: ServedFile, request: IncomingMessage, response: ServerResponse): void {
  const size = statSync(served.file, { throwIfNoEntry: false })?.size;
  if (size === undefined) {
    sendText(response, 404, {});
    return;
  }
  const etag = `"${served.sha256}"`;
  const condition = request.headers['if-range'];
  const isSameVersion = condition === undefined || condition === etag;
  const range = isSameVersion ? parseRange(request.headers.range, size) : null;
  const headers = { etag, 'accept-ranges': 'bytes', 'content-type': 'application/octet-stream' };
  if (range === 'unsatisfiable') {
    sendText(response, 416, { ...headers, 'content-range': `bytes */${size}` });
    return;
  }
  const { from, to } = range ?? { from: 0, to: size - 1 };
  response.writeHead(range === null ? 200 : 206, {
    ...headers,
    'content-length': to - from + 1,
    ...(range === null ? {} : { 'content-range': `bytes ${from}-${to}/${size}` }),
  });
  // An empty file has no valid `end` offset for createReadStream.
  if (request.method === 'HEAD' || size === 0) response.end();
  // Ignore errors: a client may disconnect at any time.
  else pipeline(createReadStream(served.file, { start: from, end: to }), response, () => {});
}

function sendText(
  response: ServerResponse,
  status: number,
  headers: Record<string, string>,
  text = '',
): void {
  response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8', ...headers });
  response.end(text);
}
