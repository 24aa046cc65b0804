import { createHmac } from 'node:crypto';
import type { Context, MiddlewareHandler } from 'hono';
import { setCookie } from 'hono/cookie';
import { getBasePath, isEqualConstantTime, readCookies } from '../../web/auth.ts';

// Each person's pages are below a secret path, and their cookie is limited to that path. Browsers
// send a cookie to every port of a host, so it could otherwise reach a server that a seat runs.
//
// A cookie holds the time of its expiry, signed with the person's key. A sign-in therefore needs no
// disk space, and replacing the key ends all sign-ins of that person.

const COOKIE_NAME = 'halab-classroom';
/** A page on another port can add cookies of the same name. Each costs a signature check. */
const MAX_COOKIES = 8;

export type Area = 'desk' | 'board' | 'projector';

/** A learner's sign-in lasts for a whole class. The other two are renewed by opening a link. */
const LIFETIME_HOURS: Readonly<Record<Area, number>> = { desk: 7 * 24, board: 16, projector: 16 };

/** Returns the path of the pages that a key gives access to, with a trailing slash. */
export const getSessionPath = (area: Area, key: string): string => `/${area}${getBasePath(key)}/`;

const signExpiry = (key: string, expiresAtMs: number): string =>
  `${expiresAtMs}.${createHmac('sha256', key).update(String(expiresAtMs)).digest('base64url')}`;

/** Sets a person's cookie, and returns the path of their page. */
export function startSession(c: Context, url: string, area: Area, key: string): string {
  const path = getSessionPath(area, key);
  const lifetimeSeconds = LIFETIME_HOURS[area] * 3600;
  setCookie(c, COOKIE_NAME, signExpiry(key, Date.now() + lifetimeSeconds * 1000), {
    path,
    httpOnly: true,
    // With Strict, the cookie would be missing after the redirect from an OpenID Connect provider.
    sameSite: 'Lax',
    secure: url.startsWith('https:'),
    maxAge: lifetimeSeconds,
  });
  return path;
}

export interface Session {
  /** Becomes false when the sign-in expires or its key is replaced. */
  isValid(): boolean;
}

/** Returns the sign-in of a request, or null if it has no valid one for this key. */
export function findSession(
  c: Context,
  area: Area,
  getKey: () => string | undefined,
): Session | null {
  const key = getKey();
  if (key === undefined || !c.req.path.startsWith(getSessionPath(area, key))) return null;
  for (const cookie of readCookies(c, COOKIE_NAME).slice(0, MAX_COOKIES)) {
    const expiresAtMs = Number.parseInt(cookie, 10);
    const isValid = (): boolean => Date.now() < expiresAtMs && getKey() === key;
    if (isValid() && isEqualConstantTime(cookie, signExpiry(key, expiresAtMs))) return { isValid };
  }
  return null;
}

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
