import { serveStatic } from '@hono/node-server/serve-static';
import type { MiddlewareHandler } from 'hono';
import { bodyLimit } from 'hono/body-limit';
import { secureHeaders } from 'hono/secure-headers';
import type { TokenBucket } from './rate-limit.ts';

const MAX_BODY_BYTES = 16 * 1024;

export const limitBodySize = bodyLimit({
  maxSize: MAX_BODY_BYTES,
  onError: (c) => c.text('The request body is too large.', 413),
});

/** Answers with status 429 while the bucket is empty. */
export const limitRequestRate =
  (requests: TokenBucket): MiddlewareHandler =>
  async (c, next) =>
    requests.take()
      ? next()
      : c.text('Too many requests. Try again in a second.', 429, { 'Retry-After': '1' });

/** Allows a page to load only the server's own scripts, and forbids other sites to frame it. */
export const addSecurityHeaders = secureHeaders({
  contentSecurityPolicy: {
    defaultSrc: ["'none'"],
    scriptSrc: ["'self'"],
    // xterm.js creates style elements.
    styleSrc: ["'self'", "'unsafe-inline'"],
    imgSrc: ["'self'", 'data:', 'blob:'],
    fontSrc: ["'self'"],
    connectSrc: ["'self'"],
    baseUri: ["'none'"],
    formAction: ["'none'"],
    frameAncestors: ["'none'"],
  },
  xFrameOptions: 'DENY',
  // Links in lessons must not leak the secret base path.
  referrerPolicy: 'no-referrer',
  strictTransportSecurity: false,
});

/** Serves the files of a built page below a path prefix. */
export const servePageFiles = (pageDir: string, basePath: string): MiddlewareHandler =>
  serveStatic({
    root: pageDir,
    rewriteRequestPath: (requestPath) => requestPath.slice(basePath.length),
    onFound(file, c) {
      // Vite puts a content hash in the names of these files.
      const isImmutable = file.includes('/assets/');
      c.header('Cache-Control', isImmutable ? 'private, max-age=31536000, immutable' : 'no-cache');
    },
  });
