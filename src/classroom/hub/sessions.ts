import type { Context, MiddlewareHandler } from 'hono';
import { setCookie } from 'hono/cookie';
import { getBasePath, hasCookie } from '../../web/auth.ts';

// Each person's pages are below a secret path, and their cookie is limited to that path. Browsers
// send a cookie to every port of a host, so it could otherwise reach a server that a seat runs.

const COOKIE_NAME = 'halab-classroom';
const COOKIE_LIFETIME_SECONDS = 30 * 24 * 60 * 60;

export type Area = 'desk' | 'board';

/** Returns the path of the pages that a token gives access to, without a trailing slash. */
export const getSessionPath = (area: Area, token: string): string =>
  `/${area}${getBasePath(token)}`;

/** Sets the cookie of a learner or the instructor, and returns the path of their page. */
export function startSession(c: Context, url: string, area: Area, token: string): string {
  const path = `${getSessionPath(area, token)}/`;
  setCookie(c, COOKIE_NAME, token, {
    path,
    httpOnly: true,
    // With Strict, the cookie would be missing after the redirect from an OpenID Connect provider.
    sameSite: 'Lax',
    secure: url.startsWith('https:'),
    maxAge: COOKIE_LIFETIME_SECONDS,
  });
  return path;
}

export const hasSession = (c: Context, token: string): boolean => hasCookie(c, COOKIE_NAME, token);

/**
 * Rejects POST requests and WebSockets that another site has started. The hub accepts any host name,
 * because a page that reaches it through DNS rebinding has no cookie.
 */
export const requireSameOrigin: MiddlewareHandler = async (c, next) => {
  const origin = c.req.header('origin');
  const isOriginOptional = c.req.method === 'GET' && c.req.header('upgrade') === undefined;
  const isAllowed =
    origin === undefined
      ? isOriginOptional
      : origin.replace(/^https?:\/\//, '') === c.req.header('host');
  return isAllowed ? next() : c.text('Requests from other sites are not allowed.', 403);
};
