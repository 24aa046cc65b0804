import { Hono } from 'hono';
import { setCookie } from 'hono/cookie';
import * as oidc from 'openid-client';
import type { Logger } from 'pino';
import { ExitCode, HalabError } from '../../util/errors.ts';
import { readCookies } from '../../web/auth.ts';
import { createTextSchema } from '../commands.ts';
import { MAX_NAME_CHARS, type SignInDeps, signInLearner } from './sign-in.ts';

/** Holds the PKCE code verifier, which ties the provider's response to the browser that asked. */
const VERIFIER_COOKIE = 'halab-oidc';
const CALLBACK_PATH = '/oidc/callback';
const PROVIDER_DOWN =
  "Your organisation's sign-in service does not respond. Try again in a minute.";

export interface OidcSettings {
  readonly issuer: string;
  readonly clientId: string;
  readonly clientSecret: string | undefined;
  /** Subjects or verified email addresses. If both lists are empty, every account may sign in. */
  readonly users: readonly string[];
  /** Values of the claim `groups`. */
  readonly groups: readonly string[];
  /** Whether learners may also join with the class code. */
  readonly allowsCodes: boolean;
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
export function createOidcRoutes(
  settings: OidcSettings,
  deps: Pick<SignInDeps, 'classroom' | 'audit'>,
  log: Logger,
) {
  const { classroom } = deps;
  const { state } = classroom;
  // Those who have signed in need no provider, so the hub starts even while the provider is down.
  let discovery: Promise<oidc.Configuration | null> | null = null;
  const getProvider = () => {
    discovery ??= discoverProvider(settings).catch((error) => {
      log.error({ err: error }, 'cannot reach the OpenID Connect provider');
      discovery = null;
      return null;
    });
    return discovery;
  };
  const cookie = () => ({ path: CALLBACK_PATH, secure: state.url.startsWith('https:') });
  return new Hono()
    .get('/oidc/start', async (c) => {
      const provider = await getProvider();
      if (provider === null) return c.text(PROVIDER_DOWN, 503);
      const verifier = oidc.randomPKCECodeVerifier();
      const challenge = await oidc.calculatePKCECodeChallenge(verifier);
      setCookie(c, VERIFIER_COOKIE, verifier, { ...cookie(), httpOnly: true, sameSite: 'Lax' });
      const parameters = {
        redirect_uri: `${state.url}${CALLBACK_PATH}`,
        scope: listScopes(provider, settings).join(' '),
        code_challenge: challenge,
        code_challenge_method: 'S256',
        // This protects against forged responses even if the provider ignores PKCE.
        state: challenge,
      };
      return c.redirect(oidc.buildAuthorizationUrl(provider, parameters).href);
    })
    .get(CALLBACK_PATH, async (c) => {
      const provider = await getProvider();
      if (provider === null) return c.text(PROVIDER_DOWN, 503);
      const verifier = readCookies(c, VERIFIER_COOKIE)[0] ?? oidc.randomPKCECodeVerifier();
      // Hono's deleteCookie decodes the value, which is slow if the value is malformed.
      setCookie(c, VERIFIER_COOKIE, '', { ...cookie(), maxAge: 0 });
      const url = new URL(`${state.url}${CALLBACK_PATH}${new URL(c.req.url).search}`);
      const user = await readUser(provider, url, verifier).catch((error) => {
        log.warn({ reason: error.message }, 'OpenID Connect sign-in failed');
        return null;
      });
      if (user === null) return c.text('The sign-in has failed. Go back and try again.', 401);
      if (!isAllowed(user.profile, settings)) {
        log.warn({ subject: user.subject }, 'the account is not on the list');
        return c.text('Your account is not on the list for this class. Ask the instructor.', 403);
      }
      const known = classroom
        .listTakenSeats()
        .find((s) => s.record.learner.subject === user.subject);
      try {
        const seat = known ?? classroom.join(user.name, user.subject);
        return c.redirect(signInLearner(c, deps, seat, 'oidc'), 303);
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
  const profile: Profile = {
    ...(provider.serverMetadata().userinfo_endpoint &&
      (await oidc.fetchUserInfo(provider, tokens.access_token, claims.sub))),
    ...claims,
  };
  const name = [profile.name, profile.preferred_username]
    .map((claim) => createTextSchema(1, Number.POSITIVE_INFINITY).safeParse(claim).data)
    .find((text) => text !== undefined);
  return {
    subject: `${claims.iss} ${claims.sub}`,
    name: (name ?? claims.sub).slice(0, MAX_NAME_CHARS),
    profile,
  };
}

type Profile = Readonly<Record<string, unknown>>;

/** The scope `groups` is not standard, and some providers reject a scope that they do not know. */
const listScopes = (provider: oidc.Configuration, { users, groups }: OidcSettings): string[] => [
  'openid',
  'profile',
  ...(users.length > 0 ? ['email'] : []),
  ...(groups.length > 0 && provider.serverMetadata().scopes_supported?.includes('groups')
    ? ['groups']
    : []),
];

/** Users can often choose their own user name and an unverified email address, so neither counts. */
function isAllowed(profile: Profile, { users, groups }: OidcSettings): boolean {
  if (users.length + groups.length === 0) return true;
  const email = profile.email_verified === true ? String(profile.email).toLowerCase() : null;
  return (
    users.some((user) => user === profile.sub || user.toLowerCase() === email) ||
    groups.some((group) => [profile.groups].flat().includes(group))
  );
}
