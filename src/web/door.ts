import { createHash, timingSafeEqual } from 'node:crypto';
import type { MiddlewareHandler } from 'hono';
import { setCookie } from 'hono/cookie';

/** Each desk has its own of that name, since each has another path. */
const cookie = 'halab-desk';

export const how =
  'Open the desk by the address that `halab desk` has printed, as long as it runs.\n';

/** How the desk is asked for, as it stands in a browser's address. */
interface Entrance {
  readonly scheme: 'http' | 'https';
  readonly hosts: readonly string[];
}

/**
 * The path under which all is served, without a slash at its end. A browser sends a cookie to every port of an address, to another user's
 * server too, but only under the cookie's path: so nobody may know that who has not the token. The token cannot be found from it.
 */
export const pathOf = (token: string): string => `/${hash(token).toString('hex', 0, 16)}`;

/**
 * Lets in who has the token, and keeps it in a cookie that no script can read. A browser is not to be
 * trusted for having the cookie alone: another page may have it ask (Origin), also by a name of its own that leads here (Host).
 */
export function door(token: string, { scheme, hosts }: Entrance): MiddlewareHandler {
  const path = `${pathOf(token)}/`;
  return async (c, next) => {
    const host = c.req.header('host') ?? '';
    // The port is another one where somebody has it forwarded (ssh -L), and left out where it is the usual one.
    const name = host.replace(/:\d+$/, '');
    if (!hosts.includes(name))
      return c.text(`There is nothing here by the name "${host}". ${how}`, 421);
    const origin = c.req.header('origin');
    const mayBeWithout = c.req.method === 'GET' && c.req.header('upgrade') === undefined;
    if (origin === undefined ? !mayBeWithout : origin !== `${scheme}://${host}`)
      return c.text(`Another page has no business here. ${how}`, 403);
    const given = c.req.query('token');
    if (c.req.path === '/' && given !== undefined && isSame(given, token)) {
      const secure = scheme === 'https';
      // Not Strict: who came by a click on another site's page would be led on without it. Lax lets such a page open ours, and no more.
      setCookie(c, cookie, token, { httpOnly: true, sameSite: 'Lax', path, secure });
      // Without the token: the address is seen by who looks on, and kept by the browser.
      return c.redirect(path, 303);
    }
    // Any of them: a page of another port can plant one of the same name beside ours.
    const cookies = (c.req.header('cookie') ?? '').split(';');
    if (!cookies.some((one) => isSame(one.trim(), `${cookie}=${token}`))) return c.text(how, 401);
    return next();
  };
}

/** Compares in a time that tells nothing of where they differ. */
const isSame = (given: string, token: string): boolean => timingSafeEqual(hash(given), hash(token));

const hash = (text: string): Buffer => createHash('sha256').update(text).digest();
