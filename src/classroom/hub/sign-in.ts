import { type Context, Hono, type MiddlewareHandler } from 'hono';
import ipaddr from 'ipaddr.js';
import * as z from 'zod/mini';
import { isEqualConstantTime } from '../../web/auth.ts';
import { limitBodySize } from '../../web/middleware.ts';
import { type RateLimit, TokenBucket } from '../../web/rate-limit.ts';
import { createTextSchema } from '../commands.ts';
import type { SignInOptions, SignInResponse } from '../protocol.ts';
import type { Classroom } from './classroom.ts';
import { normalizeCode } from './codes.ts';
import { readBody, sendError } from './http.ts';
import { type Area, startSession } from './sessions.ts';

export const MAX_NAME_CHARS = 60;

/** Wrong codes per client address. A whole class may share one address, so right ones are free. */
export const WRONG_CODE_LIMIT: RateLimit = { burst: 30, perSecond: 0.5 };
/** Beyond this many addresses, the hub forgets the one that it saw first. */
export const MAX_TRACKED_ADDRESSES = 10_000;

const codeSchema = z.pipe(z.string().check(z.maxLength(64)), z.transform(normalizeCode));

const requestSchema = z.union([
  z.object({ joinCode: codeSchema, name: createTextSchema(1, MAX_NAME_CHARS) }),
  z.object({ returnCode: codeSchema }),
  z.object({ instructorToken: z.string() }),
]);

const isSameCode = (normalized: string, code: string): boolean =>
  isEqualConstantTime(normalized, normalizeCode(code));

/** Browsers send the length. Reading a body of thousands of one-byte chunks takes about 100 ms. */
const requireContentLength: MiddlewareHandler = async (c, next) =>
  c.req.header('transfer-encoding') === undefined
    ? next()
    : c.text('The request needs a Content-Length header.', 411, { Connection: 'close' });

interface SignInDeps {
  readonly classroom: Classroom;
  readonly hasOidc: boolean;
  getClientAddress(c: Context): string;
  onWrongCode(): void;
  onInstructorSignIn(c: Context): void;
}

/** Creates the routes that exchange a code or the instructor's token for a cookie. */
export function createSignInRoutes(deps: SignInDeps): Hono {
  const { classroom, hasOidc } = deps;
  const { state, catalog } = classroom;
  const getWrongCodeBucket = createBucketsByAddress();
  const signIn = (c: Context, area: Area, token: string) =>
    c.json<SignInResponse>({ path: startSession(c, state.url, area, token) });
  return new Hono()
    .get('/', (c) => c.json<SignInOptions>({ courseTitle: catalog.courseTitle, hasOidc }))
    .post('/', requireContentLength, limitBodySize, async (c) => {
      const request = await readBody(
        c,
        requestSchema,
        `Enter the code, and a name of up to ${MAX_NAME_CHARS} characters.`,
      );
      // The token cannot be guessed, and a learner's wrong codes must not lock the instructor out.
      if ('instructorToken' in request) {
        if (!isEqualConstantTime(request.instructorToken, state.instructorToken))
          return sendError(c, 401, "This is not the instructor's link of this classroom.");
        deps.onInstructorSignIn(c);
        return signIn(c, 'board', state.instructorToken);
      }
      // The same holds for a personal code, which has 60 random bits.
      const code = 'returnCode' in request ? request.returnCode : null;
      const returning = classroom
        .listTakenSeats()
        .find(({ record }) => code !== null && isSameCode(code, record.learner.returnCode));
      if (returning !== undefined) return signIn(c, 'desk', returning.record.learner.token);
      const wrongCodes = getWrongCodeBucket(deps.getClientAddress(c));
      if (!wrongCodes.take())
        return sendError(c, 429, 'There were too many wrong codes.', 'Try again in a minute.');
      if ('joinCode' in request && isSameCode(request.joinCode, state.joinCode)) {
        wrongCodes.refund();
        return signIn(c, 'desk', classroom.join(request.name, null).token);
      }
      deps.onWrongCode();
      return sendError(c, 401, 'The code is wrong.', 'Check it, or ask the instructor.');
    });
}

/** Returns the key of an address. One IPv6 host can choose among all addresses of its /64. */
function getAddressKey(address: string): string {
  if (!ipaddr.isValid(address)) return address;
  return ipaddr.process(address).toByteArray().slice(0, 8).join();
}

/** Creates a function that returns the limit on wrong codes for a client's address. */
export function createBucketsByAddress(): (address: string) => TokenBucket {
  const buckets = new Map<string, TokenBucket>();
  return (address) => {
    const key = getAddressKey(address);
    const bucket = buckets.get(key) ?? new TokenBucket(WRONG_CODE_LIMIT);
    buckets.set(key, bucket);
    const [oldestKey = ''] = buckets.keys();
    if (buckets.size > MAX_TRACKED_ADDRESSES) buckets.delete(oldestKey);
    return bucket;
  };
}
