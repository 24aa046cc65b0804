import { createHash, timingSafeEqual } from 'node:crypto';
import type { Context, MiddlewareHandler } from 'hono';
import { setCookie } from 'hono/cookie';
import { halabCommand } from '../util/halab-command.ts';

/** Servers can share this cookie name, because each sets it for a different path. */
const COOKIE_NAME = 'halab-desk';

/**
 * Returns the advice that the server sends when it rejects an HTTP request. The advice tells the
 * user to open the URL that was printed by `halab desk`, the command that starts the web UI.
 */
export const formatAccessHint = (labName: string): string =>
  `Open the URL that \`${halabCommand(labName, 'desk')}\` printed. It is valid until that command exits.\n`;

/** The scheme and the host names under which the server may be requested. */
interface AllowedOrigin {
  readonly scheme: 'http' | 'https';
  readonly hosts: readonly string[];
}

/**
 * Returns the secret path prefix of all routes: "/" followed by a hash of the access token.
 *
 * Browsers send a cookie to every port of a host, so a server that another user runs on this host
 * could receive halab's cookie. To prevent that, halab restricts its cookie to this path, which
 * other users cannot guess. The hash does not reveal the token.
 */
export const getBasePath = (token: string): string => `/${sha256(token).toString('hex', 0, 16)}`;

/**
 * Creates the authentication middleware. It exchanges the token in the URL for an HttpOnly cookie.
 * A request needs that cookie, an allowed `Host` header (against DNS rebinding) and a matching
 * `Origin` (against CSRF).
 */
export function createAuthMiddleware(
  token: string,
  labName: string,
  { scheme, hosts }: AllowedOrigin,
): MiddlewareHandler {
  const path = `${getBasePath(token)}/`;
  const accessHint = formatAccessHint(labName);
  return async (c, next) => {
    const host = c.req.header('host') ?? '';
    // Ignore the port. It differs behind `ssh -L`, and browsers omit a default port.
    const name = host.replace(/:\d+$/, '');
    if (!hosts.includes(name))
      return c.text(`This server does not accept the host name "${host}". ${accessHint}`, 421);
    const origin = c.req.header('origin');
    const isOriginOptional = c.req.method === 'GET' && c.req.header('upgrade') === undefined;
    if (origin === undefined ? !isOriginOptional : origin !== `${scheme}://${host}`)
      return c.text(`Requests from other sites are not allowed. ${accessHint}`, 403);
    const candidate = c.req.query('token');
    if (c.req.path === '/' && candidate !== undefined && isEqualConstantTime(candidate, token)) {
      const secure = scheme === 'https';
      // With SameSite=Strict, a user who follows a link from another site would be redirected
      // without the cookie. Lax only lets other sites navigate here.
      setCookie(c, COOKIE_NAME, token, { httpOnly: true, sameSite: 'Lax', path, secure });
      // Redirect to remove the token from the address bar and the browser history.
      return c.redirect(path, 303);
    }
    if (!hasCookie(c, COOKIE_NAME, token)) return c.text(accessHint, 401);
    return next();
  };
}

/**
 * Returns the undecoded values of all cookies with a name. A page on another port can set a second
 * cookie with the same name.
 */
export const readCookies = (c: Context, name: string): string[] =>
  (c.req.header('cookie') ?? '')
    .split(';')
    .filter((cookie) => cookie.trimStart().startsWith(`${name}=`))
    .map((cookie) => cookie.trim().slice(name.length + 1));

export const hasCookie = (c: Context, name: string, token: string): boolean =>
  readCookies(c, name).some((value) => isEqualConstantTime(value, token));

/** Compares two strings so that the response time reveals only the length of the secret token. */
export const isEqualConstantTime = (candidate: string, token: string): boolean =>
  candidate.length === token.length &&
  timingSafeEqual(Buffer.from(candidate, 'utf16le'), Buffer.from(token, 'utf16le'));

const sha256 = (text: string): Buffer => createHash('sha256').update(text).digest();
