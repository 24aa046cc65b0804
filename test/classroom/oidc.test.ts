import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import type { Server } from 'node:http';
import Provider from 'oidc-provider';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { discoverProvider } from '../../src/classroom/hub/oidc.ts';
import { findFreePorts } from '../../src/lab/ssh/ports.ts';
import { until } from '../support/wait.ts';
import { HostileSeat } from './hostile-seat.ts';
import { TestHub } from './test-hub.ts';

// Signs in through a real OpenID Connect provider, whose login form accepts any account.

const [hubPort = 0, providerPort = 0, closedPort = 0] = await findFreePorts(3);
const issuer = `http://127.0.0.1:${providerPort}`;
const client = {
  issuer,
  clientId: 'halab',
  clientSecret: 'a secret for this test',
  users: ['ada', 'Cleo@example.org', 'eve@example.org'],
  groups: ['class'],
  allowsCodes: false,
};
const hub = new TestHub();
let server: Server;
const closeProvider = () => server.close().closeAllConnections();

beforeAll(async () => {
  // The provider warns that its built-in form and storage are meant for development.
  for (const method of ['warn', 'info'] as const) vi.spyOn(console, method).mockReturnValue();
  const key = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey;
  server = new Provider(issuer, {
    clients: [
      {
        client_id: client.clientId,
        client_secret: client.clientSecret,
        redirect_uris: [`http://127.0.0.1:${hubPort}/oidc/callback`],
      },
    ],
    jwks: { keys: [key.export({ format: 'jwk' })] },
    claims: {
      openid: ['sub'],
      profile: ['name', 'preferred_username'],
      email: ['email', 'email_verified'],
      groups: ['groups'],
    },
    findAccount: (_, sub) => ({
      accountId: sub,
      claims: () => ({
        sub,
        name: '',
        preferred_username: `Dr ${sub}`,
        email: `${sub}@example.org`,
        email_verified: sub !== 'eve',
        groups: [sub === 'ben' ? 'class' : 'staff'],
      }),
    }),
  }).listen(providerPort, '127.0.0.1');
  await once(server, 'listening');
  await hub.start('', {
    spawner: new HostileSeat().spawner,
    listenAddress: { address: '127.0.0.1', port: hubPort, pem: null },
    oidc: client,
    maxSeats: 1,
  });
});
afterAll(async () => {
  await hub.close();
  closeProvider();
  vi.restoreAllMocks();
});

/** Follows the redirects and fills in the provider's forms, up to the request of the callback. */
async function logIn(login: string) {
  const cookies = new Map<string, string>();
  const visit = async (url: string, form?: Record<string, string>): Promise<Response> => {
    const response = await fetch(url, {
      redirect: 'manual',
      headers: { cookie: [...cookies.values()].join('; ') },
      ...(form && { method: 'POST', body: new URLSearchParams(form) }),
    });
    for (const [cookie = ''] of response.headers.getSetCookie().map((line) => line.split(';')))
      cookies.set(cookie.split('=')[0] ?? '', cookie);
    return response;
  };
  const forms = [{ prompt: 'login', login }, { prompt: 'consent' }];
  let url = `${hub.state.url}/oidc/start`;
  while (!url.startsWith(`${hub.state.url}/oidc/callback`)) {
    const response = await visit(url, url.includes('/interaction/') ? forms.shift() : undefined);
    url = new URL(response.headers.get('location') ?? 'invalid:', url).href;
  }
  return { callbackUrl: url, visit };
}

async function signIn(login: string): Promise<Response> {
  const { callbackUrl, visit } = await logIn(login);
  return visit(callbackUrl);
}

it('gives an account a seat, and the same seat when it signs in again', async () => {
  const first = await signIn('ada');
  expect(first.headers.get('location')).toMatch(/^\/desk\//);
  expect(hub.state.seats[0]?.learner).toMatchObject({ name: 'Dr ada', subject: `${issuer} ada` });
  expect((await signIn('ada')).headers.get('location')).toBe(first.headers.get('location'));
});

it.each([
  ['ben', 'in a listed group', /^All seats are taken/],
  ['cleo', 'with a listed address', /^All seats are taken/],
  ['eve', 'with a listed but unverified address', /not on the list/],
  ['mallory', 'on no list', /not on the list/],
])('decides about %s, an account %s', async (login, _, expected) => {
  expect(await (await signIn(login)).text()).toMatch(expected);
});

it('marks an account as verified on the board', async () => {
  const rows = (await hub.signInInstructor()).followBoard();
  await until(() => expect(rows[1]?.isVerified).toBe(true));
});

it('accepts no code, and no join link', async () => {
  const { joinCode, joinToken, seats } = hub.state;
  const returnCode = seats[0]?.learner?.returnCode ?? '';
  for (const request of [{ joinCode }, { joinToken }, { returnCode }])
    await expect(hub.anonymous().signIn({ ...request, name: 'Dr ada' })).rejects.toThrow(
      'accepts no codes',
    );
  hub.state.acceptsCodes = true;
  await expect(hub.anonymous().signIn({ returnCode })).rejects.toThrow('The code is wrong');
});

it('starts while the provider is down, and uses the provider once it is back', async () => {
  await hub.restart(closeProvider);
  await until(async () => expect((await hub.anonymous().get('oidc/start')).status).toBe(503));
  await once(server.listen(providerPort, '127.0.0.1'), 'listening');
  expect((await signIn('ada')).status).toBe(303);
});

it('refuses a response that was meant for another browser', async () => {
  const [{ callbackUrl }, other] = [await logIn('ada'), await logIn('mallory')];
  expect((await other.visit(callbackUrl)).status).toBe(401);
  expect((await fetch(callbackUrl, { redirect: 'manual' })).status).toBe(401);
});

it('refuses a response with the wrong state', async () => {
  // The code is valid, so PKCE cannot hide a missing check of the state.
  const { callbackUrl, visit } = await logIn('ada');
  const forged = new URL(callbackUrl);
  forged.searchParams.set('state', 'forged');
  expect((await visit(forged.href)).status).toBe(401);
});

it('reports a provider that cannot be reached', async () => {
  const unreachable = { ...client, issuer: `http://127.0.0.1:${closedPort}` };
  await expect(discoverProvider(unreachable)).rejects.toMatchObject({ exitCode: 2 });
});
