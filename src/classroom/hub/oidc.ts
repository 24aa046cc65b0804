import { Hono } from 'hono';
import { setCookie } from 'hono/cookie';
import * as oidc from 'openid-client';
import type { Logger } from 'pino';
import { ExitCode, HalabError } from '../../util/errors.ts';
import { readCookies } from '../../web/auth.ts';
import { createTextSchema } from '../commands.ts';
import type { Classroom } from './classroom.ts';
import { startSession } from './sessions.ts';
import { MAX_NAME_CHARS } from './sign-in.ts';

/** Holds the PKCE code verifier, which ties the provider's response to the browser that asked. */
const VERIFIER_COOKIE = 'halab-oidc';
const CALLBACK_PATH = '/oidc/callback';

export interface OidcSettings {
  readonly issuer: string;
  readonly clientId: string;
  readonly clientSecret: string | undefined;
}

/**
 * Reads the metadata of an OpenID Connect provider. Only a provider on this host may use plain HTTP.
 * @throws HalabError (exit 2) if the provider cannot be reached or its metadata is invalid.
 */
export async function discoverProvider(settings: OidcSettings): Promise<oidc.Configuration> {
  const { issuer, clientId, clientSecret } = settings;
  try {
    const url = new URL(issuer);
    const isLocal = ['127.0.0.1', 'localhost'].includes(url.hostname);
    const options = { execute: isLocal ? [oidc.allowInsecureRequests] : [] };
    return await oidc.discovery(url, clientId, clientSecret, undefined, options);
  } catch (cause) {
    throw new HalabError(`Cannot use the OpenID Connect provider ${issuer}.`, {
      exitCode: ExitCode.usage,
      reason: (cause as Error).message,
      next: 'Check --oidc-issuer. The provider must serve /.well-known/openid-configuration below it.',
      cause,
    });
  }
}

/** Creates the routes with which a learner signs in through the authorization code flow. */
export function createOidcRoutes(provider: oidc.Configuration, classroom: Classroom, log: Logger) {
  const { state } = classroom;
  const cookie = () => ({ path: CALLBACK_PATH, secure: state.url.startsWith('https:') });
  return new Hono()
    .get('/oidc/start', async (c) => {
      const verifier = oidc.randomPKCECodeVerifier();
      const challenge = await oidc.calculatePKCECodeChallenge(verifier);
      setCookie(c, VERIFIER_COOKIE, verifier, { ...cookie(), httpOnly: true, sameSite: 'Lax' });
      const parameters = {
        redirect_uri: `${state.url}${CALLBACK_PATH}`,
        scope: 'openid profile',
        code_challenge: challenge,
        code_challenge_method: 'S256',
        // This protects against forged responses even if the provider ignores PKCE.
        state: challenge,
      };
      return c.redirect(oidc.buildAuthorizationUrl(provider, parameters).href);
    })
    .get(CALLBACK_PATH, async (c) => {
      const verifier = readCookies(c, VERIFIER_COOKIE)[0] ?? oidc.randomPKCECodeVerifier();
      // Hono's deleteCookie decodes the value, which is slow if the value is malformed.
      setCookie(c, VERIFIER_COOKIE, '', { ...cookie(), maxAge: 0 });
      const url = new URL(`${state.url}${CALLBACK_PATH}${new URL(c.req.url).search}`);
      const user = await readUser(provider, url, verifier).catch((error) => {
        log.warn({ reason: error.message }, 'OpenID Connect sign-in failed');
        return null;
      });
      if (user === null) return c.text('The sign-in has failed. Go back and try again.', 401);
      const known = classroom
        .listTakenSeats()
        .find((s) => s.record.learner.subject === user.subject);
      try {
        const { token } = known?.record.learner ?? classroom.join(user.name, user.subject);
        return c.redirect(startSession(c, state.url, 'desk', token), 303);
      } catch (error) {
        if (!(error instanceof HalabError)) throw error;
        return c.text(`${error.message} ${error.next ?? ''}`, 403);
      }
    });
}

async function readUser(provider: oidc.Configuration, callbackUrl: URL, verifier: string) {
  const tokens = await oidc.authorizationCodeGrant(provider, callbackUrl, {
    pkceCodeVerifier: verifier,
    expectedState: await oidc.calculatePKCECodeChallenge(verifier),
    idTokenExpected: true,
  });
  const claims = tokens.claims() as oidc.IDToken;
  // Many providers put the profile only into the UserInfo response (OpenID Connect Core, 5.4).
  const needsUserInfo = claims.name === undefined && provider.serverMetadata().userinfo_endpoint;
  const profile = needsUserInfo
    ? await oidc.fetchUserInfo(provider, tokens.access_token, claims.sub)
    : claims;
  const name = String(profile.name ?? profile.preferred_username ?? claims.sub);
  return {
    subject: `${claims.iss} ${claims.sub}`,
    name: createTextSchema(1, MAX_NAME_CHARS).parse(name.slice(0, MAX_NAME_CHARS)),
  };
}
